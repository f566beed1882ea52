/** Runs one table of scenarios against both drivers of an instance's life cycle: `subscribe`, and that of `run`, `render` and the agent. */
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { type ConfmanClient, createClient } from '../../../../../lib/client/create-client.ts';
import { pause, systemEnvironment } from '../../../../../lib/client/environment.ts';
import { MemoryNode } from '../../../../../lib/client/testing/memory-node.ts';
import type { Snapshot } from '../../../../../lib/client/view/state.ts';
import type { View } from '../../../../../lib/client/view/view.ts';
import { connect } from '../../../connect.ts';
import type { Run } from '../../../declaration.ts';
import { captureIo } from '../../../testing/test-io.ts';
import { openSettings } from '../subscription/open-settings.ts';
import { type DesiredState, EMPTY_STATE, type Plan } from './desired.ts';
import { Driver, type Workload } from './driver.ts';
import { Follower } from './follower.ts';
import { supervisionOf } from './options.ts';

let node: MemoryNode;
let applied: string[];
/** Whether the health check fails for a reason other than the values. */
let isIll: boolean;

beforeEach(() => {
  vi.useFakeTimers();
  [node, applied, isIll] = [new MemoryNode(), [], false];
});
afterEach(() => void vi.useRealTimers());

const pass = async (ms = 10_000): Promise<unknown> => vi.advanceTimersByTimeAsync(ms);
const valueOf = (snapshot: Snapshot | null | undefined): string => snapshot?.entries.get('a')?.value ?? '';
const healthy = (): boolean => !isIll && applied.at(-1)?.startsWith('sick') !== true;
const clientOf = (): ConfmanClient =>
  createClient({ endpoints: ['http://node.test'], fetch: node.fetch, timeouts: { streamIdleMs: 86_400_000 } });

/** The program throws for `bad`, takes 20 s for `slow` unless it is cancelled, and hangs for `stuck`. */
async function apply(value: string, signal: AbortSignal): Promise<void> {
  applied.push(value);
  if (value === 'bad') throw new Error('unusable');
  if (value === 'slow') await pause(systemEnvironment, 20_000, signal);
  if (value === 'stuck') await new Promise(() => undefined);
}

interface Instance {
  readonly view: View | undefined;
  readonly leave: () => void;
}

async function subscribed(fallback: boolean): Promise<Instance> {
  const view = await clientOf().subscribe('app', { fallback, healthy, apply: async (state, { signal }) => apply(valueOf(state), signal) });
  return { view, leave: () => void view.leave() };
}

/** As `render` with a reload command and a health check. */
async function supervised(fallback: boolean): Promise<Instance> {
  const { io } = captureIo('/', { env: {} });
  const options = { namespace: ['app'], state: false, fallback, healthTcp: 'node.test:1' };
  const run: Run = {
    io,
    flags: { endpoint: 'http://node.test' },
    kind: 'read',
    options,
    publishing: { kind: 'direct' },
    explicit: () => false,
    connect: () => connect(run),
  };
  const onNotice = (): void => undefined;
  const opening = { consumer: [], service: 'web', once: false, live: false, checked: true, onNotice };
  const source = await openSettings(run, opening, async () => ({ ...(await connect(run)), client: clientOf() }));
  const plan: Plan = {
    prepare: (settings) => Promise.resolve({ ...EMPTY_STATE, settings, files: valueOf(settings[0]) }),
    output: (settings) => valueOf(settings[0]),
    needsStart: () => false,
  };
  const workload: Workload = {
    reload: async ({ files }, superseded) =>
      apply(files, superseded).then(
        () => null,
        () => ({ failure: { source: 'reload' }, text: '' }),
      ),
    variables: () => ({}),
    usage: (desired) => desired,
    uses: () => true,
  };
  const probes = [() => Promise.resolve(healthy() ? null : { failure: { source: 'tcp-probe' } as const, text: '' })];
  const first = await plan.prepare(source.first);
  const driver = new Driver(first, null, { ...supervisionOf(run, false), probes, source, workload, canDelayShutdown: true, onNotice });
  const onOffered = (values: DesiredState, urgent: boolean): void => driver.dispatch({ type: 'offered', values, random: 0, urgent });
  driver.dispatch({ type: 'begin' });
  const follower = new Follower(first, { source, plan, fallback, onUnusable: onNotice, onNotice, onDesired: onOffered });
  const leave = (): void => {
    follower.stop();
    driver.dispatch({ type: 'shutdown' });
  };
  return { view: source.views.get('app'), leave };
}

