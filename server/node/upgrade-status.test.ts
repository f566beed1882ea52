import { expect, test } from 'vitest';
import type { GroupStatus, NodeRow } from '../../lib/contract/cluster.ts';
import { COMMAND_LEVEL_FLOOR, COMMAND_LEVEL_MAX } from '../../lib/contract/command-levels.ts';
import { LEVEL_FEATURES, PREVIOUS_RELEASE } from '../../lib/contract/upgrades.ts';
import { pendingUpgrade } from './upgrade-status.ts';

const [PREVIOUS, NEWEST] = [COMMAND_LEVEL_FLOOR, COMMAND_LEVEL_MAX + 1];

function pending(
  level: number,
  second: Partial<NodeRow> = {},
  leader: string | null = 'n1',
  hasExternalLog = false,
): ReturnType<typeof pendingUpgrade> {
  const first = { id: 'n1', version: '9.0.0', ageMs: 0, levelMax: NEWEST, autoFinalize: false } as NodeRow;
  return pendingUpgrade(level, [first, { ...first, id: 'n2', ...second }], [{ id: 'default', leader } as GroupStatus], hasExternalLog);
}

test('names the release of the previous level, and the features of the newest', () => {
  const features = Object.values(LEVEL_FEATURES).flat();
  expect(pending(PREVIOUS)?.upgrade).toEqual({ level: NEWEST, features, rollbackTo: PREVIOUS_RELEASE, canFinalize: true });
});

test('a cluster below the floor can be raised to it while members run the previous release', () => {
  expect(pending(PREVIOUS - 1, { levelMax: PREVIOUS })?.upgrade).toMatchObject({ level: PREVIOUS, features: [], canFinalize: true });
});

test('nothing is pending in a finalized or new cluster', () => {
  expect([pending(NEWEST), pending(1)]).toEqual([null, null]);
});

test.each([
  ['from below the floor', pending(PREVIOUS - 1), 'is not tested'],
  ['without a leader', pending(PREVIOUS, {}, null), 'cannot tell'],
  [
    'on an external log while a node lacks the setting',
    pending(PREVIOUS, { autoFinalize: true }, 'n1', true),
    'Stopping n1 can finalize it',
  ],
])('promises no rollback %s', (_when, found, text) => {
  expect(found?.upgrade.rollbackTo).toBeNull();
  expect(found?.reason.text).toContain(text);
});

test.each([
  [{ levelMax: PREVIOUS, version: '8.0.0' }, false, 'n2 runs the older version 8.0.0'],
  [{ ageMs: 5 }, false, 'n2 does not respond'],
  [{ autoFinalize: true }, true, 'Set auto-finalize to false on n2 too'],
])('with a member that has %j, it can be finalized: %s', (second, canFinalize, help) => {
  expect(pending(PREVIOUS, second)?.upgrade.canFinalize).toBe(canFinalize);
  expect(pending(PREVIOUS, second)?.reason.help).toContain(help);
});

test.each([
  ['on Raft, where a stopped member holds the level', pending(PREVIOUS, { autoFinalize: true })],
  ['on an external log whose nodes all have the setting', pending(PREVIOUS, {}, 'n1', true)],
  ['on an external log while nodes return', pending(PREVIOUS, { levelMax: undefined, autoFinalize: undefined }, 'n1', true)],
])('promises a rollback %s', (_when, found) => {
  expect(found?.reason.text).toContain(`All nodes can return to ${found?.upgrade.rollbackTo}`);
});
