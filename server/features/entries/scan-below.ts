/** Reads the entries that the policy of a path covers, for reports on its effect. */
import { keyPrefixBelow } from '../../../lib/contract/coverage.ts';
import { isWithin, ROOT_NAMESPACE } from '../../../lib/contract/hierarchy.ts';
import { namespacesAbove } from '../../../lib/contract/paths.ts';
import { hasRightIn } from '../../auth/principal.ts';
import type { EntryRow } from '../../state/types.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { listEntries } from './list-entries.ts';
import { asServiceError } from '../../services/errors.ts';
import { listNamespaces } from './namespaces.ts';

const NAMESPACES_MAX = 1000;

interface ScanLimits {
  readonly values: boolean;
  /** Maximum number of entries in one page. */
  readonly limit: number;
  /** On the monotonic clock, in milliseconds. */
  readonly deadlineMs: number;
}

async function* namespacesOf(services: Services, call: Call, path: string): AsyncIterable<string> {
  let cursor: string | null = null;
  do {
    const { data } = await listNamespaces(services, call, { prefix: path, limit: NAMESPACES_MAX, cursor });
    yield* data.items.map(({ namespace }) => namespace).filter((namespace) => path === '' || isWithin(namespace, path));
    cursor = data.nextCursor;
  } while (cursor !== null);
  if (path === '' || path === ROOT_NAMESPACE) return;
  yield* [...new Set([...namespacesAbove(path), ROOT_NAMESPACE])].filter((namespace) =>
    hasRightIn(call.principal.grants, 'read', namespace),
  );
}

/**
 * Passes the entries below a path to `visit`, page by page. Those of namespaces that the caller may not read are left out.
 *
 * @returns whether it has seen all. A report must not fail a change, so a group that cannot answer ends the scan as the deadline does
 */
export async function scanBelow(
  services: Services,
  call: Call,
  path: string,
  { values, limit, deadlineMs }: ScanLimits,
  visit: (namespace: string, rows: readonly EntryRow[]) => Promise<void> | void,
): Promise<boolean> {
  try {
    for await (const namespace of namespacesOf(services, call, path)) {
      const prefix = keyPrefixBelow(path, namespace) ?? '';
      let cursor: string | null = null;
      do {
        if (services.sources.monotonicMs() > deadlineMs) return false;
        const page: Awaited<ReturnType<typeof listEntries>> | null = await listEntries(services, call, {
          namespace,
          prefix,
          values,
          limit,
          cursor,
        }).catch((error: unknown) => {
          if (asServiceError(error)?.code === 'namespace-not-found') return null;
          throw error;
        });
        await visit(namespace, page?.data.rows ?? []);
        cursor = page?.data.nextCursor ?? null;
      } while (cursor !== null);
    }
    return true;
  } catch (error) {
    const code = asServiceError(error)?.code;
    if (code === undefined || code === 'schema-too-slow') throw error;
    return false;
  }
}
