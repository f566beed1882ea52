/** Errors of services: problems with codes of the closed list, and signals that another node has to respond. */
import { UNKNOWN_OUTCOME } from '../../lib/contract/problem-types.ts';
import type { Problem, ProblemDetailError } from '../../lib/contract/schemas/problem.ts';
import type { ProblemCode } from '../../lib/contract/problems.ts';
import type { ConsistencyMode, LogPosition } from '../../lib/contract/model.ts';
import { type Sentence, commandsField, sentence, textOf } from '../../lib/contract/sentence.ts';
import { EncryptionError } from '../libraries/encryption/envelope.ts';
import { ScanBusyError } from '../engine/types.ts';

/** Fields that a code adds to the problem body. */
export type ProblemExtras = Partial<
  Pick<
    Problem,
    | 'groups'
    | 'current'
    | 'operation'
    | 'idempotencyKey'
    | 'reason'
    | 'partial'
    | 'recorded'
    | 'history'
    | 'version'
    | 'oldest'
    | 'leader'
    | 'node'
    | 'retryAfterMs'
    | 'failing'
    | 'group'
    | 'epoch'
    | 'move'
    | 'policy'
    | 'confirm'
    | 'deletions'
    | 'refusals'
    | 'link'
    | 'commands'
  >
> & { readonly errors?: ProblemDetailError[] | undefined };

/** The state that an error was decided from, for the version headers of the response. */
export interface DecidedAt {
  readonly group: string;
  readonly position: LogPosition;
  /** Whether this is the stored response to an earlier request with the same idempotency key. */
  readonly replayed?: boolean | undefined;
  /** The caller's idempotency key, if the log has stored the result under it. */
  readonly recordedUnder?: string | null | undefined;
}

/** State of one group that a response was read from. */
export interface GroupFacts {
  readonly group: string;
  readonly applied: LogPosition;
  readonly waitedMs: number;
  /** Member of `X-Confman-Replica` for the replica that answered; undefined if it is this node's. */
  readonly replica?: string | undefined;
}

/** State, mode and wait of a read. */
export interface ReadFacts extends GroupFacts {
  readonly mode: ConsistencyMode;
  /** States of the other groups that the read covered. */
  readonly also?: readonly GroupFacts[] | undefined;
  /** Whether the result covers a restricted value, so that no cache may store the response. */
  readonly restricted?: boolean | undefined;
}

/** An operating error with its code. `detail` is written for the caller and never contains a secret, a path or a stack. */
export class ServiceError extends Error {
  override readonly name = 'ServiceError';
  readonly code: ProblemCode;
  readonly extras: ProblemExtras;
  readonly decidedAt: DecidedAt | null;
  /** The read that found the error, for the version headers of the response. */
  readonly read: ReadFacts | null;
  constructor(
    code: ProblemCode,
    detail: Sentence | string,
    extras: ProblemExtras = {},
    options: { readonly decidedAt?: DecidedAt | undefined; readonly read?: ReadFacts | undefined; readonly cause?: unknown } = {},
  ) {
    super(textOf(detail), options.cause === undefined ? undefined : { cause: options.cause });
    this.code = code;
    this.extras = { ...extras, ...commandsField([detail]) };
    this.decidedAt = options.decidedAt ?? null;
    this.read = options.read ?? null;
  }

  /** The same error, with a longer detail. */
  followedBy(more: Sentence): ServiceError {
    const { code, message, extras, decidedAt, read } = this;
    const detail = sentence`${{ text: message, commands: extras.commands ?? [] }}${more}`;
    return new ServiceError(code, detail, extras, { decidedAt: decidedAt ?? undefined, read: read ?? undefined });
  }
}

/** The problem that an error stands for, if it is one of a service or of the keyring; null for any other. */
export function asServiceError(error: unknown): ServiceError | null {
  if (error instanceof EncryptionError)
    return new ServiceError(error.code, error.message, error.code === 'encryption-key-missing' ? { retryAfterMs: 250 } : {}, {
      cause: error,
    });
  if (error instanceof ScanBusyError) return new ServiceError('too-many-waiters', error.message, { retryAfterMs: 250 }, { cause: error });
  return error instanceof ServiceError ? error : null;
}

/** The problem for the field of a request's body at the JSON pointer `pointer`. */
export function invalidField(pointer: string, detail: string): ServiceError {
  return new ServiceError('invalid-body', detail, { errors: [{ pointer, detail }] });
}

export function noLeader(why = 'no leader was found in time'): ServiceError {
  return new ServiceError('no-leader', `${why}; the change was certainly not proposed`, { leader: null, retryAfterMs: 500 });
}

export function writeOutcomeUnknown(reason: string, advice: string, extras: ProblemExtras): ServiceError {
  const detail = `${reason}: ${advice}${extras.partial === true ? '' : `; the change ${UNKNOWN_OUTCOME}`}`;
  return new ServiceError('write-outcome-unknown', detail, { retryAfterMs: 250, ...extras, reason });
}

/** Sends the caller to the leader's public address (307). */
export class LeaderRedirect extends Error {
  override readonly name = 'LeaderRedirect';
  readonly node: string;
  readonly url: string;
  constructor(leader: { readonly node: string; readonly url: string }) {
    super(`ask ${leader.node} at ${leader.url}`);
    this.node = leader.node;
    this.url = leader.url;
  }
}

/** Has this node relay the whole request to the leader. `instead` is the response if that fails. */
export class LeaderForward extends Error {
  override readonly name = 'LeaderForward';
  readonly node: string;
  readonly url: string;
  readonly instead: ServiceError;
  constructor(leader: { readonly node: string; readonly url: string }, instead: ServiceError) {
    super(`let ${leader.node} answer`);
    this.node = leader.node;
    this.url = leader.url;
    this.instead = instead;
  }
}

/** The client has disconnected, so no response is sent. */
export class ClientGone extends Error {
  override readonly name = 'ClientGone';
  constructor() {
    super('the client is gone');
  }
}

/** The group does not own the namespace. Routing catches this and resolves the placement again; it never leaves the services. */
export class GroupMoved extends Error {
  override readonly name = 'GroupMoved';
  readonly group: string;
  constructor(group: string) {
    super(`${group} does not keep the namespace`);
    this.group = group;
  }
}
