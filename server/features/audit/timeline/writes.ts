/** Turns audit events into the parts of a timeline, one for each command. */
import type { AuditAction } from '../../../../lib/contract/model.ts';
import { requestOf } from '../../../../lib/contract/text-v06.ts';
import type { TimelinePart } from '../../../../lib/contract/schemas/timeline.ts';
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import { withRestricted } from '../../../services/reveal-permission.ts';
import type { RequestHead } from '../../../state/types.ts';
import type { EventRow } from './events.ts';
import type { Subject } from './subject.ts';

/** A command that changed what programs get. */
export interface Write {
  readonly event: EventRow;
  readonly part: TimelinePart;
  readonly message: string;
  /** Keys whose inherited value it altered in a consumer. */
  readonly altered: Set<string>;
}

/** A row of the timeline. */
export interface Change {
  /** Newest first. */
  readonly writes: readonly [Write, ...Write[]];
  readonly message: string;
}

export const newestFirst = ({ event: a }: Write, { event: b }: Write): number => Number(a.hlc < b.hlc) - Number(a.hlc > b.hlc);

const KEY_ACTIONS: Partial<Record<AuditAction, TimelinePart['keys'][number]['action']>> = {
  'config.created': 'created',
  'config.updated': 'updated',
  'config.deleted': 'deleted',
  'config.restored': 'restored',
  'config.described': 'described',
};

const KINDS: Partial<Record<AuditAction, TimelinePart['kind']>> = {
  'namespace.created': 'namespace-created',
  'namespace.deleted': 'namespace-deleted',
  'rollout.started': 'rollout',
  'cluster.restored': 'backup-restored',
};

/** The request that a command published, or began to roll out. */
function requestIn(events: readonly EventRow[]): TimelinePart['request'] {
  const find = (action: AuditAction): EventRow | undefined => events.find((event) => event.action === action);
  const [emergency, rollout] = [find('request.emergency'), find('rollout.published') ?? find('rollout.started')];
  const event = find('request.published') ?? emergency ?? rollout;
  const number = (event && requestOf(event)) ?? 0;
  return number > 0 ? { number, rollout: rollout !== undefined, emergency: emergency !== undefined } : null;
}

/** The keys that a command wrote, in its order. */
function keysIn(events: readonly EventRow[]): TimelinePart['keys'] {
  const keys: TimelinePart['keys'] = [];
  for (const event of events) {
    const own = [event.key, event.action, event.oldRevision, event.newRevision] as const;
    for (const [key, eventAction, oldRevision, newRevision] of [...(event.folded ?? []), own]) {
      const action = KEY_ACTIONS[eventAction];
      if (key !== null && action !== undefined) keys.push({ key, action, oldRevision, newRevision });
    }
  }
  return keys.toReversed();
}

/** @param events newest first, with all events of each command */
export function writesOf({ links, isOwn, ranges }: Subject, events: readonly EventRow[]): readonly Write[] {
  const linksAt = new Map(links.map(({ consumer, hlc, before, after }) => [`${hlc} ${consumer}`, { before, after }]));
  const linksOf = ({ hlc, namespace }: EventRow): TimelinePart['links'] => linksAt.get(`${hlc} ${namespace}`) ?? null;
  return [...groupBy(events, ({ version, hlc, namespace }) => `${version} ${hlc} ${namespace}`).values()].flatMap((all): Write | [] => {
    const event = all.findLast(({ action }) => action in KEY_ACTIONS) ?? all.find(({ action }) => action in KINDS) ?? all.find(linksOf);
    if (event === undefined) return [];
    const keys = keysIn(all);
    const part: TimelinePart = {
      kind: keys.length > 0 ? 'entries' : (KINDS[event.action] ?? 'links'),
      namespace: event.namespace ?? ranges[0]?.namespace ?? '',
      version: event.version,
      time: event.time,
      inherited: event.namespace !== null && !isOwn(event.namespace),
      consumers: [],
      keys,
      links: linksOf(event),
      request: requestIn(all),
    };
    return { event, part, message: event.message, altered: new Set() };
  });
}

/** Reads the change request of a write, whether or not the caller may see it. */
export async function readRequest({ services, call }: Subject, { namespace, request }: TimelinePart): Promise<RequestHead | null> {
  if (request === null) return null;
  const query = { type: 'changeRequest', namespace, number: request.number, detail: 'head' } as const;
  return (await services.reads.read(namespace, query, withRestricted(call, 'unchecked'))).data;
}
