/**
 * Finds out whether a signal went to the whole process group, as Ctrl-C does, or only to this process, as with `docker stop`. Node.js does
 * not name the sender, and many programs take a second interrupt as the order to skip their cleanup. So an idle shell waits in the group.
 */
import { spawn } from 'node:child_process';

interface Witness {
  /** Ends the idle shell. @returns whether it had received a signal */
  readonly end: () => Promise<boolean>;
}

export class GroupSignals {
  readonly #signals: readonly NodeJS.Signals[];
  #witness: Witness;

  constructor(signals: readonly NodeJS.Signals[]) {
    this.#signals = signals;
    this.#witness = startWitness(signals);
  }

  /** Whether the group has received one of the signals since the last call; false on a system without a shell. */
  async hasReceived(): Promise<boolean> {
    const witness = this.#witness;
    this.#witness = startWitness(this.#signals);
    return witness.end();
  }

  close(): void {
    void this.#witness.end();
  }
}

function startWitness(signals: readonly NodeJS.Signals[]): Witness {
  const script = `trap 'exit 0' ${signals.map((signal) => signal.slice(3)).join(' ')}; read line; exit 1`;
  const child = spawn('/bin/sh', ['-c', script], { env: {} as NodeJS.ProcessEnv, stdio: ['pipe', 'ignore', 'ignore'] });
  child.unref();
  const received = new Promise<boolean>((resolve) => {
    child.once('error', () => resolve(false));
    // A signal that comes before the trap is set kills the shell.
    child.once('exit', (code, signal) => resolve(code === 0 || signals.some((one) => one === signal)));
  });
  return {
    end: async () => {
      child.stdin.destroy();
      return received;
    },
  };
}
