import type { SchemaCheck } from '../../../lib/contract/schemas/policies.ts';
import { namespaceArgument } from '../arguments.ts';
import { CommandError } from '../exit.ts';
import { print } from '../print.ts';
import type { Run } from '../program.ts';
import { withClient } from './with-client.ts';

/** Lists the stored entries of a namespace that do not match their schemas, and fails if there are any. */
export async function check(run: Run, [namespaceText]: readonly string[]): Promise<undefined> {
  const namespace = namespaceArgument(namespaceText);
  await withClient(run, async ({ client, read, output }) => {
    const items: SchemaCheck['items'] = [];
    let checked = 0;
    let skipped = 0;
    for await (const { data } of client.policies.mismatches(namespace, read).pages()) {
      items.push(...data.items);
      checked += data.checked;
      skipped += data.skipped ?? 0;
    }
    if (skipped > 0) await run.io.stderr.write(`confman: restricted values not checked, for lack of the reveal permission: ${skipped}\n`);
    const rows = items.flatMap(({ errors }) =>
      errors.map(({ key, line, column, valuePointer, detail, policy }) => [
        key,
        `${line}:${column}`,
        `${valuePointer} ${detail}`.trim(),
        policy || '(cluster)',
      ]),
    );
    const summary = `${namespace}: ${checked - items.length} of ${checked} entries with a schema match it`;
    await print(run.io, output, items, () => (rows.length === 0 ? `${summary}\n` : { header: ['KEY', 'LINE', 'ERROR', 'POLICY'], rows }));
    if (items.length > 0) throw new CommandError(summary);
  });
}
