import { keyPrefixBelow } from '../../../lib/contract/coverage.ts';
import type { AuditAction } from '../../../lib/contract/model.ts';
import type { SummariesEvent } from '../../../lib/contract/schemas/change-requests.ts';

/** A write that the event stream has reported. */
export interface LiveChange {
  /** Its audit action, or the name of an event without one. Restoring an entry counts as `config.created` or `config.updated`. */
  readonly action: AuditAction | 'approvals' | 'readers' | 'summaries';
  /** The namespace, or the path of a policy. Empty for the root's policy, and for what has no namespace, such as an API key. */
  readonly namespace: string;
  readonly key: string | null;
  /** Number of the change request that the write belongs to. */
  readonly request?: number | undefined;
  /** Name of the API key, user, rule or webhook. */
  readonly subject?: string | undefined;
  readonly version?: string | undefined;
  /** With `readers`: what the changed clients follow; undefined if that is unknown. */
  readonly paths?: readonly string[] | undefined;
  readonly summaries?: SummariesEvent | undefined;
}

/** The `meta` that every query needs: how its response stays current. */
export type Upkeep = { readonly upkeep: 'events' | 'polling' | 'unchanging' | 'input' };

/** For a response that no write changes, such as a past revision of a policy. */
export const UNCHANGING: Upkeep = { upkeep: 'unchanging' };

/** For a response that no page presents as the current state: what a dialog starts from, a dry run, a suggestion. */
export const FOR_INPUT: Upkeep = { upkeep: 'input' };

/** Options for a response about health, which is dropped with its page. On a return, the page loads instead of showing an old state. */
export const ONLY_WHILE_SHOWN = { gcTime: 0 } as const;

/** Returns the options of a query whose changes cause no event. Unlike `refetchInterval` alone, it cannot stop polling. */
export function polled<Data = unknown>(intervalMs: number | ((state: PolledState<Data>) => number)): Polled {
  return {
    meta: { upkeep: 'polling' },
    refetchInterval: ({ state }) => (typeof intervalMs === 'number' ? intervalMs : intervalMs(state as PolledState<Data>)),
  };
}

interface Polled {
  readonly meta: Upkeep;
  readonly refetchInterval: (query: { readonly state: PolledState<unknown> }) => number;
}

interface PolledState<Data> {
  readonly data: Data | undefined;
  readonly error: Error | null;
}

export type Dependency<Data = unknown> = {
  readonly upkeep: 'events';
  readonly isAffected: (change: LiveChange, data: Data | undefined) => boolean;
  /** Adds changes to a response more cheaply than a refetch. Returns null if it cannot. */
  readonly update: ((changes: readonly LiveChange[], data: Data) => Promise<Data | null> | Data | null) | undefined;
  /** Whether the response has values, which a change of a policy may restrict. */
  readonly hasValues?: boolean;
  /** Takes them out of a response that stays on the screen until the user asks for a newer one. */
  readonly withoutValues?: (data: Data) => Data;
  /** Whether a write may change the response, but is not worth a read. The page then says that it is out of date. */
  readonly mayBeAffected?: (change: LiveChange, data: Data | undefined) => boolean;
};

/**
 * Returns the `meta` of a query that is refetched after the writes for which `isAffected` is true. A write that arrives during a read is
 * judged with the result of that read, so `data` is undefined only if the query has failed.
 */
export function dependsOn<Data = unknown>(
  isAffected: Dependency<Data>['isAffected'],
  update?: Dependency<Data>['update'],
): Dependency<Data> {
  return { upkeep: 'events', isAffected, update };
}

/** Adds the writes after which a query is read again only when the user asks for it. By default, no other write affects it. */
export function outdatedBy<Data = unknown>(
  mayBeAffected: Dependency<Data>['isAffected'],
  dependency: Dependency<Data> = dependsOn(() => false),
): Dependency<Data> {
  return { ...dependency, mayBeAffected };
}

/**
 * Like `dependsOn`, for a response with values. It also follows the policies of their namespaces, and is dropped if it cannot be read again
 * after one has changed.
 */
export function dependsOnValues<Data = unknown>(
  namespacesOf: (data: Data | undefined) => readonly string[],
  isAffected: Dependency<Data>['isAffected'] = () => false,
  update?: Dependency<Data>['update'],
): Dependency<Data> {
  return {
    upkeep: 'events',
    isAffected: (change, data) => isAffected(change, data) || (isPolicyChange(change) && changesPolicy(change, namespacesOf(data))),
    update,
    hasValues: true,
  };
}

export function isPolicyChange({ action }: LiveChange): boolean {
  return action.startsWith('policy.');
}

/** Whether `name` is `path` or lies below it. The empty path is the root. */
export function isWithin(name: string, path: string): boolean {
  return path === '' || name === path || name.startsWith(`${path}/`);
}

/** Whether a write changes the entries of one of the namespaces, or creates, edits or deletes one of them. */
export function changesEntries({ action, namespace }: LiveChange, namespaces: readonly string[]): boolean {
  return /^(?:config|namespace)\./.test(action) && namespaces.includes(namespace);
}

/** Whether a write changes a policy that applies to one of the namespaces, or to a folder of its keys. */
export function changesPolicy(change: LiveChange, namespaces: readonly string[]): boolean {
  return isPolicyChange(change) && namespaces.some((name) => keyPrefixBelow(change.namespace, name) !== null);
}

/** Whether a write is a step of a change request or rollout in one of the namespaces, or changes who sees or approves their requests. */
export function changesRequests({ action, namespace }: LiveChange, namespaces: readonly string[]): boolean {
  if (action === 'approvals') return namespaces.some((name) => isWithin(name, namespace));
  return /^(?:request|rollout)\./.test(action) && namespaces.includes(namespace);
}

/** Whether a write changes the groups, or which of them holds a namespace. */
export function changesShards({ action }: LiveChange): boolean {
  return /^(?:group|routes|move|range)\./.test(action);
}
