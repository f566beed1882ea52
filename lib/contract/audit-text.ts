/** What the server, the console and the command line all work out about audit events. */
import type { AuditEvent } from './model.ts';

/** The fields of an event that are searched. */
export type AuditText = Pick<AuditEvent, 'action' | 'actor' | 'namespace' | 'key' | 'message' | 'requestId'>;

/**
 * Whether an event contains a text in its action, actor, namespace, key, message or request id, without regard to case.
 *
 * @param needle text in lower case; every event contains the empty one
 */
export function mentions(event: AuditText, needle: string): boolean {
  const { action, actor, namespace, key, message, requestId } = event;
  return [action, actor, namespace, key, message, requestId].some((text) => text !== null && text.toLowerCase().includes(needle));
}

/** The kind and the account of an event's actor, such as `user ana`; empty for an older event, which has only a name. */
export function accountText({ actorKind, actorId, actorUsername, actorEmail }: AuditEvent): string {
  if (actorKind === 'person') return `user ${actorUsername ?? actorEmail ?? actorId}`;
  return actorKind === 'key' ? `API key ${actorId}` : (actorKind ?? '');
}

/** Whether a list that begins at `from` may lack events that have expired. */
export function reachesExpired(from: string | undefined, oldestKept: string | null): oldestKept is string {
  return oldestKept !== null && (from === undefined || Date.parse(from) < Date.parse(oldestKept));
}
