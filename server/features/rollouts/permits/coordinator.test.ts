import { expect, test } from 'vitest';
import type { PermitState } from '../../../../lib/contract/restarts.ts';
import { REPORT_MS, SILENT_MS } from '../../../../lib/contract/rollouts.ts';
import { Coordinator, GRACE_MS } from './coordinator.ts';
import type { SwitchRequest, Claim } from './messages.ts';

const claim = (kind: Claim['kind'], namespace = 'shop'): Claim => ({ namespace, kind, max: '25%', timeoutMs: 300_000 });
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
      this.say(this.in('waiting'), 'waiting');
    }
  }

  /** A census finds that these instances have just lost their streams. */
  lose(...ids: number[]): void {
    const gone = ids.map((id) => ({ process: `i${id}`, name: `web-${id}`, service: 'web', agoMs: 0 }));
    this.coordinator.setVanished('shop', gone, new Set());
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

test('after a failure, instances try a write one at a time again', () => {
  const fleet = new Fleet('write', 12);
  fleet.say([0], 'healthy');
  fleet.say([1, 2, 3], 'failed');
  fleet.pass(REPORT_MS);
  expect(fleet.in('granted')).toEqual([4]);
});

test('an instance that a node of 0.10.0 has held back waits for its turn', () => {
  const fleet = new Fleet('write', 2);
  fleet.say([1], 'held');
  expect(fleet.in('waiting')).toEqual([1]);
  fleet.say([0], 'healthy');
  expect(fleet.in('granted')).toEqual([1]);
});

test('a holder that stops renewing counts until the timeout, also if its stream seems open', () => {
  const fleet = new Fleet('write', 4);
  fleet.say([0], 'switching');
  fleet.pass(299_000);
  fleet.coordinator.setVanished('shop', [], new Set(['i0']));
  expect([fleet.in('waiting'), fleet.coordinator.vanished]).toMatchObject([[1, 2, 3], [{ name: 'web-0', vanished: true }]]);
  fleet.pass(1000);
  expect(fleet.states.get(1)).toBe('granted');
});

test.each([
  ['a new instance works', (fleet: Fleet) => fleet.say([9], 'proven', { claims: [claim('unchanged')] })],
  ['it connects again', (fleet: Fleet) => fleet.coordinator.setVanished('shop', [], new Set(['i0']))],
  ['it reports a clean shutdown', (fleet: Fleet) => fleet.say([0], 'stopped', { claims: [claim('unchanged')] })],
])('an instance that vanishes after its switch counts until %s', (_, end) => {
  const fleet = new Fleet('write', 3);
  fleet.say([0], 'healthy');
  fleet.lose(0);
  fleet.say([1], 'healthy');
  fleet.pass(60_000);
  expect(fleet.in('waiting')).toEqual([2]);
  end(fleet);
  fleet.pass(1000);
  expect(fleet.in('granted')).toEqual([2]);
});

test('a new instance replaces one vanished instance, however often the census names it', () => {
  const fleet = new Fleet('write', 0);
  fleet.lose(0, 1);
  fleet.say([2], 'requested');
  const granted = [8, 9].map((id) => {
    fleet.say([id], 'proven', { claims: [claim('unchanged')] });
    fleet.lose(0, 1);
    return fleet.in('granted');
  });
  expect(granted).toEqual([[], [2]]);
});

test('a write gets its verdict only once the first census has looked for vanished instances', () => {
  const fleet = new Fleet('write', 0);
  fleet.coordinator.expectCensus('new');
  fleet.say([0, 1], 'requested', { claims: [claim('write', 'new')] });
  expect(fleet.states.size).toBe(0);
  fleet.coordinator.setSizes('new', new Map([['web', 2]]));
  expect([fleet.in('granted'), fleet.in('waiting')]).toEqual([[0], [1]]);
});

test('a permit that was never used, or was for a candidate, frees its slot when it expires', () => {
  const [unused, candidate] = [new Fleet('write', 4), new Fleet('candidate', 4)];
  candidate.say([0], 'switching');
  for (const fleet of [unused, candidate]) {
    fleet.pass(SILENT_MS);
    expect(fleet.states.get(1)).toBe('granted');
  }
});

test('an instance that overruns its time counts until it is gone', () => {
  const fleet = new Fleet('write', 4);
  fleet.pass(304_000, [0]);
  expect(fleet.states.get(1)).toBe('waiting');
  fleet.say([0], 'cancelled');
  expect(fleet.in('granted')).toEqual([1]);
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
  expect([fleet.coordinator.vanished, fleet.in('granted')]).toEqual([[], [0]]);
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
  expect(fleet.coordinator.namespaces.size).toBe(0);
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
