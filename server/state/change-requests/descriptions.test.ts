/** A description that is saved while a request that sets one is open. */
import { expect, test } from 'vitest';
import { KEY_STOPS_LEVEL, STOPS_LEVEL } from '../levels.ts';
import { SqliteStateMachine } from '../sqlite-state-machine.ts';
import { GENESIS, Harness, put, write } from '../testing/harness.ts';
import type { PublishBody } from '../types.ts';

const NAME = { namespace: 'a', number: 1 };
const TARGET = { ...NAME, iteration: 1, after: null };

function proposed(level: number): Harness {
  const h = new Harness(SqliteStateMachine.open(':memory:', { create: { ...GENESIS, level } }));
  h.log.level = level;
  h.run(write('a', [put('k', 'old')]));
  const changes = [{ op: 'put', key: 'k', revision: 1, type: 'text', value: 'new', description: 'Mine' } as const];
  const step = { kind: 'create', title: 't', description: '', draft: false, reverts: null, aliases: [], changes } as const;
  h.run({ type: 'step-change', ...TARGET, step });
  return h;
}

const save = (h: Harness, description: string): unknown => h.run(write('a', [{ op: 'describe', key: 'k', description }]));
const requestOf = (h: Harness) => h.query('changeRequest', { ...NAME, detail: 'changes' });
const entryOf = (h: Harness): unknown => h.query('entry', { namespace: 'a', key: 'k' });
const publish = (h: Harness, more: Partial<PublishBody> = {}): unknown =>
  h.run({ type: 'publish-change', ...TARGET, approvals: [], emergency: null, createNamespace: true, ...more }).result;

test('makes the request out of date, unless it is the old or the proposed one', () => {
  const h = proposed(KEY_STOPS_LEVEL);
  save(h, 'Theirs');
  expect(requestOf(h)).toMatchObject({ outOfDate: ['k'], changes: [{ laterDescription: 'Theirs' }] });
  expect(publish(h)).toMatchObject({ code: 'out-of-date', keys: ['k'] });
  for (const description of ['', 'Mine']) {
    save(h, description);
    expect(requestOf(h)?.outOfDate).toEqual([]);
  }
  expect(publish(h)).toMatchObject({ state: 'published' });
});

test('does not end a rollout, and outlasts its publication', () => {
  const h = proposed(KEY_STOPS_LEVEL);
  const plan = { stages: [100], bake: '2m', timeout: '5m', maxSilent: 5 };
  h.run({ type: 'step-change', ...TARGET, step: { kind: 'rollout-start', plan, history: 'c.l', approvals: [] } });
  save(h, 'Theirs');
  const { outOfDate, rollout } = requestOf(h)!;
  expect([outOfDate, rollout?.state]).toEqual([[], 'running']);
  expect(publish(h, { rollout: { id: rollout!.id, sequence: rollout!.sequence } })).toMatchObject({ state: 'published' });
  expect(entryOf(h)).toMatchObject({ value: 'new', description: 'Theirs' });
});

test('is replaced at level 12, as on nodes of that level', () => {
  const h = proposed(STOPS_LEVEL);
  save(h, 'Theirs');
  expect(publish(h)).toMatchObject({ state: 'published' });
  expect(entryOf(h)).toMatchObject({ value: 'new', description: 'Mine' });
});
