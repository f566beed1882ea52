import { expect, test } from 'vitest';
import { KEY_CHARS_MAX } from '../../../../lib/contract/names.ts';
import { REVISIONS_MAX } from '../../../../lib/contract/restarts.ts';
import { PEER_LIMITS } from '../../../peers/limits.ts';
import { firstRequests, fitVerdicts } from './message-size.ts';
import type { SwitchRequest, Verdict } from './messages.ts';

test.each(['k', '€'.repeat(KEY_CHARS_MAX)])('the messages of a fleet that names many keys fit in a request between nodes (%#)', (key) => {
  const revisions = Array.from({ length: REVISIONS_MAX }, () => ({ namespace: 'shop', key, revision: 2, previous: 1 }));
  const names = { instance: 'i', name: 'i', callerId: 'c', service: 'web' };
  const request: SwitchRequest = { ...names, sequence: 1, status: 'requested', values: 'v', layers: [], claims: [], revisions };
  const ids = Array.from({ length: 100 }, (_, id) => id);
  const requests = firstRequests(new Map(ids.map((id) => [id, request])), 1000);
  const verdicts = fitVerdicts(ids.map((id): Verdict => [id, 'waiting', false, revisions]));
  expect([requests[0]?.[0], verdicts[0]?.[3]?.length, verdicts.length]).toEqual([0, REVISIONS_MAX, ids.length]);
  for (const message of [requests, verdicts]) expect(Buffer.byteLength(JSON.stringify(message))).toBeLessThan(PEER_LIMITS.requestBytesMax);
});
