import { expect, test } from 'vitest';
import { parseToken } from '../../lib/contract/token.ts';
import { findLostElement } from './losses.ts';
import { FIRST_REGISTRY, type RegistryGroup } from './registry.ts';

const loss = { startIndex: 1000, epoch: 7, lineages: ['0000000a'], forks: { default: 50, g1: 50, eu: 999 } };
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
])('a namespace that %s refuses the old versions of its groups, and no new ones', (_, rows, expected) => {
  const refused = (element: (group: string) => string): readonly string[] =>
    ['default', 'g1', 'eu'].filter((group) => findLostElement(parseToken(element(group)), { groups }, rows, false) !== null);
  expect(refused((group) => `00000001.0000000a/${group}=2:5,00000001.0000000a/registry=0:7`)).toEqual(expected);
  expect(refused((group) => `${group}=2:5,registry=0:7`)).toEqual(expected);
  for (const routes of ['', ',registry=0:8'])
    expect(refused((group) => `${group}=2:5${routes}`)).toEqual([...new Set([...expected, 'eu'])]);
  expect(refused((group) => `00000001.0000000b/${group}=9:1005`)).toEqual([]);
  expect(refused((group) => `${group}=9:1005`)).toEqual([]);
});
