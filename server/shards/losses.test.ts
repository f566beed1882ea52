import { expect, test } from 'vitest';
import { parseToken } from '../../lib/contract/token.ts';
import { findLostElement, settleMoves } from './losses.ts';
import { FIRST_REGISTRY, type RegistryGroup } from './registry.ts';

const loss = { startIndex: 1000, lineages: ['0000000a'], forks: { default: 50, g1: 50, eu: 999 } };
const groups = [{ ...(FIRST_REGISTRY.groups[0] as RegistryGroup), id: 'eu', losses: [loss] }];
const move = (from: string, to: string, fromFinalIndex: number, toStartIndex: number) => ({
  from,
  to,
  fromFinalIndex,
  toStartIndex,
  range: [],
  epoch: 0,
});

test.each([
  ['was there', [move('default', 'eu', 9, 9)], ['default', 'eu']],
  ['came by way of another group', [move('default', 'g1', 9, 9), move('g1', 'eu', 19, 9)], ['default', 'g1', 'eu']],
  ['had left before', [move('default', 'eu', 9, 9), move('eu', 'g1', 19, 9)], []],
  ['has left since', [move('default', 'eu', 9, 9), move('eu', 'g1', 1009, 59)], ['default', 'eu']],
  ['has come since', [move('default', 'eu', 59, 1009)], ['eu']],
  ['had left before that version', [move('default', 'eu', 9, 2), move('eu', 'g1', 4, 9)], ['eu']],
  ['is not known to have been there', [], ['eu']],
])('a namespace that %s refuses the old versions of its groups, and no new ones', (_, rows, expected) => {
  const refused = (element: (group: string) => string): readonly string[] =>
    ['default', 'g1', 'eu'].filter((group) => findLostElement(parseToken(element(group)), { groups }, rows, false) !== null);
  for (const history of ['00000001.0000000a/', '']) expect(refused((group) => `${history}${group}=2:5`)).toEqual(expected);
  expect(refused((group) => `00000001.0000000b/${group}=9:1005`)).toEqual([]);
  expect(refused((group) => `${group}=9:1005`)).toEqual([]);
});

test.each([
  { from: 'g1', isFinished: true, giver: null, taker: 'owned', giveUp: ['g1'], aborts: [] },
  { from: 'g1', isFinished: true, giver: 'released', taker: 'importing', giveUp: ['g2'], aborts: [false] },
  { from: 'g1', isFinished: true, giver: null, taker: null, giveUp: [], aborts: [false] },
  { from: 'g1', isFinished: false, giver: null, taker: 'importing', giveUp: [], aborts: [true] },
  { from: 'g1', isFinished: false, giver: 'fenced', taker: 'importing', giveUp: [], aborts: [false] },
  { from: 'default', isFinished: false, giver: null, taker: 'owned', giveUp: ['g2'], aborts: [false] },
  { from: 'default', isFinished: true, giver: null, taker: 'owned', giveUp: [], aborts: [] },
] as const)('a move from $from ($giver) to g2 ($taker), finished: $isFinished', ({ from, isFinished, giver, taker, ...expected }) => {
  const row = move(from, 'g2', 9, 9);
  const registry = {
    ...FIRST_REGISTRY,
    groups: ['default', 'g1', 'g2'].map((id) => ({ ...(FIRST_REGISTRY.groups[0] as RegistryGroup), id })),
    ledger: isFinished ? [{ ...row, move: 'm1-1' }] : [],
    moves: isFinished ? [] : [{ ...row, id: 'm1-1', phase: 'announced' as const, abort: false }],
  };
  const surviving = [[from, giver] as const, ['g2', taker] as const].flatMap(([group, state]) =>
    state === null ? [] : { group, state, move: 'm1-1', index: 9, fromFinalIndex: 9, isDropping: false },
  );
  const { unsettled, moves } = settleMoves(registry, { lost: new Set(), startIndex: 1000, surviving });
  expect({ giveUp: unsettled.map(({ group }) => group), aborts: moves.map(({ abort }) => abort) }).toEqual(expected);
});
