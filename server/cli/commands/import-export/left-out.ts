import { countOf } from '../../../../lib/kernel/count-of.ts';
import { joinTruncated } from '../../../../lib/kernel/truncate.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { Linked } from '../../plan/linked.ts';
import { outcomesOf } from '../../plan/preview.ts';
import { readPolicies } from '../../read-policies.ts';

const NAMED_MAX = 5;

/** Says on standard error how many inherited values an export lacks. */
export async function noteInherited({ io }: Run, { client, read }: Connection, namespaces: readonly string[]): Promise<void> {
  const options = { ...read, values: false };
  const linked = new Linked(client, options, await readPolicies(client, read));
  await linked.readConsumers(namespaces);
  const lacking = [...outcomesOf(linked, [])]
    .map(([namespace, outcome]) => ({ namespace, count: outcome.all().filter(({ before }) => before?.namespace !== namespace).length }))
    .filter(({ count }) => count > 0);
  if (lacking.length === 0) return;
  const names = joinTruncated(
    lacking.map(({ namespace }) => namespace),
    NAMED_MAX,
  );
  const values = countOf(
    lacking.reduce((sum, { count }) => sum + count, 0),
    'inherited value',
  );
  await io.stderr.write(`confman: left out ${values} of ${names}; --format with --resolved exports what a program gets\n`);
}
