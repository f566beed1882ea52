import { expect, test } from 'vitest';
import type { AuditEvent } from '../../../lib/contract/model.ts';
import { latestChanges } from './latest-changes.ts';

function event(at: number, namespace: string | null, key: string | null, version = `2:${at}`): AuditEvent {
  return {
    id: `default:${at}:0`,
    hlc: '',
    group: 'default',
    version,
    action: key === null ? 'namespace.updated' : 'config.updated',
    actor: 'ann',
    namespace,
    key,
    oldRevision: null,
    newRevision: null,
    message: '',
    requestId: '',
    time: '',
  };
}

test('a namespace changed when any of its entries did, or its policy was weakened', () => {
  const events = [
    { ...event(12, 'pay', null), action: 'policy.weakened' as const },
    { ...event(11, 'shop', null), action: 'policy.changed' as const },
    { ...event(10, 'shop', null), action: 'policy.weakened' as const, message: 'Shared with web' },
    event(9, 'shop', 'b', '2:8'),
    event(8, 'shop', 'a', '2:8'),
    event(7, null, 'k1'),
    event(6, 'web', null),
    event(5, 'shop', 'a'),
  ];
  expect(latestChanges(events).map(({ namespace, entries, event: { key } }) => [namespace, key, entries])).toEqual([
    ['pay', null, 0],
    ['shop', 'b', 2],
    ['web', null, 0],
  ]);
});
