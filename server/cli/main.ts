/** Entry point of the command line. It is loaded with `require`, so it has no `await` at the top level. */
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ignoreDebugSignal } from '../main/debug-signal.ts';
import { EXIT } from './exit.ts';
import { processIo } from './io.ts';
import { runCli } from './run-cli.ts';

const io = processIo(dirname(fileURLToPath(import.meta.url)));
// It is not an error if the reader, such as `head`, closes the pipe early.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code === 'EPIPE' && io.stdout.mustComplete !== true) process.exit(0);
  // All other errors are reported to the caller that was writing.
});
// Without standard error, there is no way to report anything.
process.stderr.on('error', () => undefined);
ignoreDebugSignal();

// A command that waits for something that can no longer happen has not succeeded.
process.once('beforeExit', () => {
  process.exitCode ??= EXIT.other;
});

async function main(): Promise<void> {
  if (process.argv[2] === 'agent') (await import('../main/v8-tuning.ts')).keepHeapSmall();
  process.exitCode = await runCli(process.argv.slice(2), io);
}

void main();
