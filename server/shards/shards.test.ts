import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { type Token, parseToken } from '../../lib/contract/token.ts';
import { balance, planMoves } from './plan.ts';
import { project } from './projection.ts';
import { covers } from './range.ts';
import { Router } from './routing.ts';
import { type LedgerRow, PARTITIONS, type Routing } from './types.ts';
import { isWithin } from '../../lib/contract/hierarchy.ts';

const GROUPS = ['default', 'a', 'b', 'c'];
const group = fc.constantFrom(...GROUPS);
const segment = fc.constantFrom('x', 'y', 'x-eu', 'z');
const namespace = fc.array(segment, { minLength: 1, maxLength: 4 }).map((segments) => segments.join('/'));
/** Partitions in a few long runs, as in real registries. */
const partitions = fc
  .array(fc.tuple(group, fc.integer({ min: 1, max: 255 })), { minLength: 1, maxLength: 5 })
  .map((runs) => Array.from({ length: PARTITIONS }, (_, at) => runs.find(([, end]) => at < end)?.[0] ?? 'default'));
const routing: fc.Arbitrary<Routing> = fc
  .tuple(fc.uniqueArray(namespace, { maxLength: 6 }), fc.array(group, { minLength: 6, maxLength: 6 }), partitions)
  .map(([prefixes, groups, map]) => ({ routes: prefixes.map((prefix, at) => ({ prefix, group: groups[at] ?? 'a' })), partitions: map }));
const partition = fc.integer({ min: 0, max: PARTITIONS - 1 });

const one = (prefix: string, to: string): Routing => ({
  routes: [{ prefix, group: to }],
  partitions: Array.from({ length: PARTITIONS }, () => 'default'),
});

describe('routing', () => {
  test('takes the longest prefix by whole segments, else the partition', () => {
    const router = new Router({
      ...one('teams/payments', 'payments'),
      partitions: Array.from({ length: PARTITIONS }, (_, at) => `p${at % 2}`),
    });
    const groupOf = (name: string): string => router.place(name, () => 7).group;
    expect(groupOf('teams/payments')).toBe('payments');
    expect(groupOf('teams/payments/prod')).toBe('payments');
    expect(groupOf('teams/payments-eu')).toBe('p1');
    expect(groupOf('teams')).toBe('p1');
  });

  test('agrees with a linear search through all routes', () => {
    fc.assert(
      fc.property(routing, namespace, partition, (all, name, number) => {
        const covering = all.routes.filter(({ prefix }) => isWithin(name, prefix)).toSorted((a, b) => b.prefix.length - a.prefix.length);
        expect(new Router(all).place(name, () => number).group).toBe(covering[0]?.group ?? all.partitions[number]);
      }),
    );
  });
});

describe('a plan', () => {
  test('moves exactly the namespaces whose group differs, each once', () => {
    fc.assert(
      fc.property(routing, routing, namespace, partition, (before, after, name, number) => {
        const [from, to] = [before, after].map((all) => new Router(all).place(name, () => number).group);
        const carrying = planMoves(before, after).filter(({ range }) => covers(range, name, () => number));
        const parts = carrying.flatMap(({ range }) => range).filter((part) => covers([part], name, () => number));
        expect(carrying.map((move) => [move.from, move.to])).toEqual(from === to ? [] : [[from, to]]);
        expect(parts).toHaveLength(from === to ? 0 : 1);
      }),
      { numRuns: 500 },
    );
  });

  test('is empty if nothing changes', () => {
    fc.assert(
      fc.property(routing, (all) => {
        expect(planMoves(all, all)).toEqual([]);
      }),
    );
  });

  test('describes a range so that later routes do not change it', () => {
    const [move] = planMoves(one('x', 'a'), { ...one('x', 'a'), routes: [{ prefix: 'x', group: 'b' }] });
    expect(move).toEqual({ from: 'a', to: 'b', range: [{ prefix: 'x', except: [], partitions: null }] });
    const [hashed] = planMoves(one('x/y', 'a'), {
      routes: [...one('x/y', 'a').routes, { prefix: 'x', group: 'b' }],
      partitions: one('x', 'a').partitions,
    });
    expect(hashed?.range).toEqual([{ prefix: 'x', except: ['x/y'], partitions: null }]);
  });
});

