/**
 * Keys of the query cache. Invalidating a key also invalidates all longer keys that begin with it. For example, `['entries']` stands for
 * the lists of all namespaces.
 */
export const keys = {
  namespaces: () => ['namespaces'] as const,
  namespace: (namespace: string) => ['namespace', namespace] as const,
  entries: (namespace: string) => ['entries', namespace] as const,
  deleted: (namespace: string) => ['deleted', namespace] as const,
  entry: (namespace: string, key: string) => ['entry', namespace, key] as const,
  history: (namespace: string, key: string) => ['history', namespace, key] as const,
  /** Key for the audit events of a namespace. */
  changes: (namespace: string) => ['changes', namespace] as const,
  revision: (namespace: string, key: string, revision: number) => ['revision', namespace, key, revision] as const,
  audit: (filter: object) => ['audit', filter] as const,
  apiKeys: () => ['api-keys'] as const,
  accessRules: () => ['access-rules'] as const,
  people: () => ['people'] as const,
  ownKeys: () => ['own-keys'] as const,
  webhooks: () => ['webhooks'] as const,
  openapi: () => ['openapi'] as const,
  whole: (namespace: string) => ['whole', namespace] as const,
  past: (namespace: string, at: string) => ['past', namespace, at] as const,
  policies: () => ['policies'] as const,
  /** Inherited entries and the reach of changes, which depend on several namespaces. */
  inherited: () => ['inherited'] as const,
  latest: () => ['latest'] as const,
  find: (typed: string, count: number) => ['find', typed, count] as const,
  search: (search: string, where: string, limit: number) => ['search', search, where, limit] as const,
  journals: (group: string) => ['journals', group] as const,
  clusterAudit: () => ['cluster-audit'] as const,
  encryption: () => ['encryption'] as const,
  lab: () => ['lab'] as const,
  registry: () => ['registry'] as const,
  placement: (namespace: string) => ['placement', namespace] as const,
  moveTimes: () => ['move-times'] as const,
} as const;
