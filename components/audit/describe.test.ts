import { expect, test } from 'vitest';
import type { AuditEvent } from '../../lib/contract/model.ts';
import { actionText, eventText, actionTone, filterText, fromFieldTime, namesLike, targetText, toFieldTime } from './describe.ts';
import { messageText } from '../../lib/contract/text-v06.ts';

function event(at: number, more: Partial<AuditEvent> = {}): AuditEvent {
  return {
    id: `default:${at}:0`,
    hlc: `170000000000${at}-0000-n1`,
    group: 'default',
    version: `2:${at}`,
    action: 'config.updated',
    actor: 'ann',
    namespace: 'shop',
    key: 'limits',
    oldRevision: 1,
    newRevision: 2,
    message: '',
    requestId: 'r',
    time: '2026-03-01T12:00:00.000Z',
    ...more,
  };
}

test('says what an event is about', () => {
  expect(targetText(event(1, { namespace: null, key: null, action: 'group.created', message: 'payments' }))).toBe('group payments');
  expect(targetText(event(1, { namespace: null, key: null, action: 'move.completed', message: 'm4-1 from default to g2' }))).toBe(
    'move m4-1',
  );
  const ofCluster = (more: Partial<AuditEvent>): string => targetText(event(1, { namespace: null, key: null, ...more }));
  expect(ofCluster({ action: 'webhook.deleted', message: 'deploy: no longer used' })).toBe('webhook deploy');
  expect(ofCluster({ action: 'member.added', message: 'n4 (n4:7301, http://n4:7300)' })).toBe('member n4');
  expect(ofCluster({ action: 'routes.changed', subject: 'shop' })).toBe('routes of shop');
  expect(ofCluster({ action: 'routes.changed', message: 'epoch 2: nothing has to move' })).toBe('routes');
  expect(targetText(event(1))).toBe('shop limits');
  expect(targetText(event(1, { key: null }))).toBe('shop');
  expect(targetText(event(1, { namespace: null, key: 'k1', action: 'key.revoked' }))).toBe('API key k1');
  expect(targetText(event(1, { namespace: null, key: null, action: 'cluster.formed' }))).toBe('the cluster');
});

test('names actions, unknown ones too, and colours only additions and removals', () => {
  expect([actionText('config.restored'), actionText('shard.moved')]).toEqual(['Key restored', 'shard.moved']);
  expect(['config.deleted', 'key.created', 'config.updated'].map(actionTone)).toEqual(['warn', 'ok', 'neutral']);
});

test('suggests names that contain a text', () => {
  const events = [event(1, { key: 'limits/rate', actor: 'maria.k' }), event(2, { key: 'limits/rate' }), event(3, { key: 'limits/burst' })];
  expect(namesLike(events, 'key', 'Limits')).toEqual(['limits/rate', 'limits/burst']);
  expect(namesLike(events, 'actor', 'maria')).toEqual(['maria.k']);
  expect(namesLike(events, 'key', 'limits/burst')).toEqual([]);
});

test('says which filters are on', () => {
  expect(filterText({ search: 'limit', action: 'config.deleted', namespace: 'shop' })).toBe('“limit”, action Key deleted, namespace shop');
});

test('turns times of fields into instants and back', () => {
  expect(fromFieldTime('2026-03-01T12:00', true)).toBe('2026-03-01T12:00:00.000Z');
  expect(toFieldTime('2026-03-01T12:00:07.000Z', true)).toBe('2026-03-01T12:00:07');
  expect(fromFieldTime(toFieldTime('2026-03-01T12:00:07.000Z', false), false)).toBe('2026-03-01T12:00:07.000Z');
  expect([fromFieldTime('', true), fromFieldTime('x', true), toFieldTime(undefined, true)]).toEqual([undefined, undefined, '']);
});

test('a stage is described by its instances, and the message of a user is left alone', () => {
  const message = '#3: stage 4 of 4: 2 of 2 instances';
  expect(messageText({ action: 'rollout.stage', message })).toBe('#3: Reached 2 of 2 instances');
  expect(messageText({ action: 'config.updated', message })).toBe(message);
});

test('sharing is not called a weakened policy', () => {
  const texts = ['Shared with */prod', ''].map((message) => eventText({ action: 'policy.weakened', message }));
  expect(texts).toEqual(['Values shared', 'Policy weakened']);
});
