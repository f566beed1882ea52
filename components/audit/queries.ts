import { infiniteQueryOptions, queryOptions } from '@tanstack/react-query';
import type { Answer } from '../../lib/client/types.ts';
import type { AuditList } from '../../lib/contract/schemas/audit.ts';
import type { AuditFilter } from './filter.ts';
import { dependsOnValues, outdatedBy } from '../shell/queries/depends-on.ts';
import { keys } from '../shell/queries/keys.ts';
import type { ConsoleApi } from '../shell/queries/console-api.ts';
import { fullClient } from '../../lib/client/create-client.ts';

const PAGE_SIZE = 100;

/** Query for the audit events, newest first. All pages show the same state. A new event does not move the list while somebody reads it. */
export function auditQuery(api: ConsoleApi, filter: AuditFilter) {
  return infiniteQueryOptions({
    queryKey: keys.audit(filter),
    meta: outdatedBy(({ version }) => version !== undefined),
    initialPageParam: undefined as string | undefined,
    queryFn: ({ pageParam, signal }): Promise<Answer<AuditList>> =>
      fullClient(api.client)
        .audit({ ...api.options(), ...filter, subtree: true, limit: PAGE_SIZE, cursor: pageParam, signal })
        .page(),
    getNextPageParam: (last: Answer<AuditList>) => last.data.nextCursor ?? undefined,
    refetchOnWindowFocus: false,
  });
}

/** Query for one retained revision. Only a purge or a restriction changes it. */
export function revisionQuery(api: ConsoleApi, namespace: string, key: string, revision: number) {
  return queryOptions({
    queryKey: keys.revision(namespace, key, revision),
    meta: dependsOnValues(() => [namespace]),
    queryFn: ({ signal }) => api.client.config.getRevision(namespace, key, revision, { ...api.options(), signal }),
    staleTime: Number.POSITIVE_INFINITY,
  });
}
