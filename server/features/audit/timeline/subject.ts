/** What a timeline covers for its caller: the own namespaces, their links over time, and the sources that these name. */
import { isWithin } from '../../../../lib/contract/hierarchy.ts';
import type { Timeline } from '../../../../lib/contract/schemas/timeline.ts';
import type { TimelineExtra } from '../../../../lib/contract/timeline.ts';
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import { hasRightIn } from '../../../auth/principal.ts';
import type { Call } from '../../../services/call.ts';
import type { Services } from '../../../services/context.ts';
import { requireNamespace } from '../../../services/guards.ts';
import { timeOf } from '../../../services/rows.ts';
import type { QueryResult } from '../../../state/types.ts';

/** Sorts after every stamp. */
export const NOW = '~';

type LinkChanges = QueryResult<'linkChanges'>;

/** The events of a namespace from a time on, and before a stamp. */
export interface EventRange {
  readonly namespace: string;
  readonly subtree: boolean;
  readonly fromMs: number | null;
  readonly end: string;
}

interface SubjectName {
  readonly namespace: string;
  readonly subtree: boolean;
  readonly include: readonly TimelineExtra[];
}

export interface Subject {
  readonly services: Services;
  readonly call: Call;
  readonly include: readonly TimelineExtra[];
  readonly isOwn: (namespace: string) => boolean;
  readonly links: LinkChanges;
  /** The own namespaces, and each source that the caller may read. */
  readonly ranges: readonly EventRange[];
  readonly hiddenSources: readonly EventRange[];
}

export function msOf(hlc: string): number {
  return Number.parseInt(hlc, 10);
}

export function mayRead({ principal }: Call, namespace: string): boolean {
  return hasRightIn(principal.grants, 'read', namespace);
}

/** A reader of some environments gets their share of the service's timeline. */
export function authorise(call: Call, { namespace, subtree }: SubjectName): void {
  const below = call.principal.scope?.map((scope) => [namespace, ...scope.split('/').slice(namespace.split('/').length)].join('/'));
  if (!subtree || below?.some((one) => mayRead(call, one)) !== true) requireNamespace(call.principal, 'read', namespace);
}

/** Each source, from its first link to the end of its last. */
function sourceRanges(links: LinkChanges): readonly EventRange[] {
  const spans = links.flatMap(({ consumer, hlc, after }, at) => {
    const next = links[at + 1];
    return after.map((source) => ({ source, stamps: [hlc, next?.consumer === consumer ? next.hlc : NOW] }));
  });
  return Array.from(
    groupBy(spans, ({ source }) => source),
    ([namespace, all]) => {
      const stamps = all.flatMap((span) => span.stamps).toSorted();
      return { namespace, subtree: false, fromMs: msOf(stamps[0] ?? ''), end: stamps.at(-1) ?? NOW };
    },
  );
}

export function subjectOf(services: Services, call: Call, { namespace, subtree, include }: SubjectName, allLinks: LinkChanges): Subject {
  const isOwn = (one: string): boolean => (subtree ? isWithin(one, namespace) : one === namespace) && mayRead(call, one);
  const links = allLinks.filter(({ consumer }) => isOwn(consumer));
  const sources = sourceRanges(links).filter((source) => !isOwn(source.namespace));
  const ranges = [{ namespace, subtree, fromMs: null, end: NOW }, ...sources.filter((source) => mayRead(call, source.namespace))];
  return { services, call, include, isOwn, links, ranges, hiddenSources: sources.filter((source) => !ranges.includes(source)) };
}

export async function describeHiddenSources({ services, call, hiddenSources }: Subject): Promise<Timeline['hiddenSources']> {
  return Promise.all(
    hiddenSources.map(async ({ namespace, end }) => {
      const row = end === NOW ? (await services.reads.read(namespace, { type: 'namespace', namespace }, call)).data : null;
      return { namespace, lastChanged: row && timeOf(row.changedMs ?? row.updatedAtMs) };
    }),
  );
}
