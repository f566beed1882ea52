import { isWithin } from '../../../../lib/contract/hierarchy.ts';
import type { PolicyOf } from '../../../../lib/contract/policy.ts';
import { missingKeys } from '../../../../lib/contract/required.ts';
import type { SchemaCheck } from '../../../../lib/contract/schemas/policies.ts';
import { flagOption, namespaceArgument } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import { CommandError, EXIT } from '../../exit.ts';
import { readLayers } from '../../inherited.ts';
import type { Run } from '../../declaration.ts';
import { readPolicies } from '../../read-policies.ts';
import { mapConcurrently } from '../../../../lib/kernel/concurrently.ts';

/** A node validates on up to four threads. */
const NAMESPACES_AT_ONCE = 4;

interface CheckResult {
  /** A missing key has no errors, and names the policy that requires it. */
  readonly items: (SchemaCheck['items'][number] & { readonly requiredBy?: string })[];
  checked: number;
  skipped: number;
}

async function checkNamespace({ client, read }: Connection, namespace: string, policyOf: PolicyOf): Promise<CheckResult> {
  const result: CheckResult = { items: [], checked: 0, skipped: 0 };
  for await (const { data } of client.policies.mismatches(namespace, read).pages()) {
    result.items.push(...data.items);
    result.checked += data.checked;
    result.skipped += data.skipped ?? 0;
  }
  const options = { ...read, values: false, limit: 1000 };
  const isLinked = policyOf(namespace)?.inherits !== undefined;
  const entries = isLinked ? (await readLayers(client, namespace, options)).entries : await client.config.list(namespace, options).all();
  for (const { value, from } of missingKeys(
    namespace,
    policyOf,
    entries.map(({ key }) => key),
  ))
    result.items.push({ namespace, key: value, errors: [], requiredBy: from });
  return result;
}

async function namespacesBelow({ client, read }: Connection, path: string): Promise<readonly string[]> {
  const listed = await client.namespaces.list({ ...read, prefix: path, limit: 1000 }).all();
  const namespaces = listed.map(({ namespace }) => namespace).filter((namespace) => path === '' || isWithin(namespace, path));
  if (namespaces.length === 0) throw new CommandError(`there is no namespace at or below ${path || '/'} that you may read`, EXIT.notFound);
  return namespaces;
}

/** Lists stored entries that do not match their schemas, and missing required keys. Fails if there are any. */
export async function check(run: Run, [pathText]: readonly string[]): Promise<undefined> {
  const recursive = flagOption(run, 'subtree');
  const path = recursive && pathText === '/' ? '' : namespaceArgument(pathText);
  const connection = await run.connect();
  const policyOf = await readPolicies(connection.client, connection.read);
  const namespaces = recursive ? await namespacesBelow(connection, path) : [path];
  const results = await mapConcurrently(namespaces, NAMESPACES_AT_ONCE, async (one) => checkNamespace(connection, one, policyOf));
  const items = results.flatMap((result) => result.items);
  const total = (name: 'checked' | 'skipped'): number => results.reduce((sum, one) => sum + one[name], 0);
  const [checked, skipped] = [total('checked'), total('skipped')];
  if (skipped > 0) await run.io.stderr.write(`confman: restricted values not checked, for lack of the reveal permission: ${skipped}\n`);
  const rows = items.flatMap(({ namespace, key, errors, requiredBy }) => [
    ...(requiredBy === undefined ? [] : [[namespace, key, '', 'is required, and missing', requiredBy || '(cluster)']]),
    ...errors.map(({ line, column, valuePointer, detail, policy }) => [
      namespace,
      key,
      `${line}:${column}`,
      `${valuePointer} ${detail}`.trim(),
      policy || '(cluster)',
    ]),
  ]);
  const [header = [], ...shownRows] = [['NAMESPACE', 'KEY', 'LINE', 'ERROR', 'POLICY'], ...rows].map((row) => row.slice(recursive ? 0 : 1));
  const missingCount = items.filter(({ requiredBy }) => requiredBy !== undefined).length;
  const missingSuffix = missingCount === 0 ? '' : `; required keys missing: ${missingCount}`;
  const summary = `${path || '/'}: ${checked - items.length + missingCount} of ${checked} entries with a schema match it${missingSuffix}`;
  await connection.print(items, () => (rows.length === 0 ? `${summary}\n` : { header, rows: shownRows }));
  if (items.length > 0) throw new CommandError(summary);
}
