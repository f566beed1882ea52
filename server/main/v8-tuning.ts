/** Works around heuristics of V8 that cost a long-running node memory and CPU time. None changes any behavior. */
import { createHook } from 'node:async_hooks';
import { setFlagsFromString } from 'node:v8';

const retained: object[] = [];

/**
 * Major versions of Node.js that `npm run test:release -- nodes` covers. Setting a flag after the start is unsafe in general, so others get
 * none.
 */
const TESTED_MAJORS: readonly number[] = [20, 22, 24, 26];

/** For the agent, of which every pod has one. Its garbage is short-lived, so a young generation that grows under load only costs memory. */
export function keepHeapSmall(): void {
  if (TESTED_MAJORS.includes(Number.parseInt(process.versions.node, 10))) setFlagsFromString('--semi-space-growth-factor=1');
}

/** To be called once, on the main thread of a node's own process, before other threads start. */
export function tuneV8(
  version = process.versions.node,
  setFlags = setFlagsFromString,
  userFlags = [...process.execArgv, process.env['NODE_OPTIONS']].join(' '),
): void {
  if (!TESTED_MAJORS.includes(Number.parseInt(version, 10))) return;
  // While the read cache fills, nearly all rows survive. V8 would from then on allocate every row in the old generation, where those that
  // are not cached pile up until a full collection.
  setFlags('--no-allocation-site-pretenuring');
  // V8 sizes the young generation of each thread by the machine's memory, although a larger one saves hardly any CPU time here. This
  // reaches all threads but the main one, whose heap exists already.
  if (!/semi[-_]space[-_]size/.test(userFlags)) setFlags('--max-semi-space-size=8');
  // After a few idle seconds V8 shrinks a heap, and discards optimized code with the unused hidden classes. The next burst of writes is
  // then slow. The flag is read when a thread starts: consensus starts first, and later threads, such as the console's, still shrink.
  setFlags('--no-memory-reducer');
  process.once('worker', (first) => first.once('online', () => setFlags('--memory-reducer')));
  // A full collection on an idle node frees the hidden class of `process.nextTick`'s records. Creating them then stays on a slow path for
  // good, and each request creates several. One live record keeps the class alive.
  const hook = createHook({ init: (_id, _type, _trigger, record) => void retained.push(record) }).enable();
  process.nextTick(() => undefined);
  hook.disable();
}
