import { describe, expect, test } from 'vitest';

import { CODE_RULES } from './code-rules.ts';
import { FEATURE_RULES } from './feature-rules.ts';
import { IMPORT_RULES } from './import-rules.ts';
import { report } from './rule.ts';
import { subjectOf } from './subject.ts';
import { TEXT_RULES } from './text-rules.ts';

const RULES = [...IMPORT_RULES, ...FEATURE_RULES, ...CODE_RULES, ...TEXT_RULES];

/** Checks a made-up tree against a rule. Returns the violations as `path:line`. */
function violationsOf(name: string, files: Readonly<Record<string, string>>): string[] {
  const rule = RULES.find((candidate) => candidate.name === name);
  if (rule === undefined) throw new Error(`no such rule: ${name}`);
  const subject = subjectOf(new Map(Object.entries({ 'package.json': '{"dependencies":{"zod":"4"}}', ...files })));
  return Array.from(rule.check(subject), ({ path, line }) => `${path}:${line}`);
}

const X = 'export const x = 1;\n';
const LOG = { 'server/log/log.ts': X };

/** Makes a tree from chains of files, in which each file imports the next. `form` is the import, with `%` for the path. */
function importing(form: string, ...chains: readonly (readonly string[])[]): Record<string, string> {
  const files: Record<string, string> = {};
  for (const chain of chains) {
    for (const [at, path] of chain.entries()) {
      const next = chain[at + 1];
      files[path] = (files[path] ?? '') + (next === undefined ? '' : `${form.replace('%', `'@/${next}'`)};\n`);
    }
  }
  return files;
}

const STATIC = 'import %';
const FORMS = [STATIC, 'import type { X } from %', 'await import(%)'];
const FEATURE_ROOTS = ['server/features', 'components', 'server/cli/commands'];

/** Chains of imports whose first step leads to a higher layer. */
const UPWARDS: readonly (readonly [string, ...string[]])[] = [
  ['server/services/write/a.ts', 'server/features/policies/a.ts'],
  ['server/jobs/a.ts', 'server/features/webhooks/job.ts'],
  ['server/http/a.ts', 'server/features/identity/a.ts'],
  ['server/services/a.ts', 'server/features/write-checks.ts', 'server/features/schemas/a.ts'],
  ['server/jobs/a.ts', 'server/main/api.ts', 'server/features/schemas/a.ts'],
  ['server/features/entries/a.ts', 'server/features/write-checks.ts', 'server/features/schemas/a.ts'],
  ['components/ui/a.ts', 'components/entries/table/a.ts'],
  ['components/shell/a.ts', 'components/palette.tsx', 'components/entries/a.ts'],
  ['components/lab/a.ts', 'app/a.ts', 'components/entries/a.ts'],
  ['lib/changes/a.ts', 'components/entries/a.ts'],
  ['server/cli/print.ts', 'server/cli/commands/audit/a.ts'],
  ['server/cli/help/a.ts', 'server/cli/program.ts', 'server/cli/commands/audit/a.ts'],
];

