/** Loads the script of `bundle.ts`, and installs its programs and threads. */
import { randomBytes } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import v8 from 'node:v8';
import { runInThisContext } from 'node:vm';
import { currentProcess } from './process.ts';
import { replace } from './replace.ts';
import { installProgram } from './spawn.ts';
import { simulateWorkers } from './workers.ts';

interface Product {
  readonly entries: Readonly<Record<'node' | 'cli', () => Promise<void>>>;
  readonly SYSTEM_SOURCES: object;
  readonly undiciTimers: { readonly reset: () => void };
}

const load = createRequire(import.meta.url);
const require = (name: string): unknown => (/^(?:node:)?process$/.test(name) ? currentProcess : load(name));

/** All hosts of a process share the product's modules, because its code runs much faster once V8 has optimized it. */
let loaded: Product | undefined;

function loadProduct(bundle: string): Product {
  const product = { exports: {} as Product };
  const source = `(function (module, require, process) {${readFileSync(bundle, 'utf8')}\n})`;
  (runInThisContext(source, bundle) as (...args: unknown[]) => void)(product, require, currentProcess);
  return product.exports;
}

export function installProduct(bundle: string): void {
  simulateWorkers(() => loaded?.entries ?? {});
  replace(v8, { setFlagsFromString: () => undefined });
  // A node writes its log to the descriptor of standard error.
  replace(load('pino') as object, { destination: () => ({ write: (line: string) => currentProcess.stderr.write(line) }) });
  const product = (loaded ??= loadProduct(bundle));
  // The pool of random bytes and the timers of undici would carry something over from an earlier host.
  replace(product.SYSTEM_SOURCES, { randomBytes });
  product.undiciTimers.reset();
  installProgram('node', product.entries.node);
  installProgram('cli', async (process) => product.entries.cli().then(() => process.exit()));
}
