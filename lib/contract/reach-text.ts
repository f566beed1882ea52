/** Words the reach of a change of shared values, for the console and the CLI. */
import type { Reach } from './schemas/inheritance.ts';

export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/** One sentence; null if nobody inherits from the namespace. */
export function reachText({ consumers, hidden, missing }: Reach): string | null {
  if (consumers.length + hidden.namespaces === 0) return null;
  const reached = consumers.filter((one) => one.reached);
  const instances = reached.reduce((sum, one) => sum + one.instances, 0);
  const spared = consumers.length - reached.length;
  return [
    `Reaches ${counted(reached.length, 'inheriting namespace')} with ${counted(instances, 'running instance')}`,
    spared === 0 ? '' : `; ${spared} ${spared === 1 ? 'overrides' : 'override'} it`,
    hidden.namespaces === 0
      ? ''
      : `; it may also reach ${hidden.namespaces} that you cannot read, with ${counted(hidden.instances, 'instance')}`,
    missing.length === 0 ? '.' : `. Instances at ${missing.join(', ')} are not counted.`,
  ].join('');
}