/** Performs a step of a scenario. A number is seconds that pass. */
async function perform(step: string, instance: Instance): Promise<void> {
  const [verb = '', word = ''] = step.split(' ');
  if (verb === 'write' || verb === 'paced') node.write(word, verb === 'paced');
  else if (verb === 'offer') node.offer(word);
  else if (verb === 'withdraw') node.offer(null);
  else if (verb === 'permit') node.permit = word as MemoryNode['permit'];
  else if (verb === 'latency') node.permitMs = Number(word);
  else if (verb === 'ill' || verb === 'well') isIll = verb === 'ill';
  else if (verb === 'leave') instance.leave();
  else if (verb !== 'fallback') await pass(Number(verb) * 1000);
  await pass(0);
}

/** The values that the program got, its last known good one, and its last reports on a candidate, its permit and its availability. */
function outcomeOf({ view }: Instance): string {
  const values = applied.length > 9 ? ['...', applied.at(-1)] : applied;
  const rollout = node.reports.findLast(({ status }) => status !== undefined)?.status ?? '-';
  const permit = node.permits.toSorted((a, b) => a.sequence - b.sequence).at(-1)?.status ?? '-';
  return [values.join(' '), valueOf(view?.lastKnownGood), rollout, permit, node.availabilities.at(-1)?.status].join(' | ');
}

const often = (steps: string, times: number): string => Array.from({ length: times }, (_, at) => steps.replace('#', String(at))).join(', ');

/** A name, the steps, the outcome, and the outcome in the CLI if it is another. */
const SCENARIOS: readonly (readonly [string, string, string, string?])[] = [
  ['an unpaced write needs no permit', 'write new, 10', 'good new | new | - | - | proven'],
  ['a paced write waits for its permit', 'permit waiting, paced new, 10', 'good | good | - | waiting | proven'],
  [
    'a permit is returned once the values work',
    'permit waiting, paced new, 10, permit granted, 10',
    'good new | new | - | healthy | proven',
  ],
  ['a permit is kept until the check passes', 'ill, paced new, 10', 'good new | good | - | switching | unready'],
  ['a wait lasts through one failed check', 'permit waiting, paced new, 1, ill, 5, well, 20', 'good | good | - | waiting | ready'],
  [
    'a fix replaces the values that wait',
    'permit waiting, paced sick, 10, permit granted, paced new, 10',
    'good new | new | - | healthy | proven',
  ],
  ['a failing program does not wait for its turn', 'permit waiting, paced new, 1, ill, 20', 'good new | good | - | switching | failing'],
  [
    'the rollback of a failing candidate does not lead to skipped values',
    'permit waiting, paced sick, 10, permit granted, offer sick2, 10, permit waiting, withdraw, 20',
    'good sick2 good | good | applying | waiting | ready',
  ],
  ['values that fail their check are reported', 'paced sick, 70', 'good sick | good | - | failed | failing'],
  ['a recovery makes them last known good', 'ill, paced new, 70, well, 10', 'good new | new | - | failed | ready'],
  ['a candidate is accepted, and not saved', 'offer new, 10', 'good new | good | accepted | healthy | proven'],
  [
    'only the CLI awaits a minimum uptime',
    'offer new, 1',
    'good new | good | accepted | healthy | proven',
    'good new | good | applying | switching | proven',
  ],
  [
    'only a view takes an acceptance back',
    'write new, 10, ill, 5',
    'good new | good | - | - | unready',
    'good new | new | - | - | unready',
  ],
  [
    'only a view gets a published candidate again',
    'offer new, 10, write new, 10',
    'good new new | new | accepted | healthy | proven',
    'good new | new | accepted | healthy | proven',
  ],
  ['a candidate that cannot be applied is rejected', 'offer bad, 10', 'good bad good | good | rejected | healthy | ready'],
  [
    'a candidate that fails after its acceptance is rejected',
    'offer new, 10, ill, 20, well, 10',
    'good new good | good | rejected | healthy | ready',
  ],
  [
    'only a view gives a candidate the time of its rollout for a first pass',
    'offer sick, 120',
    'good sick | good | applying | switching | unready',
    'good sick good | good | rejected | healthy | ready',
  ],
  ['a rollback waits for its permit', 'offer new, 10, permit waiting, withdraw, 10', 'good new | good | accepted | waiting | proven'],
  [
    'a rollback of a failing candidate does not',
    'offer sick, 10, permit waiting, withdraw, 10',
    'good sick good | good | applying | healthy | ready',
  ],
  ['a rollback cancels a slow apply', 'offer slow, 5, withdraw, 10', 'good slow good | good | applying | healthy | proven'],
  [
    'a rejection does not lead to skipped values',
    'permit waiting, paced sick, 10, permit granted, offer new, 10, permit waiting, ill, 15, well, 20',
    'good new good | good | rejected | waiting | ready',
  ],
  ['an earlier illness is not blamed on a candidate', 'ill, 20, offer new, 120', 'good new | good | applying | switching | failing'],
  [
    'only a view awaits a slow apply',
    'write slow, 1, write new, 10',
    'good slow | good | - | - | proven',
    'good slow new | new | - | - | proven',
  ],
  [
    'an apply that hangs does not block later values for good',
    'write stuck, 1, write new, 70',
    'good stuck new | new | - | - | ready',
    'good stuck new | new | - | - | proven',
  ],
  [
    'only the CLI retries an apply',
    'paced bad, 5',
    'good bad | good | - | failed | failing',
    'good bad bad bad | good | - | failed | failing',
  ],
  ['a fallback follows a failed apply', 'fallback, paced bad, 10', 'good bad good | good | - | failed | ready'],
  ['a fallback follows a failed check', 'fallback, paced sick, 80', 'good sick good | good | - | failed | ready'],
  [
    'a failed check at a shutdown after the trial is not blamed on the switch',
    'paced new, 60, ill, 5, leave, 1',
    'good new | new | - | healthy | stopped',
  ],
  ['a fix ends a fallback', 'fallback, write bad, 10, write new, 10', 'good bad good new | new | - | - | ready'],
  [
    'a rejection returns to the fallback',
    'fallback, write bad, 10, offer sick, 10, withdraw, 10',
    'good bad good sick good | good | applying | healthy | ready',
  ],
  [
    'only the CLI retries values after an outage',
    'fallback, ill, write new, 150, well, 20',
    'good new good | good | - | - | ready',
    'good new good new | new | - | - | ready',
  ],
  ['values that have worked for long have no fallback', 'fallback, write new, 60, ill, 80', 'good new | new | - | - | failing'],
  [
    'a shutdown leaves a working candidate',
    'offer new, 10, leave, 5',
    'good new good | good | left | healthy | stopped',
    'good new | good | left | healthy | stopped',
  ],
  [
    'a shutdown rejects a candidate that has begun to fail',
    'offer new, 10, ill, leave, 5',
    'good new good | good | rejected | healthy | stopped',
    'good new | good | rejected | healthy | stopped',
  ],
  [
    'a shutdown before the first pass is no verdict',
    'offer sick, 10, leave, 5',
    'good sick good | good | left | cancelled | stopped',
    'good sick | good | left | switching | stopped',
  ],
  ['a shutdown ends the wait for a permit', 'permit waiting, paced new, 10, leave, 10', 'good | good | - | cancelled | stopped'],
  [
    'only a view follows writes after it has left',
    'leave, 1, paced new, 10',
    'good new | new | - | - | stopped',
    'good | good | - | - | stopped',
  ],
  [
    'frequent writes do not starve a switch',
    `latency 300, ${often('paced v#, 0.2', 100)}, 10`,
    '... v99 | v99 | - | healthy | proven',
    'good v9 v29 v49 v69 v89 v99 | v99 | - | healthy | proven',
  ],
  [
    'frequent writes do not starve a slow response',
    `latency 400, ${often('paced v#, 0.3', 100)}`,
    '... v99 | v99 | - | healthy | proven',
    '... v89 | v89 | - | requested | proven',
  ],
  [
    'only a view falls back amid frequent writes',
    `fallback, ${often('write sick#, 4', 9)}`,
    '... good | good | - | - | ready',
    '... sick8 | good | - | - | unready',
  ],
];

