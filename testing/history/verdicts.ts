/**
 * `npx tsx testing/history/verdicts.ts DIR` compares the checker's results with the known verdicts in `DIR/verdicts.tsv`. See README.md.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkText } from './check-file.ts';
import { DEFAULT_LIMITS } from './operation.ts';
import { MODELS } from './options.ts';

const KINDS: Readonly<Record<string, string>> = { linearizable: 'fine', 'not-linearizable': 'broken' };

/** Returns why a row of the table fails; null if the checker agrees with it. */
function failureOf(directory: string, row: string): string | null {
  const [file = '', modelName, verdict = ''] = row.split('\t');
  const model = MODELS.find((known) => known === modelName);
  if (model === undefined) return `${file}: the model must be one of ${MODELS.join(', ')}`;
  const { kind, summary } = checkText(model, readFileSync(join(directory, file), 'utf8'), DEFAULT_LIMITS);
  return kind === KINDS[verdict] ? null : `${file}: expected ${verdict}, got ${summary}`;
}

const folder = process.argv[2] ?? '';
const table = join(folder, 'verdicts.tsv');
const rows = existsSync(table) ? readFileSync(table, 'utf8').trimEnd().split(/\r?\n/).slice(1) : [];
if (rows.length === 0) {
  process.stderr.write('usage: npx tsx testing/history/verdicts.ts DIR, where DIR/verdicts.tsv has the columns file, model and verdict\n');
  process.exitCode = 2;
} else {
  const failures = rows.flatMap((row) => failureOf(folder, row) ?? []);
  process.stdout.write([...failures, `${rows.length - failures.length} passed, ${failures.length} failed\n`].join('\n'));
  process.exitCode = failures.length === 0 ? 0 : 1;
}
