import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { confOf } from './confchange.ts';
import { Cluster, text } from './testing/cluster.ts';
import { SingleNode, ofType } from './testing/single-node.ts';

const ELECTION_TICKS = 10;
const THREE = ['1', '2', '3'];
const FIVE = [...THREE, '4', '5'];

/** Node 1 leads in term 2, so the others stand in the order of their names. */
function led(voters: readonly string[], learners: readonly string[] = []): Cluster {
  const cluster = new Cluster({ conf: { ...confOf(voters), learners } });
  cluster.elect('1');
  return cluster;
}

function report(cluster: Cluster, ...ids: string[]): void {
  for (const id of ids) {
    cluster.node(id).raw.reportDown('1');
    cluster.stabilize();
  }
}

/** Leader and term as each running node knows them, without repetitions. */
function beliefs(cluster: Cluster): string[] {
  const running = [...cluster.nodes.values()].filter(({ crashed }) => !crashed);
  return [...new Set(running.map(({ raw }) => `${raw.leader} in ${raw.term}`))];
}

function tickAll(cluster: Cluster, times = 1): void {
  for (let i = 0; i < times; i += 1) for (const [id, { crashed }] of cluster.nodes) if (!crashed) cluster.tick(id);
}

describe('a leader that is reported down (E12)', () => {
  test('is replaced without a tick if the first in the order notices last', () => {
    const cluster = led(THREE);
    cluster.crashAndDrop('1');
    report(cluster, '3', '2');
    expect(beliefs(cluster)).toEqual(['2 in 3']);
  });

  test('is replaced by another node in a group with another rotation', () => {
    const cluster = led(THREE);
    cluster.crashAndDrop('1');
    for (const id of ['2', '3']) cluster.node(id).raw.reportDown('1', 1);
    cluster.stabilize();
    expect(beliefs(cluster)).toEqual(['3 in 3']);
  });

  test('is replaced at the next tick if the first pre-vote came too early', () => {
    const cluster = led(THREE);
    cluster.crashAndDrop('1');
    report(cluster, '2', '3');
    expect(beliefs(cluster)).toEqual(['null in 2']);
    cluster.tick('2');
    expect(beliefs(cluster)).toEqual(['2 in 3']);
  });

  test('is replaced by the second if the first lacks an entry, which is not lost', () => {
    const cluster = led(THREE);
    cluster.cut(['1'], ['2']);
    cluster.node('1').raw.propose([text('acknowledged')]);
    cluster.stabilize();
    const committed = cluster.node('1').raw.commit;
    cluster.crashAndDrop('1');
    report(cluster, '3', '2');
    tickAll(cluster);
    expect([beliefs(cluster), cluster.node('2').raw.commit]).toEqual([['3 in 3'], committed + 1]);
  });

  test('is replaced by the second if the first defers elections, and votes all the same', () => {
    const cluster = led(THREE);
    cluster.node('2').raw.deferElections(true);
    cluster.crashAndDrop('1');
    report(cluster, '3', '2');
    tickAll(cluster);
    expect(beliefs(cluster)).toEqual(['3 in 3']);
  });

  test('is forgotten by a learner, which does not stand', () => {
    const cluster = led(THREE, ['4']);
    cluster.crashAndDrop('1');
    report(cluster, '2', '4');
    cluster.tick('4', 3);
    expect(cluster.node('4').raw.status()).toMatchObject({ role: 'follower', leader: null, term: 2 });
  });

  test.each([
    [THREE, ['2']],
    [FIVE, ['2', '3']],
  ])('stays in office if of %j only %j believe it, even while they do not hear it', (voters, mistaken) => {
    const cluster = led(voters);
    cluster.cut(['1'], mistaken);
    report(cluster, ...mistaken);
    tickAll(cluster, 3 * ELECTION_TICKS);
    cluster.heal();
    tickAll(cluster);
    expect(beliefs(cluster)).toEqual(['1 in 2']);
  });

  test('is followed again, without further pre-votes, as soon as it is heard', () => {
    const lone = new SingleNode({ terms: [1, 1], hardState: { term: 2 } });
    const heartbeat = { type: 'heartbeat', from: '3', to: '1', term: 2, commit: 0, read: 0 } as const;
    lone.deliver(heartbeat);
    lone.raw.reportDown('3');
    expect(ofType(lone.settle(), 'pre-vote')).toHaveLength(2);
    lone.deliver(heartbeat);
    expect([lone.tick(ELECTION_TICKS - 1), lone.raw.leader]).toEqual([[], '3']);
  });

  test('causes one election, however long its votes take', () => {
    const cluster = led(THREE);
    cluster.crashAndDrop('1');
    cluster.node('3').diskPaused = true;
    report(cluster, '3', '2');
    tickAll(cluster, ELECTION_TICKS - 1);
    expect(cluster.node('2').raw.status()).toMatchObject({ role: 'candidate', term: 3 });
  });

  test('is the only member whose end matters', () => {
    const cluster = led(THREE);
    for (const id of ['1', '2']) cluster.node(id).raw.reportDown('3');
    expect([cluster.stabilize(), beliefs(cluster)]).toEqual([false, ['1 in 2']]);
  });

  test('never leads to a split vote of two, in whatever order they notice, tick and hear each other', () => {
    const steps = fc.array(fc.tuple(fc.constantFrom('report', 'tick', 'work', 'work', 'hear', 'hear'), fc.constantFrom('2', '3')), {
      maxLength: 40,
      size: 'max',
    });
    fc.assert(
      fc.property(steps, fc.constantFrom([], ['2'], ['3']), (drawn, behind) => {
        const cluster = led(THREE);
        cluster.cut(['1'], behind);
        cluster.node('1').raw.propose([text('last')]);
        cluster.stabilize();
        cluster.crashAndDrop('1');
        const ticks = new Map<string, number>();
        for (const [step, id] of drawn) {
          const node = cluster.node(id);
          const next = cluster.network.findIndex(({ to }) => to === id);
          if (step === 'report') node.raw.reportDown('1');
          else if (step === 'hear' && next >= 0) cluster.deliver(next);
          else if (step === 'work' && node.raw.hasReady()) cluster.takeReady(id);
          else if (step === 'work' && node.writesPending > 0) node.persistOne();
          else if (step === 'tick' && ticks.set(id, (ticks.get(id) ?? 0) + 1).get(id)! < ELECTION_TICKS / 2) node.raw.tick();
        }
        report(cluster, '2', '3');
        tickAll(cluster, 2);
        expect(beliefs(cluster)).toEqual([expect.stringMatching(/^[23] in 3$/)]);
      }),
      { numRuns: 500 },
    );
  });
});
