import { expect, test } from 'vitest';
import { HELD_KEYS_MAX, type PermitState } from '../../../../lib/contract/restarts.ts';
import { REPORT_MS, SILENT_MS } from '../../../../lib/contract/rollouts.ts';
import { Coordinator, GRACE_MS } from './coordinator.ts';
import type { SwitchRequest, Claim } from './messages.ts';

const claim = (kind: Claim['kind'], namespace = 'shop'): Claim => ({ namespace, kind, max: '25%', timeoutMs: 300_000 });
const mode = (revision: number | 'candidate' | 'unused'): Partial<SwitchRequest> => ({
  revisions: [{ namespace: 'shop', key: 'mode', revision, previous: 1 }],
});
const range = (length: number): readonly number[] => Array.from({ length }, (_, at) => at);

/** Numbered instances of the service `web` that talk to one coordinator. */
class Fleet {
  readonly coordinator: Coordinator;
  readonly states = new Map<number, PermitState>();
  readonly #requests = new Map<number, SwitchRequest>();
  readonly #claims: readonly Claim[];
  #nowMs = 0;

  constructor(kind: Claim['kind'], size: number, graceMs = 0) {
    this.coordinator = new Coordinator(0, graceMs);
    this.#claims = [claim(kind)];
    this.coordinator.setSizes('shop', new Map([['web', size]]));
    this.say(range(size), 'requested');
  }

