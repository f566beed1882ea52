/** Proposes commands and reports their outcome. */
import { hash } from 'node:crypto';
import { must, unreachable } from '../../../lib/kernel/assert.ts';
import { type ClockValue, compareClock, formatClock } from '../../clock/hlc.ts';
import type { ProposedCommand, ProposeOptions, ProposeOutcome } from '../../engine/types.ts';
import type { Applied, CommandBody, CommandResult, Precondition } from '../../state/types.ts';
import type { Call, WriteCall, WriteResult } from '../call.ts';
import type { Services } from '../context.ts';
import { type DecidedAt, LeaderRedirect, ServiceError, noLeader, writeOutcomeUnknown } from '../errors.ts';
import { failFast } from '../routing/fail-fast.ts';
import { markProposed } from '../routing/lag.ts';
import { CLUSTER_GROUP, type RequestPlacement } from '../routing/placement.ts';
import { stoppingError } from '../routing/read-errors.ts';
import { clusterWriteEpoch } from '../reauthorize.ts';
import { dropIfAbandoned } from './abandoned.ts';
import type { WriteToCheck } from './stages.ts';
import { changeIdOf } from './change-id.ts';
import type { Sentence } from '../../../lib/contract/sentence.ts';

const GENERATED_KEY_BYTES = 10;
const RETRY_MS = 15;
/** Idempotency key that this node has made: it begins with the time, milliseconds in hexadecimal. */
const GENERATED_KEY = /^auto-([0-9a-f]{12})-/;

export type AcceptedResult = Exclude<CommandResult, { kind: 'refused' }>;
export type RefusedResult = Extract<CommandResult, { kind: 'refused' }>;

/** Result of a command that was applied, whether the state machine accepted or refused it. */
export interface AppliedWrite extends WriteResult<AcceptedResult | RefusedResult>, Pick<DecidedAt, 'recordedUnder'> {
  readonly deadlineMs: number;
}

export interface CommandInput extends Pick<WriteToCheck, 'right' | 'pointerTo'> {
  /** Namespace that the command changes; null for what belongs to the whole cluster. */
  readonly namespace: string | null;
  readonly body: CommandBody;
  /** Whether the command frees space or is needed for that, like the sign-in of an approver. It is accepted when storage is nearly full. */
  readonly frees: boolean;
  /**
   * Without a namespace: runs before each attempt, once its epoch is fixed. What it finds holds for the command, if a change of that begins
   * a new epoch.
   */
  readonly check?: (() => Promise<void>) | undefined;
}

/** Deadline of a write on the monotonic clock, milliseconds. */
export function writeDeadline(services: Services, call: WriteCall): number {
  const waitMs = call.consistency.maxWaitMs ?? services.settings.writeDeadlineMs;
  if (waitMs === 0)
    throw new ServiceError('invalid-parameter', 'X-Confman-Max-Wait is 0s: a write has to wait for a quorum, so allow more, at most 30s');
  return services.sources.monotonicMs() + waitMs;
}

/**
 * Proposes a command on behalf of a caller and returns the state machine's result.
 *
 * @throws ServiceError if there is no result, with what is known of the command's outcome
 */
