/** Puts the simulated host in the place of the real system, and takes it away again. A run must not depend on earlier hosts. */
import { Random } from '../random.ts';
import { simulateCrypto } from './crypto.ts';
import { simulateFiles } from './files.ts';
import { onUncaught, resetKernel } from './kernel.ts';
import { resetProcesses } from './process.ts';
import { installProduct } from './product.ts';
import { restoreAll } from './replace.ts';
import { simulateSockets } from './sockets.ts';
import { simulateSpawn, uninstallPrograms } from './spawn.ts';
import { simulateTime } from './time.ts';

const UNCAUGHT = ['uncaughtException', 'unhandledRejection'] as const;

/** @param bundle path of the script from `bundle.ts` */
export function startHost(bundle: string, seed: number): void {
  simulateTime();
  simulateCrypto(new Random(seed));
  simulateFiles();
  simulateSockets();
  simulateSpawn();
  installProduct(bundle);
  for (const event of UNCAUGHT) process.on(event, onUncaught);
}

export function stopHost(): void {
  resetProcesses();
  resetKernel();
  uninstallPrograms();
  for (const event of UNCAUGHT) process.off(event, onUncaught);
  restoreAll();
}
