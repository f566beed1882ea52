import { accountText } from '../../lib/contract/audit-text.ts';
import type { AuditAction, AuditEvent } from '../../lib/contract/model.ts';
import { AUDIT_FIELDS, type AuditFilter } from './filter.ts';
import type { Tone } from '../ui/badge.tsx';
import { isSharing, subjectOf } from '../../lib/contract/text-v06.ts';

export const FILTER_LABELS = {
  action: 'Action',
  namespace: 'Namespace',
  key: 'Key',
  actor: 'Actor',
  actorId: 'Account',
  change: 'Change',
  from: 'From',
  to: 'To',
} as const;

const ACTION_LABELS: Readonly<Record<string, string>> = {
  'namespace.created': 'Namespace created',
  'namespace.updated': 'Namespace changed',
  'namespace.deleted': 'Namespace deleted',
  'config.created': 'Key created',
  'config.updated': 'Key changed',
  'config.deleted': 'Key deleted',
  'config.described': 'Description changed',
  'config.restored': 'Key restored',
  'key.created': 'API key created',
  'key.revoked': 'API key revoked',
  'access-rule.changed': 'Access rule changed',
  'access-rule.deleted': 'Access rule deleted',
  'person.signed-in': 'Signed in',
  'person.signed-out': 'Signed out',
  'person.sessions-ended': 'Sessions ended',
  'person.access-lost': 'Access lost at sign-in',
  'user.invited': 'User invited',
  'user.reset': 'Password reset',
  'user.password-set': 'Password set',
  'user.changed': 'User changed',
  'user.invitation-revoked': 'Invitation revoked',
  'user.removed': 'Access removed',
  'key.signed-in': 'Signed in with API key',
  'secret.revealed': 'Restricted value revealed',
  'secret.refused': 'Restricted value refused',
  'secret.unchanged': 'Value compared and unchanged',
  'message.redacted': 'Text redacted',
  'config.purged': 'Value purged',
  'encryption.key-activated': 'Encryption key activated',
  'cluster.scrubbed': 'Files scrubbed on all nodes',
  'backup.created': 'Backup created',
  'sign-in.refused': 'Sign-ins refused',
  'member.added': 'Member added',
  'member.removed': 'Member removed',
  'member.promoted': 'Member given a vote',
  'member.role-changed': 'Role of a member changed',
  'cluster.formed': 'Cluster formed',
  'cluster.restored': 'Cluster restored from a backup',
  'cluster.level-raised': 'Cluster level raised',
  'retention.applied': 'Old revisions removed',
  'group.created': 'Group created',
  'group.retired': 'Group retired',
  'group.removed': 'Group removed',
  'routes.changed': 'Routes changed',
  'move.completed': 'Move completed',
  'move.voided': 'Move reverted',
  'move.abort-requested': 'Move cancelled',
  'range.fenced': 'Range fenced',
  'range.unfenced': 'Range unfenced',
  'range.taken': 'Range taken over',
  'range.refused': 'Range refused',
  'policy.changed': 'Policy changed',
  'policy.weakened': 'Policy weakened',
  'policy.deleted': 'Policy deleted',
  'request.opened': 'Change request opened',
  'request.edited': 'Change request edited',
  'request.commented': 'Comment added',
  'request.approved': 'Change request approved',
  'request.changes-requested': 'Changes requested',
  'request.review-removed': 'Review withdrawn or dismissed',
  'request.auto-publish-on': 'Auto-publish turned on',
  'request.auto-publish-off': 'Auto-publish turned off',
  'request.published': 'Change request published',
  'request.emergency': 'Emergency publication',
  'request.acknowledged': 'Emergency acknowledged',
  'request.closed': 'Change request closed',
  'request.reopened': 'Change request reopened',
  'request.kept': 'Change request kept by a later run',
  'rollout.waiting': 'Rollout waiting',
  'rollout.started': 'Rollout started',
  'rollout.stage': 'Rollout stage started',
  'rollout.paused': 'Rollout paused',
  'rollout.resumed': 'Rollout resumed',
  'rollout.advanced': 'Rollout advanced',
  'rollout.rolled-back': 'Rollout rolled back',
  'rollout.published': 'Rollout published',
  'stop.recorded': 'Keys stopped',
  'stop.lifted': 'Stop lifted',
  'restart.held': 'Restarts held back',
  'restart.released': 'Restarts released',
  'webhook.changed': 'Webhook changed',
  'webhook.deleted': 'Webhook deleted',
} satisfies Record<AuditAction, string>;

