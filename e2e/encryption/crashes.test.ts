/** `kill -9` at each step of an activation, a rewrite, a scrub and a purge loses nothing, and the work resumes by itself. */
import { randomBytes } from 'node:crypto';
import { watch } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { expectAllWritten } from '../cluster/convergence.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { until } from '../../testing/harness/until.ts';
import { EncryptionFixture, LATEST, OLD_KEY } from './fixture.ts';
import { LOGS, RAFT } from './logs.ts';
import { Markers } from './markers.ts';
import { envelopeTraces, findStored } from './traces.ts';

/** Resolves when a node has reached a step. It is called before the work begins. */
type Step = (node: NodeProcess, fixture: EncryptionFixture) => Promise<unknown>;

function fileAppears(pattern: RegExp): Step {
  return async ({ spec }) =>
    new Promise((resolve) => {
      const watcher = watch(join(spec.data, 'state'), { persistent: false }, (event, name) => {
        if (event === 'rename' && pattern.test(name ?? '')) resolve(watcher.close());
      });
    });
}

function logs(message: string): Step {
  return async (node) =>
    new Promise((resolve) => {
      node.onOutput = (text) => text.includes(`"${message}"`) && resolve(null);
    });
}

/** Polls without a pause, because these steps are short. It polls the leader, because a rewrite does not wait for a follower. */
function rowsLeftBelow(rows: number): Step {
  return async (leader, { cluster }) => {
    for (;;) {
      const { status, json, text } = await cluster.api(leader, '/cluster/encryption', { headers: LATEST });
      expect([200, 503], text).toContain(status);
      const { phase, rowsLeft } = json;
      expect(phase, 'the rewrite has ended before the crash').not.toBe('scrubbing');
      if (phase === 'rewriting' && Number(rowsLeft) < rows) return;
    }
  };
}

const SCRUB_STEPS: Readonly<Record<string, Step>> = {
  'copying the state': fileAppears(/^side-scrub-/),
  'catching up the copy': fileAppears(/^state-default-\d+\.db$/),
  'switching to the copy': fileAppears(/^state-default\.json$/),
  'cleaning the log': logs('scrub-cleaning-log'),
};
const REWRITE_STEPS: Readonly<Record<string, Step>> = { rewriting: rowsLeftBelow(11_000), activating: rowsLeftBelow(Infinity) };

/** Restarts the victims when the leader reaches a step of the work, and waits until the work is done. */
async function crash(fixture: EncryptionFixture, victims: string, step: Step, work: () => Promise<unknown>): Promise<void> {
  const leader = await fixture.cluster.leader();
  await Promise.all([
    step(leader, fixture).then(async () => fixture.restart(victims === 'the leader' ? [leader] : fixture.cluster.nodes)),
    work(),
  ]);
  await fixture.until('all three nodes are idle', ({ phase, nodes }) => phase === 'idle' && nodes.length === 3);
}

describe.each(['the leader', 'all nodes'])('kill -9 of %s', (victims) => {
  for (const log of LOGS)
    describe.runIf(log.isInstalled)(log.title, () => {
      test('at each step of a scrub and of a rewrite, under load', async () => {
        const fixture = await EncryptionFixture.start(log);
        const markers = await Markers.byEveryRoute(fixture, 'shop');
        const before = await markers.readAll();
        await fixture.fill(100);
        const load = fixture.load(markers.value('load'));
        const keys = Object.keys(REWRITE_STEPS).map(() => randomBytes(32));
        for (const node of fixture.running) fixture.writeKeys(node, keys);

        const storeSteps = log === RAFT ? {} : { 'making a snapshot for the store': fileAppears(/^side-out-/) };
        for (const [at, [name, step]] of Object.entries<Step>({ ...SCRUB_STEPS, ...storeSteps }).entries()) {
          const leak = new Markers(fixture, `leak-${at}`);
          await leak.put('password', name);
          await leak.put('password', 'replacement');
          await crash(fixture, victims, step, async () => fixture.purge(`leak-${at}`, 'password', [1]));
          expect(await findStored(fixture, leak.tracesOf(name))).toEqual([]);
        }

        await fixture.restart(fixture.running.filter((node) => node.logged('encryption-keys-loaded').length === 0));
        for (const [at, [name, step]] of Object.entries(REWRITE_STEPS).entries()) {
          await crash(fixture, victims, step, async () => fixture.activate(keys[at] as Buffer));
          expect(await findStored(fixture, [...markers.traces, ...keys.slice(0, at).flatMap(envelopeTraces)]), name).toEqual([]);
        }
        await load.end();
        await fixture.distribute(keys.slice(-1));
        expect(await markers.readAll()).toEqual(before);
        await expectAllWritten(fixture.cluster, load);
      });
    });

  test('while a purge and an activation have reached only some groups', async () => {
    const fixture = await EncryptionFixture.start(RAFT);
    const { cluster } = fixture;
    const [n1, , n3] = cluster.nodes as [NodeProcess, NodeProcess, NodeProcess];
    await fixture.distribute([OLD_KEY]);
    const markers = new Markers(fixture, 'shop');
    await fixture.move('shop', 'slow', [n3.id]);
    await markers.put('kept');
    await markers.put('password', 'leaked');
    await fixture.move('shop', 'last', [n1.id]);
    await markers.put('password', 'replacement');
    const brief = { 'x-confman-max-wait': '3s' };
    for (const [phase, traces, begin] of [
      ['purging', markers.tracesOf('leaked'), async () => fixture.purge('shop', 'password', [1], brief)],
      ['rewriting', markers.traces, async () => fixture.activate(OLD_KEY, brief)],
    ] as const) {
      await until('n2 leads', async () => fixture.ok('POST', '/api/v1/cluster/groups/default/leader', { node: 'n2' }));
      await fixture.holdApply(n3, true);
      expect((await begin()).json['pending']).toContain('slow');
      expect((await fixture.status()).phase).toBe(phase);
      const killed = victims === 'the leader' ? [await cluster.leader(fixture.running)] : cluster.nodes;
      await Promise.all(killed.map(async (node) => node.kill()));
      await Promise.all([fixture.restart(killed), until('n3 applies', async () => fixture.holdApply(n3, false).then(() => true))]);
      await fixture.idle();
      expect(await findStored(fixture, traces)).toEqual([]);
    }
    expect(await markers.history('password')).toMatchObject([{ value: markers.value('replacement') }, { purged: true }]);
  });
});
