import fc from 'fast-check';
import { expect, test } from 'vitest';
import { type GroupPage, mergePages, rowsPerGroup, groupsToRequery } from './merge-pages.ts';

/** Each group has its own list of numbers. A group may search more rows than it returns, or end a page early. */
test('pages of several groups are one list in order, without a gap or a repetition, whatever the pages', () => {
  fc.assert(
    fc.property(
      fc.uniqueArray(fc.record({ group: fc.constantFrom('a', 'b', 'c'), value: fc.nat(200) }), {
        selector: ({ group, value }) => `${group}${value}`,
        maxLength: 40,
      }),
      fc.integer({ min: 1, max: 7 }),
      fc.infiniteStream(fc.nat(4)),
      (all, rowsMax, cuts) => {
        const compare = (a: number, groupOfA: string, b: number, groupOfB: string): number =>
          a - b || (groupOfA < groupOfB ? -1 : Number(groupOfA > groupOfB));
        const page = (group: string, start: number | null): GroupPage<number, number> => {
          const rest = all.filter((one) => one.group === group && one.value > (start ?? -1)).map(({ value }) => value);
          rest.sort((a, b) => a - b);
          const scanned = (cuts.next().value as number) + 1;
          // The page ends after a random number of rows, as if the group had reached a limit.
          const rows = rest.slice(0, scanned);
          const last = rows.at(-1);
          return { group, rows, start, next: rest.length > rows.length && last !== undefined ? last : null };
        };
        const got: string[] = [];
        let open = new Map<string, number | null>([
          ['a', null],
          ['b', null],
          ['c', null],
        ]);
        for (let pages = 0; open.size > 0; pages += 1) {
          expect(pages).toBeLessThan(400);
          const merged = mergePages(
            [...open].map(([group, start]) => page(group, start)),
            { positionOf: (row: number) => row, compare, rowsMax },
          );
          expect(merged.rows.length).toBeLessThanOrEqual(rowsMax);
          for (const { group, row } of merged.rows) got.push(`${row} ${group}`);
          open = new Map(merged.next);
        }
        const expected = all.toSorted((a, b) => compare(a.value, a.group, b.value, b.group)).map(({ group, value }) => `${value} ${group}`);
        expect(got).toEqual(expected);
      },
    ),
  );
});

test('a page is the same when whole pages are asked only of the groups whose share was too small', () => {
  let requeries = 0;
  let whole = 0;
  fc.assert(
    fc.property(
      fc.uniqueArray(fc.record({ group: fc.nat(7), value: fc.nat(500) }), { selector: ({ value }) => value, maxLength: 120 }),
      fc.integer({ min: 1, max: 60 }),
      (all, rowsMax) => {
        const order = { positionOf: (row: number) => row, compare: (a: number, _group: string, b: number) => a - b, rowsMax };
        const page = (group: number, rows: number): GroupPage<number, number> => {
          const own = all.filter((one) => one.group === group).map(({ value }) => value);
          own.sort((a, b) => a - b);
          return { group: String(group), rows: own.slice(0, rows), start: null, next: own.length > rows ? (own[rows - 1] ?? null) : null };
        };
        const groups = Array.from({ length: 8 }, (_, at) => at);
        const share = rowsPerGroup(rowsMax, groups.length);
        const shares = groups.map((group) => page(group, share));
        const short = groupsToRequery(shares, order, share);
        requeries += groups.length;
        whole += short.size;
        const mended = shares.map((one) => (short.has(one.group) ? page(Number(one.group), rowsMax) : one));
        const expected = mergePages(
          groups.map((group) => page(group, rowsMax)),
          order,
        );
        expect(mergePages(mended, order).rows).toEqual(expected.rows);
        expect(mergePages(mended, order).next.size > 0).toBe(expected.next.size > 0);
      },
    ),
  );
  // If rows are spread by chance, a second query is seldom needed.
  expect(whole / requeries).toBeLessThan(0.1);
});
