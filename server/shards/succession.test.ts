import { expect, test } from 'vitest';
import { FIRST_REGISTRY } from './registry.ts';
import { withSuccessors } from './succession.ts';

/** `n4>n2` is n4, which replaces n2. */
const membersOf = (text: string) =>
  text.split(' ').map((part) => {
    const [name = '', replaces] = part.split('>');
    return { id: name, name, replaces };
  });

test.each([
  ['a replacement begins', 'n1 n2 n3', 'n1 n2 n3', 'n1 n2 n3 n4>n2', 'n1 n2 n3 n4'],
  ['the voters change', 'n1 n2 n3 n4', 'n1 n2 n3 n4>n2', 'n1 n2 n3 n4', 'n1 n3 n4'],
  ['the old node is removed first', 'n1 n2 n3 n4', 'n1 n2 n3 n4>n2', 'n1 n3 n4>n2', 'n1 n3 n4'],
  ['it is called off', 'n1 n2 n3 n4', 'n1 n2 n3 n4>n2', 'n1 n2 n3', 'n1 n2 n3'],
  ['the successor claims its place', 'n1 n2 n3 n4', 'n1 n2 n3 n4>n2', 'n1 n2 n3 n4>n2', null],
  ['another node is replaced', 'n1 n3', 'n1 n2 n3', 'n1 n2 n3 n4>n2', null],
  ['a node is removed, whose name may return', 'n1 n2 n3', 'n1 n2 n3', 'n1 n3', null],
])('the nodes of a group when %s', (_, group, before, after, expected) => {
  const chosen = { ...FIRST_REGISTRY.groups[0]!, id: 'chosen', members: group.split(' ') };
  const registry = { ...FIRST_REGISTRY, epoch: 1, undo: null, groups: [...FIRST_REGISTRY.groups, chosen] };
  const changed = withSuccessors(registry, membersOf(before), membersOf(after));
  expect(changed && [changed.epoch, ...changed.groups.map(({ members }) => members?.join(' '))]).toEqual(
    expected && [2, undefined, expected],
  );
});
