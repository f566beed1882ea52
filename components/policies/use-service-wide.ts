'use client';

import { useQuery } from '@tanstack/react-query';
import { useMemo } from 'react';
import { isWithin } from '../../lib/contract/hierarchy.ts';
import { isKey } from '../../lib/contract/names.ts';
import { isRestricted } from '../../lib/contract/restricted.ts';
import { serviceOf } from '../../lib/contract/stages.ts';
import { mapConcurrently } from '../../lib/kernel/concurrently.ts';
import { groupBy } from '../../lib/kernel/group-by.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { useRoleCheck } from '../shell/permissions.ts';
import { type ConsoleApi, LATEST, LATEST_LISTED } from '../shell/queries/console-api.ts';
import { keys } from '../shell/queries/keys.ts';
import { latestPolicies } from './queries.ts';
import { FOR_INPUT } from '../shell/queries/depends-on.ts';

const CONCURRENCY = 6;

type EntryName = Readonly<Record<'namespace' | 'key', string>>;

export interface ServiceWide {
  /** The path whose policy gets the pattern for a new key. */
  readonly pathOf: (name: EntryName) => string;
  readonly isChecking: boolean;
}

/** The entries that the namespaces of a service inherit, under the names of those namespaces. */
async function inheritedIn(api: ConsoleApi, service: string, signal: AbortSignal): Promise<readonly EntryName[]> {
  const { byPath } = await latestPolicies(api, [service]);
  const consumers = [...byPath].flatMap(([path, { inherits = [] }]) => (inherits.length > 0 && isWithin(path, service) ? path : []));
  const lists = await mapConcurrently(consumers, CONCURRENCY, async (namespace) => {
    const { data } = await api.client.inheritance.list(namespace, { ...LATEST_LISTED, values: false, signal });
    return data.items.map(({ key }) => ({ namespace, key }));
  });
  return lists.flat();
}

/** Returns `SERVICE KEY` for each key whose pattern would match no own or inherited entry. A failed check finds none. */
async function unusedKeys(api: ConsoleApi, service: string, wanted: readonly string[], signal: AbortSignal): Promise<readonly string[]> {
  const { policies } = api.client;
  try {
    const [{ data }, inherited] = await Promise.all([policies.get(service, { ...LATEST, signal }), inheritedIn(api, service, signal)]);
    const restricted = [...new Set([...(data.own?.policy?.restricted ?? []), ...wanted])];
    const { matches } = (await policies.put(service, { ...data.own?.policy, restricted }, { dryRun: true, signal })).data;
    const isUnused = (pattern: string): boolean =>
      matches?.complete === true &&
      matches.patterns.some((one) => one.field === 'restricted' && one.pattern === pattern && one.count === 0) &&
      !inherited.some(({ namespace, key }) => isRestricted([{ path: service, patterns: [pattern] }], namespace, key));
    return wanted.filter(isUnused).map((key) => `${service} ${key}`);
  } catch {
    return [];
  }
}

/**
 * Decides where new keys are marked. The policy of the service covers every environment, also later ones. It is used if the user may
 * change it, and no environment has or inherits the key, whose readers could lose access. Otherwise it is the key's own namespace.
 */
export function useServiceWide(names: readonly EntryName[]): ServiceWide {
  const { api } = useConsole();
  const may = useRoleCheck();
  const allowed = names.filter(({ namespace, key }) => isKey(key) && serviceOf(namespace) !== '' && may('admin', serviceOf(namespace)));
  const wanted = Array.from(
    groupBy(allowed, ({ namespace }) => serviceOf(namespace)),
    ([service, group]) => [service, [...new Set(group.map(({ key }) => key))]] as const,
  );
  const { data, isLoading } = useQuery({
    queryKey: keys.unusedKeys(wanted),
    meta: FOR_INPUT,
    queryFn: async ({ signal }) =>
      (await Promise.all(wanted.map(async ([service, some]) => unusedKeys(api, service, some, signal)))).flat(),
    enabled: wanted.length > 0,
    staleTime: 'static',
    gcTime: 0,
  });
  return useMemo(
    () => ({
      pathOf: ({ namespace, key }) => (data?.includes(`${serviceOf(namespace)} ${key}`) === true ? serviceOf(namespace) : namespace),
      isChecking: isLoading,
    }),
    [data, isLoading],
  );
}
