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

const FILE_NAME = /^[a-z0-9]+(?:-[a-z0-9]+)*(?:\.(?:quick|ci|long|api|sim|property|spec|test|config|d|setup))*\.[a-z]+$/;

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

/** Names that dial, by module. A default or namespace import, `*`, has them too. */
const DIALLERS: Readonly<Record<string, RegExp>> = {
  net: /^(?:\*|connect|createConnection)$/,
  tls: /^(?:\*|connect)$/,
  http: /^(?:\*|request|get|Agent)$/,
  https: /^(?:\*|request|get|Agent)$/,
  http2: /^(?:\*|connect)$/,
  undici: /^(?:\*|fetch|request|stream|pipeline|connect|upgrade|buildConnector|WebSocket|EventSource|\w*(?:Agent|Client|Pool))$/,
  pg: /^(?:\*|Client|Pool|Connection)$/,
};

/** Files that may use those names, and why their connections are not dialled past `openSocket`. */
const MAY_DIAL: Readonly<Record<string, string>> = {
  'lib/client/node/open-socket.ts': 'is openSocket',
  'lib/client/node/http-fetch.ts': 'gives its agents the connections',
  'lib/client/node/undici-fetch.ts': 'gives its agents the connections',
  'lib/client/node/stream-pool.ts': 'gives its clients the connections',
  'lib/client/node/single-request.ts': 'gives its request the connection',
  'server/libraries/outbound/dispatcher.ts': 'gives its agents the connections',
  'server/libraries/outbound/fetch.ts': 'uses that dispatcher',
  'server/external-log/etcd/grpc.ts': 'gives its session the connection',
  'server/external-log/postgres/session.ts': 'gives the driver the connection',
  'server/cli/commands/applications/agent/listen.ts': 'dials a Unix socket',
  'server/main/web-proxy.ts': 'dials a Unix socket',
  'server/peers/own-certificate.ts': 'makes a handshake in memory',
  'lib/client/node/certificate-authorities.ts': 'reads only certificates',
  'lib/client/node/server-identity.ts': 'checks only certificates',
};

function* ownConnections({ tree, graph }: Subject): Iterable<Violation> {
  for (const { path, names } of graph.files.values()) {
    if (!/^(?:server|lib\/client\/node)\//.test(path) || isTest(path) || path in MAY_DIAL) continue;
    const text = tree.get(path) ?? '';
    const at = (offset: number, what: string): Violation => ({ path, line: text.slice(0, offset).split('\n').length, what });
    for (const { 1: clause = '', 2: module = '', index } of text.matchAll(/^import (?!type )([^;']+) from '(?:node:)?(\w+)'/gm)) {
      const imported = [...(clause.startsWith('{') ? [] : ['*']), ...(clause.match(/(?<=[{,]\s*)\w+/g) ?? [])];
      if (imported.some((name) => DIALLERS[module]?.test(name) === true)) yield at(index, `imports from ${module} what dials by itself.`);
    }
    for (const { index } of text.matchAll(/\bnew (?:Socket|WebSocket|EventSource)\(|\bglobalThis\.fetch\b/g))
      yield at(index, 'dials by itself.');
    // A `fetch` of the file's own is declared before it is called.
    const line = names.find(({ name }) => name === 'fetch')?.line ?? 0;
    if (/(?<![.\w]|function )fetch\(/.test(text.split('\n')[line - 1] ?? '')) yield { path, line, what: 'calls the global fetch.' };
    if (/\bcreateClient\(/.test(text) && !/\bfetch\b/.test(text)) yield at(text.indexOf('createClient('), 'gives a client no fetch.');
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
    name: 'connections-use-open-socket',
    instead:
      'Use openSocket, or httpFetch, singleRequest or fetchWithCa on top of it: Node.js alone drops a slow address for an unusable one.',
    check: ownConnections,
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
