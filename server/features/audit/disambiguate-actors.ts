/** Tells people with equal names apart in audit events, by adding their e-mail address. */
import type { AuditEvent } from '../../../lib/contract/model.ts';
import { actorKind } from '../../../lib/contract/names.ts';
import type { Engine } from '../../engine/types.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';

export async function disambiguateActors(engine: Pick<Engine, 'scan'>, events: readonly AuditEvent[]): Promise<readonly AuditEvent[]> {
  const withKind = events.map((event) => ({ ...event, actorKind: typeof event.actorId === 'string' ? actorKind(event.actorId) : null }));
  const byPeople = withKind.filter(({ actorKind: kind }) => kind === 'person');
  if (byPeople.length === 0) return withKind;
  const names = [...new Set(byPeople.map(({ actor }) => actor))];
  const ids = [...new Set(byPeople.map(({ actorId }) => actorId ?? ''))];
  const { data: people } = await engine.scan(CLUSTER_GROUP, { type: 'namesakes', names, ids });
  const emails = new Map(people.map(({ id, email }) => [id, email]));
  const idsOf = new Map<string, Set<string>>();
  // Names can change, so both the present names and those in the listed events count.
  for (const { name, id } of [...people, ...byPeople.map(({ actor, actorId }) => ({ name: actor, id: actorId ?? '' }))])
    idsOf.set(name, (idsOf.get(name) ?? new Set()).add(id));
  return withKind.map((event) => {
    const email = emails.get(event.actorId ?? '') ?? null;
    return email === null || (idsOf.get(event.actor)?.size ?? 0) < 2 ? event : { ...event, actorEmail: email };
  });
}
