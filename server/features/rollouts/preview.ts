/** What a rollout would cover if it started now, and whether that is enough for its plan. */
import { commandFor } from '../../../lib/contract/change-requests.ts';
import { MAX_UNAVAILABLE_DEFAULT } from '../../../lib/contract/instances.ts';
import type { Plan } from '../../../lib/contract/rollouts.ts';
import { type RolloutCoverage, type RolloutPreview, SERVICES_LISTED_MAX } from '../../../lib/contract/schemas/rollouts.ts';
import { type Sentence, sentence } from '../../../lib/contract/sentence.ts';
import { countOf } from '../../../lib/kernel/count-of.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import type { RequestRow } from '../../state/types.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import { approvalsFor } from '../change-requests/read.ts';
import { WaitError, waitText } from '../change-requests/waits.ts';
import { isDown, unavailableInstances } from './conditions.ts';
import type { Census } from './instances.ts';
import { isNew } from './new-namespaces.ts';
import { type ConnectedInstance, type Minimum, nameAndMore, processCount, unmetMinimums } from './observation.ts';
import type { RolloutServices } from './runtime.ts';
import { toPlan } from './status.ts';

const isUnchecked = ({ checked }: ConnectedInstance): boolean => checked !== true;

/** The plan with which a rollout starts. Its `maxUnavailable` marks it as one that counts per service. */
export function withServices(plan: Plan): Plan {
  return { ...plan, maxUnavailable: plan.maxUnavailable ?? MAX_UNAVAILABLE_DEFAULT };
}

/** How the policy lets a request be published without a rollout, as the end of a sentence. */
function alternativeOf({ rules }: RolloutServices, request: RequestRow): Sentence | string {
  const { namespace, number, iteration, keys, plan, rollout, publishMode } = request;
  const command = commandFor('requests publish', { namespace, number, iteration });
  // That command keeps the plan of a request.
  const hasPlan = (plan ?? rollout) !== undefined || publishMode === 'gradual';
  if (rules.rollout(namespace, keys).requiredBy === null)
    return sentence`. To publish without a rollout, ${hasPlan ? 'write the values again, and omit --rollout' : sentence`omit --rollout, or for an open request run "${command}"`}`;
  if (!rules.review(namespace, keys).emergency) return '';
  return sentence`. To publish without a rollout, an administrator can write with --emergency REASON, or for an open request run "${commandFor('requests publish', { namespace, number, iteration }, '--emergency REASON')}"`;
}

/** @throws WaitError `no-instances` or `health-check-required` */
export function requireInstances(
  services: RolloutServices,
  { principal }: Call,
  request: RequestRow,
  { minInstances = 1, requireHealthCheck }: Plan,
  { connected, minimums }: { readonly connected: readonly ConnectedInstance[]; readonly minimums: readonly Minimum[] },
): void {
  const { namespace } = request;
  const alternative = alternativeOf(services, request);
  const lacking = { cause: 'no-instances', namespace, number: minInstances } as const;
  if (connected.length === 0)
    throw new WaitError(
      'no-instances',
      sentence`no instance of ${namespace} is connected: a rollout needs a program under run or render, or a client that subscribes with apply. If the published values keep them from starting, start them with --fallback${alternative}`,
      lacking,
    );
  if (processCount(connected) < minInstances)
    throw new WaitError(
      'no-instances',
      sentence`the plan requires ${countOf(minInstances, 'instance')} of ${namespace}, and only ${processCount(connected)} connected: start more${alternative}`,
      lacking,
    );
  const [unmet] = unmetMinimums(minimums, connected);
  if (unmet !== undefined) {
    const wait = { cause: 'no-instances', namespace: unmet.consumer, number: unmet.instances } as const;
    const detail = sentence`a consumer's policy requires ${waitText(principal, namespace, wait)}: start them${alternative}`;
    throw new WaitError('no-instances', detail, wait);
  }
  const unchecked = requireHealthCheck === true ? connected.filter(isUnchecked) : [];
  if (unchecked.length > 0)
    throw new WaitError(
      'health-check-required',
      `the plan requires health checks, and ${nameAndMore(unchecked[0]?.name, unchecked.length)} connected without one: give run or render a probe or --health-command, and subscribe the option healthy`,
      { cause: 'health-check-required', namespace, number: null },
    );
}

function coverageOf({ connected, disconnected, consulReaders, missing }: Census): RolloutCoverage {
  const online = groupBy(connected, ({ service }) => service);
  const offline = groupBy(disconnected, ({ service }) => service);
  const names = [...new Set([...online.keys(), ...offline.keys()])].toSorted();
  return {
    services: names.slice(0, SERVICES_LISTED_MAX).map((name) => ({
      name,
      instances: online.get(name)?.length ?? 0,
      withoutHealthCheck: online.get(name)?.filter(isUnchecked).length ?? 0,
      disconnected: offline.get(name)?.length ?? 0,
    })),
    serviceCount: names.length,
    withoutHealthCheck: processCount(connected.filter(isUnchecked)),
    disconnected: processCount(disconnected),
    down: unavailableInstances(connected.filter(isDown).flatMap(({ condition }) => condition ?? [])).slice(0, SERVICES_LISTED_MAX),
    consulReaders,
    missing: [...missing],
  };
}

export async function previewRollout(services: RolloutServices, call: Call, namespace: string): Promise<ReadResult<RolloutPreview>> {
  await approvalsFor(services, call, namespace);
  const { plan, requiredBy } = services.rules.rollout(namespace);
  const read = await services.reads.scan(
    namespace,
    { type: 'rollout', namespace, number: null, known: null },
    withRestricted(call, 'unchecked'),
  );
  const census = await services.instances.census(call, { namespace, id: null });
  const row = read.data?.rollout ?? null;
  const latest =
    row === null ? null : { id: row.head.id, number: row.number, state: row.head.state, keys: row.changes.map(({ key }) => key) };
  return {
    ...read,
    data: {
      plan: toPlan(withServices(plan)),
      required: requiredBy !== null,
      isNew: (await isNew(services, call, namespace, census)) || undefined,
      instances: processCount(census.connected),
      otherReaders: census.otherReaders,
      coverage: coverageOf(census),
      latest,
    },
  };
}
