import type { AuditEvent } from '../../lib/contract/model.ts';
import { isChange } from '../entries/queries/latest-changes.ts';
import { actionText } from '../audit/describe.ts';
import { formatNumber } from '../ui/format.ts';

/** A write that has changed a namespace. It consists of a single event, or of one for each changed entry. */
export interface NamespaceChange {
  /** Version of the namespace after the change. */
  readonly version: string;
  readonly first: AuditEvent;
  /** Keys that were changed together, in the order of their events. */
  readonly keys: readonly string[];
}

/** Groups events by the write that has caused them. The newest event comes first. */
export function changesOf(events: readonly AuditEvent[]): readonly NamespaceChange[] {
  const changes: (Omit<NamespaceChange, 'keys'> & { readonly keys: string[] })[] = [];
  for (const event of events) {
    if (!isChange(event)) continue;
    const last = changes.at(-1);
    const keys = event.key === null ? [] : [event.key];
    if (last?.version === event.version) last.keys.push(...keys);
    else changes.push({ version: event.version, first: event, keys });
  }
  return changes;
}

/** The message of a change or, if it has none, what it did. */
export function changeTitle({ message, action }: AuditEvent, keyCount: number): string {
  return message || (keyCount > 1 ? `${formatNumber(keyCount)} keys changed` : actionText(action));
}