/** A name, the steps, and the first and last version that the latest report names as rejected. */
const REJECTIONS: readonly (readonly [string, string, string?])[] = [
  ['values that cannot be applied are reported as rejected', 'write bad, 30', '1:2 1:2'],
  ['so are values that fail their check', 'write sick, 80', '1:2 1:2'],
  ['a rejection lasts through a fallback', 'fallback, write bad, 60', '1:2 1:2'],
  ['a fix ends a rejection', 'write bad, 10, write new, 20'],
  ['an undo ends a rejection and its fallback', 'fallback, write bad, 20, write good, 20'],
  ['a recovery ends a rejection', 'ill, write new, 80, well, 20'],
  ['values that have worked for long are not rejected', 'write new, 60, ill, 80'],
  ['the rejection of a candidate is left to its rollout', 'offer bad, 20'],
];

describe.each([
  ['subscribe', subscribed],
  ['the CLI', supervised],
])('%s', (_, start) => {
  test.for(SCENARIOS)('%s', async ([, steps, outcome, inCli = outcome]) => {
    const instance = await start(steps.startsWith('fallback'));
    await pass(60_000);
    for (const step of steps.split(', ')) await perform(step, instance);
    expect(outcomeOf(instance)).toBe(start === supervised ? inCli : outcome);
  });

  test.for(REJECTIONS)('%s', async ([, steps, versions]) => {
    const instance = await start(steps.startsWith('fallback'));
    await pass(60_000);
    for (const step of steps.split(', ')) await perform(step, instance);
    const { rejected } = node.reports.findLast(({ status }) => status === undefined) ?? {};
    expect(rejected && `${rejected.first} ${rejected.last}`).toBe(versions);
  });
});
