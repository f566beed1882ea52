/** Turns refusals of the state machine into the problems that callers get. */
import { stopText } from '../../../lib/contract/stops.ts';
import type { Entry } from '../../../lib/contract/model.ts';
import { unreachable } from '../../../lib/kernel/assert.ts';
import type { Call, WriteCall } from '../call.ts';
import type { Services } from '../context.ts';
import { type ProblemExtras, ServiceError, asServiceError } from '../errors.ts';
import { stateToEntry } from '../rows.ts';
import { type RefusedResult, type AppliedWrite, writeCommand, type CommandInput } from './write-command.ts';
import { withRestricted } from '../reveal-permission.ts';

/** Names in a command, for the texts of its problems. */
export interface Subject {
  readonly namespace: string;
  /** Keys of the operations, in their order. */
  readonly keys: readonly string[];
}

const CURRENT_WAIT_MS = 1_000;

export const otherDescriptionText = (key: string): string => `${key} has another description`;

const namespaceConflictText = (namespace: string, exists: boolean): string =>
  exists ? `${namespace} exists, and does not meet the condition` : `there is no namespace ${namespace}`;

const ordinalOf = (refusal: RefusedResult): number => ('operation' in refusal ? (refusal.operation ?? 0) : 0);

/** Writes a command without a list of operations. A refusal is thrown as its problem. */
export async function writeOrThrow(services: Services, call: WriteCall, input: CommandInput, deadlineMs?: number): Promise<AppliedWrite> {
  const written = await writeCommand(services, call, input, deadlineMs);
  if (written.data.kind !== 'refused') return written;
  const keys = input.body.type === 'restore' ? [input.body.key] : [];
  throw await refusalOf(services, call, written, written.data, { namespace: input.namespace ?? '', keys });
}

/** The problem for a refusal. A version conflict comes with the entry as it was when the command was applied. */
export async function refusalOf(
  services: Services,
  call: WriteCall,
  written: AppliedWrite,
  refusal: RefusedResult,
  subject: Subject,
): Promise<ServiceError> {
  const ordinal = ordinalOf(refusal);
  const key = subject.keys[ordinal] ?? '';
  const batch: ProblemExtras = subject.keys.length > 1 ? { operation: ordinal } : {};
  const error = (code: ServiceError['code'], detail: string, extras: ProblemExtras = {}): ServiceError =>
    new ServiceError(code, detail, { ...batch, ...extras }, { decidedAt: written });
  switch (refusal.code) {
    case 'version-conflict': {
      const current = await currentEntry(services, call, written, refusal, subject.namespace);
      const detail = current === null ? `${key} does not exist` : `${key} is at version ${current.version}`;
      return error('version-conflict', detail, { current });
    }
    case 'description-conflict':
      return error('version-conflict', otherDescriptionText(key));
    case 'namespace-conflict':
      return error('version-conflict', namespaceConflictText(subject.namespace, refusal.exists));
    case 'idempotency-key-reused':
      return error('idempotency-key-reused', 'this Idempotency-Key was used with another body: use a new key for another request');
    case 'namespace-not-found':
      return error('namespace-not-found', `there is no namespace ${subject.namespace}`);
    case 'namespace-not-empty':
      if (services.rules.review(subject.namespace, ['', ...services.rules.folders(subject.namespace)]).review.length === 0)
        return error(
          'rollout-required',
          `${subject.namespace} requires a staged rollout, so it can be deleted only when it is empty: roll out the deletion of its entries first`,
        );
      return error(
        'review-required',
        `${subject.namespace} requires review, so it can be deleted only when it is empty: delete its entries with a change request first`,
      );
    case 'entry-not-found':
      return error('entry-not-found', `there is no entry ${key} in ${subject.namespace}`);
    case 'revision-not-found':
      return error('revision-not-found', `${key} has no such revision with a value that is kept`);
    case 'revision-purged':
      return error('revision-purged', `the value of that revision of ${key} was purged`);
    case 'key-not-found':
      return error('key-not-found', 'there is no such API key, or it has already been revoked');
    case 'key-exists':
      return error('key-exists', 'such an API key already exists');
    case 'last-admin-key':
      return error('last-admin-key', 'nobody could administer the cluster without it: create another admin key first');
    case 'person-not-found':
      return error('person-not-found', 'there is no such user');
    case 'user-exists':
      return error('user-exists', 'this username is taken: choose another, or reset that user for a new invitation');
    case 'too-many-people':
      return error(
        'too-many-people',
        'the cluster keeps 1000 local users, and 10000 users in all; those who have not signed in for 400 days are dropped to make room',
      );
    case 'rules-changed':
      return error('rules-changed', 'the rules for this cluster keep changing: try again', { retryAfterMs: 100 });
    case 'type-changed':
      return error('too-busy', `the type of ${key} keeps changing: try again`, { retryAfterMs: 100 });
    case 'stops-uncompared':
      // Only a node of 0.10.0 proposes below the floor. This node relays to one if it has no replica of the group.
      return error('too-busy', 'the group of this namespace has not followed the upgrade yet: try again', { retryAfterMs: 100 });
    case 'value-stopped': {
      const { cause, actor: name, number } = refusal.stop;
      return error('value-stopped', stopText([key], { cause, by: { name }, request: number || undefined }));
    }
    default:
      return unreachable(refusal);
  }
}

/** The conflicting entry. Its value is left out if this replica does not reach that version in time. */
async function currentEntry(
  services: Services,
  call: WriteCall,
  written: AppliedWrite,
  refusal: Extract<RefusedResult, { code: 'version-conflict' }>,
  namespace: string,
): Promise<Entry | null> {
  const { reads, sources } = services;
  const { current } = refusal;
  if (current === null) return null;
  const { group } = written;
  const entry = stateToEntry(group, namespace, current);
  const maxWaitMs = Math.max(0, Math.min(CURRENT_WAIT_MS, written.deadlineMs - sources.monotonicMs()));
  const { term, index } = current.position;
  const token = [{ history: null, group: current.group ?? group, term: BigInt(term), index: BigInt(index) }];
  const callAtVersion: Call = { ...call, consistency: { token, mode: 'read-your-writes', maxWaitMs, onTimeout: 'fail', node: null } };
  const query = { type: 'revision', namespace, key: current.key, revision: current.revision } as const;
  const read = await reads.read(namespace, query, withRestricted(callAtVersion, 'omit')).catch((error: unknown) => {
    if (asServiceError(error) !== null) return null;
    throw error;
  });
  if (read?.data?.restricted === true) return { ...entry, restricted: true };
  return read === null || read.data === null || read.data.value === null ? entry : { ...entry, value: read.data.value };
}
