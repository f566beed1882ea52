/** Puts the simulated host in the place of the real system, and takes it away again. */
import { Random } from '../random.ts';
import { simulateCrypto } from './crypto.ts';
import { simulateFiles } from './files.ts';
import { onUncaught, resetKernel } from './kernel.ts';
import { running } from './process.ts';
import { installProduct } from './product.ts';
import { restoreAll } from './replace.ts';
import { simulateSockets } from './sockets.ts';
import { simulateSpawn } from './spawn.ts';
import { simulateTime } from './time.ts';

const UNCAUGHT = ['uncaughtException', 'unhandledRejection'] as const;

let keepCompiled: (() => void) | undefined;

/** @param bundle path of the script from `bundle.ts` */
export function startHost(bundle: string, seed: number): void {
  simulateTime();
  simulateCrypto(new Random(seed));
  simulateFiles();
  simulateSockets();
  simulateSpawn();
  keepCompiled = installProduct(bundle);
  for (const event of UNCAUGHT) process.on(event, onUncaught);
}

export function stopHost(): void {
  for (const left of running.values()) left.receive('SIGKILL');
  resetKernel();
  for (const event of UNCAUGHT) process.off(event, onUncaught);
  restoreAll();
  keepCompiled?.();
}
