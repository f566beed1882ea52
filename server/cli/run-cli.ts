/** Runs one command, and returns its exit code. */
import { CommanderError } from 'commander';
import { usageText } from './cli-command.ts';
import { exitCodeOf, EXIT, explain, NOT_STARTED, UsageError } from './exit.ts';
import { examplesText } from './help/add-help.ts';
import { escapeValues } from './hidden-values.ts';
import { COMMANDS, createProgram, type Outcome } from './program.ts';
import { isConfmanError } from '../../lib/client/errors.ts';
import { watchSuggestions } from './suggested-commands.ts';
import { printVersion } from './version.ts';
import type { Io } from './io.ts';

/** @param argv arguments without the program and the script */
export async function runCli(argv: readonly string[], io: Io): Promise<number> {
  const outcome: Outcome = { exitCode: EXIT.ok };
  const suggestions = watchSuggestions(io);
  const code = await runCommand(argv, suggestions.io, outcome);
  // An invalid command line is followed by its usage, which suggests nothing.
  if (code !== EXIT.usage) await suggestions.warn(outcome.flags ?? {});
  return code;
}

async function runCommand(argv: readonly string[], io: Io, outcome: Outcome): Promise<number> {
  try {
    if (argv[0] === '--version') {
      await printVersion({ io });
      return EXIT.ok;
    }
    // `node` and `restore-backup` take the settings of a node, which have their own parser.
    if (argv[0] === 'node') {
      const { describeNodeSettings, runNodeCommand } = await import('./commands/cluster/node.ts');
      if (!isHelp(argv)) return await runNodeCommand(argv.slice(1), io);
      await io.stdout.write(`${describeNodeSettings()}\n${examplesText(COMMANDS, 'node')}\n`);
      return EXIT.ok;
    }
    if (argv[0] === 'restore-backup') {
      const { describeRestoreBackup, runRestoreBackup } = await import('./commands/cluster/backup/restore-backup.ts');
      if (!isHelp(argv)) return await runRestoreBackup(argv.slice(1), io);
      await io.stdout.write(`${describeRestoreBackup()}\n${examplesText(COMMANDS, 'restore-backup')}\n`);
      return EXIT.ok;
    }
    if (argv[0] === 'config' && argv[1] === 'check' && !isHelp(argv)) {
      const { runConfigCheck } = await import('./commands/local-tools/config-check.ts');
      return await runConfigCheck(argv.slice(2), io);
    }
    await createProgram(io, outcome).parseAsync([...escapeValues(argv)], { from: 'user' });
    return outcome.exitCode;
  } catch (error) {
    return reportFailure(error, argv, io, outcome);
  }
}

function isHelp(argv: readonly string[]): boolean {
  return argv.includes('--help') || argv.includes('-h');
}

async function reportFailure(error: unknown, argv: readonly string[], io: Io, { command }: Outcome): Promise<number> {
  // Commander has printed the error, the help text or the version already.
  if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.ok : argv[0] === 'run' ? NOT_STARTED : EXIT.usage;
  try {
    await printError(error, argv, io);
    if (error instanceof UsageError) await io.stderr.write(`${command === undefined ? 'confman: try --help' : usageText(command)}\n`);
  } catch {
    // If standard error is closed as well, only the exit code can report the failure.
  }
  // Like `env`, `run` has an exit code of its own for such failures, so that they differ from those of its program.
  return argv[0] === 'run' ? NOT_STARTED : exitCodeOf(error);
}

async function printError(error: unknown, argv: readonly string[], io: Io): Promise<void> {
  if (isConfmanError(error) && error.problem !== null && wantsJson(argv)) await io.stderr.write(`${JSON.stringify(error.problem)}\n`);
  else await io.stderr.write(`confman: ${explain(error)}\n`);
}

function wantsJson(argv: readonly string[]): boolean {
  return argv.some(
    (argument, at) =>
      argument === '--output=json' || argument === '-ojson' || (argument === 'json' && ['-o', '--output'].includes(argv[at - 1] ?? '')),
  );
}