/** Returns the name of an action; its code if this console does not know it yet. */
export function actionText(action: string): string {
  return ACTION_LABELS[action] ?? action;
}

/** Like `actionText`, but tells sharing from other changes that weaken a policy. */
export function eventText(event: Pick<AuditEvent, 'action' | 'message' | 'sharing'>): string {
  return isSharing(event) ? 'Values shared' : actionText(event.action);
}

/** Returns the colour of an action: amber for removing, green for adding, neutral for all others. */
export function actionTone(action: string): Tone {
  if (/\.(?:deleted|revoked|removed|purged)$/.test(action)) return 'warn';
  if (/\.(?:created|restored|added|formed)$/.test(action)) return 'ok';
  return 'neutral';
}

/** Describes the target of an event in one line. */
export function targetText(event: AuditEvent): string {
  const { namespace, key, action } = event;
  if (namespace !== null) return key === null ? namespace : `${namespace} ${key}`;
  if (key !== null) return action.startsWith('key.') ? `API key ${key}` : key;
  const targetName = subjectOf(event);
  if (action.startsWith('group.')) return `group ${targetName}`;
  if (/^(?:move|range)\./.test(action)) return `move ${targetName}`;
  if (action === 'routes.changed') return event.subject === undefined ? 'routes' : `routes of ${event.subject}`;
  if (action.startsWith('webhook.')) return `webhook ${targetName}`;
  if (action.startsWith('member.')) return `member ${targetName}`;
  if (action.startsWith('access-rule.')) return `access rule ${targetName}`;
  if (/^(?:person|user)\./.test(action)) return `user ${targetName}`;
  if (action === 'key.created' || action === 'key.revoked') return `API key ${targetName}`;
  return 'the cluster';
}

/** Returns the name of the actor, with its account. */
export function actorText(event: AuditEvent): string {
  const account = accountText(event);
  return account === '' || account === event.actor ? event.actor : `${event.actor} (${account})`;
}

/** Describes the active filters in words. */
export function filterText(filter: AuditFilter): string {
  return AUDIT_FIELDS.flatMap((field) => {
    const value = filter[field];
    if (value === undefined) return [];
    return [field === 'search' ? `“${value}”` : `${FILTER_LABELS[field].toLowerCase()} ${field === 'action' ? actionText(value) : value}`];
  }).join(', ');
}

/** Fields in which only a complete name matches. */
export const NAMED_FIELDS = ['namespace', 'key', 'actor'] as const;
export type NamedField = (typeof NAMED_FIELDS)[number];

/** Returns names from events that contain the requested text, the most frequent first. */
export function namesLike(events: readonly AuditEvent[], field: NamedField, text: string): readonly string[] {
  const counts = new Map<string, number>();
  for (const event of events) {
    const name = event[field];
    if (name !== null && name !== text && name.toLowerCase().includes(text.toLowerCase())) counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return [...counts].toSorted((a, b) => b[1] - a[1]).map(([name]) => name);
}

/** Converts an instant to the value of a field for date and time, in UTC or local time; empty if there is none. */
export function toFieldTime(instant: string | undefined, utc: boolean): string {
  if (instant === undefined) return '';
  const at = new Date(instant);
  const shown = utc ? at : new Date(at.getTime() - at.getTimezoneOffset() * 60_000);
  return shown.toISOString().slice(0, 19);
}

/** Converts the value of a field for date and time to an instant; undefined if it is empty. */
export function fromFieldTime(text: string, utc: boolean): string | undefined {
  const ms = text === '' ? Number.NaN : Date.parse(utc ? `${text}Z` : text);
  return Number.isNaN(ms) ? undefined : new Date(ms).toISOString();
}
