import type { Connection } from '../connect.ts';
import { readPolicies } from '../read-policies.ts';
import type { PlannedWrite } from './preview.ts';

/** What the dry run of a command on one namespace adds to its output. The code for that is loaded only then. */
export async function dryRunPreview(
  { client, read }: Connection,
  namespace: string,
  operations: readonly PlannedWrite['operation'][],
): Promise<{ readonly data: object; readonly text: string }> {
  const [{ readPreview }, { previewText, resolvedData }] = await Promise.all([import('./preview.ts'), import('./show-preview.ts')]);
  const preview = await readPreview(client, read, await readPolicies(client, read), { namespace, operations });
  return { data: { resolved: resolvedData(preview.rows) }, text: previewText(preview) };
}
