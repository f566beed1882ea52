import type { ChildProcess } from 'node:child_process';

/**
 * Resolves when a process has written a match of the pattern to standard error. Reading goes on after that, because a process may die of
 * writing to a closed pipe. @throws Error with the whole output if the process ends before
 */
export function waitForOutput(child: ChildProcess, pattern: RegExp): Promise<void> {
  return new Promise((resolve, reject) => {
    let output = '';
    child.stderr?.on('data', (chunk: Buffer) => {
      if (pattern.test(output)) return;
      output += chunk.toString();
      if (pattern.test(output)) resolve();
    });
    child.on('error', reject);
    child.on('close', () => reject(new Error(`${child.spawnfile} has ended: ${output}`)));
  });
}
