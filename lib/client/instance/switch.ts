/** Describes a program's switch from one state of its namespaces to another, for a request for a permit. Pure. */
import { HELD_KEYS_MAX, REVISIONS_MAX, SWITCH_KEYS_MAX, SWITCH_NAMESPACES_MAX } from '../../contract/restarts.ts';
import type { KeyRevision, NamespaceSwitch, Permit } from '../../contract/schemas/restarts.ts';
import { groupBy } from '../../kernel/group-by.ts';
import type { Snapshot } from '../view/state.ts';

export interface Switch {
  /** What the program runs, one snapshot per namespace. */
  readonly from: readonly Snapshot[];
  readonly to: readonly Snapshot[];
  /** Whether the program uses a key; by default all. A hold on another key does not stop it. */
  readonly uses?: ((namespace: string, key: string) => boolean) | undefined;
  /** Returns the keys whose new values the program lacks after the switch, because a reload does not change its variables. */
  readonly lacks?: (() => readonly string[]) | undefined;
  /** The program is failing already, so it does not wait. */
  readonly failing?: boolean | undefined;
  /** The program runs on its last known good values, so it may try newer ones despite a hold. */
  readonly onFallback?: boolean | undefined;
  /** The program still has the permit of its last switch, but may be serving again. */
  readonly mayServe?: boolean | undefined;
}

export const publishedOf = (snapshot: Snapshot): Snapshot => snapshot.rollout?.published ?? snapshot;

function differs(a: Snapshot, b: Snapshot, key: string): boolean {
  const [one, other] = [a.entries.get(key), b.entries.get(key)];
  return one?.value !== other?.value || one?.type !== other?.type;
}

export function changedKeys(a: Snapshot, b: Snapshot, uses?: Switch['uses']): readonly string[] {
  return [...new Set([...a.entries.keys(), ...b.entries.keys()])].filter((key) => differs(a, b, key) && (uses?.(b.namespace, key) ?? true));
}

function publicationSince(before: Snapshot, after: Snapshot): string | undefined {
  return before.publication === after.publication ? undefined : after.publication;
}

function switchOf(from: Snapshot, to: Snapshot, uses: Switch['uses']): NamespaceSwitch | null {
  const { namespace } = to;
  const [before, after] = [publishedOf(from), publishedOf(to)];
  // A return to an earlier state tries no write.
  const mayBePaced = (before.pacedChanges ?? -1) < (after.pacedChanges ?? Infinity);
  const isSameRollout = from.rollout?.id === to.rollout?.id;
  const publication = publicationSince(before, after);
  if (from === to || (isSameRollout && !mayBePaced && publication === undefined)) return null;
  const changed = changedKeys(from, to, uses);
  const writtenKeys = mayBePaced ? changed.filter((key) => differs(before, after, key)) : [];
  const dropsCandidate = !isSameRollout && changed.some((key) => differs(from, before, key));
  // A program that has missed a rollout takes the published value within the limit of that rollout.
  const missedRollout = writtenKeys.length === 0 && !dropsCandidate ? publication : undefined;
  const candidate = changed.length === 0 ? undefined : ((isSameRollout ? undefined : to.rollout?.id) ?? missedRollout);
  if (writtenKeys.length === 0 && !dropsCandidate && candidate === undefined) return null;
  return {
    namespace,
    ...(writtenKeys.length === 0 ? {} : { keys: writtenKeys.length > SWITCH_KEYS_MAX ? [] : writtenKeys }),
    ...(candidate === undefined ? {} : { candidate }),
    ...(dropsCandidate ? { leaves: from.rollout?.id } : {}),
  };
}

