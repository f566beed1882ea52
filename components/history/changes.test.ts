import { expect, test } from 'vitest';
import type { AuditEvent } from '../../lib/contract/model.ts';
import { changesOf } from './changes.ts';

const event = (version: string, key: string | null): AuditEvent => ({
  id: `default:${version}:${key}`,
  hlc: '',
  group: 'default',
  version,
  action: key === null ? 'namespace.created' : 'config.updated',
  actor: 'ann',
  actorId: null,
  namespace: 'shop',
  key,
  oldRevision: null,
  newRevision: 1,
  message: '',
  requestId: '',
  time: '2026-03-01T12:00:00.000Z',
});

test('what one write has changed is one change, in the order in which it came', () => {
  const events = [event('5:9', 'c'), event('5:8', 'b'), event('5:8', 'a'), event('5:7', 'a'), event('5:7', null)];
  expect(changesOf(events).map(({ version, keys }) => [version, keys])).toEqual([
    ['5:9', ['c']],
    ['5:8', ['b', 'a']],
    ['5:7', ['a']],
  ]);
  expect(changesOf([])).toEqual([]);
});
