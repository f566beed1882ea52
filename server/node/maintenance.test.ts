import { describe, expect, test } from 'vitest';
import { CHANGES_LEVEL, COMMAND_LEVEL_MAX, ENCRYPTION_LEVEL, PEOPLE_LEVEL } from '../../lib/contract/command-levels.ts';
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
  const world = { nowMs: 0, leads: true, left: portions, level: PEOPLE_LEVEL as number, term: 1 };
  const machine: Partial<StateMachine> = {
    isSweeping: () => world.left > 0,
    level: () => world.level,
    lastStamp: () => null,
    applied: () => ({ term: 1, index: 1 }),
  };
  const maintenance = new Maintenance({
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
    commonLevel: () => common(PEOPLE_LEVEL),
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

test('nothing is proposed before a seed that waits for an absent member', () => {
  let level: number | null = null;
  const encryption = (() => ({ keyIds: ['0123456789abcdef'] })) as MaintenanceOptions['encryption'];
  const { proposed, pass } = leader(0, { seedKeyHash: 'ab', encryption, commonLevel: () => common(level) });
  pass(120_000);
  expect(proposed).toEqual([]);
  level = ENCRYPTION_LEVEL;
  pass(1);
  expect(proposed).toEqual(['seed']);
});

test('a new cluster rises from its first level as soon as the last member has connected', () => {
  let level: number | null = null;
  const { world, proposed, pass } = leader(0, { commonLevel: () => common(level) });
  world.level = 1;
  pass(1);
  level = PEOPLE_LEVEL;
  pass(1);
  expect(proposed).toEqual(['raise-level']);
});

test.each([
  ['a new cluster rises', 1, 1, ['raise-level']],
  ['a new encrypted cluster rises', ENCRYPTION_LEVEL, 1, ['raise-level']],
  ['an upgraded cluster keeps its level', CHANGES_LEVEL, 1, []],
  ['a leader that replays the log does not take the cluster for a new one', 1, 2, []],
])('with a deferred finalization, %s', (_what, level, term, expected) => {
  const { world, proposed, pass } = leader(0, { commonLevel: () => common(COMMAND_LEVEL_MAX, true) });
  Object.assign(world, { level, term });
  pass(1);
  expect(proposed).toEqual(expected);
});

test('a new leader raises no level before it has applied the log, which may add a member that defers that', () => {
  const { world, proposed, pass } = leader(0, { commonLevel: () => common(COMMAND_LEVEL_MAX) });
  Object.assign(world, { level: CHANGES_LEVEL, term: 2 });
  pass(1);
  expect(proposed).toEqual([]);
  world.term = 1;
  pass(1);
  expect(proposed).toEqual(['raise-level']);
});
