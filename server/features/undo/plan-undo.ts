/**
 * Plans every undo: that of the console, of the CLI, and of a change request. The plan is then written like any other change. Each entry
 * of the target is as it was already, or has a step that is ready, or is listed as kept.
 */
import { withoutRequestNumber } from '../../../lib/contract/text-v06.ts';
import type { KeptEntry, UndoPlan, UndoRequest, UndoTarget } from '../../../lib/contract/schemas/undo.ts';
import { commandsField, textOf } from '../../../lib/contract/sentence.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { requireNamespace, requireRight } from '../../services/guards.ts';
import { mergeReadFacts } from '../../services/lists/fan-out.ts';
import { withMinVersion } from '../../services/lists/read-layer.ts';
import { pastRestrictions } from '../../services/rules/past-restrictions.ts';
import { openRequests, requestsOfRestore, requestsOfRevert, requestsOfRollback, withOverwritten, withPreempted } from './open-requests.ts';
import { Past } from './past.ts';
import { type Goal, type Planner, type Step, type WaitingCheck, entryId } from './planner.ts';
import { protectConsumers } from './protect-consumers.ts';
import { type RestoreTarget, restoreGoals, restorePoint, summarizeRestore } from './restore-goals.ts';
import { type RevertTarget, findReverted, pathsOf, requireKeysInChange, revertGoals, writesEntries } from './revert-goals.ts';
import { withSkippedBakes } from './skips-bake.ts';
import { planSteps } from './steps.ts';
import { findUnpublished, planStops } from './unpublished.ts';

interface Actions extends Pick<UndoPlan, 'restore' | 'message' | 'origin' | 'stops'> {
  readonly steps: readonly Step[];
  readonly requests: UndoRequest[];
}
type Plan = Actions & Pick<UndoPlan, 'obstacles' | 'kept' | 'notes' | 'commands'>;

/** The other reasons follow from what the caller has asked for, or from an obstacle. */
function isObstacle(entry: KeptEntry): entry is KeptEntry & UndoPlan['obstacles'][number] {
  return entry.reason !== 'requested' && entry.reason !== 'outside' && entry.reason !== 'linked';
}

async function stepsFor(planner: Planner, goals: readonly Goal[], requests: readonly UndoRequest[]): Promise<readonly Step[]> {
  const steps = await planSteps(planner, goals);
  const added = await protectConsumers(planner, steps, planner.endsRequests ? requests : []);
  return withSkippedBakes(planner, [...steps.filter((step) => step.state !== 'ready' || !planner.kept.has(entryId(step))), ...added]);
}

async function planRevert(planner: Planner, target: RevertTarget): Promise<Actions> {
  // Requests are read first, so that one which is published meanwhile is not missing from both reads.
  const open = await openRequests(planner, pathsOf(target));
  const reverted = await findReverted(planner, target);
  const { events } = reverted;
  const requests = await requestsOfRevert(planner, target, reverted, open);
  const unpublished = await findUnpublished(planner, target, reverted, requests);
  const goals = await revertGoals(planner, target, [...events, ...unpublished.events]);
  await requireKeysInChange(planner, reverted, goals);
  const steps = await stepsFor(planner, goals, requests);
  const origin = events[0] === undefined ? null : { author: events[0].actor, time: events[0].time };
  const write = events.find(writesEntries);
  // A publication appends the number of its request, which means another request in the other namespaces of the change.
  const message = typeof write?.message === 'string' ? withoutRequestNumber(write.message, write.request) : write?.message;
  const stops = await planStops(planner, unpublished, steps);
  const described = withPreempted(planner, withOverwritten(planner, requests, open, steps), open, steps);
  return { steps, requests: described, ...(stops.length > 0 && { stops }), origin, message };
}

async function planRestore(planner: Planner, target: RestoreTarget): Promise<Actions> {
  requireNamespace(planner.call.principal, 'read', target.namespace);
  const open = await openRequests(planner, [target.namespace]);
  const requests = await requestsOfRestore(planner, target, open);
  const point = await restorePoint(planner, target);
  const steps = await stepsFor(planner, await restoreGoals(planner, target, point), requests);
  return {
    steps,
    requests: withPreempted(planner, requests, open, steps),
    restore: await summarizeRestore(planner, target.namespace, point, steps),
  };
}

async function planActions(planner: Planner, target: UndoTarget): Promise<Actions> {
  if ('rollouts' in target) return { steps: [], requests: await requestsOfRollback(planner, target.rollouts, target.request) };
  return 'to' in target ? planRestore(planner, target) : planRevert(planner, target);
}

/** Reads linearizably, because a lagging replica would report as undone what is not. The steps may hold restricted values. */
export async function planUndo(
  services: Services,
  caller: Call,
  target: UndoTarget,
  waitingCheck: WaitingCheck,
): Promise<ReadResult<Plan>> {
  const call: Call = { ...caller, consistency: { ...caller.consistency, mode: 'linearizable' } };
  requireRight(call.principal, 'read');
  const cluster = await services.reads.readCluster({ type: 'guard' }, call);
  services.rules.hasReached(cluster.data);
  services.map.refresh();
  const past = new Past(services, call);
  past.reads.set(cluster.group, cluster);
  const planner: Planner = {
    services,
    call,
    past,
    wasRestricted: pastRestrictions(services, withMinVersion(call, cluster)).wasRestricted,
    isWaiting: waitingCheck(services),
    // The API defines that `keep` asks for both, even if it is empty.
    omitsForbidden: target.keep !== undefined,
    endsRequests: target.keep !== undefined,
    keep: target.keep ?? [],
    keys: target.keys,
    returnsSecrets: !('to' in target) || target.keys !== undefined,
    kept: new Map(),
    writtenOutside: new Map(),
    notes: new Set(),
  };
  const actions = await planActions(planner, target);
  const kept = [...planner.kept.values()];
  return {
    ...mergeReadFacts([...past.reads.values()]),
    data: {
      ...actions,
      kept,
      obstacles: kept.filter(isObstacle),
      notes: [...new Set([...planner.notes].map(textOf))],
      ...commandsField([...planner.notes]),
    },
  };
}
