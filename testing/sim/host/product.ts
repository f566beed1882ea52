/** Loads the script of `bundle.ts`, and installs its programs and threads. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import v8 from 'node:v8';
import { compileFunction } from 'node:vm';
import { currentProcess } from './process.ts';
import { replace } from './replace.ts';
import { installProgram } from './spawn.ts';
import { simulateWorkers } from './workers.ts';

type Entries = Readonly<Record<'node' | 'cli', () => Promise<void>>>;

export function installProduct(bundle: string): void {
  const load = createRequire(import.meta.url);
  const loaded = { exports: {} as Entries };
  simulateWorkers(() => loaded.exports);
  replace(v8, { setFlagsFromString: () => undefined });
  // A node writes its log to the descriptor of standard error.
  replace(load('pino') as object, { destination: () => ({ write: (line: string) => currentProcess.stderr.write(line) }) });
  const require = (name: string): unknown => (/^(?:node:)?process$/.test(name) ? currentProcess : load(name));
  const run = compileFunction(readFileSync(bundle, 'utf8'), ['module', 'require', 'process'], { filename: bundle });
  Reflect.apply(run, null, [loaded, require, currentProcess]);
  installProgram('node', loaded.exports.node);
  installProgram('cli', async (process) => loaded.exports.cli().then(() => process.exit()));
}
