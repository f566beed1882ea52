import type { ConfmanClient } from '../../lib/client/create-client.ts';
import { isConfmanError } from '../../lib/client/errors.ts';
import type { ReadOptions } from '../../lib/client/types.ts';
import type { PolicyOf } from '../../lib/contract/policy.ts';

/** Reads all policies that apply to the caller's namespaces; none if the node has an earlier version without policies. */
export async function readPolicies(client: ConfmanClient, read: ReadOptions): Promise<PolicyOf> {
  const items = await client.policies.list(read).then(
    ({ data }) => data.items,
    (error: unknown) => {
      if (isConfmanError(error, 'not-found')) return [];
      throw error;
    },
  );
  const policies = new Map(items.map(({ path, policy }) => [path, policy ?? undefined]));
  return (path) => policies.get(path);
}
