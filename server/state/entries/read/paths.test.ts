import { expect, test } from 'vitest';
import { pathOf } from '../../../../lib/contract/paths.ts';
import { COMMAND_LEVEL_MAX } from '../../../../lib/contract/command-levels.ts';
import { Harness, del, put, write } from '../../testing/harness.ts';
import type { PathResult, PathLookup } from '../../types.ts';

const BYTES_MAX = 1_000_000;

function tree(): Harness {
  const h = new Harness();
  h.run({ type: 'raise-level', level: COMMAND_LEVEL_MAX });
  h.run(write('shop', [put('name', 'x'), put('prod/db', 'of shop')]));
  h.run(write('shop/prod', [put('db', 'of prod')]));
  h.run(write('shop-eu', [put('name', 'eu')]));
  h.run(write('consul-root', [put('shopper', 'top')]));
  return h;
}

const lookUp = (h: Harness, lookup: PathLookup, scope: readonly string[] | null = null): PathResult =>
  h.query('paths', { asks: [lookup], scope, bytesMax: BYTES_MAX }).answers[0] as PathResult;
const entriesOf = (h: Harness, prefix: string, scope: readonly string[] | null = null): PathResult =>
  lookUp(h, { prefix, values: true }, scope);
const pathsOf = ({ rows }: PathResult): readonly string[] => rows.map(pathOf).toSorted();

test('a prefix finds entries of every namespace that it touches, as text and not by segments', () => {
  const h = tree();
  expect(pathsOf(entriesOf(h, 'shop'))).toEqual(['shop-eu/name', 'shop/name', 'shop/prod/db', 'shop/prod/db', 'shopper']);
  expect(pathsOf(entriesOf(h, 'shop/'))).toEqual(['shop/name', 'shop/prod/db', 'shop/prod/db']);
  expect(pathsOf(entriesOf(h, 'shop/prod/d'))).toEqual(['shop/prod/db', 'shop/prod/db']);
  expect(pathsOf(entriesOf(h, ''))).toHaveLength(5);
  expect(pathsOf(entriesOf(h, 'shop', ['shop/prod']))).toEqual(['shop/prod/db']);
});

test('an entry comes with the numbers of its first and last change, and its index rises with each change, deletions included', () => {
  const h = tree();
  const readNumbers = () => {
    const { rows, indexes } = lookUp(h, { names: [{ namespace: 'shop', key: 'name' }] });
    return { changes: rows[0]?.changes, index: indexes[0]?.index ?? 0 };
  };
  const first = readNumbers();
  expect(first.changes?.last).toBe(first.index);
  h.run(write('shop', [put('name', 'y')]));
  const second = readNumbers();
  expect(second.index).toBeGreaterThan(first.index);
  expect(second.changes).toEqual({ created: first.changes?.created, last: second.index });
  h.run(write('shop', [del('name')]));
  const third = readNumbers();
  expect(third.changes).toBeUndefined();
  expect(third.index).toBeGreaterThan(second.index);
});

test('the number under a prefix never falls, not even when its namespace is deleted and comes back', () => {
  const h = tree();
  const index = (): number => Math.max(...entriesOf(h, 'shop-eu/').indexes.map((each) => each.index));
  const seen = [index()];
  for (const command of [
    write('shop-eu', [put('name', 'z')]),
    { type: 'delete-namespace', namespace: 'shop-eu' },
    { type: 'put-namespace', namespace: 'shop-eu', description: null, owner: null },
    write('shop-eu', [put('other', '1')]),
  ] as const) {
    h.run(command);
    seen.push(index());
  }
  expect(seen).toEqual(seen.toSorted((a, b) => a - b));
  expect(new Set(seen).size).toBeGreaterThanOrEqual(4);
});

test('of two entries with one path the first that was named is found', () => {
  const h = tree();
  const names = [
    { namespace: 'shop/prod', key: 'db' },
    { namespace: 'shop', key: 'prod/db' },
  ];
  expect(lookUp(h, { names }).rows[0]?.value).toBe('of prod');
  h.run(write('shop/prod', [del('db')]));
  expect(lookUp(h, { names }).rows[0]?.value).toBe('of shop');
});

test('returns no rows if the result would be too large', () => {
  const everything = { asks: [{ prefix: '', values: true }], scope: null, bytesMax: 700 };
  expect(tree().query('paths', everything)).toEqual({ answers: [], isTooLarge: true });
});
