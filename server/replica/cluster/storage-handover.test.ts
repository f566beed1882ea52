import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { StorageHandover, type StorageHandoverOptions } from './storage-handover.ts';

test.each([
  ['hands over although one status report is late', 1, { transfers: ['n2@1'], writesWait: true }],
  ['refuses writes if its follower stays silent', Infinity, { transfers: [], writesWait: false }],
])('a full leader %s', async (_title, lateReports, expected) => {
  const transfers: string[] = [];
  let reports = 0;
  const replica = { raft: { confState: { voters: ['n1@1', 'n2@1'] } }, transferLeader: (id: string) => transfers.push(id) };
  const handover = new StorageHandover({
    host: { groups: () => ['default'], leads: () => true, replica: () => replica },
    isFull: () => true,
    status: () => {
      const members = [{ node: 'n2', voter: true, role: 'follower', ageMs: reports++ < lateReports ? 600 : 0 }];
      return Promise.resolve({ node: 'n1', cluster: { reasons: [] }, groups: [{ id: 'default', members }] });
    },
    electionTimeoutMs: 1000,
    runtime: { monotonicMs: () => 0 },
    logger: () => undefined,
  } as unknown as StorageHandoverOptions);
  handover.tick();
  await setImmediate();
  expect({ transfers, writesWait: handover.isExpected('default') }).toEqual(expected);
});
