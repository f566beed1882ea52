/** Words the reach of a change of shared values, for the console and the CLI. */
import { countOf } from '../kernel/count-of.ts';
import type { Patterns } from './policy.ts';
import { previewOf } from './preview.ts';
import type { InheritedEntry } from './schemas/entries.ts';
import type { OriginChange, Reach } from './schemas/inheritance.ts';
import { type Masks, isSecretKey, masksAmong } from './secrets.ts';

/** One sentence; null if nobody inherits from the namespace. */
export function reachText({ consumers, hidden, missing }: Reach): string | null {
  if (consumers.length + hidden.namespaces === 0) return null;
  const unseen = `${countOf(hidden.namespaces, 'inheriting namespace')} that you cannot read, with ${countOf(hidden.instances, 'running instance')}`;
  const reached = consumers.filter((one) => one.reached);
  const instances = reached.reduce((sum, one) => sum + one.instances, 0);
  const spared = consumers.length - reached.length;
  return [
    consumers.length === 0
      ? `May reach ${unseen}`
      : `Reaches ${countOf(reached.length, 'inheriting namespace')} with ${countOf(instances, 'running instance')}`,
    spared === 0 ? '' : `; ${spared} ${spared === 1 ? 'overrides' : 'override'} it`,
    hidden.namespaces === 0 || consumers.length === 0 ? '' : `; it may also reach ${unseen}`,
    missing.length === 0 ? '.' : `. Instances at ${missing.join(', ')} are not counted.`,
  ].join('');
}

function sideText({ origin, type, preview, truncated, secret, restricted }: NonNullable<OriginChange['before']>): string {
  if (preview !== undefined) return `${JSON.stringify(preview)}${truncated === true ? '…' : ''} (${type}, from ${origin})`;
  if (secret === true) return `******** (${type}, from ${origin})`;
  return restricted === true ? `a restricted value (${type}, from ${origin})` : `a value from ${origin}, which you cannot read yet`;
}

/** What a change of links does to one key. */
export function linkChangeText({ key, before, after }: OriginChange): string {
  const values = [before, after].flatMap((side) => (side === null ? [] : sideText(side)));
  return `${key} ${after === null ? 'is lost' : before === null ? 'is added' : 'changes'}: ${values.join(' -> ')}`;
}

/**
 * Says what changes of own entries mean for the keys that a source has too.
 *
 * @param offered all inherited entries, from `withSourceSecrecy`
 * @param deletes whether each changed key is deleted
 */
export function overrideTexts(
  policy: Patterns,
  offered: readonly InheritedEntry[],
  deletes: ReadonlyMap<string, boolean>,
): readonly string[] {
  // Without the marks of the sources, which do not apply to own entries.
  const masks = masksAmong(
    policy,
    offered.map(({ key, value }) => ({ key, value })),
  );
  return offered.filter(({ key }) => deletes.has(key)).map((entry) => overrideText(entry, deletes.get(entry.key) === true, masks));
}

function overrideText({ key, namespace, value, secret }: InheritedEntry, isDeleted: boolean, masks: Masks): string {
  const isSecretHere = isSecretKey(masks, key, value);
  if (!isDeleted && secret === true && !isSecretHere) return `${key} overrides a secret of ${namespace}, but is not marked as secret here`;
  if (!isDeleted) return `${key} overrides the value of ${namespace}`;
  return `${key} then inherits from ${namespace}${value === undefined || secret === true || isSecretHere ? '' : `: ${JSON.stringify(previewOf(value))}`}`;
}
