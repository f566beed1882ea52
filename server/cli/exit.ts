/** Exit codes of commands (docs/reference/cli.md), and the errors that lead to them. */
import { refusalsIn } from '../../lib/changes/validate-batches.ts';
import { socketErrorOf } from '../../lib/client/connection-errors.ts';
import { type ConfmanError, isConfmanError } from '../../lib/client/errors.ts';
import { truncateList } from '../../lib/kernel/truncate.ts';
import { SettingsError } from '../libraries/config/sources.ts';
import { nodeText } from './hints.ts';

export const EXIT = {
  ok: 0,
  other: 1,
  usage: 2,
  notFound: 3,
  conflict: 4,
  unavailable: 5,
  denied: 6,
  rolledBack: 7,
  drift: 8,
  unfinished: 9,
} as const;
/** Exit code of `run` if it fails before its program has started; `env` uses the same one. */
export const NOT_STARTED = 125;
export type ExitCode = (typeof EXIT)[keyof typeof EXIT];

const REFUSALS_SHOWN_MAX = 10;

/** The command line is invalid. */
export class UsageError extends Error {
  override readonly name = 'UsageError';
}

/** The command has failed. The message gives the reason. */
export class CommandError extends Error {
  override readonly name = 'CommandError';
  readonly exitCode: number;
  constructor(message: string, exitCode: number = EXIT.other, options?: ErrorOptions) {
    super(message, options);
    this.exitCode = exitCode;
  }
}

/** The command would ask a question, but has no terminal. The message is followed by the same command with `--yes`. */
export class ConsentError extends CommandError {}

export function exitCodeOf(error: unknown): number {
  if (error instanceof UsageError || error instanceof SettingsError) return EXIT.usage;
  if (error instanceof CommandError) return error.exitCode;
  if (!isConfmanError(error)) return EXIT.other;
  switch (error.code) {
    case 'unreachable':
    case 'deadline':
    case 'write-outcome-unknown':
      return EXIT.unavailable;
    case 'value-stopped':
      return EXIT.rolledBack;
    case 'invalid-answer':
      return error.retryable ? EXIT.unavailable : exitCodeOfStatus(error.status);
    case 'invalid-options':
    case 'invalid-name':
    case 'invalid-version-token':
    case 'invalid-parameter':
      return EXIT.usage;
    default:
      return exitCodeOfStatus(error.status);
  }
}

function exitCodeOfStatus(status: number): ExitCode {
  switch (status) {
    case 401:
    case 403:
      return EXIT.denied;
    case 404:
      return EXIT.notFound;
    case 409:
    case 412:
      return EXIT.conflict;
    case 429:
    case 503:
    case 507:
      return EXIT.unavailable;
    default:
      return EXIT.other;
  }
}

/** Returns the message and code of an error, without details and hints. */
export function headlineOf(error: ConfmanError): string {
  return error.code === 'aborted' ? 'interrupted' : `${nodeText(withFlagNames(error), error.problem?.commands)} (${error.code})`;
}

/** Returns the message of an error for people, in one or more lines and without the name of the program. */
export function explain(error: unknown): string {
  if (!isConfmanError(error)) return error instanceof Error ? error.message : String(error);
  const lines = [headlineOf(error)];
  for (const detail of error.problem?.errors ?? []) {
    const location =
      detail.line === undefined ? (detail.pointer ?? detail.parameter ?? '') : `line ${detail.line}, column ${detail.column ?? 1}`;
    const where = [detail.key ?? '', location, detail.valuePointer ?? ''].filter((part) => part !== '');
    const isRepeated = detail.detail === error.message || [...where, detail.detail].every((part) => error.message.includes(part));
    if (!isRepeated) lines.push(`  ${where.length === 0 ? '' : `${where.join(', ')}: `}${detail.detail}`);
  }
  for (const group of error.problem?.groups ?? []) {
    lines.push(
      `  ${group.group}: ${group.required} was required, ${group.node} has applied ${group.applied}${group.reason === undefined ? '' : `; ${group.reason}`}`,
    );
  }
  lines.push(
    ...truncateList(
      otherRefusals(error).map((other) => `also refused: ${explain(other)}`),
      REFUSALS_SHOWN_MAX,
    ),
  );
  if (error.outcomeUnknown) lines.push('  read before you retry');
  if (error.code === 'read-index-timeout')
    lines.push(
      '  a command that only reads, such as plan --read-only, can use --consistency eventual, and may then miss the newest writes',
    );
  if (error.code === 'unreachable') lines.push(...tlsHints(error));
  return lines.join('\n');
}

/** The further reasons that a dry run has found. */
function otherRefusals(error: ConfmanError): readonly ConfmanError[] {
  const all = refusalsIn(error, []).map((refusal) => refusal.error);
  const main = all.find(({ message }) => message === error.message) ?? all.find(({ code }) => code === error.code);
  return all.filter((one) => one !== main);
}

/** Adds a line to the message of an error, and keeps its exit code. */
export function withHint(error: unknown, advice: string): CommandError {
  return new CommandError(`${explain(error)}\n  ${advice}`, exitCodeOf(error), { cause: error });
}

function tlsHints(error: ConfmanError): readonly string[] {
  const { code, syscall, message } = socketErrorOf(error);
  if (/SELF_SIGNED|^UNABLE_TO_(?:VERIFY|GET)/.test(String(code))) return ['  name the CA of the certificate with --ca FILE or CONFMAN_CA'];
  // A server with TLS closes the connection without a response. Node.js calls a response that breaks off "aborted".
  const isHangUp = code === 'ECONNRESET' && syscall === undefined && message !== 'aborted' && error.endpoint?.startsWith('http:') === true;
  return isHangUp ? ['  if the node uses TLS, the endpoint has to begin with https://'] : [];
}

/** Names the flag where the API's message names its query parameter. */
function withFlagNames({ message, problem }: ConfmanError): string {
  const confirm = problem?.confirm;
  if (confirm === undefined) return message;
  const [parameter, flag] = [`?confirm=${encodeURIComponent(confirm)}`, confirm === 'true' ? '--yes' : `--confirm ${confirm}`];
  return message.includes(parameter) ? message.replace(parameter, flag) : `${message}; confirm with ${flag}`;
}
