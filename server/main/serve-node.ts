import { describeFailure } from './describe-failure.ts';
import { type RunningNode, runNode } from './run-node.ts';
import type { CheckedSettings } from './settings-check.ts';
import { tuneV8 } from './v8-tuning.ts';
import { Keyring } from '../libraries/encryption/keyring.ts';

/** Time after which a stop is ended by force. This is safe, because acknowledged data is always durable. */
const STOP_MS_MAX = 20_000;

function fail(message: string): never {
  process.stderr.write(`confman node: ${message}\n`);
  process.exit(1);
}

/** Exit status of a node that was removed from its cluster. Starting it again does not help. */
const EXIT_REMOVED = 6;

/** Runs a node in this process until a signal, or the end of its input, tells it to stop. Never resolves, because the process exits. */
export async function serveNode(checked: CheckedSettings): Promise<never> {
  tuneV8();
  let node: RunningNode | null = null;
  let isStopping = false;
  const stop = (): void => {
    if (isStopping) return;
    isStopping = true;
    setTimeout(() => fail('stopping took too long; ending now'), STOP_MS_MAX).unref();
    void stopAndExit(node);
  };
  /** Stops the node and starts another one, so that this process forgets everything about the old state. */
  const restart = (reason: string): void => {
    process.stderr.write(`confman node: starting again: ${reason}\n`);
    nodePromise = nodePromise.then(async (old) => {
      await old.stop();
      return isStopping ? old : startNode();
    });
    nodePromise.then((next) => (node = next)).catch((error: unknown) => fail(describeFailure(error)));
  };
  const onRemoved = (reason: string): void => {
    if (isStopping) return;
    isStopping = true;
    process.stderr.write(`confman node: ${reason}\n`);
    process.exitCode = EXIT_REMOVED;
    // Without a running node there is nothing to stop.
    if (node === null) process.exit();
    setTimeout(() => process.exit(), STOP_MS_MAX).unref();
    void stopAndExit(node);
  };
  const keyring = new Keyring();
  const startNode = (): Promise<RunningNode> => runNode(checked, keyring, { onFatal: fail, onRemoved, onBeginAnew: restart });
  let nodePromise = startNode();
  process.on('SIGTERM', stop);
  process.on('SIGINT', stop);
  if (checked.settings.stopWithStdin) process.stdin.on('end', stop).on('error', stop).resume();
  try {
    node = await nodePromise;
  } catch (error) {
    fail(describeFailure(error));
  }
  // A stop that was requested during the start can be carried out only now.
  if (isStopping) await stopAndExit(node);
  return new Promise<never>(() => undefined);
}

async function stopAndExit(node: RunningNode | null): Promise<void> {
  if (node === null) return;
  await node.stop();
  process.exit();
}
