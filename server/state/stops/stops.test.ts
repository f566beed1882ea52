import { expect, test } from 'vitest';
import { BATCH_OPERATIONS_MAX, COMMAND_EVENTS_MAX } from '../../../lib/contract/batch-limits.ts';
import { KEY_STOPS_LEVEL, STOPS_LEVEL } from '../levels.ts';
import { connectMemory } from '../database.ts';
import { ALL_AUDIT, EXPIRE_NOTHING, type Harness, put, write } from '../testing/harness.ts';
import { replayLevel11 } from '../testing/level-11-log.ts';
import type { CommandBody, Step } from '../types.ts';

const ALL = { namespace: null, prefix: '', scope: null, keys: null, after: null, rowsMax: 10_000 };
const PLAN = { stages: [100], bake: '2m', timeout: '5m', maxSilent: 5 };

const stopsOf = (h: Harness): readonly string[] => h.query('stops', ALL).rows.map(({ key, cause }) => `${key} ${cause}`);
const rowCount = (h: Harness): unknown => connectMemory(h.machine.serialize()).sqlite.prepare('SELECT count(*) FROM stops').pluck().get();

function step(number: number, one: Step): CommandBody {
  return { type: 'step-change', namespace: 'shop', number, iteration: Math.min(number, 1), after: null, step: one };
}

function finalized(): Harness {
  const h = replayLevel11();
  expect(rowCount(h)).toBe(0);
  h.run({ type: 'raise-level', level: STOPS_LEVEL });
  h.log.level = STOPS_LEVEL;
  return h;
}

test('finalizing records the stops of the open requests that were stopped before', () => {
  expect(stopsOf(finalized())).toEqual(['a rolled-back', 'b cancelled', 'd silent', 'f paused']);
});

test('at level 12, a stop outlives its closed request, and expires with it', () => {
  const h = finalized();
  h.run(step(1, { kind: 'close', text: '' }));
  expect(stopsOf(h)).toContain('a rolled-back');
  h.run({ ...EXPIRE_NOTHING, auditBeforeMs: h.log.ms + 1 });
  expect([stopsOf(h), rowCount(h)]).toEqual([['b cancelled', 'd silent', 'f paused'], 3]);
});

test('at level 12, the stop of a revision expires with it', () => {
  const h = finalized();
  h.run(write('shop', [put('port', '81')]));
  h.run({ type: 'restore', namespace: 'shop', key: 'port', revision: 1, message: '', undoes: [2] });
  expect(stopsOf(h)).toContain('port undone');
  h.run({ ...EXPIRE_NOTHING, revisionsPerKey: 1 });
  expect([stopsOf(h).includes('port undone'), rowCount(h)]).toEqual([false, 4]);
});

test('at level 12, only a write of a key with a stop is returned, and that leaves no record', () => {
  const h = finalized();
  const idempotency = { scope: 's', request: 'q' };
  const body = { type: 'write', namespace: 'shop', operations: [put('a', '0')], message: '', createNamespace: true } as const;
  expect([h.outcome(write('shop', [put('port', '81')])), h.outcome(body, { idempotency })]).toEqual(['written', 'stops-uncompared']);
  expect(h.outcome({ ...body, endsStops: [{ key: 'a', number: 1, iteration: 1, revision: 0 }] }, { idempotency })).toBe('written');
  expect(stopsOf(h)).not.toContain('a rolled-back');
});

test("at level 12, a pipeline's publication is refused if its request has a stop that the proposer has not seen", () => {
  const h = finalized();
  const target = { namespace: 'shop', number: 1, iteration: 1, after: null };
  const body = { type: 'publish-change', ...target, approvals: [], emergency: 'outage', createNamespace: true, endsStops: [] } as const;
  expect(h.run({ ...body, terms: { heedsStops: true } }).result).toMatchObject({ code: 'value-stopped' });
  expect(stopsOf(h)).toContain('a rolled-back');
  h.run(body);
  expect(stopsOf(h)).not.toContain('a rolled-back');
});

test('at level 12, a full emergency batch stops all waiting values, and stays within the events of one command', () => {
  const h = finalized();
  const create = (keys: readonly string[], value: string): void => {
    const changes = keys.map((key) => ({ op: 'put', key, revision: 0, type: 'text', value, description: null }) as const);
    h.run(step(0, { kind: 'create', title: 't', description: '', draft: false, reverts: null, aliases: [], changes }));
  };
  const keys = Array.from({ length: BATCH_OPERATIONS_MAX }, (_, at) => `k${at}`);
  create(keys, 'fix');
  for (const [at, key] of keys.slice(0, 40).entries()) {
    create([key], 'bad');
    h.run(step(9 + at, { kind: 'auto-publish', text: '', plan: PLAN }));
  }
  const target = { namespace: 'shop', number: 8, iteration: 1, after: null };
  const { position } = h.run({ type: 'publish-change', ...target, approvals: [], emergency: 'outage', createNamespace: true });
  const events = h.query('audit', { ...ALL_AUDIT, rowsMax: 2000 }).rows.filter(({ index }) => index === position.index);
  expect(events.length).toBeGreaterThan(BATCH_OPERATIONS_MAX + 1);
  expect(events.length).toBeLessThanOrEqual(COMMAND_EVENTS_MAX);
  expect(stopsOf(h).filter((one) => one.endsWith('overwritten'))).toHaveLength(40);
});

