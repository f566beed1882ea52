import { isConfmanError } from '../../../../lib/client/errors.ts';
import { countOf } from '../../../../lib/kernel/count-of.ts';
import { joinTruncated } from '../../../../lib/kernel/truncate.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { LinkedNamespaces } from '../../plan/linked.ts';
import { outcomesOf } from '../../plan/preview.ts';
import { readPolicies } from '../../read-policies.ts';

const NAMES_SHOWN_MAX = 5;

/** Reports on standard error how many inherited values an export lacks. The export still succeeds if a source namespace cannot be read. */
export async function noteInherited({ io }: Run, connection: Connection, namespaces: readonly string[]): Promise<void> {
  const notice = await leftOutText(connection, namespaces).catch((error: unknown) => {
    if (!isConfmanError(error)) throw error;
    return `any inherited values are left out, and could not be counted (${error.code})`;
  });
  if (notice !== null) await io.stderr.write(`confman: ${notice}; --format with --resolved exports what a program gets\n`);
}

async function leftOutText({ client, read }: Connection, namespaces: readonly string[]): Promise<string | null> {
  const options = { ...read, values: false, retry: false };
  const linked = new LinkedNamespaces(client, options, await readPolicies(client, read));
  await linked.readConsumers(namespaces);
  const lacking = [...outcomesOf(linked, [])]
    .map(([namespace, outcome]) => ({ namespace, count: outcome.all().filter(({ before }) => before?.namespace !== namespace).length }))
    .filter(({ count }) => count > 0);
  if (lacking.length === 0) return null;
  const names = joinTruncated(
    lacking.map(({ namespace }) => namespace),
    NAMES_SHOWN_MAX,
  );
  const values = countOf(
    lacking.reduce((sum, { count }) => sum + count, 0),
    'inherited value',
  );
  return `left out ${values} of ${names}`;
}
