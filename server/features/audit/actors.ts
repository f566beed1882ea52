/** The accounts behind audit events. An event stores only the id of its actor, and the name that the actor had then. */
import type { AuditEvent } from '../../../lib/contract/model.ts';
import { actorKind } from '../../../lib/contract/names.ts';
import { LOCAL_ISSUER } from '../../../lib/contract/users.ts';
import { subjectId } from '../../auth/subject-id.ts';
import type { Engine } from '../../engine/types.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';

/** Adds the kind of each actor, and the username or e-mail address of a user. */
export async function withAccounts(engine: Pick<Engine, 'scan'>, events: readonly AuditEvent[]): Promise<readonly AuditEvent[]> {
  const ids = [...new Set(events.map(({ actorId }) => actorId ?? ''))].filter((id) => actorKind(id) === 'person');
  const people = ids.length === 0 ? [] : (await engine.scan(CLUSTER_GROUP, { type: 'namesakes', names: [], ids })).data;
  const accounts = new Map(
    people.map(({ id, issuer, subject, email }) => [
      id,
      issuer === LOCAL_ISSUER ? { actorUsername: subject } : { actorEmail: email ?? undefined },
    ]),
  );
  return events.map((event) => ({
    ...event,
    actorKind: typeof event.actorId === 'string' ? actorKind(event.actorId) : null,
    ...accounts.get(event.actorId ?? ''),
  }));
}

/** Ids of the users who have this username, e-mail address or present name. */
export async function usersCalled({ reads }: Services, call: Call, name: string | null): Promise<readonly string[]> {
  if (name === null) return [];
  const { data } = await reads.readCluster({ type: 'namesakes', names: [name], ids: [] }, call, 'scan');
  return [subjectId('person', LOCAL_ISSUER, name), ...data.map(({ id }) => id)];
}