/** Violations by rule. Each has the location that the rule must report, and the files of a made-up tree. */
const PLANTED: Record<string, readonly (readonly [where: string, files: Record<string, string>])[]> = {
  'imports-run-one-way': [
    ['server/raft/raft.ts:1', { ...LOG, 'server/raft/raft.ts': "import { x } from '../log/log.ts';\n" }],
    ['server/raft/raft.ts:2', { ...LOG, 'server/raft/raft.ts': "\nimport type { x } from '../log/log.ts';\n" }],
    ['server/services/put.ts:1', { 'server/replica/r.ts': X, 'server/services/put.ts': "export { x } from '../replica/r.ts';\n" }],
    ['server/http/get.ts:2', { ...LOG, 'server/http/get.ts': "export async function get() {\n  return import('../log/log.ts');\n}\n" }],
    [
      'server/engine/types.ts:1',
      { 'server/state/types.ts': X, 'server/engine/types.ts': "import { x } from '../../server/state/types.ts';\n" },
    ],
    ['server/engine/types.ts:1', { ...LOG, 'server/engine/types.ts': "export type X = import('../log/log.ts').X;\n" }],
    ['lib/client/c.ts:1', { 'server/http/h.ts': X, 'lib/client/c.ts': "export * from '../../server/http/h.ts';\n" }],
    ['components/a.tsx:1', { 'server/http/h.ts': X, 'components/a.tsx': "import '@/server/http/h.ts';\n" }],
    [
      'server/http/start.ts:1',
      {
        'scripts/entry-points.json': '{"reader-thread":"server/replica/reader.ts"}',
        'server/replica/reader.ts': X,
        'server/http/start.ts': "export const url = new URL('./reader-thread.mjs', import.meta.url);\n",
      },
    ],
  ],
  'imports-lead-somewhere': [
    ['server/log/a.ts:1', { ...LOG, 'server/log/a.ts': "import { x } from './log';\n" }],
    ['server/log/a.ts:1', { ...LOG, 'server/log/a.ts': "import { x } from './log.js';\n" }],
  ],
  'every-directory-is-a-module': [['server/utils/misc.ts:0', { 'server/utils/misc.ts': X }]],
  'alias-for-pages-only': [['server/log/a.ts:1', { ...LOG, 'server/log/a.ts': "import { x } from '@/server/log/log.ts';\n" }]],
  'imports-are-literal': [['server/log/a.ts:1', { 'server/log/a.ts': 'export const load = (name: string) => import(name);\n' }]],
  'lib-runs-anywhere': [['lib/contract/a.ts:1', { 'lib/contract/a.ts': "import { readFileSync } from 'node:fs';\n" }]],
  'run-time-packages-only': [
    ['server/http/a.ts:1', { 'server/http/a.ts': "import { test } from 'vitest';\nimport { z } from 'zod/v4';\n" }],
  ],
  'pure-modules-import-no-package': [['server/raft/a.ts:1', { 'server/raft/a.ts': "import { z } from 'zod';\n" }]],
  'tests-serve-tests': [['server/log/log.ts:1', { 'server/log/testing/t.ts': X, 'server/log/log.ts': "import './testing/t.ts';\n" }]],
  'clients-stay-out-of-the-server': [
    [
      'components/button.tsx:1',
      {
        'components/button.tsx': "'use client';\nimport { y } from './y.ts';\n",
        'components/y.ts': "export { x as y } from '../server/http/h.ts';\n",
        'server/http/h.ts': X,
      },
    ],
    ['app/client.tsx:2', { 'app/client.tsx': "'use client';\nimport type { x } from '../server/http/h.ts';\n", 'server/http/h.ts': X }],
    ['app/client.tsx:1', { 'app/client.tsx': "'use client';\nimport { x } from './x.ts';\n", 'app/x.ts': "import 'node:fs';\n" }],
  ],
  'one-composition-root': [
    ['bin/a.ts:1', importing(STATIC, ['bin/a.ts', 'server/features/jobs.ts'], ['bin/a.ts', 'server/replica/r.ts'])],
    [
      'bin/start.ts:1',
      {
        'bin/start.ts': "import '../server/services/put.ts';\nimport '../server/replica/r.ts';\n",
        'server/services/put.ts': X,
        'server/replica/r.ts': X,
      },
    ],
  ],
  'no-barrels-in-the-server': [['server/log/index.ts:0', { 'server/log/index.ts': X }]],
  'features-form-no-cycle': FEATURE_ROOTS.flatMap((root) =>
    FORMS.map((form) => [
      `${root}/audit/a.ts:1`,
      importing(form, [`${root}/audit/a.ts`, `${root}/lab/a.ts`], [`${root}/lab/deep/b.ts`, `${root}/audit/b.ts`]),
    ]),
  ),
  'state-files-form-no-cycle': FORMS.map((form) => [
    'server/state/a.ts:1',
    importing(form, ['server/state/a.ts', 'server/state/b.ts', 'server/state/a.ts']),
  ]),
  'console-files-form-no-cycle': FORMS.map((form) => [
    'components/ui/menu.tsx:1',
    {
      ...importing(STATIC, ['components/a.tsx', 'components/ui/menu.tsx']),
      ...importing('await import(%)', ['components/ui/menu.tsx', 'components/ui/popup.tsx']),
      ...importing(form, ['components/ui/popup.tsx', 'components/ui/item.tsx']),
      'components/ui/item.tsx': `${form.replace('%', "'./menu.tsx'")};\n`,
    },
  ]),
  'features-are-not-imported-from-below': UPWARDS.flatMap((chain) => FORMS.map((form) => [`${chain[0]}:1`, importing(form, chain)])),
  'features-have-common-names': FEATURE_ROOTS.map((root) => [`${root}/hooks:0`, { [`${root}/hooks/a.ts`]: X }]),
  'deterministic-modules': [
    ['server/raft/a.ts:1', { 'server/raft/a.ts': 'export const now = () => Date.now();\n' }],
    ['server/raft/a.ts:1', { 'server/raft/a.ts': 'export const lot = () => Math.random();\n' }],
    ['server/clock/a.ts:1', { 'server/clock/a.ts': 'setTimeout(() => {}, 1);\n' }],
    ['server/state/a.ts:1', { 'server/state/a.ts': 'export async function a() {}\n' }],
    ['server/state/a.ts:1', { 'server/state/a.ts': 'export let a: Promise<void>;\n' }],
    ['server/shards/a.ts:1', { 'server/shards/a.ts': 'export const a = { now: performance };\n' }],
    ['server/consistency/a.ts:1', { 'server/consistency/a.ts': 'export const a = process.hrtime();\n' }],
    ['server/raft/a.ts:1', { 'server/raft/a.ts': "import { createHash } from 'node:crypto';\n" }],
  ],
  'connections-use-open-socket': [
    "import { isIP, connect as dial } from 'node:net';",
    "import * as tls from 'node:tls';",
    "import https, { type Server } from 'node:https';",
    "import {\n  type Dispatcher,\n  ProxyAgent,\n} from 'undici';",
    "import { Client } from 'pg';",
    'new Socket().connect(80, host);',
    'await fetch(url);',
    'createClient({ endpoints });',
  ].map((code) => ['server/jobs/a.ts:2', { 'server/jobs/a.ts': `import { type Socket, createServer } from 'node:net';\n${code}\n` }]),
  'named-exports': [
    ['server/log/a.ts:1', { 'server/log/a.ts': 'export default 1;\n' }],
    ['lib/client/a.ts:2', { 'lib/client/a.ts': 'const a = 1;\nexport { a as default };\n' }],
  ],
  'kebab-case-names': [
    ['server/log/groupLog.ts:0', { 'server/log/groupLog.ts': X }],
    ['components/Button.tsx:0', { 'components/Button.tsx': X }],
  ],
  'modules-introduce-themselves': [['server/log:0', { ...LOG, 'docs/internals/architecture.md': 'server/raft' }]],
  'no-notes-to-self': [['docs/a.md:1', { 'docs/a.md': `${'TO'}${'DO'}: write this\n` }]],
  'no-test-left-out': [
    ['lib/a.test.ts:1', { 'lib/a.test.ts': `test.${'only'}('x', () => {});\n` }],
    ['e2e/a.spec.ts:2', { 'e2e/a.spec.ts': `\ndescribe.${'skip'}('x', () => {});\n` }],
  ],
  'no-sleep-in-place-of-a-condition': [['e2e/a.spec.ts:1', { 'e2e/a.spec.ts': `await page.waitFor${'Timeout'}(100);\n` }]],
  'modules-are-not-replaced': [
    ['lib/a.test.ts:1', { 'lib/a.test.ts': `vi.${'mock'}('node:fs');\n` }],
    ['lib/a.test.ts:1', { 'lib/a.test.ts': `process.${'chdir'}('/');\n` }],
  ],
  'the-cli-prints-in-one-place': ['process.stdout.write(a)', 'console.log(a)', 'io.stdout.writeExact(a)', String.raw`f('\u001B[K')`].map(
    (call) => ['server/cli/commands/audit/a.ts:1', { 'server/cli/commands/audit/a.ts': `${call};\n` }],
  ),
  'types-are-not-silenced': [
    ['lib/a.ts:1', { 'lib/a.ts': `// @ts-${'ignore'}\n` }],
    ['lib/a.ts:1', { 'lib/a.ts': `export const a = (x as ${'any'});\n` }],
  ],
  'no-machine-paths': [
    ['docs/a.md:1', { 'docs/a.md': `see /${'home'}/ana\n` }],
    ['lib/a.ts:1', { 'lib/a.ts': `export const home = '/${'root'}';\n` }],
  ],
  'sources-are-in-the-tree': [['lib/a.ts:1', { 'lib/a.ts': `/** The modes (${'spec'} 1, section 3). */\n` }]],
  'rules-have-a-text': [
    [
      'server/raft/a.ts:1',
      { 'server/raft/a.ts': '// Never before the disk has it (rules E1, E2).\n', 'server/raft/README.md': '| E1 | a rule | a test |\n' },
    ],
    ['server/raft/a.test.ts:1', { 'server/raft/a.test.ts': "test('waits (E2)', () => {});\n" }],
  ],
  'files-stay-readable': [['lib/a.ts:0', { 'lib/a.ts': X.repeat(401) }]],
};

