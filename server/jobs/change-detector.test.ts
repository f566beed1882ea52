import { expect, test } from 'vitest';
import { ChangeDetector } from './change-detector.ts';

function fixture(index: 'appliedIndex' | 'commonIndex') {
  const node = { appliedIndex: 0, commonIndex: 0, nowMs: 0, isHere: true };
  const changes = new ChangeDetector(
    { engine: { view: () => node }, remote: { isHere: () => node.isHere }, sources: { monotonicMs: () => node.nowMs } },
    index,
  );
  const handle = (): void => changes.markHandled('a', changes.versionOf('a'));
  return { node, changes, handle, hasChanged: (group = 'a') => changes.hasChanged(group, changes.versionOf(group)) };
}

test.each([
  ['appliedIndex', 'commonIndex'],
  ['commonIndex', 'appliedIndex'],
] as const)('a local group changes with its %s, and neither with its %s nor with time', (followed, other) => {
  const { node, handle, hasChanged } = fixture(followed);
  handle();
  node[other] += 1;
  node.nowMs += 60_000;
  expect(hasChanged()).toBe(false);
  node[followed] += 1;
  expect(hasChanged()).toBe(true);
});

test('a remote group counts as changed once a second, and when its replica arrives on this node', () => {
  const { node, handle, hasChanged } = fixture('commonIndex');
  node.isHere = false;
  handle();
  node.nowMs = 999;
  expect(hasChanged()).toBe(false);
  node.nowMs = 1_000;
  expect(hasChanged()).toBe(true);
  handle();
  Object.assign(node, { isHere: true, commonIndex: 1 });
  expect(hasChanged()).toBe(true);
});

test('a group counts as changed until it is handled, and again after a clear', () => {
  const { changes, handle, hasChanged } = fixture('commonIndex');
  handle();
  expect([hasChanged('a'), hasChanged('b')]).toEqual([false, true]);
  changes.clear();
  expect(hasChanged('a')).toBe(true);
});
