import { describe, expect, test } from 'vitest';
import { COMMAND_LEVEL_FLOOR, COMMAND_LEVEL_MAX, FIRST_LEVEL } from '../../lib/contract/command-levels.ts';
import { decodeCommand } from '../state/codec.ts';
import type { StateMachine } from '../state/types.ts';
import type { CommonLevel } from './levels.ts';
import { emptyView } from './node-services.ts';
import { Maintenance, type MaintenanceOptions } from './maintenance.ts';
import type { Proposal } from './proposal-queue.ts';

const common = (level: number | null, isDeferred = false): CommonLevel | null => (level === null ? null : { level, isDeferred });

/** A leader whose group has `portions` left to sweep. The test controls its clock. */
function leader(portions: number, options: Partial<MaintenanceOptions> = {}) {
  const proposed: string[] = [];
  const pending: Proposal[] = [];
  const timers: { readonly atMs: number; readonly run: () => void }[] = [];
  const world = { nowMs: 0, leads: true, left: portions, level: COMMAND_LEVEL_MAX as number, term: 1, isNew: true };
  const machine: Partial<StateMachine> = {
    isSweeping: () => world.left > 0,
    level: () => world.level,
    lastStamp: () => (world.isNew ? null : { ms: 1, counter: 0, node: 'n1' }),
    applied: () => ({ term: 1, index: 1 }),
  };
  const maintenance = new Maintenance({
    name: 'n1',
    groups: {
      leads: () => world.leads,
      machine: () => machine as StateMachine,
      view: (group) => ({ ...emptyView(group, 'ok'), term: world.term }),
      propose: (_group, proposal) => {
        proposed.push(decodeCommand(proposal.bytes).command.body.type);
        pending.push(proposal);
      },
    },
    runtime: {
      monotonicMs: () => world.nowMs,
      wallMs: () => world.nowMs,
      random: () => 0,
      soon: (run) => run(),
      defer: (run) => run(),
      after: (ms, run) => {
        timers.push({ atMs: world.nowMs + ms, run });
        return () => undefined;
      },
    },
    group: 'default',
    seedKeyHash: null,
    retention: { revisionsPerKey: 1, revisionsMs: 1, auditMs: 1 },
    commonLevel: () => common(COMMAND_LEVEL_MAX),
    logger: () => undefined,
    ...options,
  });
  const pass = (ms: number): void => {
    world.nowMs += ms;
    for (const timer of timers.splice(0)) {
      if (timer.atMs <= world.nowMs) timer.run();
      else timers.push(timer);
    }
    maintenance.tick();
  };
  const settleNext = (): void => {
    world.left -= 1;
    pending.shift()?.settle({ kind: 'unknown', reason: 'deadline' });
  };
  return { world, proposed, pass, settleNext };
}

describe('the rest of a large deletion', () => {
  test('goes through the log one portion after the other, with a pause between them', () => {
    const { proposed, pass, settleNext: answer } = leader(2);
    pass(1);
    pass(1);
    expect(proposed).toEqual(['sweep-deletions']);
    answer();
    pass(1);
    expect(proposed).toHaveLength(1);
    pass(100);
    expect(proposed).toHaveLength(2);
    answer();
    pass(100);
    expect(proposed).toHaveLength(2);
  });

  test('is left to whoever leads next', () => {
    const { world, proposed, pass, settleNext: answer } = leader(5);
    pass(1);
    world.leads = false;
    answer();
    pass(100);
    expect(proposed).toHaveLength(1);
  });
});

const ENCRYPTED = { encryption: (() => ({ keyIds: ['0123456789abcdef'] })) as MaintenanceOptions['encryption'] };

test.each([
  ['with all members', common(COMMAND_LEVEL_MAX), {}],
  ['while a member is absent', null, {}],
  ['while a member is absent, with encryption', null, ENCRYPTED],
  ['although a member defers finalization', common(COMMAND_LEVEL_MAX, true), {}],
])('a new cluster gets its first key and its level at once: %s', (_when, level, options) => {
  const { world, proposed, pass } = leader(0, { seedKeyHash: 'ab', commonLevel: () => level, ...options });
  world.level = FIRST_LEVEL;
  pass(1);
  pass(1);
  expect(proposed).toEqual(['seed', 'raise-level']);
});

test.each([
  ['replays a log, which may be that of an old cluster', 2, COMMAND_LEVEL_MAX],
  ['has a member that does not know the floor', 1, COMMAND_LEVEL_FLOOR - 1],
])('a leader without a first key proposes nothing while it %s', (_why, term, level) => {
  const { world, proposed, pass } = leader(0, { seedKeyHash: 'ab', commonLevel: () => common(level) });
  Object.assign(world, { level: FIRST_LEVEL, term });
  pass(120_000);
  expect(proposed).toEqual([]);
});

test.each([FIRST_LEVEL, COMMAND_LEVEL_FLOOR - 1])('a cluster of level %i rises once every member is there and none defers that', (from) => {
  let level: CommonLevel | null = null;
  const { world, proposed, pass } = leader(0, { commonLevel: () => level });
  world.level = from;
  pass(1);
  level = common(COMMAND_LEVEL_MAX, true);
  pass(1);
  expect(proposed).toEqual([]);
  level = common(COMMAND_LEVEL_MAX);
  pass(1);
  expect(proposed).toEqual(['raise-level']);
});

test('a new leader raises no level before it has applied the log, which may add a member that defers that', () => {
  const { world, proposed, pass } = leader(0, { commonLevel: () => common(COMMAND_LEVEL_MAX) });
  Object.assign(world, { level: COMMAND_LEVEL_MAX - 1, term: 2 });
  pass(1);
  expect(proposed).toEqual([]);
  world.term = 1;
  pass(1);
  expect(proposed).toEqual(['raise-level']);
});

test('a node that stays below the floor says once in its log what to do', () => {
  const lines: unknown[] = [];
  const { world, pass } = leader(0, { logger: (level, event, fields) => void lines.push([level, event, fields]) });
  Object.assign(world, { leads: false, isNew: false, level: 11 });
  pass(0);
  pass(9_000);
  expect(lines).toEqual([]);
  for (const ms of [1_000, 60_000]) pass(ms);
  expect(lines).toEqual([['warn', 'level-too-low', { detail: expect.stringContaining('finalize-upgrade --node n1') as string }]]);
});