describe('balance', () => {
  test('gives every group its share and moves no more than it must', () => {
    fc.assert(
      fc.property(partitions, fc.uniqueArray(group, { minLength: 1 }), (map, groups) => {
        const balanced = balance(map, groups);
        const count = (all: readonly string[], name: string): number => all.filter((owner) => owner === name).length;
        const shares = groups.map((name) => count(balanced, name));
        expect(shares.reduce((sum, share) => sum + share, 0)).toBe(PARTITIONS);
        expect(Math.max(...shares) - Math.min(...shares)).toBeLessThanOrEqual(1);
        const moved = balanced.filter((owner, at) => owner !== map[at]).length;
        // Only partitions above the final share of their group move.
        const surplus = GROUPS.reduce((sum, name) => sum + Math.max(0, count(map, name) - count(balanced, name)), 0);
        expect(moved).toBe(surplus);
      }),
    );
  });
});

describe('a token', () => {
  const row = (from: string, to: string, fromFinalIndex: number, toStartIndex: number, epoch: number): LedgerRow => ({
    from,
    to,
    range: [{ prefix: 'x', except: ['x/y'], partitions: null }],
    fromFinalIndex,
    toStartIndex,
    epoch,
  });
  const read = (to: string, name = 'x/z'): { group: string; namespace: string; partition: () => number } => ({
    group: to,
    namespace: name,
    partition: () => 0,
  });

  test('of another group neither blocks nor counts', () => {
    const token = parseToken('0a0b0c0d.00000001/3:50,0a0b0c0d.00000001/b=2:9,0a0b0c0d.00000001/registry=0:3');
    expect(project(token, read('a'), [])).toMatchObject({ own: [], appliedMin: 0 });
  });

  test('of the group that the data came from asks for the start of the move, wherever its index lies', () => {
    for (const index of [3, 40, 4000]) {
      const token = parseToken(`a=2:${index}`);
      expect(project(token, read('b'), [row('a', 'b', 40, 7, 1)])).toMatchObject({ own: [], appliedMin: 7 });
      expect(project(token, read('b', 'x/y'), [row('a', 'b', 40, 7, 1)])).toMatchObject({ appliedMin: 0 });
    }
  });

  test('from before several moves asks for the start of the last one, and of the way back too', () => {
    const ledger = [row('a', 'b', 40, 7, 1), row('b', 'c', 30, 12, 2), row('c', 'a', 99, 300, 3)];
    expect(project(parseToken('a=2:10'), read('c'), ledger.slice(0, 2))).toMatchObject({ appliedMin: 12 });
    expect(project(parseToken('a=2:10,b=1:30'), read('a'), ledger)).toMatchObject({ own: parseToken('a=2:10'), appliedMin: 300 });
  });

  test('is unexplained where it may be newer than the ledger', () => {
    const ledger = [row('a', 'b', 40, 7, 1)];
    const unexplained = (text: string): Token => project(parseToken(text), read('b'), ledger).unexplained;
    expect(unexplained('a=2:40,b=2:9')).toEqual([]);
    expect(unexplained('a=2:41,c=1:1')).toEqual(parseToken('a=2:41,c=1:1'));
    // The registry's element in a token may be older than the versions next to it.
    expect(unexplained('registry=0:9,c=1:1')).toEqual(parseToken('c=1:1'));
    const [registry, version] = ['0a0b0c0d.00000001/registry=0:9', '0a0b0c0d.00000001/c=1:1'];
    expect(unexplained(`${registry},${version}`)).toEqual(parseToken(version));
  });

  test('never lets a client miss its own write, through any sequence of moves', () => {
    const step = fc.oneof(
      fc.record({ kind: fc.constant('write' as const) }),
      fc.record({ kind: fc.constantFrom('move' as const, 'elsewhere' as const), to: fc.constantFrom('a', 'b', 'c') }),
    );
    fc.assert(
      fc.property(fc.array(step, { maxLength: 30 }), fc.nat(), (steps, lag) => {
        const ends = new Map<string, number>();
        const append = (name: string): number => {
          const index = (ends.get(name) ?? 0) + 1;
          ends.set(name, index);
          return index;
        };
        const ledger: LedgerRow[] = [];
        const seen = new Map<string, number>();
        let owner = 'a';
        /** First index of the owner's log at which the client's last write is visible; 0 before the first write. */
        let visibleFrom = 0;
        for (const action of steps) {
          if (action.kind === 'write') {
            visibleFrom = append(owner);
            seen.set(owner, visibleFrom);
          } else if (action.kind === 'elsewhere') {
            // A write to another range of the group raises the client's token, but does not touch this range.
            seen.set(action.to, append(action.to));
          } else if (action.to !== owner) {
            const [fromFinalIndex, toStartIndex] = [append(owner), append(action.to)];
            ledger.push(row(owner, action.to, fromFinalIndex, toStartIndex, ledger.length + 1));
            owner = action.to;
            if (visibleFrom > 0) visibleFrom = toStartIndex;
          }
        }
        const token = seen.size === 0 ? [] : parseToken([...seen].map(([name, index]) => `${name}=1:${index}`).join(','));
        const { own, appliedMin } = project(token, read(owner), ledger);
        const applied = lag % ((ends.get(owner) ?? 0) + 1);
        const served = applied >= appliedMin && own.every(({ index }) => BigInt(applied) >= index);
        if (served) expect(applied).toBeGreaterThanOrEqual(visibleFrom);
        // A replica that has applied everything always answers.
        expect(appliedMin).toBeLessThanOrEqual(ends.get(owner) ?? 0);
      }),
      { numRuns: 2000 },
    );
  });

  test('is never missed by a node whose ledger is old: it is unexplained, or the answer has it', () => {
    const step = fc.oneof(
      fc.record({ kind: fc.constant('write' as const) }),
      fc.record({ kind: fc.constantFrom('move' as const, 'elsewhere' as const), to: fc.constantFrom('a', 'b', 'c') }),
    );
    /** Entry of a group's log about the range: whether the group keeps it from `index` on, and the number of writes by then. */
    type Line = { readonly index: number; readonly keeps: boolean; readonly writes: number };
    let served = 0;
    fc.assert(
      fc.property(fc.array(step, { maxLength: 30 }), fc.nat(), fc.nat(), (steps, lag, age) => {
        const logs = new Map<string, Line[]>([['a', [{ index: 0, keeps: true, writes: 0 }]]]);
        const ends = new Map<string, number>();
        let writes = 0;
        const append = (name: string, keeps: boolean | null): number => {
          const index = (ends.get(name) ?? 0) + 1;
          ends.set(name, index);
          if (keeps !== null) logs.set(name, [...(logs.get(name) ?? []), { index, keeps, writes }]);
          return index;
        };
        const ledger: LedgerRow[] = [];
        const seen = new Map<string, number>();
        let owner = 'a';
        for (const action of steps) {
          if (action.kind === 'write') {
            writes += 1;
            seen.set(owner, append(owner, true));
          } else if (action.kind === 'elsewhere') {
            seen.set(action.to, append(action.to, null));
          } else if (action.to !== owner) {
            const fromFinalIndex = append(owner, false);
            ledger.push(row(owner, action.to, fromFinalIndex, append(action.to, true), ledger.length + 1));
            owner = action.to;
          }
        }
        const known = ledger.slice(0, age % (ledger.length + 1));
        const assumedOwner = known.at(-1)?.to ?? 'a';
        const token = seen.size === 0 ? [] : parseToken([...seen].map(([name, index]) => `${name}=1:${index}`).join(','));
        const { own, appliedMin, unexplained } = project(token, read(assumedOwner), known);
        const applied = lag % ((ends.get(assumedOwner) ?? 0) + 1);
        if (unexplained.length > 0 || applied < appliedMin || own.some(({ index }) => BigInt(applied) < index)) return;
        const state = (logs.get(assumedOwner) ?? []).findLast(({ index }) => index <= applied);
        // A replica that does not keep the range says so instead of answering.
        if (state?.keeps !== true) return;
        served += 1;
        expect(state.writes).toBe(writes);
      }),
      { numRuns: 5000 },
    );
    expect(served).toBeGreaterThan(500);
  });
});
