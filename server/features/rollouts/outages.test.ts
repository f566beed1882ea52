import { expect, test } from 'vitest';
import type { InstanceRow } from '../../state/types.ts';
import { withConditions } from './conditions.ts';
import type { Condition, ConnectedInstance } from './observation.ts';
import { type Outages, areAllDown, downServices, trackOutages } from './outages.ts';
import { connect } from './testing/virtual-fleet.ts';

interface Second {
  connected?: ConnectedInstance[];
  conditions?: Condition[];
  worked?: string[];
  selected?: string[];
  departed?: string[];
  isBaking?: boolean;
}

const process = (id: string, service = 'web') => ({ ...connect(id), service, process: id });
const condition = (id: string, state: Condition['state'], more = {}): Condition => ({
  process: id,
  name: id,
  service: 'web',
  namespace: 'shop',
  kind: 'unchanged',
  state,
  forMs: 0,
  ...more,
});

/** Observes once a second. Returns the first second at which `found` holds, or null. */
function firstSecond(world: (second: number) => Second | null, found: (outages: Outages) => boolean = areAllDown) {
  let outages: Outages | undefined;
  for (let second = 0; second <= 300; second++) {
    const now = world(second);
    if (now === null) continue;
    const { connected = [], conditions = [], worked, selected = [], departed, isBaking = false } = now;
    outages = trackOutages(outages, {
      namespace: 'shop',
      connected: withConditions(connected, conditions, 'shop'),
      conditions,
      departed,
      isBaking,
      worked: new Set(worked),
      instances: new Map(selected.map((id) => [id, { status: null } as InstanceRow])),
      nowMs: second * 1000,
    });
    if (found(outages)) return second;
  }
  return null;
}

/** Three processes that each last for 5 s of every 10, and report nothing. */
const crashLoop = (second: number) =>
  [0, 3, 6].flatMap((offset) => ((second + offset) % 10 < 5 ? process(`p${offset}-${Math.floor((second + offset) / 10)}`) : []));
const healthy = { connected: [process('a')], worked: ['a'] };

test.each<[string, (second: number) => Second | null, number | null]>([
  ['nothing is connected', () => ({}), 60],
  ['an instance works', () => healthy, null],
  ['the last instance ends after 20 s', (second) => (second <= 20 ? healthy : {}), 80],
  ['a client names no process', () => ({ connected: [connect('old')] }), null],
  ['processes keep ending within their minimum uptime', (second) => ({ connected: crashLoop(second) }), 60],
  ['an instance keeps failing its check', () => ({ ...healthy, conditions: [condition('a', 'failing')] }), 60],
  [
    'an instance passes one check after 30 s',
    (second) => ({ ...healthy, conditions: second === 30 ? [] : [condition('a', 'failing')] }),
    90,
  ],
  ['one instance works beside a crash loop', (second) => ({ ...healthy, connected: [process('a'), ...crashLoop(second)] }), null],
  [
    'an instance reconnects late, and its proof is old',
    (second) => (second < 50 ? {} : { ...healthy, worked: second < 110 ? [] : ['a'] }),
    null,
  ],
  ['the leader is away from 30 s to 50 s', (second) => (second > 30 && second < 50 ? null : {}), 110],
  [
    'the only instance starts slowly with the candidate',
    () => ({ connected: [process('a')], selected: ['a'], conditions: [condition('a', 'unready')] }),
    null,
  ],
  [
    'the only instance starts slowly with the candidate of a source',
    () => ({ connected: [process('a')], conditions: [condition('a', 'unready'), condition('a', 'switching')] }),
    null,
  ],
  ['only the canary works, and its peer has exited', () => ({ ...healthy, selected: ['a'], conditions: [condition('b', 'unready')] }), 60],
  [
    'the canary bakes, and its peer has exited',
    () => ({ ...healthy, selected: ['a'], conditions: [condition('b', 'unready')], isBaking: true }),
    null,
  ],
  [
    'the canary fails with the candidate, and its peer without',
    () => ({ ...healthy, selected: ['a'], conditions: [condition('a', 'unready'), condition('b', 'failing')] }),
    null,
  ],
  [
    'an instance reconnects beside a failing one, and its proof is old',
    (second) => ({
      connected: second < 20 ? [] : [process('a')],
      worked: second < 80 ? [] : ['a'],
      conditions: [condition('b', 'failing')],
    }),
    null,
  ],
  ['a selected instance goes on failing', () => ({ ...healthy, selected: ['a'], conditions: [condition('a', 'failing')] }), 60],
])('when all services count as down if %s', (_, world, expected) => {
  expect(firstSecond(world)).toBe(expected);
});

test('a service is down on its own, under the name that its source knows', () => {
  const conditions = [condition('b', 'unready'), condition('b', 'unready', { namespace: 'pay' })];
  let names: readonly string[] = [];
  const hasDown = (outages: Outages) => (names = downServices(outages)).length > 0;
  expect(firstSecond(() => ({ ...healthy, conditions }), hasDown)).toBe(60);
  expect(names).toEqual(['web@pay']);
  expect(firstSecond(() => ({ ...healthy, conditions }))).toBeNull();
});

test('a job that has shut down is no service that is down', () => {
  const world = (second: number) =>
    second < 3 ? { ...healthy, connected: [process('a'), process('j', 'job')] } : { ...healthy, departed: ['j'] };
  expect(firstSecond(world, (outages) => downServices(outages).length > 0)).toBeNull();
});