/** With the stops that level 12 has recorded, and the undone `port`. */
function upgraded(): Harness {
  const h = finalized();
  h.run(write('shop', [put('port', '81')]));
  h.run({ type: 'restore', namespace: 'shop', key: 'port', revision: 1, message: '', undoes: [2] });
  h.run({ type: 'raise-level', level: KEY_STOPS_LEVEL });
  h.log.level = KEY_STOPS_LEVEL;
  return h;
}

const direct = (key: string) =>
  ({ type: 'write', namespace: 'shop', operations: [put(key, '7')], message: '', createNamespace: true }) as const;

test('a stop of level 12 covers its key, and binds only writes that heed stops', () => {
  const h = upgraded();
  for (const key of ['a', 'd', 'port'])
    expect([h.outcome({ ...direct(key), ownEmergencies: [1] }), h.outcome(direct(key))], key).toEqual(['value-stopped', 'written']);
  expect(stopsOf(h)).toHaveLength(5);
});

test('a stop outlasts its request and its revision, and its row goes with them once it has ended', () => {
  const h = upgraded();
  for (const number of [1, 2]) h.run(step(number, { kind: 'close', text: '' }));
  h.run({ type: 'lift-stops', namespace: 'shop', change: null, key: 'b' });
  h.run({ ...EXPIRE_NOTHING, auditBeforeMs: h.log.ms + 1, revisionsPerKey: 1 });
  expect([stopsOf(h), rowCount(h)]).toEqual([['a rolled-back', 'd silent', 'f paused', 'port undone'], 4]);
});

const CREATE = { kind: 'create', title: 't', description: '', draft: false, reverts: null, aliases: [] } as const;
const changeOf = (key: string, revision: number) => ({ op: 'put', key, revision, type: 'text', value: '7', description: null }) as const;

test("a pipeline's publication is refused for a stop that has come after the check of its proposer", () => {
  const h = upgraded();
  h.run(step(0, { ...CREATE, changes: [changeOf('port', 3)] }));
  const body = {
    type: 'publish-change',
    namespace: 'shop',
    number: 8,
    iteration: 1,
    after: null,
    approvals: [],
    emergency: null,
    createNamespace: true,
  } as const;
  expect(h.run({ ...body, terms: { heedsStops: true } }).result).toMatchObject({ code: 'value-stopped' });
  expect(h.run(body).result).toMatchObject({ state: 'published' });
});

test('an emergency is opened beyond the limit of open requests', () => {
  const h = upgraded();
  const create = { ...CREATE, changes: [changeOf('new', 0)] };
  while (h.run(step(0, create)).result?.kind === 'request');
  expect(h.run(step(0, create)).result).toMatchObject({ code: 'request-limit' });
  expect(h.run(step(0, { ...create, forEmergency: true })).result).toMatchObject({ state: 'open' });
});

test.each([
  [86_399_000, true],
  [86_401_000, undefined],
])('the undo of a change that is %i ms old skips its bake: %s', (ageMs, skipsBake) => {
  const h = upgraded();
  for (const value of ['good', 'bad']) h.run(write('pay', [put('k', value)]));
  h.log.ms += ageMs;
  // A later write does not make the first undone one younger.
  h.run(write('pay', [put('k', 'worse')]));
  const inPay = (number: number, one: Step): CommandBody => ({ ...step(number, one), namespace: 'pay' }) as CommandBody;
  h.run(inPay(0, { ...CREATE, changes: [{ ...changeOf('k', 3), undoes: [2] }] }));
  h.run(inPay(1, { kind: 'rollout-start', plan: PLAN, history: 'c.l', approvals: [] }));
  expect(h.query('changeRequest', { namespace: 'pay', number: 1, detail: 'head' })?.rollout).toMatchObject({ state: 'running' });
  expect(h.query('changeRequest', { namespace: 'pay', number: 1, detail: 'head' })?.rollout?.skipsBake).toBe(skipsBake);
});

test('the undo of a recent undo of level 12 keeps its bake', () => {
  const h = finalized();
  for (const value of ['good', 'bad']) h.run(write('pay', [put('k', value)]));
  h.run(write('pay', [{ ...put('k', 'good'), undoes: [2] } as ReturnType<typeof put>]));
  h.run({ type: 'raise-level', level: KEY_STOPS_LEVEL });
  h.log.level = KEY_STOPS_LEVEL;
  const inPay = (number: number, one: Step): CommandBody => ({ ...step(number, one), namespace: 'pay' }) as CommandBody;
  h.run(inPay(0, { ...CREATE, changes: [{ ...changeOf('k', 3), undoes: [3] }] }));
  h.run(inPay(1, { kind: 'rollout-start', plan: PLAN, history: 'c.l', approvals: [] }));
  const rollout = h.query('changeRequest', { namespace: 'pay', number: 1, detail: 'head' })?.rollout;
  expect([rollout?.state, rollout?.skipsBake]).toEqual(['running', undefined]);
});
