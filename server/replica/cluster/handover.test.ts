import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { COMMAND_LEVEL_FLOOR } from '../../../lib/contract/command-levels.ts';
import { Handover, type HandoverOptions } from './handover.ts';

/** Lets the leader n1 act once. It has applied 5 entries, and its follower n2 is described by each report. */
async function handOver(cause: 'full' | 'stalled' | 'low' | 'none', follower: () => object, reasons: readonly object[] = [], level = 1) {
  const transfers: string[] = [];
  let defers = false;
  const replica = {
    raft: { confState: { voters: ['n1@1', 'n2@1'] } },
    transferLeader: (id: string) => transfers.push(id),
    deferElections: (value: boolean) => (defers = value),
  };
  const handover = new Handover({
    host: { groups: () => ['default'], leads: () => true, replica: () => replica },
    isFull: () => cause === 'full',
    isStalled: () => cause === 'stalled',
    isBelowFloor: () => cause === 'low',
    status: () => {
      const row = { voter: true, ageMs: 0, appliedIndex: 5 };
      const members = [
        { ...row, node: 'n1', role: 'leader' },
        { ...row, node: 'n2', role: 'follower', ...follower() },
      ];
      return Promise.resolve({ node: 'n1', cluster: { reasons, level }, groups: [{ id: 'default', members }] });
    },
    electionTimeoutMs: 1000,
    runtime: { monotonicMs: () => 0 },
    logger: () => undefined,
  } as unknown as HandoverOptions);
  handover.tick();
  await setImmediate();
  return { transfers, defers, writesWait: handover.isExpected('default') };
}

test.each([
  ['hands over although one status report is late', 1, { transfers: ['n2@1'], writesWait: true }],
  ['refuses writes if its follower stays silent', Infinity, { transfers: [], writesWait: false }],
])('a full leader %s', async (_title, lateReports, expected) => {
  let reports = 0;
  expect(await handOver('full', () => ({ ageMs: reports++ < lateReports ? 600 : 0 }))).toEqual({ ...expected, defers: false });
});

test.each([
  ['hands over to a follower that has applied more', 6, [], ['n2@1']],
  ['stays if its follower has applied no more', 5, [], []],
  ['stays if its follower is stalled too', 6, [{ code: 'apply-stalled', node: 'n2' }], []],
])('a stalled leader %s', async (_title, appliedIndex, reasons, transfers) => {
  expect(await handOver('stalled', () => ({ appliedIndex }), reasons)).toMatchObject({ transfers, defers: true });
});

const LOW = [{ code: 'level-too-low', node: 'n2' }];

test.each([
  ['hands over to a follower that serves', [], COMMAND_LEVEL_FLOOR - 1, ['n2@1']],
  ['stays if its follower serves nothing either', LOW, COMMAND_LEVEL_FLOOR - 1, []],
  ['stays if it has merely not applied the raise yet', [], COMMAND_LEVEL_FLOOR, []],
])('a leader below the floor %s', async (_title, reasons, level, transfers) => {
  expect(await handOver('low', () => ({}), reasons, level)).toMatchObject({ transfers });
});

test('a stalled leader hands over to a follower below the floor, which can raise the level', async () => {
  expect(await handOver('stalled', () => ({ appliedIndex: 6 }), LOW)).toMatchObject({ transfers: ['n2@1'] });
});

test('a healthy leader stays', async () => {
  expect(await handOver('none', () => ({ appliedIndex: 6 }))).toMatchObject({ transfers: [], defers: false });
});
