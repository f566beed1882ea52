/** The values that a row of the timeline shows. Nobody gets a secret or a restricted value here, nor learns its length. */
import type { AuditEvent } from '../../../../lib/contract/schemas/audit.ts';
import { byStage } from '../../../../lib/contract/stages.ts';
import type { TimelineChange, TimelinePart, TimelinePreview } from '../../../../lib/contract/schemas/timeline.ts';
import { type Masks, isSecretKey, mayContainSecret } from '../../../../lib/contract/secrets.ts';
import { PREVIEWED_NAMESPACES_MAX, PREVIEWS_MAX, isRolledBack, keysOf } from '../../../../lib/contract/timeline.ts';
import { mapConcurrently } from '../../../../lib/kernel/concurrently.ts';
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import { ServiceError } from '../../../services/errors.ts';
import { type PastRestrictions, pastRestrictions } from '../../../services/rules/past-restrictions.ts';
import { momentOf, readPastSecrets } from '../../../services/rules/past-secrets.ts';
import type { Query, QueryResult } from '../../../state/types.ts';
import type { Subject } from './subject.ts';

type ShortValues = QueryResult<'shortValues'>;
type ValueName = Query<'shortValues'>['names'][number];

interface Wanted {
  readonly part: Pick<TimelinePart, 'namespace' | 'version' | 'time' | 'consumers'>;
  readonly key: string;
  /** The values before and after. Revision 0 stands for no entry. */
  readonly names: readonly [ValueName, ValueName];
}

/** The first keys of a change, each in the environment that is nearest to production, unless it was rolled back only there. */
function wantedOf(change: TimelineChange): readonly Wanted[] {
  const parts = change.parts.toSorted(
    (a, b) =>
      Number(isRolledBack(a)) - Number(isRolledBack(b)) || Number(a.inherited) - Number(b.inherited) || byStage(b.namespace, a.namespace),
  );
  return keysOf(change)
    .slice(0, PREVIEWS_MAX)
    .flatMap((key): Wanted | [] => {
      const part = parts.find(({ keys }) => keys.some((one) => one.key === key));
      const written = part?.keys.find((one) => one.key === key);
      if (part === undefined || written === undefined || written.action === 'described') return [];
      const { request, rollout } = part;
      const after =
        request !== null && typeof rollout?.iteration === 'number'
          ? { key, request: request.number, iteration: rollout.iteration }
          : { key, revision: written.newRevision ?? 0 };
      return { part, key, names: [{ key, revision: written.oldRevision ?? 0 }, after] };
    });
}

interface Secrets {
  readonly masks: readonly Masks[];
  /** Whether the key was restricted at the time of the write, or later. */
  readonly wasRestricted: boolean;
  /** Whether the masks lack some of the secrets that a value may contain. */
  readonly isPartial: boolean;
}

function previewOf(
  { part, key }: Wanted,
  sides: ShortValues['rows'],
  { masks, wasRestricted, isPartial }: Secrets,
): TimelinePreview | null {
  const has = (state: ShortValues['rows'][number]['state']): boolean => sides.some((side) => side.state === state);
  const [before = null, after = null] = sides.map(({ value }) => value);
  const empty = { namespace: part.namespace, key, before: null, after: null };
  if (has('restricted')) return { ...empty, withheld: 'restricted' };
  if (has('purged')) return { ...empty, withheld: 'purged' };
  if (wasRestricted || masks.some((one) => isSecretKey(one, key, before, after))) return { ...empty, withheld: 'masked' };
  const isUnchecked = isPartial && sides.some(({ value }) => mayContainSecret(value ?? ''));
  return has('unavailable') || isUnchecked ? null : { ...empty, before, after, withheld: null };
}

async function readPreviews(
  { services, call }: Pick<Subject, 'services' | 'call'>,
  namespace: string,
  wanted: readonly Wanted[],
  past: PastRestrictions,
): Promise<[Wanted, TimelinePreview | null][]> {
  const names = wanted.flatMap((one) => one.names);
  const found = await readPastSecrets(services, call, past, namespace, names);
  return Promise.all(
    wanted.map(async (one, at): Promise<[Wanted, TimelinePreview | null]> => {
      const secrets = {
        masks: [found.masks, ...one.part.consumers.map((consumer) => services.rules.inForce(consumer))],
        wasRestricted: await past.wasRestricted(namespace, one.key, momentOf(one.part), 'since'),
        isPartial: found.isPartial,
      };
      return [one, previewOf(one, found.rows.slice(2 * at, 2 * at + 2), secrets)];
    }),
  );
}

export async function withPreviews(subject: Subject, changes: readonly TimelineChange[]): Promise<TimelineChange[]> {
  const wanted = changes.map(wantedOf);
  const byNamespace = [...groupBy(wanted.flat(), ({ part }) => part.namespace)];
  const past = pastRestrictions(subject.services, subject.call);
  const previews = new Map(
    (await mapConcurrently(byNamespace, 4, async ([namespace, all]) => readPreviews(subject, namespace, all, past))).flat(),
  );
  return changes.map((change, at) => ({ ...change, previews: wanted[at]?.flatMap((one) => previews.get(one) ?? []) }));
}

/** Adds previews to the first keys of the latest write in each of the first namespaces. One that cannot be read gets none. */
export async function withEventPreviews(subject: Pick<Subject, 'services' | 'call'>, events: readonly AuditEvent[]): Promise<AuditEvent[]> {
  const writes = events.filter(({ action }) => /^config\.(?:created|updated|deleted|restored)$|^namespace\.deleted$/.test(action));
  const byNamespace = [...groupBy(writes, ({ namespace }) => namespace ?? '')].slice(0, PREVIEWED_NAMESPACES_MAX);
  const past = pastRestrictions(subject.services, subject.call);
  const previews = new Map<AuditEvent | undefined, TimelinePreview | null>();
  await mapConcurrently(byNamespace, 4, async ([namespace, all]) => {
    const latest = all.filter(({ key, version }) => key !== null && version === all[0]?.version).slice(-PREVIEWS_MAX);
    const wanted = latest.map(({ key: name, version, time, oldRevision, newRevision }): Wanted => {
      const key = name ?? '';
      const names = [
        { key, revision: oldRevision ?? 0 },
        { key, revision: newRevision ?? 0 },
      ] as const;
      return { part: { namespace, version, time, consumers: [] }, key, names };
    });
    try {
      const found = wanted.length === 0 ? [] : await readPreviews(subject, namespace, wanted, past);
      for (const [at, [, preview]] of found.entries()) previews.set(latest[at], preview);
    } catch (error) {
      if (!(error instanceof ServiceError)) throw error;
    }
  });
  return events.map((event) => ({ ...event, preview: previews.get(event) ?? undefined }));
}
