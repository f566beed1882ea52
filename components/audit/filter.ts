import { mentions } from '../../lib/contract/audit-text.ts';
import type { AuditAction, AuditEvent } from '../../lib/contract/model.ts';
import { AUDIT_ACTIONS } from '../../lib/contract/audit-actions.ts';
import { isWithin } from '../../lib/contract/hierarchy.ts';
import { CHANGE_ID } from '../../lib/contract/change-key.ts';

/** Filter of audit events. Fields that are left out do not restrict it. */
export interface AuditFilter {
  /** Text to find in the event. */
  readonly search?: string | undefined;
  readonly action?: AuditAction | undefined;
  /** Name of a namespace. Events of the namespaces below it are included. */
  readonly namespace?: string | undefined;
  readonly key?: string | undefined;
  /** Name, username, e-mail address or id. Several actors may match. */
  readonly actor?: string | undefined;
  /** Id of one account. */
  readonly actorId?: string | undefined;
  /** Id of a change. */
  readonly change?: string | undefined;
  /** Time of the first event, RFC 3339 in UTC. */
  readonly from?: string | undefined;
  /** End of the period, RFC 3339 in UTC. Events at this time are not included. */
  readonly to?: string | undefined;
}

export const AUDIT_FIELDS = [
  'search',
  'action',
  'namespace',
  'key',
  'actor',
  'actorId',
  'change',
  'from',
  'to',
] as const satisfies readonly (keyof AuditFilter)[];

/** Reads a filter from the parameters of an address. Invalid parameters are ignored, so that a mistyped address still shows something. */
export function auditFilterFrom(get: (name: string) => string | null | undefined): AuditFilter {
  const text = (name: string): string | undefined => {
    const value = get(name)?.trim();
    return value === undefined || value === '' ? undefined : value;
  };
  const action = text('action');
  const filter: { -readonly [F in keyof AuditFilter]: AuditFilter[F] } = {
    search: text('search'),
    action: AUDIT_ACTIONS.find((known) => known === action),
    namespace: text('namespace'),
    key: text('key'),
    actor: text('actor'),
    actorId: text('actorId'),
    change: CHANGE_ID.exec(text('change') ?? '')?.[0],
    from: parseInstant(text('from')),
    to: parseInstant(text('to')),
  };
  for (const field of AUDIT_FIELDS) if (filter[field] === undefined) delete filter[field];
  return filter;
}

function parseInstant(text: string | undefined): string | undefined {
  if (text === undefined) return undefined;
  const ms = Date.parse(text);
  return Number.isNaN(ms) ? undefined : new Date(ms).toISOString();
}

/** Whether an event passes the filter. The rules are those of the node, so that live events can be filtered in the same way. */
export function matchesAudit(filter: AuditFilter, event: AuditEvent): boolean {
  const { search, action, namespace, key, actor, actorId, change, from, to } = filter;
  if (action !== undefined && event.action !== action) return false;
  if (namespace !== undefined && (event.namespace === null || !isWithin(event.namespace, namespace))) return false;
  if (key !== undefined && event.key !== key) return false;
  const accountNames = [event.actorUsername, event.actorEmail];
  if (actor !== undefined && ![event.actor, event.actorId, ...accountNames].includes(actor)) return false;
  if (actorId !== undefined && event.actorId !== actorId) return false;
  if (change !== undefined && event.change !== change) return false;
  const atMs = Date.parse(event.time);
  if (from !== undefined && atMs < Date.parse(from)) return false;
  if (to !== undefined && atMs >= Date.parse(to)) return false;
  return search === undefined || mentions(event, search.toLowerCase()) || accountNames.includes(search);
}
