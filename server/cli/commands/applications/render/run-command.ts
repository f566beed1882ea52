/** Runs a command after files have changed. */
import { spawn } from 'node:child_process';
import { flagOption, textOption } from '../../../arguments.ts';
import { durationOption } from '../subscription/open-settings.ts';
import { ProcessTree } from '../run/process-tree.ts';
import type { Run } from '../../../declaration.ts';
import { REPORT_MS } from '../../../../../lib/contract/rollouts.ts';

/** Runs a command. @returns the reason why it has failed; null if it has succeeded */
export type RunCommand = (command: string) => Promise<string | null>;

interface CommandOptions {
  readonly cwd: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly timeoutMs: number;
  /** Where the command's standard output goes. */
  readonly output: 'stdout' | 'stderr';
  /** Stops the command when aborted. */
  readonly signal: AbortSignal;
}

/** Returns the environment for programs and commands, which has the API key only with `--hand-on-key`. */
export function childEnvironment(run: Run): Run['io']['env'] {
  const { CONFMAN_KEY: _key, ...others } = run.io.env;
  return flagOption(run, 'handOnKey') ? run.io.env : others;
}

export function commandRunner(run: Run, signal: AbortSignal, output: CommandOptions['output']): RunCommand {
  const timeoutMs = durationOption(run, 'commandTimeout', 30_000);
  return async (command) => runCommand(command, { cwd: run.io.cwd, env: childEnvironment(run), timeoutMs, signal, output });
}

/** The check of `--health-command`, if there is one. */
export function healthCheck(run: Run, signal: AbortSignal, onNotice: (text: string) => void): (() => Promise<boolean>) | undefined {
  const command = textOption(run, 'healthCommand');
  if (command === undefined) return undefined;
  return async () => {
    const fault = await runCommand(command, {
      cwd: run.io.cwd,
      env: childEnvironment(run),
      timeoutMs: REPORT_MS,
      signal,
      output: 'stderr',
    });
    if (fault !== null) onNotice(`the health command failed: ${fault}`);
    return fault === null;
  };
}

async function runCommand(command: string, { cwd, env, timeoutMs, signal, output }: CommandOptions): Promise<string | null> {
  const child = spawn('/bin/sh', ['-c', command], {
    cwd,
    env: env as NodeJS.ProcessEnv,
    stdio: ['ignore', output === 'stdout' ? 1 : 2, 'inherit'],
    detached: true,
  });
  const tree = child.pid === undefined ? null : new ProcessTree(child.pid, true);
  let cut: string | null = null;
  const cutOff = (why: string): void => {
    cut ??= why;
    tree?.signal('SIGKILL');
  };
  const timer = setTimeout(() => {
    cutOff(`it took longer than ${timeoutMs / 1000} s`);
  }, timeoutMs);
  const interrupt = (): void => {
    cutOff('interrupted');
  };
  if (signal.aborted) interrupt();
  signal.addEventListener('abort', interrupt, { once: true });
  try {
    const ending = await new Promise<string | null>((resolve) => {
      child.once('error', (error) => {
        resolve(error.message);
      });
      child.once('exit', (code, by) => {
        resolve(code === 0 ? null : by === null ? `status ${code}` : by);
      });
    });
    return cut ?? ending;
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', interrupt);
  }
}
