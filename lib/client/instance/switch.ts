/** Describes a program's switch from one state of its namespaces to another, for a request for a permit. Pure. */
import { SWITCH_KEYS_MAX, SWITCH_NAMESPACES_MAX } from '../../contract/restarts.ts';
import type { NamespaceSwitch } from '../../contract/schemas/restarts.ts';
import type { Snapshot } from '../view/state.ts';

export interface Switch {
  /** What the program runs, one snapshot per namespace. */
  readonly from: readonly Snapshot[];
  readonly to: readonly Snapshot[];
  /** Whether the program uses a key; by default all. */
  readonly uses?: ((namespace: string, key: string) => boolean) | undefined;
  /** The program is failing already, so it does not wait. */
  readonly failing?: boolean | undefined;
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

export const namespacesOf = (all: Switch['to']): NamespaceSwitch[] =>
  [...new Set(all.map(({ namespace }) => namespace))].slice(0, SWITCH_NAMESPACES_MAX).map((namespace) => ({ namespace }));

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
