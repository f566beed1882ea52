import type { ParsedFile } from './parse.ts';
import { DETERMINISTIC_MODULES } from './modules.ts';
import type { Rule, Subject, Violation } from './rule.ts';
import { isTest } from './source-tree.ts';

/** Names that the platform has for clocks, random numbers, timers and promises. */
const BANNED_NAMES = new Set([
  'Date',
  'performance',
  'Temporal',
  'crypto',
  'process',
  'globalThis',
  'setTimeout',
  'setInterval',
  'setImmediate',
  'queueMicrotask',
  'clearTimeout',
  'clearInterval',
  'Promise',
  'fetch',
  'console',
  'Worker',
  'Atomics',
]);

/**
 * Modules of Node.js that the state machine may import. It hashes values, compiles row mappings and opens its database file, all with the
 * same result for the same input.
 */
const STATE_MAY_IMPORT = new Set(['node:buffer', 'node:crypto', 'node:path', 'node:fs', 'node:vm']);

/** Matches files that need a default export for some tool. */
const DEFAULT_EXPORTS =
  /^(?:[\w-]+\.config\.(?:ts|mjs)|scripts\/build-for-tests\.ts|app\/.*(?:page|layout|template|loading|error|global-error|not-found|default|icon|opengraph-image|sitemap|robots|manifest)\.tsx?)$|^scripts\/reporter\.mjs$|^components\/testing\/next\/link\.tsx$/;

const ARCHITECTURE = 'docs/internals/architecture.md';

const FILE_NAME = /^[a-z0-9]+(?:-[a-z0-9]+)*(?:\.(?:api|sim|property|spec|test|config|d|setup))*\.[a-z]+$/;

function* deterministicFiles({ graph }: Subject): Iterable<ParsedFile> {
  for (const file of graph.files.values()) {
    if (!isTest(file.path) && DETERMINISTIC_MODULES.some((module) => file.path.startsWith(`${module}/`))) yield file;
  }
}

function* nondeterministicUses(subject: Subject): Iterable<Violation> {
  for (const file of deterministicFiles(subject)) {
    for (const { name, line } of file.names) if (BANNED_NAMES.has(name)) yield { path: file.path, line, what: `uses ${name}.` };
    for (const line of file.asyncLines) yield { path: file.path, line, what: 'is asynchronous.' };
    for (const { specifier, line } of file.imports) {
      const allowed = file.path.startsWith('server/state/') && STATE_MAY_IMPORT.has(specifier);
      if (specifier.startsWith('node:') && !allowed) yield { path: file.path, line, what: `imports ${specifier}.` };
    }
    for (const [at, text] of (subject.tree.get(file.path) ?? '').split('\n').entries()) {
      if (/\bMath\s*\.\s*random\b|\brandomUUID\b|\brandomBytes\b/.test(text)) yield { path: file.path, line: at + 1, what: 'draws lots.' };
    }
  }
}

function* undocumentedModules({ tree, graph }: Subject): Iterable<Violation> {
  const modules = new Set(
    [...graph.files.keys()].map((path) => /^(?:server\/(?:libraries\/)?|testing\/)[^/]+(?=\/)/.exec(path)?.[0] ?? ''),
  );
  for (const path of modules) {
    if (path === '' || tree.has(`${path}/README.md`) || tree.get(ARCHITECTURE)?.includes(path) === true) continue;
    yield { path, line: 0, what: `has no README.md and is not named in ${ARCHITECTURE}.` };
  }
}

/** Rules for the contents and names of code files. */
export const CODE_RULES: readonly Rule[] = [
  {
    name: 'deterministic-modules',
    instead: 'Time is a number and chance is a function, both arguments; effects are returned, not awaited.',
    check: nondeterministicUses,
  },
  {
    name: 'named-exports',
    instead: 'Export it by name; only what Next and other tools load by its place exports a default.',
    check: ({ graph }) =>
      [...graph.files.values()].flatMap(({ path, defaultExportLine: line }) =>
        line === null || DEFAULT_EXPORTS.test(path) ? [] : [{ path, line, what: 'has a default export.' }],
      ),
  },
  {
    name: 'kebab-case-names',
    instead: 'Name files in lower case, words joined by hyphens: read-index-queue.ts.',
    check: ({ graph }) =>
      [...graph.files.keys()]
        .filter((path) => !FILE_NAME.test(path.slice(path.lastIndexOf('/') + 1)))
        .map((path) => ({ path, line: 0, what: 'is no kebab-case name.' })),
  },
  {
    name: 'modules-introduce-themselves',
    instead: 'Say in a page what the module is for, what it promises, and where to start reading.',
    check: undocumentedModules,
  },
];
