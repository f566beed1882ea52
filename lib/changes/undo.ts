/** What the CLI and the console do around the edits of an undo: get its plan, and end its requests. */
import type { ConfmanClient } from '../client/create-client.ts';
import { type ConfmanError, isConfmanError } from '../client/errors.ts';
import type { ReadOptions, WriteOptions } from '../client/types.ts';
import type { UndoPlan, UndoRequest, UndoStop, UndoTarget } from '../contract/schemas/undo.ts';
import { STOPPED_AT_ONCE_MAX } from '../contract/stops.ts';

/** Gets a sentence about what was done to a request. */
type Report = (text: string, request: UndoRequest) => unknown;

interface EndOptions extends WriteOptions {
  /** Whether all instances of a rollout return at once, instead of in batches. */
  readonly immediate?: boolean;
}

const LATEST = { consistency: 'linearizable' } as const;

/** A request that a stop ends is listed as one that continues, which is true for clients that record no stops. */
function withoutCarriers(plan: UndoPlan): UndoPlan {
  const ended = new Set(plan.stops?.flatMap(({ namespace, ends }) => ends.map((number) => `${namespace} ${number}`)));
  const isCarrier = (one: UndoRequest): boolean => !one.closes && !one.rollsBack && ended.has(`${one.namespace} ${one.number}`);
  return ended.size === 0 ? plan : { ...plan, requests: plan.requests?.filter((request) => !isCarrier(request)) };
}

/** Returns a plan with only the edits that the caller can write. */
export async function readUndoPlan(client: ConfmanClient, target: UndoTarget, options: ReadOptions): Promise<UndoPlan> {
  const { keep = [] } = target;
  return withoutCarriers((await client.planUndo({ ...target, keep }, options)).data);
}

export function endedRequests({ requests = [] }: UndoPlan): readonly UndoRequest[] {
  return requests.filter(({ rollsBack, closes }) => rollsBack || closes);
}

/** Whether an undo would do more than end some requests: write entries, or end other requests. */
export function undoesMoreThan(plan: UndoPlan, requests: readonly Pick<UndoRequest, 'namespace' | 'number'>[]): boolean {
  const isOther = ({ namespace, number }: UndoRequest): boolean =>
    !requests.some((one) => one.namespace === namespace && one.number === number);
  return plan.edits.length > 0 || endedRequests(plan).some(isOther) || (plan.stops ?? []).some(({ ends }) => ends.length > 0);
}

/** Whether an undo ends a running or waiting rollout. */
export function endsRollout({ rollsBack, closes, waiting }: UndoRequest): boolean {
  return rollsBack || (closes && waiting === true);
}

/** A waiting rollout may have started since the plan. Closing its request has then rolled it back. */
async function cancellationText({ changeRequests }: ConfmanClient, request: UndoRequest): Promise<string> {
  const rollout = await changeRequests.rollout(request, LATEST).catch(() => null);
  return rollout?.data.cause === 'closed' ? 'rolled back' : 'cancelled';
}

/** Rolls a request back and closes it, as the plan says, and reports each step that has succeeded. */
async function endRequest(
  client: ConfmanClient,
  request: UndoRequest,
  report: Report,
  { immediate: isUrgent, ...options }: EndOptions,
): Promise<void> {
  const { changeRequests } = client;
  const { namespace, number, iteration, rollout, rollsBack, closes } = request;
  const done: string[] = [];
  try {
    if (rollsBack && rollout !== null) {
      const immediate = isUrgent === true || undefined;
      await changeRequests
        .controlRollout(request, { id: rollout, action: 'rollback', immediate }, options)
        .catch(async (error: unknown) => {
          if (!isConfmanError(error, 'rollout-ended') || (await changeRequests.rollout(request, LATEST)).data.state !== 'rolled-back')
            throw error;
        });
      done.push(isUrgent === true ? 'rolled back for all instances at once' : 'rolled back');
    }
    if (!closes) return;
    await changeRequests.close(request, { iteration }, options).catch(async (error: unknown) => {
      if (!isConfmanError(error, 'request-state') || (await changeRequests.get(request, LATEST)).data.state !== 'closed') throw error;
    });
    done.push(...(request.waiting === true ? [await cancellationText(client, request)] : []), 'closed');
  } finally {
    if (done.length > 0) await report(`${namespace} #${number} is ${done.join(' and ')}.`, request);
  }
}

/**
 * Ends requests in the order of their plan. It is safe to repeat. A request that was published or edited since the plan does not stop the
 * others. Any other failure does, because a rollback could then start a rollout that is still waiting.
 *
 * @throws ConfmanError the first failure. The plan is then outdated
 */
export async function endRequests(
  client: ConfmanClient,
  requests: readonly UndoRequest[],
  report: Report,
  options: EndOptions = {},
): Promise<void> {
  let conflict: ConfmanError | undefined;
  for (const request of requests)
    await endRequest(client, request, report, options).catch((error: unknown) => {
      if (!isConfmanError(error) || error.status !== 409) throw error;
      conflict ??= error;
    });
  if (conflict !== undefined) throw conflict;
}

/** Records the stops of a plan, and reports each namespace. It is safe to repeat. */
export async function recordStops(
  client: ConfmanClient,
  stops: readonly UndoStop[],
  report: (text: string) => unknown,
  { immediate, ...options }: EndOptions = {},
): Promise<void> {
  for (const { namespace, values } of stops) {
    const own = new Set(values.flatMap((value) => ('request' in value ? value.request : [])));
    const ended: number[] = [];
    for (let at = 0; at < values.length; at += STOPPED_AT_ONCE_MAX) {
      const body = { values: values.slice(at, at + STOPPED_AT_ONCE_MAX), immediate };
      ended.push(...(await client.stops.record(namespace, body, options)).data.ended.filter((number) => !own.has(number)));
    }
    await report(`${namespace}: the change is stopped.${ended.map((number) => ` #${number} is ended.`).join('')}`);
  }
}

/** Gives a request the reason for which an undo has ended it. */
export async function commentOn(
  { changeRequests }: ConfmanClient,
  request: UndoRequest,
  reason: string,
  options: WriteOptions = {},
): Promise<void> {
  const text = reason.trim();
  if (text !== '') await changeRequests.comment(request, { iteration: request.iteration, text }, options);
}
