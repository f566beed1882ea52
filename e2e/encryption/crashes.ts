/** `kill -9` at each step of an activation, a rewrite, a scrub and a purge loses nothing, and the work resumes by itself. */
import { randomBytes } from 'node:crypto';
import { watch } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { expect } from 'vitest';
import { expectAllWritten } from '../cluster/convergence.ts';
import { type Load, TRICKLE_MS } from '../cluster/load.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { EncryptionFixture, LATEST } from './fixture.ts';
import { type LogKind, RAFT } from './logs.ts';
import { Markers } from './markers.ts';
import { envelopeTraces, findStored } from './traces.ts';

type Victims = 'the leader' | 'all nodes';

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

/** Polls several times for each page of a rewrite. It polls the leader, because a rewrite does not wait for a follower. */
function rowsLeftBelow(rows: number): Step {
  return async (leader, { cluster }) => {
    for (; ; await pause(5)) {
      const { status, json, text } = await cluster.api(leader, '/cluster/encryption', { headers: LATEST });
      expect([200, 503], text).toContain(status);
      const { phase, rowsLeft } = json;
      expect(phase, 'the rewrite has ended before the crash').not.toBe('scrubbing');
      if (phase === 'rewriting' && Number(rowsLeft) < rows) return;
    }
  };
}

type NamedStep = readonly [name: string, step: Step];

const COPYING: readonly NamedStep[] = [
  ['copying the state', fileAppears(/^side-scrub-/)],
  ['catching up the copy', fileAppears(/^state-default-\d+\.db$/)],
];
const SWITCHING: NamedStep = ['switching to the copy', fileAppears(/^state-default\.json$/)];
const CLEANING: NamedStep = ['cleaning the log', logs('scrub-cleaning-log')];
const STORING: NamedStep = ['making a snapshot for the store', fileAppears(/^side-out-/)];
const REWRITING: NamedStep = ['rewriting', rowsLeftBelow(11_000)];
const ACTIVATING: NamedStep = ['activating', rowsLeftBelow(Infinity)];

interface Plan extends Readonly<Record<'scrub' | 'rewrite', readonly NamedStep[]>> {
  /** Batches of 120 entries, which make the steps last until the kill arrives. */
  readonly batches: number;
}

/** Activating a key is the same on every log, so CI has it only on the simulated host. */
function planOn(log: LogKind): Plan {
  const scrub = [...COPYING, SWITCHING, CLEANING, ...(log === RAFT ? [] : [STORING])];
  return { batches: 100, scrub, rewrite: [REWRITING, ACTIVATING] };
}

/** The simulated host reports no files, and its kills are never late. */
export const SIMULATED_PLAN: Plan = {
  batches: 10,
  scrub: [['copying the state', logs('scrub-copying')], CLEANING],
  rewrite: [['rewriting', rowsLeftBelow(1_000)], ACTIVATING],
};

/** Pause of the writers from the beginning of the work until the crash. */
const BUSY_MS = 100;

/** Restarts the victims when the leader reaches a step of the work, and waits until the work is done. */
async function crash(fixture: EncryptionFixture, load: Load, victims: Victims, step: Step, work: () => Promise<unknown>): Promise<void> {
  const leader = await fixture.cluster.leader();
  const restart = async (): Promise<void> => {
    load.pauseMs = TRICKLE_MS;
    await fixture.restart(victims === 'the leader' ? [leader] : fixture.cluster.nodes);
  };
  load.pauseMs = BUSY_MS;
  await Promise.all([step(leader, fixture).then(restart), work()]);
  await fixture.until('all nodes are idle', ({ phase, nodes }) => phase === 'idle' && nodes.length === fixture.cluster.nodes.length);
}

export async function expectToSurviveKills(victims: Victims, log: LogKind, nodes = 3, steps = planOn(log)): Promise<void> {
  const fixture = await EncryptionFixture.start(log, { nodes });
  const markers = await Markers.byEveryRoute(fixture, 'shop');
  const before = await markers.readAll();
  await fixture.fill(steps.batches);
  const load = fixture.load(markers.value('load'));
  const keys = steps.rewrite.map(() => randomBytes(32));
  for (const node of fixture.running) fixture.writeKeys(node, keys);

  for (const [at, [name, step]] of steps.scrub.entries()) {
    const leak = new Markers(fixture, `leak-${at}`);
    await leak.put('password', name);
    await leak.put('password', 'replacement');
    await crash(fixture, load, victims, step, async () => fixture.purge(`leak-${at}`, 'password', [1]));
    expect(await findStored(fixture, leak.tracesOf(name))).toEqual([]);
  }

  await fixture.restart(fixture.running.filter((node) => node.logged('encryption-keys-loaded').length === 0));
  for (const [at, [name, step]] of steps.rewrite.entries()) {
    await crash(fixture, load, victims, step, async () => fixture.activate(keys[at] as Buffer));
    expect(await findStored(fixture, [...markers.traces, ...keys.slice(0, at).flatMap(envelopeTraces)]), name).toEqual([]);
  }
  await load.end();
  await fixture.distribute(keys.slice(-1));
  expect(await markers.readAll()).toEqual(before);
  await expectAllWritten(fixture.cluster, load);
}
