/** Runs the shell commands that reload, validate and probe. */
import { spawn } from 'node:child_process';
import { onAbort } from '../../../../../lib/kernel/on-abort.ts';
import { flagOption } from '../../../arguments.ts';
import { explain } from '../../../exit.ts';
import { durationOption } from '../subscription/open-settings.ts';
import { ProcessTree } from '../run/process-tree.ts';
import type { Run } from '../../../declaration.ts';
import type { Failure, FailureSource } from '../../../../../lib/contract/instances.ts';
import type { Action, Call, Fault } from '../probes/network.ts';

export interface CommandFault extends Fault {
  /** How the command has ended, such as "status 1". */
  readonly ending: string;
}

/** Runs a command. @returns null if it has succeeded */
export type RunCommand = (command: string, source: FailureSource) => Promise<CommandFault | null>;

interface CommandOptions extends Call {
  readonly cwd: string;
  /** Where the command's standard output goes. */
  readonly output: 'stdout' | 'stderr' | 'ignore';
}

/** Returns the environment for programs and commands, which has the API key only with `--hand-on-key`. */
export function childEnvironment(run: Run): Run['io']['env'] {
  const { CONFMAN_KEY: _key, ...others } = run.io.env;
  return flagOption(run, 'handOnKey') ? run.io.env : others;
}

export function commandTimeoutMs(run: Run): number {
  return durationOption(run, 'commandTimeout', 30_000);
}

/** @param signal returns the signal that stops a command which starts now */
export function commandRunner(run: Run, signal: () => AbortSignal, output: CommandOptions['output']): RunCommand {
  const timeoutMs = commandTimeoutMs(run);
  return async (command, source) =>
    runCommand(command, source, { cwd: run.io.cwd, variables: childEnvironment(run), timeoutMs, signal: signal(), output });
}

/** Its standard output is discarded, because it runs for as long as the program does. */
export function commandProbe(command: string, cwd: string): Action {
  return async (call) => {
    const fault = await runCommand(command, 'health-command', { ...call, cwd, output: 'ignore' });
    return fault === null ? null : { ...fault, text: `the health command failed: ${fault.ending}` };
  };
}

async function runCommand(command: string, source: FailureSource, options: CommandOptions): Promise<CommandFault | null> {
  const { cwd, variables, timeoutMs, signal, output } = options;
  const fault = (ending: string, how: Omit<Failure, 'source'> = {}): CommandFault => ({
    failure: { source, ...how },
    ending,
    text: `${command}: ${ending}`,
  });
  let cut: CommandFault | null = null;
  let tree: ProcessTree | null = null;
  const cutOff = (why: CommandFault): void => {
    cut ??= why;
    tree?.signal('SIGKILL');
  };
  const ended = new Promise<CommandFault | null>((resolve, reject) => {
    const child = spawn('/bin/sh', ['-c', command], {
      cwd,
      env: variables as NodeJS.ProcessEnv,
      stdio: ['ignore', { stdout: 1, stderr: 2, ignore: 'ignore' as const }[output], 'inherit'],
      detached: true,
    });
    tree = child.pid === undefined ? null : new ProcessTree(child.pid, true);
    child.once('error', reject);
    child.once('exit', (code, by) => {
      resolve(code === 0 ? null : by === null ? fault(`status ${code}`, { exitCode: code ?? 1 }) : fault(by, { signal: by }));
    });
  });
  const timer = setTimeout(cutOff, timeoutMs, fault(`it took longer than ${timeoutMs / 1000} s`, { timedOut: true }));
  const release = onAbort(signal, () => cutOff(fault('interrupted')));
  const ending = await ended.catch((error: unknown) => fault(explain(error)));
  clearTimeout(timer);
  release();
  return cut ?? ending;
}
