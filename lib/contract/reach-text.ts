/** Words the reach of a change of shared values, for the console and the CLI. */
import type { Entry } from './model.ts';
import { previewOf } from './preview.ts';
import type { Reach } from './schemas/inheritance.ts';

export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/** One sentence; null if nobody inherits from the namespace. */
export function reachText({ consumers, hidden, missing }: Reach): string | null {
  if (consumers.length + hidden.namespaces === 0) return null;
  const unseen = `${counted(hidden.namespaces, 'inheriting namespace')} that you cannot read, with ${counted(hidden.instances, 'running instance')}`;
  const reached = consumers.filter((one) => one.reached);
  const instances = reached.reduce((sum, one) => sum + one.instances, 0);
  const spared = consumers.length - reached.length;
  return [
    consumers.length === 0
      ? `May reach ${unseen}`
      : `Reaches ${counted(reached.length, 'inheriting namespace')} with ${counted(instances, 'running instance')}`,
    spared === 0 ? '' : `; ${spared} ${spared === 1 ? 'overrides' : 'override'} it`,
    hidden.namespaces === 0 || consumers.length === 0 ? '' : `; it may also reach ${unseen}`,
    missing.length === 0 ? '.' : `. Instances at ${missing.join(', ')} are not counted.`,
  ].join('');
}

/** Says what a change of an own entry means for a key that a source has too. @param isSecret whether the value has to stay hidden */
export function overrideText({ key, namespace, value }: Entry, isDeleted: boolean, isSecret: boolean): string {
  if (!isDeleted) return `${key} overrides the value of ${namespace}`;
  return `${key} then inherits from ${namespace}${isSecret || value === undefined ? '' : `: ${JSON.stringify(previewOf(value))}`}`;
}
