/** Runs the `console` blocks of a page of the manual, and compares what they print. `…` stands for any text. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';

const ROOT = join(import.meta.dirname, '..', '..');
const VERSION = /(?<=[Vv]ersion:? |revert \S+ )\d+:\d+/g;

export function stepsOf(page: string): readonly { readonly command: string; readonly output: string }[] {
  const blocks = [...readFileSync(join(ROOT, page), 'utf8').matchAll(/^```console\n(.*?)^```/gms)];
  return blocks
    .flatMap(([, block = '']) => block.replaceAll('\\\n', '').split(/^\$ /m).slice(1))
    .map((step) => {
      const [command = '', ...output] = step.trimEnd().split('\n');
      return { command, output: output.join('\n') };
    });
}

export function patternOf(output: string): RegExp {
  const pattern = output
    .replaceAll(/[\\^$.*+?()[\]{}|]/g, '\\$&')
    .replaceAll('…', '.*')
    .replaceAll(VERSION, '\\d+:\\d+');
  return new RegExp(`^${pattern}$`, 's');
}

/**
 * @param port first port of the cluster, for which the manual has 6100
 * @param shell runs a line, and returns its standard output
 */
export async function expectConsoleBlocks(page: string, port: number, shell: (line: string) => Promise<string>): Promise<void> {
  const steps = stepsOf(page);
  expect(steps).not.toEqual([]);
  let version = '';
  for (const { command, output } of steps) {
    const local = command.replaceAll(/(?<=127\.0\.0\.1:)\d+/g, (shown) => String(Number(shown) - 6100 + port)).replaceAll(VERSION, version);
    const printed = await shell(`exec 2>&1; ${local}`);
    expect(printed.trimEnd(), `$ ${command}`).toMatch(patternOf(output));
    version = printed.match(VERSION)?.[0] ?? version;
  }
}
