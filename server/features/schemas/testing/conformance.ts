/**
 * `npx tsx server/features/schemas/testing/conformance.ts DIR` runs the validator on a checkout of the JSON Schema Test Suite, or of
 * SchemaStore.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { compileSchema, lintSchema } from '../../../../lib/values/schema/compile.ts';
import { standardMismatches } from '../../../../lib/values/schema/mismatches.ts';
import { matchValues } from '../../../libraries/schema-match/match-job.ts';

interface Group {
  readonly description: string;
  readonly schema: object | boolean;
  readonly tests: readonly { readonly data: unknown; readonly valid: boolean }[];
}

const DRAFTS = {
  draft4: 'draft-04',
  draft6: 'draft-06',
  draft7: 'draft-07',
  'draft2019-09': 'draft/2019-09',
  'draft2020-12': 'draft/2020-12',
};
const root = process.argv[2] ?? '';
const counts = new Map<string, number>();

function count(outcome: string): void {
  counts.set(outcome, (counts.get(outcome) ?? 0) + 1);
}

function compare(name: string, isValid: boolean, expected: boolean): void {
  const outcome = isValid === expected ? 'agree' : isValid ? 'accepted, though invalid' : 'rejected, though valid';
  count(outcome);
  if (isValid !== expected) process.stdout.write(`${outcome}: ${name}\n`);
}

const filesOf = (folder: string): readonly string[] =>
  existsSync(join(root, folder)) ? readdirSync(join(root, folder)).filter((name) => /\.(?:json|ya?ml)$/.test(name)) : [];
const read = (path: string): string => readFileSync(join(root, path), 'utf8');

for (const [folder, draft] of Object.entries(DRAFTS)) {
  for (const file of filesOf(`tests/${folder}`)) {
    for (const { description, schema, tests } of JSON.parse(read(`tests/${folder}/${file}`)) as readonly Group[]) {
      const text = JSON.stringify(typeof schema === 'boolean' ? schema : { $schema: `http://json-schema.org/${draft}/schema`, ...schema });
      const compiled = lintSchema(text).errors.length > 0 ? null : compileSchema(text);
      const name = `${folder}/${file}: ${description}`;
      tests.forEach(({ data, valid }) =>
        compiled === null ? count('schema refused') : compare(name, standardMismatches(compiled, data).length === 0, valid),
      );
    }
  }
}

for (const file of filesOf('src/schemas/json')) {
  const text = read(`src/schemas/json/${file}`);
  const [error] = lintSchema(text).errors;
  count(error === undefined ? 'schemas accepted' : `schemas refused: ${error.detail}`);
  for (const kind of error === undefined ? ['test', 'negative_test'] : []) {
    const folder = `src/${kind}/${file.replace(/\.json$/, '')}`;
    for (const name of filesOf(folder)) {
      const value = { type: name.endsWith('.json') ? 'json' : 'yaml', value: read(`${folder}/${name}`), schemas: [0] } as const;
      const [found] = matchValues({ kind: 'match', schemas: [text], values: [value] });
      compare(`${folder}/${name}: ${found?.[0]?.detail ?? ''}`, found?.length === 0, kind === 'test');
    }
  }
}

for (const [outcome, number] of counts) process.stdout.write(`${number} ${outcome}\n`);
if (counts.size === 0) {
  process.stderr.write(
    'usage: npx tsx server/features/schemas/testing/conformance.ts DIR, a checkout of JSON-Schema-Test-Suite or schemastore\n',
  );
  process.exitCode = 2;
}
