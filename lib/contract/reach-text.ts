/** Describes the reach of a change of shared values, for the console and the CLI. */
import { countOf } from '../kernel/count-of.ts';
import type { OriginChange, Reach } from './schemas/inheritance.ts';

/** One sentence; null if nobody inherits from the namespace. */
export function reachText({ consumers, hidden, missing }: Reach): string | null {
  if (consumers.length + hidden.namespaces === 0) return null;
  const hiddenText = `${countOf(hidden.namespaces, 'inheriting namespace')} that you cannot read, with ${countOf(hidden.instances, 'running instance')}`;
  const reached = consumers.filter((one) => one.reached);
  const instances = reached.reduce((sum, one) => sum + one.instances, 0);
  const overriding = consumers.length - reached.length;
  return [
    consumers.length === 0
      ? `May reach ${hiddenText}`
      : `Reaches ${countOf(reached.length, 'inheriting namespace')} with ${countOf(instances, 'running instance')}`,
    overriding === 0 ? '' : `; ${overriding} ${overriding === 1 ? 'overrides' : 'override'} it`,
    hidden.namespaces === 0 || consumers.length === 0 ? '' : `; it may also reach ${hiddenText}`,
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
