import type { ConfmanClient } from '../../lib/client/create-client.ts';
import type { ReadOptions } from '../../lib/client/types.ts';
import type { PolicyOf } from '../../lib/contract/policy.ts';

/** Reads all policies that apply to the caller's namespaces. */
export async function readPolicies(client: ConfmanClient, read: ReadOptions): Promise<PolicyOf> {
  const { items } = (await client.policies.list(read)).data;
  const policies = new Map(items.map(({ path, policy }) => [path, policy ?? undefined]));
  return (path) => policies.get(path);
}
