import { describe, expect, test } from 'vitest';
import { ENCRYPTION_LEVEL, PEOPLE_LEVEL } from '../../lib/contract/command-levels.ts';
import { decodeCommand } from '../state/codec.ts';
import type { StateMachine } from '../state/types.ts';
import { Maintenance, type MaintenanceOptions } from './maintenance.ts';
import type { Proposal } from './proposal-queue.ts';

/** A leader whose group has `portions` left to sweep. The test controls its clock. */
function leader(portions: number, options: Partial<MaintenanceOptions> = {}) {
  const proposed: string[] = [];
  const pending: Proposal[] = [];
  const timers: { readonly atMs: number; readonly run: () => void }[] = [];
  const world = { nowMs: 0, leads: true, left: portions };
  const machine: Partial<StateMachine> = {
    isSweeping: () => world.left > 0,
    level: () => PEOPLE_LEVEL,
    lastStamp: () => null,
    applied: () => ({ term: 1, index: 1 }),
  };
  const maintenance = new Maintenance({
    groups: {
      leads: () => world.leads,
      machine: () => machine as StateMachine,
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
    commonLevel: () => PEOPLE_LEVEL,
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
  const { proposed, pass } = leader(0, { seedKeyHash: 'ab', encryption, commonLevel: () => level });
  pass(120_000);
  expect(proposed).toEqual([]);
  level = ENCRYPTION_LEVEL;
  pass(1);
  expect(proposed).toEqual(['seed']);
});
