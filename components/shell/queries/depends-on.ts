import type { AuditAction } from '../../../lib/contract/model.ts';

/** A write that the event stream has reported. */
export interface LiveChange {
  /** Its audit action. A write of an entry is `config.created`, `config.updated` or `config.deleted`, also if it restores one. */
  readonly action: AuditAction;
  /** The namespace, or the path of a policy. Empty for the root's policy, and for what has no namespace, such as an API key. */
  readonly namespace: string;
  readonly key: string | null;
  /** Number of the change request that the write belongs to. */
  readonly request?: number | undefined;
  /** Name of the API key, user, rule or webhook. Older nodes do not send it. */
  readonly subject?: string | undefined;
}

export type Dependency<Data = unknown> = { readonly isAffected: (change: LiveChange, data: Data | undefined) => boolean };

/**
 * Returns the `meta` of a query that is refetched after the writes for which `isAffected` is true. A write that arrives during a read is
 * judged again with the result of that read, so `data` is undefined only if the query has failed.
 */
export function dependsOn<Data = unknown>(isAffected: Dependency<Data>['isAffected']): Dependency<Data> {
  return { isAffected };
}

/** Whether `name` is `path` or lies below it. The empty path is the root. */
export function isWithin(name: string, path: string): boolean {
  return path === '' || name === path || name.startsWith(`${path}/`);
}

/** Whether a write changes the entries of one of the namespaces, or creates, edits or deletes one of them. */
export function changesEntries({ action, namespace }: LiveChange, namespaces: readonly string[]): boolean {
  return /^(?:config|namespace)\./.test(action) && namespaces.includes(namespace);
}

/** Whether a write changes a policy that applies to one of the namespaces. */
export function changesPolicy({ action, namespace }: LiveChange, namespaces: readonly string[]): boolean {
  return action.startsWith('policy.') && namespaces.some((name) => isWithin(name, namespace));
}
