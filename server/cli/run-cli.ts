/** Runs one command, and returns its exit code. */
import { type Command, CommanderError } from 'commander';
import { usageText } from './cli-command.ts';
import { staleAdvice } from './current-reads.ts';
import { ConsentError, exitCodeOf, EXIT, explain, NOT_STARTED, UsageError } from './exit.ts';
import { examplesText } from './help/add-help.ts';
import { escapeValues, unescapeValue } from './hidden-values.ts';
import { COMMANDS, createProgram, flagsOf, type Outcome } from './program.ts';
import { isConfmanError } from '../../lib/client/errors.ts';
import { printVersion } from './version.ts';
import type { Flags } from './connect.ts';
import type { Io } from './io.ts';
import { optionWords } from './given-options.ts';
import { type Invocation, repeatedWith, withHints } from './hints.ts';
import { pathOf } from './option-hint.ts';

/** @param argv arguments without the program and the script */
export async function runCli(argv: readonly string[], io: Io): Promise<number> {
  const outcome: Outcome = { exitCode: EXIT.ok };
  const program = createProgram(io, outcome, argv);
  const invocation: Invocation = {
    commands: COMMANDS,
    given: () => ({ flags: flagsOf(program), kind: outcome.kind }),
    options: (name) => {
      const target = name
        .split(' ')
        .reduce<Command | undefined>((parent, word) => parent?.commands.find((one) => one.name() === word), program.complete());
      return outcome.command === undefined || target === undefined ? new Map() : optionWords(outcome.command, target);
    },
  };
  return withHints(invocation, async () => runCommand(program, argv, io, outcome));
}

async function runCommand(program: Command, argv: readonly string[], io: Io, outcome: Outcome): Promise<number> {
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
    await program.parseAsync([...escapeValues(argv)], { from: 'user' });
    return outcome.exitCode;
  } catch (error) {
    return reportFailure(error, argv, io, outcome, flagsOf(program));
  }
}

function isHelp(argv: readonly string[]): boolean {
  return argv.includes('--help') || argv.includes('-h');
}

async function reportFailure(error: unknown, argv: readonly string[], io: Io, { command }: Outcome, flags: Flags): Promise<number> {
  // Commander has printed the error, the help text or the version already.
  if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.ok : argv[0] === 'run' ? NOT_STARTED : EXIT.usage;
  try {
    if (isConfmanError(error) && error.problem !== null && wantsJson(argv)) await io.stderr.writeJson(`${JSON.stringify(error.problem)}\n`);
    else {
      await io.stderr.write(`confman: ${explain(error)}\n`);
      // `login` has sent what its user has just given, and not the credential of other commands.
      if (isUnauthenticated(error) && command?.name() !== 'login') {
        const { credentialAdvice } = await import('./target/refused-credential.ts');
        await io.stderr.write(`  ${await credentialAdvice(flags, io)}\n`);
      }
      if (isConfmanError(error, 'reveal-required') && command?.options.some(({ long }) => long === '--skip-restricted') === true)
        await io.stderr.write('  to leave out restricted values, add --skip-restricted\n');
      if (error instanceof ConsentError && command !== undefined) {
        const name = pathOf(command).split(' ').slice(1).join(' ');
        await io.stderr.write(`  to go on: ${repeatedWith(name, command.args.map(unescapeValue), '--yes')}\n`);
      }
      if (command?.options.some(({ long }) => long === '--allow-stale') === true)
        await io.stderr.write(staleAdvice(error, command.name(), command.args.map(unescapeValue)));
    }
    if (error instanceof UsageError) await io.stderr.write(`${command === undefined ? 'confman: try --help' : usageText(command)}\n`);
  } catch {
    // If standard error is closed as well, only the exit code can report the failure.
  }
  // Like `env`, `run` has an exit code of its own for such failures, so that they differ from those of its program.
  return argv[0] === 'run' ? NOT_STARTED : exitCodeOf(error);
}

function isUnauthenticated(error: unknown): boolean {
  return error instanceof Error && (isUnauthenticated(error.cause) || isConfmanError(error, 'unauthenticated'));
}

function wantsJson(argv: readonly string[]): boolean {
  return argv.some(
    (argument, at) =>
      argument === '--output=json' || argument === '-ojson' || (argument === 'json' && ['-o', '--output'].includes(argv[at - 1] ?? '')),
  );
}
