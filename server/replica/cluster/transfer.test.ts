import { expect, test } from 'vitest';
import type { ReplicaHost } from '../loop/host.ts';
import type { Runtime } from '../../node/runtime.ts';
import { handOver } from './transfer.ts';

/** A leader in a group of three. `responders` lists, for each step of the clock, the followers that were heard from. */
function setup(responders: readonly (readonly string[])[]) {
  let nowMs = 0;
  let role = 'leader';
  const asked: string[] = [];
  const voters = ['a', 'b', 'c'];
  const match: Record<string, number> = { a: 9, b: 7, c: 9 };
  const replica = {
    status: () => {
      const active = responders[Math.min(nowMs / 20, responders.length - 1)] ?? [];
      const progress = new Map(voters.map((id) => [id, { match: match[id], recentActive: active.includes(id) }]));
      return { confState: { voters }, progress };
    },
    transferLeader: (to: string) => {
      asked.push(to);
      role = 'follower';
    },
  };
  const host = { self: 'a', groups: () => ['default'], view: () => ({ role }), replica: () => replica } as unknown as ReplicaHost;
  const pause = (ms: number): Promise<void> => {
    nowMs += ms;
    return Promise.resolve();
  };
  return { asked, end: async () => handOver(host, pause, { monotonicMs: () => nowMs } as Runtime, 200), passed: () => nowMs };
}

test('leadership goes to the active voter with the longest log', async () => {
  const { asked, end } = setup([['b', 'c']]);
  await end();
  expect(asked).toEqual(['c']);
});

test('a transfer waits for the next response when the leader has just reset which voters are active', async () => {
  const { asked, end, passed } = setup([[], [], ['b']]);
  await end();
  expect(asked).toEqual(['b']);
  expect(passed()).toBe(60);
});

test('a node without an active follower waits no longer than the grace period', async () => {
  const { asked, end, passed } = setup([[]]);
  await end();
  expect(asked).toEqual([]);
  expect(passed()).toBe(200);
});