  say(ids: readonly number[], status: SwitchRequest['status'], more: Partial<SwitchRequest> = {}, agent = 'n1'): void {
    const asks = ids.map((id) => {
      const first = {
        instance: `i${id}`,
        name: `web-${id}`,
        callerId: 'k',
        service: 'web',
        values: 'new',
        claims: this.#claims,
        sequence: 0,
        ...mode(2),
      };
      const before = this.#requests.get(id) ?? first;
      const layers = (more.claims ?? before.claims).map(({ namespace }) => namespace);
      const request = { ...before, status, sequence: before.sequence + 1, layers, ...more };
      this.#requests.set(id, request);
      return [id, request] as const;
    });
    for (const [id, state] of this.coordinator.exchange({ agent, asks, availabilities: [] }, this.#nowMs)) this.states.set(id, state);
  }

  in(state: PermitState): readonly number[] {
    this.say([], 'waiting');
    return [...this.states].filter(([, one]) => one === state).map(([id]) => id);
  }

  /** Meanwhile the waiting instances keep polling, and the `renewing` ones renew. */
  pass(ms: number, renewing: readonly number[] = []): void {
    for (const endMs = this.#nowMs + ms; this.#nowMs < endMs;) {
      this.coordinator.tick((this.#nowMs += 1000));
      this.say(renewing, 'switching');
      this.say([...this.in('waiting'), ...this.in('held')], 'waiting');
    }
  }

  store(): void {
    this.coordinator.setHolds(this.coordinator.holds.map(({ hold }) => ({ ...hold, changedMs: 1, sinceMs: 2 })));
  }

  get causes(): readonly string[] {
    return this.coordinator.holds.map(({ hold }) => `${hold.name} ${hold.cause}`);
  }
}

test('a rollback takes a quarter of a service at a time, and a failing instance counts without waiting', () => {
  const fleet = new Fleet('rollback', 10);
  expect(fleet.in('granted')).toEqual([0, 1]);
  fleet.say([9], 'switching');
  fleet.say([0], 'healthy');
  expect(fleet.in('granted')).toEqual([1, 9]);
  fleet.say([1, 9], 'healthy');
  expect(fleet.in('granted')).toEqual([2, 3]);
});

test.each([
  ['repeats the request', [1]],
  ['only polls', []],
])('an offer is withdrawn if another instance goes down before its node %s', (_, repeated) => {
  const fleet = new Fleet('rollback', 2);
  fleet.say([0], 'healthy', {}, 'n2');
  fleet.say([0], 'failing', {}, 'n2');
  fleet.say(repeated, 'waiting');
  expect(fleet.in('waiting')).toEqual([1]);
  fleet.say([0], 'ready', {}, 'n2');
  expect(fleet.in('granted')).toEqual([1]);
});

test('an offer that was collected through another node is not withdrawn by the first', () => {
  const fleet = new Fleet('rollback', 3);
  fleet.say([0], 'healthy', {}, 'n2');
  fleet.say([1], 'waiting', {}, 'n2');
  fleet.say([0], 'failing', {}, 'n2');
  expect(fleet.in('granted')).toEqual([1]);
});

test('a write goes to one instance of each service before the others follow', () => {
  const fleet = new Fleet('write', 12);
  fleet.say([20, 21], 'requested', { service: 'worker' });
  expect(fleet.in('granted')).toEqual([0, 20]);
  fleet.say([0], 'healthy');
  expect(fleet.in('granted')).toEqual([1, 2, 3, 20]);
});

test('a failure holds back the rest, and is acknowledged once that is stored', () => {
  const fleet = new Fleet('write', 4);
  fleet.say([0], 'failed', { sequence: 5 });
  expect([fleet.states.get(0), fleet.in('held')]).toEqual(['waiting', [1, 2, 3]]);
  fleet.store();
  fleet.say([0], 'failed', { sequence: 5 });
  expect(fleet.states.get(0)).toBe('none');

  fleet.say([0], 'stopped');
  fleet.coordinator.setHolds([]);
  fleet.say([0], 'failed', { sequence: 5 });
  expect([fleet.causes, fleet.in('granted'), fleet.in('waiting')]).toEqual([[], [1], [2, 3]]);
});

test.each([3, 'candidate', 'unused'] as const)('a hold does not stop values in which the revision of its key is %s', (revision) => {
  const fleet = new Fleet('write', 4);
  for (const status of ['failed', 'stopped'] as const) fleet.say([0], status);
  fleet.say([1], 'requested', { values: 'fixed', ...mode(revision) });
  expect([fleet.in('granted'), fleet.in('held')]).toEqual([[1], [2, 3]]);
});

test('a holder that vanishes holds back the rest, until it turns out to be healthy', () => {
  const fleet = new Fleet('write', 4);
  fleet.say([0], 'switching');
  fleet.pass(SILENT_MS);
  expect([fleet.causes, fleet.in('held')]).toEqual([['web-0 silent'], [1, 2, 3]]);
  fleet.say([0], 'proven', { healthyMs: 10_000 });
  expect(fleet.coordinator.holds[0]?.isProven).toBe(true);
});

test('a permit that was never used, or was for a candidate, expires without a hold', () => {
  const [unused, candidate] = [new Fleet('write', 4), new Fleet('candidate', 4)];
  candidate.say([0], 'switching');
  for (const fleet of [unused, candidate]) {
    fleet.pass(SILENT_MS);
    expect([fleet.causes, fleet.states.get(1)]).toEqual([[], 'granted']);
  }
});

test('an instance that overruns its time causes a hold, and counts until it is gone', () => {
  const fleet = new Fleet('write', 4);
  fleet.pass(303_000, [0]);
  expect(fleet.causes).toEqual(['web-0 timeout']);
  fleet.store();
  fleet.coordinator.setHolds([]);
  fleet.pass(1000, [0]);
  expect(fleet.states.get(1)).toBe('waiting');
  fleet.say([0], 'cancelled');
  expect(fleet.in('granted')).toEqual([1]);
});

test('a rollback stops only if no instance has returned in good health', () => {
  const [proven, unproven] = [new Fleet('rollback', 8), new Fleet('rollback', 8)];
  proven.say([1], 'healthy');
  for (const fleet of [proven, unproven]) fleet.say([0], 'failed');
  expect([proven.causes, unproven.causes]).toEqual([[], ['web-0 failed']]);
});

test('a failed return to other values than those that the rest wait for holds nobody back', () => {
  const fleet = new Fleet('rollback', 3);
  fleet.say([0], 'failed', { values: 'older', ...mode(1) });
  expect(fleet.causes).toEqual([]);
});

test('a new coordinator lets the holders renew before it grants anything', () => {
  const fleet = new Fleet('rollback', 8, GRACE_MS);
  fleet.pass(GRACE_MS - 1000, [7]);
  expect(fleet.in('granted')).toEqual([7]);
  fleet.pass(1000, [7]);
  expect(fleet.in('granted')).toEqual([0, 7]);
});

test('a suspended coordinator blames nobody for the silence', () => {
  const fleet = new Fleet('write', 4);
  fleet.say([0], 'switching');
  fleet.coordinator.tick(2 * SILENT_MS);
  expect([fleet.causes, fleet.in('granted')]).toEqual([[], [0]]);
});

test('an instance that waits in one namespace takes no slot in another', () => {
  const fleet = new Fleet('rollback', 1);
  const [shop, shared] = [claim('rollback'), claim('rollback', 'shared')];
  fleet.say([1], 'requested', { claims: [shared, shop] });
  fleet.say([2], 'requested', { claims: [shared] });
  expect(fleet.in('granted')).toEqual([0, 2]);
  fleet.say([0], 'healthy');
  expect(fleet.in('granted')).toEqual([2]);
  fleet.say([2], 'healthy');
  expect(fleet.in('granted')).toEqual([1]);
});

test('a renewal that arrives after the release does not bring the permit back', () => {
  const fleet = new Fleet('write', 1);
  fleet.say([0], 'healthy', { sequence: 9 });
  fleet.say([0], 'switching', { sequence: 8 });
  fleet.pass(SILENT_MS);
  expect([fleet.causes, fleet.coordinator.namespaces.size]).toEqual([[], 0]);
});

const DOWN = { values: '-', claims: [claim('unchanged')], failure: { source: 'http-probe', status: 500 } } as const;

test('an instance that is down counts against the limit once, until it is ready or silent', () => {
  const fleet = new Fleet('rollback', 8, GRACE_MS);
  fleet.say([8, 9], 'failing', DOWN);
  fleet.pass(GRACE_MS);
  expect(fleet.in('granted')).toEqual([]);
  fleet.say([8], 'ready');
  expect(fleet.in('granted')).toEqual([0]);
  fleet.say([0], 'switching');
  fleet.say([0], 'unready', DOWN);
  const counted = fleet.coordinator.conditions(() => true).filter(({ state }) => state !== 'waiting');
  expect(counted.map(({ name, state }) => `${name} ${state}`).toSorted()).toEqual(['web-0 switching', 'web-0 unready', 'web-9 failing']);
  fleet.pass(SILENT_MS - GRACE_MS);
  expect(fleet.in('granted')).toEqual([1]);
});

test('an instance that has failed counts as down until its own report of that can have arrived', () => {
  const [late, silent, exited] = [new Fleet('candidate', 2), new Fleet('candidate', 2), new Fleet('candidate', 2)];
  exited.say([0], 'stopped', { sequence: 9 });
  for (const fleet of [late, silent, exited]) fleet.say([0], 'failed', { sequence: 8 });
  expect([late, silent, exited].map((fleet) => fleet.in('granted'))).toEqual([[], [], [1]]);
  late.say([0], 'failing', { ...DOWN, sequence: 7 });
  for (const fleet of [late, silent]) fleet.pass(REPORT_MS);
  expect([late.in('granted'), silent.in('granted')]).toEqual([[], [1]]);
});

test('an instance that shuts down with a failure is listed as down until it can have restarted', () => {
  const fleet = new Fleet('candidate', 2);
  fleet.say([0], 'cancelled');
  fleet.say([0], 'stopped', { ...DOWN, failure: { source: 'program' } });
  const states = (): readonly string[] =>
    fleet.coordinator.conditions(() => true).flatMap((one) => (one.name === 'web-0' ? one.state : []));
  expect(states()).toEqual(['unready']);
  fleet.pass(30_000);
  expect(states()).toEqual(['unready']);
  fleet.pass(5000);
  expect(states()).toEqual([]);
});

test('an instance gets no permit until it has named the held keys, or while it lacks their fix', () => {
  const fleet = new Fleet('write', 2);
  for (const status of ['failed', 'stopped'] as const) fleet.say([0], status);
  fleet.store();
  fleet.say([2], 'requested', { values: 'newer', revisions: [] });
  expect([fleet.in('held'), fleet.in('waiting')]).toEqual([[1], [2]]);
  fleet.say([2], 'requested', mode(2));
  fleet.coordinator.noteOverwritten(fleet.coordinator.holds[0]!.hold);
  fleet.coordinator.setHolds([]);
  expect(fleet.in('waiting')).toEqual([1, 2]);
  fleet.say([2], 'requested', { values: 'fixed', ...mode(3) });
  expect(fleet.in('granted')).toEqual([2]);
});

test('an instance on its fallback tries held revisions only together with a write to another key', () => {
  const fleet = new Fleet('write', 2);
  for (const status of ['failed', 'stopped'] as const) fleet.say([0], status);
  fleet.say([1], 'requested', { values: 'of-another-host', condition: 'fallback' });
  expect(fleet.in('held')).toEqual([1]);
  fleet.say([1], 'requested', { revisions: [...mode(2).revisions!, { namespace: 'shop', key: 'ca', revision: 1, previous: 0 }] });
  expect(fleet.in('granted')).toEqual([1]);
});

test('a hold without keys stops every write, until an instance works with what the others wait for', () => {
  const fleet = new Fleet('write', 4);
  fleet.say([0], 'failed', { revisions: undefined, assumed: [{ namespace: 'shop', key: '', revision: 'latest' }] });
  fleet.say([1, 2], 'requested', { values: 'newer', ...mode(3) });
  fleet.say([3], 'requested', { values: 'candidate', claims: [claim('candidate')] });
  fleet.say([4], 'proven', { values: 'older', claims: [claim('unchanged')] });
  expect([fleet.in('held'), fleet.coordinator.holds[0]?.isProven]).toEqual([[1, 2, 3], false]);
  fleet.say([4], 'proven', { values: 'newer' });
  expect(fleet.coordinator.holds[0]?.isProven).toBe(true);
});

test('a new instance that works with the published values ends the hold of a rollback', () => {
  const fleet = new Fleet('rollback', 3);
  fleet.say([0], 'failed');
  fleet.say([3], 'proven', { healthyMs: 0, claims: [claim('unchanged')] });
  expect(fleet.coordinator.holds).toMatchObject([{ isProven: true }]);
});

test('an instance that was failing before does not hold back a rollback, also if it names no revisions', () => {
  const fleet = new Fleet('rollback', 3, GRACE_MS);
  fleet.say([0], 'failing', { ...DOWN, revisions: undefined });
  for (const status of ['switching', 'failed'] as const) fleet.say([0], status, { values: 'new', claims: [claim('rollback')] });
  expect(fleet.coordinator.holds).toEqual([]);
});

test('a start from before the candidate does not vouch for the return from it', () => {
  const fleet = new Fleet('rollback', 3, GRACE_MS);
  fleet.say([0], 'proven', { claims: [claim('unchanged')] });
  fleet.say([0], 'switching', { values: 'candidate', claims: [claim('candidate')] });
  fleet.say([0], 'failed', { values: 'new', claims: [claim('rollback')] });
  expect(fleet.causes).toEqual(['web-0 failed']);
});

test('the return from a candidate does not end the hold of a write, whose failure may take longer than a first check', () => {
  const fleet = new Fleet('write', 4);
  fleet.say([0], 'failed');
  fleet.say([0], 'switching', { values: 'candidate', claims: [claim('candidate')] });
  for (const status of ['switching', 'healthy'] as const) fleet.say([0], status, { values: 'new', claims: [claim('rollback')] });
  expect(fleet.coordinator.holds).toMatchObject([{ isProven: false }]);
});

const RUNS_HELD = { namespace: 'shop', key: 'mode', revision: 2 };
const change = (key: string, namespace = 'shop') => ({ namespace, key, revision: 2, previous: 1 });

test.each([
  ['another key', [change('banner')], 'granted'],
  ['an override of the held key', [{ ...change('mode', 'host'), revision: 0 }], 'held'],
  ['as many keys as a client can name', range(HELD_KEYS_MAX).map((at) => change(`k${at}`)), 'held'],
])('a switch that names a held revision as unchanged, and changes %s', (_, changes, state) => {
  const fleet = new Fleet('write', 2);
  for (const status of ['failed', 'stopped'] as const) fleet.say([0], status);
  fleet.say([1], 'requested', { values: 'newer', revisions: [RUNS_HELD, ...changes] });
  expect(fleet.states.get(1)).toBe(state);
});

test('a write that fails on an instance which ran the held revisions gets a hold of its own', () => {
  const fleet = new Fleet('write', 2);
  fleet.say([0], 'failed');
  fleet.say([1], 'failed', { values: 'newer', revisions: [RUNS_HELD, change('banner')] });
  expect(fleet.causes).toEqual(['web-0 failed', 'web-1 failed']);
});

test.each([
  ['the retry of its report', 'failed', { sequence: 2 }, true],
  ['a second failure', 'failed', {}, false],
  ['the exit of its next process', 'stopped', { ...DOWN, values: 'new', instance: 'next' }, false],
] as const)('whether the failed instance can end its hold after %s', (_, status, more, isProven) => {
  const fleet = new Fleet('write', 2);
  fleet.say([0], 'failed');
  fleet.say([0], status, more);
  fleet.say([0], 'proven', { healthyMs: 400_000 });
  expect(fleet.coordinator.holds).toMatchObject([{ isProven }]);
});

test('a hold outlasts a candidate that overrides its key', () => {
  const fleet = new Fleet('write', 2);
  fleet.say([0], 'failed');
  fleet.say([0], 'proven', { values: 'candidate', healthyMs: 400_000, ...mode('candidate') });
  expect(fleet.coordinator.holds).toMatchObject([{ isProven: false }]);
});

test('a write to another key uncovers no held values', () => {
  const fleet = new Fleet('write', 2);
  for (const status of ['failed', 'stopped'] as const) fleet.say([0], status);
  fleet.say([1], 'requested', { values: 'newer', revisions: [change('mode'), change('banner')] });
  expect(fleet.in('held')).toEqual([1]);
});

test('a rollback that has worked on one host is not held by a sick one', () => {
  const fleet = new Fleet('rollback', 8);
  fleet.say([1], 'healthy', { values: 'of-another-host' });
  fleet.say([0], 'failed');
  expect(fleet.causes).toEqual([]);
});

test('a candidate on one instance does not cancel the healthy return of another', () => {
  const fleet = new Fleet('rollback', 8);
  fleet.say([5], 'switching', { values: 'candidate', claims: [claim('candidate')] });
  fleet.say([1], 'healthy');
  fleet.say([5], 'switching');
  fleet.say([0], 'failed');
  expect(fleet.causes).toEqual([]);
});

test('until a service is counted, the tickets of its killed processes raise no limit', () => {
  const fleet = new Fleet('rollback', 0);
  fleet.say(range(8), 'requested', { claims: [claim('rollback', 'uncounted')] });
  expect(fleet.in('granted')).toEqual([0]);
});

test('a restarted process that dies silently is not down beside its successor', () => {
  const fleet = new Fleet('rollback', 0);
  const down = () => fleet.coordinator.conditions(() => true).map(({ process }) => process);
  fleet.say([0], 'stopped', DOWN);
  for (const status of ['unready', 'ready'] as const) fleet.say([1], status, { ...DOWN, name: 'web-0' });
  expect(down()).toEqual(['i1']);
  fleet.say([2], 'unready', { ...DOWN, name: 'web-0' });
  expect(down()).toEqual(['i2']);
});
