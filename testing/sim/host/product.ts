/** Loads the script of `bundle.ts`, and installs its programs and threads. */
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import v8 from 'node:v8';
import { Script } from 'node:vm';
import { currentProcess } from './process.ts';
import { replace } from './replace.ts';
import { installProgram } from './spawn.ts';
import { simulateWorkers } from './workers.ts';

type Entries = Readonly<Record<'node' | 'cli', () => Promise<void>>>;

/** Compiles the script, with the code that an earlier test file has left beside it. `keep` leaves that code, if there was none. */
function compile(bundle: string): { readonly run: (...args: unknown[]) => void; readonly keep: () => void } {
  const cache = `${bundle}.cache`;
  const source = `(function (module, require, process) {${readFileSync(bundle, 'utf8')}\n})`;
  const script = new Script(source, { filename: bundle, cachedData: existsSync(cache) ? readFileSync(cache) : undefined });
  const keep = (): void => {
    if (existsSync(cache)) return;
    writeFileSync(`${cache}.${process.pid}`, script.createCachedData());
    renameSync(`${cache}.${process.pid}`, cache);
  };
  return { run: script.runInThisContext() as (...args: unknown[]) => void, keep };
}

/** @returns a function that keeps what has been compiled by then for later test files */
export function installProduct(bundle: string): () => void {
  const load = createRequire(import.meta.url);
  const loaded = { exports: {} as Entries };
  simulateWorkers(() => loaded.exports);
  replace(v8, { setFlagsFromString: () => undefined });
  // A node writes its log to the descriptor of standard error.
  replace(load('pino') as object, { destination: () => ({ write: (line: string) => currentProcess.stderr.write(line) }) });
  const require = (name: string): unknown => (/^(?:node:)?process$/.test(name) ? currentProcess : load(name));
  const { run, keep } = compile(bundle);
  run(loaded, require, currentProcess);
  installProgram('node', loaded.exports.node);
  installProgram('cli', async (process) => loaded.exports.cli().then(() => process.exit()));
  return keep;
}
