/** Builds the simulation with one file of the code under test changed, and loads it beside the real one. */
import { readFileSync } from 'node:fs';
import { relative, sep } from 'node:path';
import type { Plugin } from 'esbuild';
import { assert } from '../../lib/kernel/assert.ts';
import { buildAndLoad, ROOT } from './bundled.ts';
import type { Mutant } from './mutants.ts';

/** One change to the text of one file. */
export type Change = Pick<Mutant, 'name' | 'file' | 'find' | 'put'>;

/** The text of a file with the mistake in it. @throws InvariantError unless the place is found exactly once */
export function mutate(mutant: Change, text: string): string {
  const parts = text.split(mutant.find);
  assert(parts.length === 2, () => `the place for "${mutant.name}" is found ${parts.length - 1} times in ${mutant.file}, not once`);
  return parts.join(mutant.put);
}

function changing(mutant: Change, changed: string[]): Plugin {
  return {
    name: 'mutant',
    setup: (bundle) => {
      bundle.onLoad({ filter: /\.ts$/ }, ({ path }) => {
        if (relative(ROOT, path).split(sep).join('/') !== mutant.file) return null;
        changed.push(path);
        return { contents: mutate(mutant, readFileSync(path, 'utf8')), loader: 'ts' };
      });
    },
  };
}

/**
 * The simulation of a world in which the mistake was made.
 *
 * @param entry the module of the simulation, from the root of the checkout
 * @typeParam T what it exports
 */
export async function loadMutant<T>(entry: string, mutant: Change, plugins: readonly Plugin[] = []): Promise<T> {
  const changed: string[] = [];
  const loaded = await buildAndLoad<T>(entry, [changing(mutant, changed), ...plugins]);
  assert(changed.length === 1, () => `${mutant.file} is no part of the simulation`);
  return loaded;
}

/** Returns the alarms of the seeds up to the one that is expected. A mistake may show first in what it leads to. */
export async function alarmsUntil(
  expected: RegExp,
  from: number,
  to: number,
  run: (seed: number) => Promise<{ alarm: Error | null }>,
): Promise<string[]> {
  const alarms: string[] = [];
  for (let seed = from; seed <= to && !expected.test(alarms.at(-1) ?? ''); seed += 1) alarms.push((await run(seed)).alarm?.message ?? '');
  return alarms.filter((alarm) => alarm !== '');
}
