/** The stages of the write pipeline that features implement. They are required fields of `Services`, so no write can bypass them. */
import type { Right } from '../../auth/principal.ts';
import type { Applied, CommandBody, Scope } from '../../state/types.ts';
import type { Call, WriteCall } from '../call.ts';
import type { Services } from '../context.ts';
import type { RunCheck } from './check-runner.ts';
import type { Sentence } from '../../../lib/contract/sentence.ts';

/** Returns the JSON Pointer to the value of an operation in the request body. */
export type PointerTo = (operation: number) => string;

export interface WriteToCheck {
  readonly namespace: string;
  readonly body: CommandBody;
  /** Number of this attempt, from 1. */
  readonly attempt: number;
  /** Right that the caller needs, where it differs from the usual one of the command; `open` if the node itself acts. */
  readonly right?: Right | undefined;
  readonly pointerTo?: PointerTo | undefined;
  /** By default the first refusal is thrown. */
  readonly run?: RunCheck | undefined;
}

export interface CheckedWrite {
  /** Epoch of the rules by which the write was checked. */
  readonly epoch: number;
  /** The command to propose. */
  readonly body: CommandBody;
}

export interface Idempotency {
  readonly scope: string;
  readonly request: string;
}

export interface CommandEncryption {
  readonly encryptBody: (services: Services, call: Call, keyId: string, body: CommandBody) => Promise<CommandBody>;
  readonly encryptIdempotency: (services: Services, keyId: string, idempotency: Idempotency) => Idempotency;
  readonly checkReplay: (services: Services, idempotency: Idempotency, applied: Applied) => Applied;
}

export interface DirectWrite {
  readonly namespace: string;
  readonly keys: readonly string[];
  /** That of its author. */
  readonly scope: Scope;
}

export interface WriteStages {
  /** Checks a change of a namespace. @throws ServiceError that says why it is not allowed, and what would help */
  readonly checkWrite: (services: Services, call: WriteCall, write: WriteToCheck) => Promise<CheckedWrite>;
  /** Says what keeps a committed write from instances. */
  readonly writeWarnings: (write: DirectWrite) => Promise<readonly Sentence[]>;
  readonly encryption: CommandEncryption;
}