export async function writeCommand(
  services: Services,
  call: WriteCall,
  input: CommandInput,
  deadlineMs = writeDeadline(services, call),
): Promise<AppliedWrite> {
  const { checkWrite, lag, placements, rules, sources, waits } = services;
  const { checkReplay, encryptBody, encryptIdempotency } = services.encryption;
  const { namespace, frees, right, pointerTo } = input;
  const idempotencyKey = call.write.idempotencyKey ?? generateIdempotencyKey(sources);
  const actor = { keyId: call.principal.keyId, name: call.principal.name };
  const idempotency = { scope: idempotencyScope(call, idempotencyKey), request: call.write.bodyHash };
  const callerClock = call.write.clock;
  for (let attempt = 1; ; attempt += 1) {
    const { epoch, body } =
      namespace === null
        ? await checkClusterWrite(services, call, input)
        : await checkWrite(services, call, { namespace, body: input.body, right, pointerTo, attempt });
    const placement = await placementOfWrite(services, namespace, call, deadlineMs);
    const { group } = placement;
    const encryptionKeyId = namespace === null ? null : rules.encryptionKeyId;
    const command: ProposedCommand = {
      actor,
      requestId: call.requestId,
      epoch,
      change: changeIdOf(call),
      idempotency: encryptionKeyId === null ? idempotency : encryptIdempotency(services, encryptionKeyId, idempotency),
      body: relativeToGroup(group, encryptionKeyId === null ? body : await encryptBody(services, call, encryptionKeyId, body)),
    };
    const timeoutMs = Math.max(1, deadlineMs - sources.monotonicMs());
    const options = { timeoutMs, forward: call.write.forward, frees, after: callerClock };
    const outcome = await propose(services, placement, command, options, call, deadlineMs);
    if (outcome.kind === 'key-changed') {
      await lag.forwardIfBehind(call, outcome.epoch);
      await rules.waitForEpoch(outcome.epoch, { deadlineMs, signal: call.disconnectSignal() });
      continue;
    }
    if (outcome.kind !== 'applied') throw proposalErrorOf(outcome, idempotencyKey);
    const written = toAppliedWrite(group, checkReplay(services, idempotency, outcome.applied), callerClock, deadlineMs);
    const { data } = written;
    // The rules have changed since the command was validated. A change of the rules themselves is retried by `changeDocument`.
    if (data.kind === 'refused' && data.code === 'rules-changed' && body.type !== 'put-document') {
      await lag.forwardIfBehind(call, data.epoch);
      await rules.waitForEpoch(data.epoch, { deadlineMs, signal: call.disconnectSignal() });
      // The group enforces this epoch already, but this node does not know yet that commands may carry one.
      if (data.epoch <= epoch) await waits.pause(RETRY_MS, deadlineMs, call.disconnectSignal());
      continue;
    }
    // The group does not own the namespace and has done nothing: the same command goes to its next owner.
    if (namespace !== null && data.kind === 'moved') {
      await placements.waitForMove(namespace, { group }, call, deadlineMs);
      continue;
    }
    const refusal = data.kind === 'refused' ? data.code : null;
    const isRetried = refusal === 'rules-changed' || refusal === 'type-changed';
    if (!isRetried) markProposed(call, data.kind.endsWith('refused') ? null : { idempotencyKey });
    // An engine may send a command twice. If this node generated the idempotency key, that is no replay for the caller.
    const replayed = written.replayed && call.write.idempotencyKey !== null;
    const isRecorded = !isRetried && refusal !== 'idempotency-key-reused';
    const recordedUnder = isRecorded ? call.write.idempotencyKey : null;
    return { ...written, replayed, recordedUnder, warnings: await warningsOf(services, call, namespace, data) };
  }
}

async function checkClusterWrite(
  services: Services,
  call: Call,
  { body, check }: CommandInput,
): Promise<{ readonly epoch: number; readonly body: CommandBody }> {
  const epoch = clusterWriteEpoch(services, call);
  await check?.();
  return { epoch, body };
}

/** The write is committed, so a failure to find its warnings must not fail it. */
async function warningsOf(services: Services, call: Call, namespace: string | null, result: CommandResult): Promise<readonly Sentence[]> {
  const changes = result.kind === 'written' ? result.changes.filter(({ op }) => op === 'put' || op === 'delete') : [];
  if (namespace === null || changes.length === 0) return [];
  const keys = changes.map((change) => (change.op === 'delete' ? change.key : change.entry.key));
  return services.writeWarnings({ namespace, keys, scope: call.principal.scope }).catch(() => []);
}

/** Finds the placement of a write. A null namespace means data of the whole cluster. */
export async function placementOfWrite(
  { placements }: Pick<Services, 'placements'>,
  namespace: string | null,
  call: Call,
  deadlineMs: number,
): Promise<RequestPlacement> {
  const { token } = call.consistency;
  if (namespace !== null) return placements.find(namespace, token, call, deadlineMs);
  await placements.waitForGroups(token, call, deadlineMs);
  return placements.ofGroup(CLUSTER_GROUP, token);
}

/** Proposes a command to a group, through another node if this one has no replica of it. */
async function propose(
  services: Services,
  placement: RequestPlacement,
  command: ProposedCommand,
  options: ProposeOptions,
  call: Call,
  deadlineMs: number,
): Promise<ProposeOutcome> {
  const { remote } = services;
  if (remote.isHere(placement.group)) return proposeHere(services, placement, command, options, call, deadlineMs);
  await dropIfAbandoned(call);
  return remote.propose(placement, command, options, call);
}

/** Proposes a command to a group that this node has a replica of, once the versions that the call demands are committed. */
export async function proposeHere(
  { engine, replicas, waits }: Pick<Services, 'engine' | 'replicas' | 'waits'>,
  placement: RequestPlacement,
  command: ProposedCommand,
  options: ProposeOptions,
  call: Call,
  deadlineMs: number,
): Promise<ProposeOutcome> {
  failFast(engine.view(placement.group), 'leader', call, () => noLeader('no leader was found'));
  await replicas.waitBeforeWrite(placement, call, deadlineMs);
  await dropIfAbandoned(call);
  const timeoutMs = Math.max(1, waits.remainingMs(deadlineMs));
  return engine.propose(placement.group, command, { isBatched: call.isAbandoned !== undefined, ...options, timeoutMs });
}