/** Each layer is paced by its own namespace, as far as its changes show. A paced write to a source and a change of the links also count as writes to the consumer, whose own limit then holds. */
function switchesOf(from: Snapshot, to: Snapshot, uses: Switch['uses']): readonly NamespaceSwitch[] {
  if (from.layers === undefined && to.layers === undefined) return [switchOf(from, to, uses) ?? []].flat();
  const isVisibleChange = (_: string, key: string): boolean => differs(from, to, key) && (uses?.(to.namespace, key) ?? true);
  const layersOf = (snapshot: Snapshot): readonly Snapshot[] => snapshot.layers ?? [snapshot];
  const namesOf = (snapshot: Snapshot): string =>
    layersOf(snapshot)
      .map(({ namespace }) => namespace)
      .join();
  const relinked =
    namesOf(from) === namesOf(to) ? null : switchOf({ ...publishedOf(from), pacedChanges: undefined }, publishedOf(to), uses);
  // A saved state has no layers, but its entries name their origins.
  const savedLayer = ({ namespace }: Snapshot): Snapshot => ({
    ...from,
    entries: new Map([...from.entries].filter(([, entry]) => entry.namespace === namespace)),
  });
  const missingLayer = from.layers === undefined && from.pacedChanges === undefined ? savedLayer : publishedOf;
  const parts = layersOf(to).map((layer) =>
    switchOf(layersOf(from).find(({ namespace }) => namespace === layer.namespace) ?? missingLayer(layer), layer, isVisibleChange),
  );
  // A return to a saved state leaves the candidates of all sources.
  const left = to.layers === undefined && to.fromCache ? layersOf(from).filter(({ namespace }) => namespace !== to.namespace) : [];
  const returns = left.map(({ namespace, rollout }): NamespaceSwitch | undefined => rollout && { namespace, leaves: rollout.id });
  const switches = [relinked, ...returns, ...parts].flatMap((part) => part ?? []);
  const writtenKeys = switches.flatMap(({ keys }) => (keys === undefined ? [] : [keys]));
  if (writtenKeys.length === 0) return switches;
  const keys = [...new Set(writtenKeys.flat())];
  const coversAllKeys = keys.length > SWITCH_KEYS_MAX || writtenKeys.some(({ length }) => length === 0);
  const { namespace } = to;
  return [...switches, { ...switches.findLast((part) => part.namespace === namespace), namespace, keys: coversAllKeys ? [] : keys }];
}

/** The namespaces in which the switch may need a permit. */
export function pacedParts({ from, to, uses }: Switch): readonly NamespaceSwitch[] {
  const parts = to.flatMap((next) => {
    const running = from.find(({ namespace }) => namespace === next.namespace);
    return running === undefined ? [] : switchesOf(running, next, uses);
  });
  return [...new Map(parts.map((part) => [part.namespace, part])).values()];
}

/** The sources of a snapshot, then its namespace. A saved state has no layers, but its entries are in their order. */
function layerNames({ namespace, layers, entries }: Snapshot): readonly string[] {
  return [...new Set([...[...(layers ?? entries.values())].map((one) => one.namespace), namespace])];
}

/** @returns the revision that the program gets of a key in one of the snapshot's layers */
function revisionsIn(snapshot: Snapshot): (layer: string, key: string) => KeyRevision['revision'] {
  const layers = layerNames(snapshot);
  return (layer, key) => {
    const entry = publishedOf(snapshot).entries.get(key);
    if (layers.indexOf(layer) < Math.max(0, layers.indexOf(entry?.namespace ?? ''))) return 'unused';
    if (differs(snapshot, publishedOf(snapshot), key)) return 'candidate';
    return entry?.namespace === layer ? entry.revision : 0;
  };
}

/** The keys that a switch changes, each in the layer where it was written. A change of the sources counts as a write to the consumer. */
export function changedRevisions({ from, to, uses }: Switch): readonly KeyRevision[] {
  const changes = to.flatMap((next) => {
    const running = from.find(({ namespace }) => namespace === next.namespace) ?? next;
    const earlierLayers = layerNames(running);
    const layers = layerNames(next).filter((layer) => running.fromCache || earlierLayers.includes(layer));
    const revisionOf = revisionsIn(next);
    return changedKeys(running, next, uses).map((key) => {
      const before = publishedOf(running).entries.get(key);
      const origins = [before, next.entries.get(key)].flatMap((entry) => (entry === undefined ? [] : layers.indexOf(entry.namespace)));
      const namespace = (origins.includes(-1) ? undefined : layers[Math.max(...origins)]) ?? next.namespace;
      return { namespace, key, revision: revisionOf(namespace, key), previous: before?.namespace === namespace ? before.revision : 0 };
    });
  });
  return limitChanges(changes);
}

