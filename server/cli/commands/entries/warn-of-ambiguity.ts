import { schemasOfKey } from '../../../../lib/contract/policy.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { readPolicies } from '../../read-policies.ts';

/** Warns if a stored YAML value has a schema, and a consumer may read it differently than the schema did. */
export async function warnOfAmbiguity(
  { io }: Run,
  { client, read }: Connection,
  namespace: string,
  key: string,
  value: string,
): Promise<void> {
  const ambiguity = (await import('../../../../lib/values/ambiguous-yaml.ts')).ambiguousScalar(value);
  if (ambiguity === null) return;
  // The value is stored, so the command must not fail any more.
  const policyOf = await readPolicies(client, read).catch(() => null);
  if (policyOf === null || schemasOfKey(namespace, policyOf, key).length > 0)
    await io.stderr.write(`confman: line ${ambiguity.line}: ${ambiguity.detail}\n`);
}