/** Rules without an example here. They check lists of exceptions, which a made-up tree cannot change. */
const WITHOUT_PLANT = ['exceptions-are-needed'];

/** Files by rule that look like violations but are allowed. */
const ALLOWED: Record<string, Record<string, string>> = {
  'imports-run-one-way': {
    ...LOG,
    'server/log/group.ts': "import { x } from './log.ts';\n",
    'server/replica/r.ts': "import { x } from '../log/log.ts';\n",
    'server/raft/raft.test.ts': "import { x } from '../log/log.ts';\n",
    'testing/sim/cluster.ts': "import { x } from '../log/log.ts';\n",
    'server/state/types.ts': X,
    'server/engine/types.ts': "import type { X } from '../../server/state/types.ts';\n",
    'server/main/node.ts': "import { x } from '../replica/r.ts';\n",
  },
  'features-form-no-cycle': importing(
    STATIC,
    ['components/audit/a.ts', 'components/lab/a.ts', 'components/entries/a.ts', 'components/entries/b.ts', 'components/entries/a.ts'],
    ['components/audit/a.ts', 'components/entries/a.ts'],
    ['components/lab/a.test.ts', 'components/lab/testing/a.ts', 'components/audit/a.ts'],
    ['server/features/lab/a.ts', 'server/features/audit/a.ts'],
  ),
  'console-files-form-no-cycle': importing(
    STATIC,
    ['components/ui/menu.tsx', 'components/ui/popup.tsx', 'components/ui/parts.ts'],
    ['components/ui/menu.tsx', 'components/ui/parts.ts'],
  ),
  'features-are-not-imported-from-below': importing(
    STATIC,
    ['server/main/api.ts', 'server/features/write-checks.ts', 'server/features/schemas/a.ts', 'server/services/a.ts'],
    ['app/page.tsx', 'components/palette.tsx', 'components/entries/a.ts', 'components/shell/a.ts', 'components/ui/a.ts'],
    ['server/cli/run-cli.ts', 'server/cli/program.ts', 'server/cli/commands/cluster/a.ts', 'server/main/api.ts'],
    ['server/http/a.test.ts', 'server/http/testing/a.ts', 'server/features/write-checks.ts'],
  ),
  'features-have-common-names': { 'components/ui/a.ts': X, 'components/lab/hooks/a.ts': X, 'server/features/write-checks.ts': X },
  'deterministic-modules': {
    'server/raft/a.ts':
      'export class A {\n  process(message: { Date: number }) {\n    return message.Date;\n  }\n}\n// Date.now() would be wrong\n',
    'server/raft/a.test.ts': 'export const now = Date.now();\n',
    'server/log/a.ts': 'export const now = Date.now();\n',
  },
  'named-exports': { 'app/x/page.tsx': 'export default function Page() {}\n', 'vitest.config.ts': 'export default {};\n' },
  'clients-stay-out-of-the-server': { 'app/page.tsx': "import { x } from '../server/http/h.ts';\n", 'server/http/h.ts': X },
  'no-machine-paths': { 'docs/a.md': 'GET /api/v1/workspaces, ./work/here, https://example.org/work/x\n' },
  'rules-have-a-text': {
    'server/raft/a.ts': '// As rule E1 says, and as E9 does not.\n',
    'server/raft/README.md': '| E1 | a rule | a test |\n',
  },
  'kebab-case-names': { 'app/[[...path]]/route.ts': X, 'server/log/a-b.api.test.ts': X },
  'modules-introduce-themselves': {
    ...LOG,
    'server/raft/a.ts': X,
    'server/log/README.md': '# log',
    'docs/internals/architecture.md': '`server/raft`',
  },
  'lib-runs-anywhere': { 'lib/client/node/file.ts': "import { readFileSync } from 'node:fs';\n" },
};

