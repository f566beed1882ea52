/** Counts the failing instances in the list of restarts by namespace. */
import { FAILING_STATUSES, type Trouble, lacksFailures, troublesOf } from '../../lib/contract/client-status.ts';
import { failureText } from '../../lib/contract/instances.ts';
import type { Restarts } from '../../lib/contract/schemas/restarts.ts';
import { groupBy } from '../../lib/kernel/group-by.ts';

export interface NamespaceFailures {
  readonly namespace: string;
  /** An instance that inherits counts only in its own namespace, so this may be 0. */
  readonly count: number;
  /** Of the first that has exited, such as "web-1: the program exited with code 3". */
  readonly exit: string | undefined;
}

export interface Troubles {
  readonly failures: readonly NamespaceFailures[];
  /** Nodes that did not respond. */
  readonly missing: readonly string[];
  /** Whether failing instances may lie beyond the end of a list. */
  readonly isTruncated: boolean;
}

/** One instance can have troubles of several kinds, so only those of one kind show that several instances have its name. */
function countInstances(ofOneName: readonly Trouble[]): number {
  return Math.max(...Array.from(groupBy(ofOneName, ({ status }) => status).values(), ({ length }) => length));
}

export function summarizeTroubles(restarts: Restarts | undefined): Troubles {
  if (restarts === undefined) return { failures: [], missing: [], isTruncated: false };
  const { inherits = [], missing } = restarts;
  const failing = groupBy(
    troublesOf(restarts).filter(({ status }) => FAILING_STATUSES.includes(status)),
    ({ namespace }) => namespace,
  );
  const namesIn = (namespace: string): readonly string[] => failing.get(namespace)?.map(({ name }) => name) ?? [];
  const failures = [...failing].map(([namespace, troubles]): NamespaceFailures => {
    const ofConsumers = new Set(inherits.flatMap((one) => (one.sources.includes(namespace) ? namesIn(one.namespace) : [])));
    const own = troubles.filter(({ name }) => !ofConsumers.has(name));
    const exit = own.find(({ status }) => status === 'exited');
    return {
      namespace,
      count: [...groupBy(own, ({ name }) => name).values()].reduce((sum, same) => sum + countInstances(same), 0),
      exit: exit?.failure && `${exit.name}: ${failureText(exit.failure)}`,
    };
  });
  return { failures, missing, isTruncated: lacksFailures(restarts) };
}
