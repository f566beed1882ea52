/** Decides which writes to a source reached the namespaces of a timeline. */
import { isRestricted } from '../../../../lib/contract/restricted.ts';
import { isUnfinished } from '../../../../lib/contract/timeline.ts';
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import { NOW, type Subject, mayRead } from './subject.ts';
import type { Write } from './writes.ts';

/** A key of a source that a consumer may have inherited. */
interface Candidate {
  readonly write: Write;
  readonly key: string;
  readonly hlc: string;
  /** The source, and the namespaces that can override it. */
  readonly layers: readonly string[];
}

/** Leaves out the keys that a layer overrode, or that were written there with the value that they had. */
async function passingLayer({ services, call }: Subject, namespace: string, candidates: readonly Candidate[]): Promise<Candidate[]> {
  const asked = candidates.filter(({ layers }) => layers.includes(namespace));
  if (asked.length === 0 || !mayRead(call, namespace)) return [...candidates];
  const keys = asked.map(({ key, hlc }) => ({ key, hlc }));
  const { data: states } = await services.reads.scan(namespace, { type: 'keysAt', namespace, keys }, call);
  const stopped = new Set(
    asked.filter(({ key, layers }, at) => {
      if (layers[0] !== namespace) return states[at] !== 'absent';
      // To tell that a restricted value has stayed the same would confirm a guess.
      return states[at] === 'rewritten' && !layers.some((layer) => isRestricted(services.rules.restrictions, layer, key));
    }),
  );
  return candidates.filter((one) => !stopped.has(one));
}

/**
 * Fills in `altered` and `consumers`, by the links and overrides at the time of each write, and by the present ones for an unfinished
 * rollout. In doubt, a value counts as altered.
 */
export async function markAltered(subject: Subject, writes: readonly Write[]): Promise<void> {
  for (const [consumer, history] of groupBy(subject.links, (link) => link.consumer)) {
    let candidates = writes.flatMap((write): Candidate[] => {
      const { kind, namespace, keys, consumers } = write.part;
      const hlc = isUnfinished(write.part) ? NOW : write.event.hlc;
      const sources = history.findLast((link) => link.hlc < hlc)?.after ?? [];
      if (!sources.includes(namespace)) return [];
      if (kind === 'namespace-deleted' || (kind === 'rollout' && keys.length === 0)) consumers.push(consumer);
      const layers = [...sources.slice(sources.indexOf(namespace)), consumer];
      return keys.flatMap(({ key, action }) => (action === 'described' ? [] : { write, key, hlc, layers }));
    });
    for (const layer of new Set(candidates.flatMap(({ layers }) => layers.toReversed())))
      candidates = await passingLayer(subject, layer, candidates);
    for (const { write, key } of candidates) write.altered.add(key);
    for (const { part } of new Set(candidates.map(({ write }) => write))) part.consumers.push(consumer);
  }
}

/** A write as the timeline shows it; null if not at all. A source keeps the keys that altered a value, or that its change moved. */
export function shownOf<W extends Write>(write: W, moved: Pick<ReadonlySet<string>, 'has'>): W | null {
  const { part, altered } = write;
  if (!part.inherited) return write;
  const keys = part.keys.filter(({ key }) => altered.has(key) || moved.has(key));
  return keys.length === 0 && part.consumers.length === 0 ? null : { ...write, part: { ...part, keys } };
}
