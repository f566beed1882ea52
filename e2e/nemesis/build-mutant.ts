/** Builds the server with one deliberate mistake, in the same way as the product, into its own folder. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import type { Plugin } from 'esbuild';
import { bundleServer } from '../../scripts/bundle.mjs';
import { mutate } from '../../testing/sim/mutant-simulation.ts';
import type { ProcessMutant } from './mutants.ts';

const ROOT = join(import.meta.dirname, '..', '..');
/** Folder for the builds. Packages can be found from there, and its content can be deleted. */
const CACHE = join(ROOT, 'node_modules/.cache/confman-faults');

/** @returns the program that is run instead of `dist/node.mjs` */
export async function buildMutant(mutant: ProcessMutant, index: number): Promise<string> {
  const outDir = join(CACHE, `mutant-${index}`);
  mkdirSync(outDir, { recursive: true });
  const entries = JSON.parse(readFileSync(join(ROOT, 'scripts/entry-points.json'), 'utf8')) as Record<string, string>;
  let isChanged = false;
  const mutation: Plugin = {
    name: 'mutant',
    setup: (bundle) => {
      bundle.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        if (relative(ROOT, path).split(sep).join('/') !== mutant.file) return null;
        isChanged = true;
        return { contents: mutate(mutant, readFileSync(path, 'utf8')), loader: 'ts' };
      });
    },
  };
  const { outputFiles } = await bundleServer({ root: ROOT, entries, outDir, plugins: [mutation] });
  for (const { path, contents } of outputFiles) writeFileSync(path, contents);
  if (!isChanged) throw new Error(`${mutant.file} is no part of the program`);
  return join(outDir, 'node.mjs');
}