describe('a planted violation', () => {
  const cases = Object.entries(PLANTED).flatMap(([name, plants]) => plants.map(([where, files]) => ({ name, where, files })));
  test.each(cases)('of $name is found at $where', ({ name, where, files }) => {
    expect(violationsOf(name, files)).toContain(where);
  });

  test('of a cycle is reported once, with its features and all importing files', () => {
    const files = importing(
      STATIC,
      ['components/audit/a.ts', 'components/lab/a.ts', 'components/shards/a.ts', 'components/audit/b.ts'],
      ['components/lab/b.ts', 'components/shards/a.ts'],
    );
    expect(FEATURE_RULES.flatMap((rule) => report(rule, subjectOf(new Map(Object.entries(files)))))).toEqual([
      expect.stringContaining(
        'audit -> lab -> shards -> audit: lab is imported by components/audit/a.ts:1; ' +
          'shards is imported by components/lab/a.ts:1, components/lab/b.ts:1; audit is imported by components/shards/a.ts:1.',
      ),
    ]);
  });

  test('exists for every rule', () => {
    expect([...Object.keys(PLANTED), ...WITHOUT_PLANT].toSorted()).toEqual(RULES.map(({ name }) => name).toSorted());
  });
});

describe('code that only resembles a violation', () => {
  test.each(Object.entries(ALLOWED))('of %s is allowed', (name, files) => {
    expect(violationsOf(name, files)).toEqual([]);
  });
});

test('a file that does not parse is an error, not a file without imports', () => {
  expect(() => subjectOf(new Map([['lib/a.ts', 'export const = ;']]))).toThrow('lib/a.ts does not parse');
});
