/**
 * Tests that no group accepts a write that was validated against old rules. A group learns of new rules by a command, or together with a
 * range that it receives.
 */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { type Fate, GroupWorld } from '../../engine/testing/group-world.ts';
import { planChange } from '../../shards/changes.ts';
import type { CommandBody } from '../../state/types.ts';
import { ShardJob } from './job.ts';
import { resultOf } from './testing/clients.ts';

let world: GroupWorld;
let leads: boolean;
/** Outcomes of the next `guard` commands. */
let fates: Fate[];
let notified: string[];

beforeEach(() => {
  world = new GroupWorld(['default', 'a'], () => 0, 3);
  [leads, fates, notified] = [true, [], []];
  resultOf(world.propose('default', { type: 'create-group', expectedEpoch: 0, id: 'a', members: null }));
});
afterEach(() => {
  world.close();
});

const driver = (): ShardJob =>
  new ShardJob({
    groupClient: {
      leads: () => leads,
      propose: async (group, body) => {
        if (body.type !== 'guard') return world.propose(group, body);
        notified.push(group);
        return world.propose(group, body, fates.shift() ?? 'commit');
      },
      read: async (group, query, index) => world.read(group, query, index),
      readLatest: async (group, query) => world.readLatest(group, query),
      monotonicMs: () => world.nowMs,
    },
    onProgress: () => undefined,
    onRetired: () => undefined,
    onFailure: (what, error) => {
      throw new Error(what, { cause: error });
    },
  });

function changeRules(): number {
  const expectedEpoch = guardOf('default');
  const body = { type: 'put-document', kind: 'access-rule', name: 'r', expectedEpoch, content: '{}', message: '', weakens: false } as const;
  expect(resultOf(world.propose('default', body))).toMatchObject({ kind: 'document' });
  return guardOf('default');
}

const guardOf = (group: string): number => world.readLatest(group, { type: 'guard' }).data;

const WRITE: CommandBody = {
  type: 'write',
  namespace: 'x',
  operations: [{ op: 'put', key: 'k', value: 'v', type: 'text', validFor: ['text'] }],
  message: '',
  createNamespace: true,
};

function route(prefix: string, group: string): void {
  const registry = world.readLatest('default', { type: 'registry' }).data;
  const after = { routes: [{ prefix, group }], partitions: registry.partitions };
  const moves = planChange(registry, after);
  resultOf(world.propose('default', { type: 'change-routes', expectedEpoch: registry.epoch, ...after, moves }));
}

test('the leader sends the rules epoch to every group until it is confirmed, and the next leader sends it again', async () => {
  const one = driver();
  const epoch = changeRules();
  fates = ['no-leader', 'lose', 'lose-answer'];
  for (let tries = 1; tries <= 3; tries += 1) {
    expect(await one.step()).toBe(true);
    expect([notified.length, guardOf('a')]).toEqual([tries, tries < 3 ? 0 : epoch]);
  }
  while (await one.step()) world.sleep(1_000);
  expect(notified).toHaveLength(4);
  // The last epoch that this driver sent may be old, because another leader has changed the rules since.
  leads = false;
  await one.step();
  const next = changeRules();
  leads = true;
  while (await one.step()) world.sleep(1_000);
  expect(guardOf('a')).toBe(next);
});

test('a moved range brings along the rules epoch of its former group', async () => {
  const epoch = changeRules();
  route('x', 'a');
  // All `guard` commands are lost, so the group learns the epoch only with the range.
  fates = Array.from({ length: 50 }, () => 'lose');
  await driver().step();
  expect(world.readLatest('default', { type: 'registry' }).data).toMatchObject({ routes: [{ group: 'a' }], moves: [] });
  expect(guardOf('a')).toBe(epoch);
  expect(resultOf(world.propose('a', WRITE))).toEqual({ kind: 'refused', code: 'rules-changed', epoch });
});