/** Each namespace keeps a share, or one of them could get no hold. */
function limitChanges(changes: readonly KeyRevision[]): readonly KeyRevision[] {
  const layers = [...groupBy(changes, ({ namespace }) => namespace).values()];
  return changes.length <= HELD_KEYS_MAX ? changes : layers.flatMap((own) => own.slice(0, Math.max(1, HELD_KEYS_MAX / layers.length)));
}

/** The keys that change under a permit. A rollback that ends where the candidate's permit began still changes the candidate's keys. */
export function changedSince(origin: Switch['from'], change: Switch, wasHeld: boolean): readonly KeyRevision[] {
  const changed = changedRevisions({ ...change, from: origin });
  // After a hold, the cluster takes a return for a write.
  if (changed.length > 0 || wasHeld) return changed;
  return pacedParts(change).every(({ keys, candidate }) => keys === undefined && candidate === undefined) ? changedRevisions(change) : [];
}

const idOf = ({ namespace, key }: Pick<KeyRevision, 'namespace' | 'key'>): string => `${namespace} ${key}`;

/** Adds the revisions of the held keys to those that change. */
export function withHeldKeys(
  changed: readonly KeyRevision[],
  heldKeys: Permit['heldKeys'] = [],
  { to, uses }: Omit<Switch, 'from'>,
): KeyRevision[] {
  const readers = heldKeys.length === 0 ? [] : to.map((snapshot) => ({ name: snapshot.namespace, revisionOf: revisionsIn(snapshot) }));
  const held = heldKeys.map(({ namespace, key }) => {
    const found = readers.flatMap(({ name, revisionOf }) => (uses?.(name, key) === false ? [] : revisionOf(namespace, key)));
    return { namespace, key, revision: found.find((revision) => revision !== 'unused') ?? ('unused' as const) };
  });
  return [...new Map([...changed, ...held, ...changed].map((one) => [idOf(one), one])).values()].slice(0, REVISIONS_MAX);
}

export const namespacesOf = (all: Switch['to']): NamespaceSwitch[] =>
  [...new Set(all.map(({ namespace }) => namespace))].slice(0, SWITCH_NAMESPACES_MAX).map((namespace) => ({ namespace }));

/** What a program proves by working: nothing if it has a candidate, and no key that it lacks or that a later namespace may override. */
export function provableIn({ to, uses, lacks }: Omit<Switch, 'from'>): Omit<Switch, 'from'> | null {
  if (to.some(({ rollout }) => rollout !== undefined)) return null;
  const isOverridden = (namespace: string, key: string): boolean =>
    to.findLastIndex(({ entries }) => entries.has(key)) > to.findIndex((one) => one.namespace === namespace);
  const lacking = new Set(lacks?.());
  return { to, uses: (namespace, key) => uses?.(namespace, key) !== false && !lacking.has(key) && !isOverridden(namespace, key) };
}

function hashOf(text: string, factor: number): number {
  let hash = text.length;
  for (let at = 0; at < text.length; at++) {
    hash = Math.imul(hash ^ (text.codePointAt(at) ?? 0), factor);
    hash ^= hash >>> 15;
  }
  return hash;
}

/** Equal for instances that will run the same revisions, in whatever order they have learned them. It says nothing about a value. */
export function digestOf({ to, uses }: Partial<Switch> & Pick<Switch, 'to'>): string {
  const names = to.flatMap(({ namespace, entries, rollout }) => [
    ...(rollout === undefined ? [] : [`${namespace}\n${rollout.id}`]),
    ...[...entries.values()]
      .filter(({ key }) => uses?.(namespace, key) ?? true)
      .map(({ key, revision, namespace: origin }) => `${revision}\n${origin}\n${key}`),
  ]);
  return [0x9e_37_79_b1, 0x85_eb_ca_6b]
    .map((factor) => names.reduce((sum, name) => (sum + hashOf(name, factor)) >>> 0, 0).toString(36))
    .join('-');
}
