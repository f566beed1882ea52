import { expect, test } from 'vitest';
import type { Call } from './call.ts';
import type { Services } from './context.ts';
import { requireCommandLevel, waitForLevel, type LevelSources } from './levels.ts';

const CALL = {
  consistency: { token: [], mode: null, maxWaitMs: 2000, onTimeout: 'fail', node: null },
  disconnectSignal: () => new AbortController().signal,
} as const;

/** A group at level 1 whose third entry raises it to level 3. There is one entry per half second, up to index `last`. */
function newGroup(versions: readonly (string | null)[], last: number, upgrade?: { level: number }): LevelSources & { tick: () => number } {
  let now = 0;
  let applied = 0;
  return {
    version: '2.0.0',
    sources: { monotonicMs: () => now },
    tick: () => now,
    engine: {
      view: () => ({ level: applied < 3 ? 1 : 3, appliedIndex: applied }),
      status: async () => Promise.resolve({ cluster: { upgrade }, nodes: versions.map((version) => ({ version })) }),
      waitApplied: async (_group, index, { timeoutMs }) => {
        const reached = index <= last && timeoutMs >= 500;
        now += reached ? 500 : timeoutMs;
        if (reached) applied = index;
        return Promise.resolve({ kind: reached ? 'applied' : 'timeout' });
      },
    },
  };
}

test.each([
  ['a level that is there is not waited for', ['1.0.0'], 9, 1, true, 0],
  ['a level that may rise is waited for, also while a member is not connected yet', ['2.0.0', null], 9, 3, true, 1500],
  ['an upgrade that is not finished is told at once', ['2.0.0', '1.0.0'], 9, 3, false, 0],
  ['a level that does not rise is waited for as long as the caller lets', ['2.0.0', null], 2, 3, false, 2000],
])('%s', async (_what, versions, last, level, reached, waitedMs) => {
  const rising = newGroup(versions, last);
  expect([await waitForLevel(rising, CALL, 'default', level), rising.tick()]).toEqual([reached, waitedMs]);
});

async function requireLevel3(sources: LevelSources): Promise<void> {
  const routing = { lag: { forwardIfBehind: () => undefined }, remote: { isHere: () => true } };
  return requireCommandLevel({ ...sources, ...routing } as unknown as Services, CALL as unknown as Call, 3);
}

test('a level that waits for the finalization is refused at once, with the command', async () => {
  const deferred = newGroup(['2.0.0'], 9, { level: 3 });
  await expect(requireLevel3(deferred)).rejects.toThrow('finalizes the upgrade with "confman finalize-upgrade"');
  expect(deferred.tick()).toBe(0);
  await expect(requireLevel3(newGroup(['1.0.0'], 9))).rejects.toThrow('once every member runs this version and is connected');
  await expect(requireLevel3(newGroup(['2.0.0'], 9))).resolves.toBeUndefined();
});
