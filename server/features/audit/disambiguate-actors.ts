/** Tells people with equal names apart in audit events, by adding their e-mail address. */
import type { AuditEvent } from '../../../lib/contract/model.ts';
import { actorKind } from '../../../lib/contract/names.ts';
import type { Engine } from '../../engine/types.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';

export async function disambiguateActors(engine: Pick<Engine, 'scan'>, events: readonly AuditEvent[]): Promise<readonly AuditEvent[]> {
  const eventsWithKind = events.map((event) => ({
    ...event,
    actorKind: typeof event.actorId === 'string' ? actorKind(event.actorId) : null,
  }));
  const personEvents = eventsWithKind.filter(({ actorKind: kind }) => kind === 'person');
  if (personEvents.length === 0) return eventsWithKind;
  const names = [...new Set(personEvents.map(({ actor }) => actor))];
  const ids = [...new Set(personEvents.map(({ actorId }) => actorId ?? ''))];
  const { data: people } = await engine.scan(CLUSTER_GROUP, { type: 'namesakes', names, ids });
  const emails = new Map(people.map(({ id, email }) => [id, email]));
  const idsByName = new Map<string, Set<string>>();
  // Names can change, so both the present names and those in the listed events count.
  for (const { name, id } of [...people, ...personEvents.map(({ actor, actorId }) => ({ name: actor, id: actorId ?? '' }))])
    idsByName.set(name, (idsByName.get(name) ?? new Set()).add(id));
  return eventsWithKind.map((event) => {
    const email = emails.get(event.actorId ?? '') ?? null;
    return email === null || (idsByName.get(event.actor)?.size ?? 0) < 2 ? event : { ...event, actorEmail: email };
  });
}
