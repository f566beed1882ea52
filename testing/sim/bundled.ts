/**
 * Loads modules of the simulation as Node runs them in the product: bundled. What a test runner makes of a module looks up every
 * import at every use, and the simulation does little but call small functions.
 */
import { randomUUID } from 'node:crypto';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build, type Plugin } from 'esbuild';

export const ROOT = join(import.meta.dirname, '../..');
/** Temporary folder for bundles. It is inside the checkout, so that they can resolve its packages. */
const CACHE = join(ROOT, 'node_modules/.cache/confman-sim');

/** What is loaded already, by its entry. Node compiles and optimises it once for all test files of a process. */
const loaded = new Map<string, Promise<unknown>>();

/**
 * Returns a module with all that it imports from this checkout.
 *
 * @param entry from the root of the checkout
 * @typeParam T what the module exports
 */
export async function loadBundled<T>(entry: string): Promise<T> {
  const known = loaded.get(entry) ?? buildAndLoad(entry);
  loaded.set(entry, known);
  return known as Promise<T>;
}

/** Builds a module with some of its sources changed, and loads it beside those that may be loaded already. */
export async function buildAndLoad<T>(entry: string, plugins: Plugin[] = []): Promise<T> {
  const { outputFiles } = await build({
    entryPoints: [join(ROOT, entry)],
    bundle: true,
    write: false,
    format: 'esm',
    platform: 'node',
    target: 'node20',
    packages: 'external',
    plugins,
  });
  mkdirSync(CACHE, { recursive: true });
  const path = join(CACHE, `${randomUUID()}.mjs`);
  writeFileSync(path, outputFiles[0]?.text ?? '');
  try {
    return (await import(/* @vite-ignore */ pathToFileURL(path).href)) as T;
  } finally {
    rmSync(path, { force: true });
  }
}
