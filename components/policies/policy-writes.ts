/** Changes policies without overwriting concurrent changes. */
import type { PolicyWriteOptions } from '../../lib/client/resources/policies.ts';
import type { PatternField } from '../../lib/contract/policy.ts';
import type { Policy } from '../../lib/contract/schemas/policies.ts';
import { LATEST, type ConsoleApi } from '../shell/queries/console-api.ts';
import { conditionOf } from '../shell/writes/form-draft.ts';

export async function updatePolicy(
  { client }: ConsoleApi,
  path: string,
  update: (policy: Policy) => Policy,
  options: PolicyWriteOptions = {},
): Promise<void> {
  const { own } = (await client.policies.get(path, LATEST)).data;
  const policy = own?.policy ?? null;
  const next = update(policy ?? {});
  // A job that resumes repeats its steps.
  if (JSON.stringify(next) === JSON.stringify(policy)) return;
  await client.policies.put(path, next, { ...options, ...conditionOf(own?.revision ?? null) });
}

/** Adds a pattern to a list of a policy, and removes the opposite one. */
export function withPattern(policy: Policy, list: PatternField, pattern: string): Policy {
  const opposite = pattern.startsWith('!') ? pattern.slice(1) : `!${pattern}`;
  return { ...policy, [list]: [...new Set([...(policy[list] ?? []), pattern])].filter((each) => each !== opposite) };
}

export async function addPattern(api: ConsoleApi, path: string, list: PatternField, pattern: string): Promise<void> {
  await updatePolicy(api, path, (policy) => withPattern(policy, list, pattern));
}
