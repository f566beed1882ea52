/** Reads the policies that concern a path. Each path has its own query, and queries that start together share a request. */
import { type QueryClient, queryOptions } from '@tanstack/react-query';
import type { Answer, ReadOptions } from '../../lib/client/types.ts';
import { isNamespace } from '../../lib/contract/names.ts';
import { type PolicyFilters, PolicyIndex, fitsFilter } from '../../lib/contract/policy-selection.ts';
import type { PolicyContent } from '../../lib/contract/policy.ts';
import { type ConsoleApi, LATEST } from '../shell/queries/console-api.ts';
import { dependsOn } from '../shell/queries/depends-on.ts';
import { keys } from '../shell/queries/keys.ts';
import { fingerprintsQuery } from './fingerprints-query.ts';
import { type LoadedPolicies, type Selection, type Subject, combineSelections, isAffectedBy } from './loaded-policies.ts';

const RETRY_MS = 3000;

type Select = (subject: Subject) => Answer<Selection>;

async function readTogether({ client }: ConsoleApi, subjects: readonly Subject[], options: ReadOptions): Promise<Select> {
  const filters: Partial<Record<keyof PolicyFilters, string[]>> = {};
  for (const { filter, path } of subjects) (filters[filter] ??= []).push(path);
  const { data, meta } = await client.policies.list({ ...options, ...filters });
  const policies = new Map<string, PolicyContent>(data.items.map(({ path, policy }) => [path, policy ?? {}]));
  const index = new PolicyIndex(policies);
  return (subject) => {
    const own = { [subject.filter]: [subject.path] };
    const items = Array.from(index.select(own), (path) => [path, policies.get(path) ?? {}] as const);
    return { meta, data: { ...subject, layers: index.layers(own), items } };
  };
}

interface Batch {
  readonly subjects: Subject[];
  readonly consistency: ReadOptions['consistency'];
  readonly response: Promise<Select>;
}

/** A batch is open only until it is sent, so no read gets a response that was requested before it began. */
const openBatches = new WeakMap<ConsoleApi, Batch>();

async function readSelection(api: ConsoleApi, subject: Subject, consistency: Batch['consistency']): Promise<Answer<Selection>> {
  let batch = openBatches.get(api);
  if (batch === undefined || batch.consistency !== consistency || !fitsFilter([...batch.subjects, subject].map(({ path }) => path))) {
    const subjects: Subject[] = [];
    const response = Promise.resolve().then(async () => {
      openBatches.delete(api);
      return readTogether(api, subjects, { consistency });
    });
    batch = { subjects, consistency, response };
    openBatches.set(api, batch);
  }
  batch.subjects.push(subject);
  return (await batch.response)(subject);
}

/** Leaves out duplicates, and invalid names such as those that are still being typed. */
export function subjectsOf(filter: Subject['filter'], paths: readonly string[]): readonly Subject[] {
  return [...new Set(paths)].filter(isNamespace).map((path) => ({ filter, path }));
}

export function policiesQuery(api: ConsoleApi, subject: Subject) {
  return queryOptions({
    queryKey: [...keys.policies(), subject],
    // Policies decide what is masked, so they never wait for a chosen node.
    queryFn: async () => readSelection(api, subject, api.options().consistency),
    refetchInterval: ({ state }) => (state.error === null ? false : RETRY_MS),
    meta: dependsOn<Answer<Selection>>(
      ({ action, namespace }, read) => action.startsWith('policy.') && (read === undefined || isAffectedBy(read.data, namespace)),
    ),
  });
}

/** Reads the policies of namespaces linearizably, for a write. */
export async function latestPolicies(api: ConsoleApi, namespaces: readonly string[]): Promise<LoadedPolicies> {
  const reads = subjectsOf('namespaces', namespaces).map(async (subject) => (await readSelection(api, subject, LATEST.consistency)).data);
  return combineSelections(await Promise.all(reads));
}

/** Loads the policies of a page, and what else masks its values, in the server's render. After a failure, the browser reads them itself. */
export async function prefetchPolicies(
  queries: QueryClient,
  api: ConsoleApi,
  path: string,
  namespaces: readonly string[] = [path],
): Promise<void> {
  const subjects = [...subjectsOf('paths', [path, ...namespaces]), ...subjectsOf('namespaces', namespaces)];
  await Promise.allSettled([
    ...subjects.map(async (subject) => queries.query(policiesQuery(api, subject))),
    ...namespaces.map(async (namespace) => queries.query(fingerprintsQuery(api, namespace))),
  ]);
}
