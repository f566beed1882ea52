import { expect, test } from 'vitest';
import type { Comparison } from '../../../lib/contract/schemas/compare.ts';
import { type TestNamespace, put, reviewFixture } from '../change-requests/testing/review-fixture.ts';
import { type KeyWrite, hasDiverged } from './diverged.ts';

/** `s1` writes 1 in the source, `t-` deletes the key in the target, and `t?` is a purged write. */
function writesOf(story: string, side: string, group: string): readonly KeyWrite[] {
  return story.split(' ').flatMap(([where, value = ''], at) => {
    const content = value === '?' ? null : value === '-' ? 'deleted' : value;
    return where === side ? { content, group, index: group === 'other' ? 100 + at : at, timeMs: at } : [];
  });
}

test.each([
  ['a new key', 's1', false],
  ['a promoted value', 's1 t1 s2', false],
  ['a value that was published late', 's1 s2 t1 s3', false],
  ['an undone promotion', 's1 t1 s2 t2 t1', false],
  ['a switch that the target had first, but has since got from the source', 't0 s0 s1 t1 s0 t0 s1', false],
  ['a promoted deletion', 's1 t1 s- t- s2', false],
  ['a value of the target', 's1 t1 t2 s3', true],
  ['a value that the source has copied', 't1 s1 s2', true],
  ['the same, written again', 't1 s1 t1 s2', true],
  ['the same, after an undo', 't1 s1 s2 t2 t1', true],
  ['a deletion in the target', 's1 t1 t- s2', true],
  ['the same, if the source had deleted the key before the target got it', 's1 s- s2 t2 t-', true],
  ['a purged write of the source', 's? t1 s2', true],
  ['a purged write of the target', 't? s1 t1 s2', true],
  ['a value that the caller may not read', 's? t? s?', true],
])('%s: %s', (_, story, expected) => {
  for (const group of ['default', 'other'])
    expect(hasDiverged(writesOf(story, 's', group), writesOf(story, 't', 'default'))).toBe(expected);
});

test('writes of two groups in one millisecond have no order', () => {
  const both = { content: '1', timeMs: 5 };
  expect(hasDiverged([{ ...both, group: 'a', index: 1 }], [{ ...both, group: 'b', index: 2 }])).toBe(true);
});

const make = reviewFixture();

async function write(n: TestNamespace, ...operations: object[]): Promise<void> {
  const { status, text } = await n.fixture.api.post(`${n.path}/batch`, { operations });
  expect(status, text).toBe(200);
}

test('the route considers types, purges, the reveal permission, and history from before a move', async () => {
  const [source, target] = [await make({ restricted: ['pin'] }), await make({})];
  const { api } = source.fixture;
  const keys = ['pin', 'plain', 'purged', 'typed'];
  await write(source, ...keys.map((key) => put(key, '1')));
  await write(target, ...keys.map((key) => put(key, '1', { type: key === 'typed' ? 'number' : 'text' })));
  await write(source, ...[...keys, 'new'].map((key) => put(key, '2')));
  await api.post(`${source.path}/config/purged/purge?confirm=${source.name}`, { revisions: [1] });
  await source.fixture.group('g');
  await source.fixture.routed(source.name, 'g');
  const path = `/api/v1/compare?history=true&namespace=${source.name}`;
  const divergedFor = async (who: string): Promise<readonly string[]> => {
    const { items } = (await api.get(`${path}&namespace=${target.name}`, source.as(who))).json as Comparison;
    return items.flatMap(({ key, diverged }) => (diverged === true ? key : []));
  };
  expect(await divergedFor('root')).toEqual(['purged', 'typed']);
  expect(await divergedFor('ann')).toEqual(['pin', 'purged', 'typed']);
  expect((await api.get(path)).json['code']).toBe('invalid-parameter');
});