/** The command as `group` expects it: preconditions name a version's group only if it is another one. */
function relativeToGroup(group: string, body: CommandBody): CommandBody {
  switch (body.type) {
    case 'write':
      if (body.operations.every(({ ifMatch }) => ifMatch?.group !== group)) return body;
      return { ...body, operations: body.operations.map((operation) => withoutOwnGroup(group, operation)) };
    case 'restore':
      return withoutOwnGroup(group, body);
    default:
      return body;
  }
}

function withoutOwnGroup<P extends Precondition>(group: string, operation: P): P {
  const { ifMatch } = operation;
  if (ifMatch === undefined || ifMatch.group !== group) return operation;
  return { ...operation, ifMatch: { term: ifMatch.term, index: ifMatch.index } };
}

function generateIdempotencyKey({ wallMs, randomBytes }: Services['sources']): string {
  const time = Math.max(0, Math.trunc(wallMs())).toString(16).padStart(12, '0');
  return `auto-${time}-${Buffer.from(randomBytes(GENERATED_KEY_BYTES)).toString('hex')}`;
}

/**
 * Scope in which an idempotency key is unique: one API key, method and path. The scope of a key that carries a time begins with that time,
 * so that neighbours in time are neighbours in the index of every replica, and one transaction touches a page or two instead of one per
 * write.
 */
function idempotencyScope(call: WriteCall, idempotencyKey: string): string {
  const digest = hash('sha256', JSON.stringify([call.principal.keyId, call.write.resource, idempotencyKey]), 'hex');
  const time = GENERATED_KEY.exec(idempotencyKey)?.[1] ?? '';
  return `${time}${digest.slice(time.length)}`;
}

/** The result of an applied command. If its stamp is not after the caller's clock value, some node has ignored that value. */
function toAppliedWrite(group: string, applied: Applied, callerClock: ClockValue | null, deadlineMs: number): AppliedWrite {
  const data = must(applied.result, 'a proposed command has a result');
  const clock = applied.stamp === null ? null : formatClock(applied.stamp, applied.stamp.node);
  const clockIgnored = callerClock !== null && applied.stamp !== null && compareClock(applied.stamp, callerClock) <= 0;
  const { resultPosition: position, replayed, change } = applied;
  return { data, group: applied.resultGroup ?? group, position, replayed, clock, clockIgnored, change, deadlineMs };
}

function proposalErrorOf(outcome: Exclude<ProposeOutcome, { kind: 'applied' | 'key-changed' }>, idempotencyKey: string): Error {
  switch (outcome.kind) {
    case 'no-leader':
      return new ServiceError('no-leader', 'no leader was found in time; the write was certainly not proposed', {
        leader: null,
        retryAfterMs: 500,
      });
    case 'not-leader':
      if (outcome.leader !== null) return new LeaderRedirect(outcome.leader);
      return new ServiceError('no-leader', 'this node is not the leader and knows of none; the write was not proposed', {
        leader: null,
        retryAfterMs: 500,
      });
    case 'unknown':
      return writeOutcomeUnknown(
        UNKNOWN_REASONS[outcome.reason],
        'repeat the request with the Idempotency-Key in this problem to learn what became of it, or to have it done',
        // The retry waits for the next leader at the node, which knows first when there is one.
        outcome.reason === 'connection-lost' ? { idempotencyKey, retryAfterMs: 0 } : { idempotencyKey },
      );
    case 'refused':
      return outcome.byStore === true ? storeRefusalError(outcome.code === 'storage-full') : nodeRefusalError(outcome.code);
  }
}

const UNKNOWN_REASONS = {
  'leadership-lost': 'leadership changed before the write was confirmed',
  'connection-lost': 'the connection to the leader was cut before it answered',
  deadline: 'the write was not confirmed in time',
  stopping: 'a node stopped before the write was confirmed',
} as const;

function storeRefusalError(isFull: boolean): ServiceError {
  return isFull
    ? new ServiceError('storage-full', 'the log store is full: all writes fail, deletes included, until it has space again')
    : new ServiceError('node-not-ready', 'the log store refused the write; the cluster status has the cause', { retryAfterMs: 1000 });
}

function nodeRefusalError(code: Extract<ProposeOutcome, { kind: 'refused' }>['code']): ServiceError {
  switch (code) {
    case 'storage-full':
      return new ServiceError('storage-full', 'storage is nearly full: reads and deletes go on, other writes do not');
    case 'too-busy':
      return new ServiceError('too-busy', 'too many writes are under way; this one was not proposed', { retryAfterMs: 250 });
    case 'too-large':
      return new ServiceError('body-too-large', 'the command is larger than the log accepts');
    case 'stopping':
      return stoppingError();
    case 'not-ready':
      return new ServiceError('node-not-ready', 'the node that was to propose the write is not ready; it was not proposed', {
        retryAfterMs: 500,
      });
    default:
      return unreachable(code);
  }
}
