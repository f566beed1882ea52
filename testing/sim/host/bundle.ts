/**
 * Global setup of the tests on the simulated host. It bundles the product's processes and threads into one script. They share its modules,
 * so that only the first start compiles anything. Each entry point becomes a function, which runs at every start.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { type Plugin, build } from 'esbuild';
import type { TestProject } from 'vitest/node';
import { ROOT } from '../bundled.ts';

declare module 'vitest' {
  interface ProvidedContext {
    /** Path of the script. */
    productBundle: string;
  }
}

const NAMES = ['node', 'cli', 'consensus-thread', 'reader-thread', 'copy-thread', 'value-thread'];
/** Packages with compiled code or threads of their own, and those that the product never loads. */
const EXTERNAL = ['better-sqlite3', '@node-rs/crc32', 'pino', 'next', '@fastify/ajv-compiler', '@fastify/fast-json-stringify-compiler'];
const IMPORT = /^import [^;]*;$/gm;
/** The command line has no `await` at its top level. Its simulated process ends with its function. */
const UNAWAITED = /^void main\(\);$/m;

function asFunctions(paths: readonly string[]): Plugin {
  return {
    name: 'entries-as-functions',
    setup: (bundle) =>
      bundle.onLoad({ filter: /\/(?:main|node|worker|[a-z]+-thread)\.ts$/ }, ({ path }) => {
        if (!paths.includes(path)) return null;
        const source = readFileSync(path, 'utf8').replace(UNAWAITED, 'await main();');
        const imports = source.match(IMPORT)?.join('\n');
        return { contents: `${imports}\nexport async function main() {${source.replaceAll(IMPORT, '')}}`, loader: 'ts' };
      }),
  };
}

export async function setup(project: TestProject): Promise<() => void> {
  const entries = JSON.parse(readFileSync(join(ROOT, 'scripts/entry-points.json'), 'utf8')) as Readonly<Record<string, string>>;
  const paths = NAMES.map((name) => join(ROOT, entries[name] ?? ''));
  const contents = [
    ...paths.map((path, at) => `import { main as main${at} } from ${JSON.stringify(path)};`),
    `export const entries = { ${NAMES.map((name, at) => `'${name}': main${at}`).join(', ')} };`,
    "export { SYSTEM_SOURCES } from './server/services/settings.ts';",
    "export { default as undiciTimers } from 'undici/lib/util/timers.js';",
  ].join('\n');
  const folder = mkdtempSync(join(tmpdir(), 'confman-bundle-'));
  const outfile = join(folder, 'product.cjs');
  await build({
    stdin: { contents, resolveDir: ROOT },
    outfile,
    bundle: true,
    format: 'cjs',
    platform: 'node',
    target: 'node20',
    external: EXTERNAL,
    // Beside no build, so that nothing depends on one.
    define: { 'import.meta.url': JSON.stringify(pathToFileURL(join(ROOT, 'simulated/product.mjs'))) },
    plugins: [asFunctions(paths)],
  });
  project.provide('productBundle', outfile);
  return () => rmSync(folder, { recursive: true, force: true });
}
