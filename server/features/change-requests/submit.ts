/** Proposes a command on a change request, and turns its result into a response. */
import type { RequestReceipt } from '../../../lib/contract/schemas/change-requests.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import { cliCommand, commandsField } from '../../../lib/contract/sentence.ts';
import type { Right } from '../../auth/principal.ts';
import type { Participant, PublishBody, Step, StepBody } from '../../state/types.ts';
import { refusalOf } from '../../services/write/refusals.ts';
import { writeCommand } from '../../services/write/write-command.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import type { WriteCall, WriteResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { type RequestName, outOfDateError } from './errors.ts';
import { systemCall } from '../../services/routing/group-client.ts';

export type SubmitResult = Promise<WriteResult<RequestReceipt>>;

/** Steps that are accepted even when storage is full. */
const STOPPING_STEPS: ReadonlySet<Step['kind']> = new Set([
  'close',
  'supersede',
  'cancel-auto-publish',
  'rollout-wait',
  'rollout-control',
  'rollout-preempt',
  'rollout-report',
]);

/** A call that the driving node makes in the name of `actor`, whose permission and confirmation were checked earlier. */
export function driverCall(stopping: AbortSignal, actor: Participant | null, confirmed: string): WriteCall {
  const call = systemCall(stopping);
  return {
    ...call,
    // An editor cannot reveal, so errors that are recorded in the request describe no restricted value.
    principal:
      actor === null
        ? call.principal
        : { ...call.principal, keyId: actor.id, name: actor.name, isImpersonated: true, grants: [{ role: 'editor', scope: null }] },
    lagHandling: { action: 'wait', written: null },
    write: { idempotencyKey: null, resource: 'auto-publish', bodyHash: '', forward: 'always', clock: null, confirmed },
  };
}

export function stepBody({ namespace, number }: RequestName, iteration: number, step: Step): StepBody {
  return { type: 'step-change', namespace, number, iteration, after: null, step };
}

/** The validation step fills in the approvals. */
export function publishBody(
  { settings }: Services,
  { namespace, number }: RequestName,
  iteration: number,
  emergency: string | null,
): PublishBody {
  return {
    type: 'publish-change',
    namespace,
    number,
    iteration,
    after: null,
    approvals: [],
    emergency,
    createNamespace: !settings.strictNamespaces,
  };
}

/** Whether a command proposes only deletions, or is about a request that does. Such a request can be published while storage is full. */
async function onlyDeletes({ reads }: Services, call: WriteCall, body: StepBody | PublishBody): Promise<boolean> {
  const step = body.type === 'step-change' ? body.step : null;
  if (step?.kind === 'comment') return false;
  if (step !== null && 'changes' in step && step.changes.length > 0)
    return step.changes.every(({ op }) => op === 'delete' || op === 'drop');
  const { namespace, number, iteration } = body;
  const query = { type: 'changeRequest', namespace, number, detail: 'changes' } as const;
  const { data } = await reads.scan(namespace, query, withRestricted(linearizable(call), 'unchecked'));
  return data?.iteration === iteration && data.changes.every(({ op }) => op === 'delete');
}

/** @param right what the caller must still have if the rules change meanwhile */
export async function submit(services: Services, call: WriteCall, body: StepBody | PublishBody, right: Right): SubmitResult {
  const { namespace } = body;
  const frees = body.type === 'step-change' && STOPPING_STEPS.has(body.step.kind);
  const written = await writeCommand(services, call, { namespace, body, frees, right }).catch(async (error: unknown) => {
    const isFull = error instanceof ServiceError && error.code === 'storage-full';
    if (frees || !isFull || !(await onlyDeletes(services, call, body))) throw error;
    return writeCommand(services, call, { namespace, body, frees: true, right });
  });
  const { data } = written;
  if (data.kind === 'refused') throw await refusalOf(services, call, written, data, { namespace, keys: [] });
  if (data.kind === 'request-refused') {
    if (data.keys !== undefined) throw outOfDateError(data.keys, { decidedAt: written });
    // The result is stored, and has the number of the other request only in its text. So this is the command without that number.
    const commands = data.code === 'key-queued' ? [cliCommand(`rollout rollback ${body.namespace}`)] : [];
    throw new ServiceError(data.code, data.detail, commandsField(commands), { decidedAt: written });
  }
  if (data.kind !== 'request') throw new TypeError(`${body.type} resulted in ${data.kind}`);
  const { number, iteration, state, publishedAt, ended } = data;
  const { group, ...position } = (body.type === 'publish-change' ? publishedAt : null) ?? { group: written.group, ...written.position };
  return {
    ...written,
    group,
    position,
    data: { namespace, number, iteration, state, version: formatVersion(group, position), ended: ended && [...ended] },
  };
}
