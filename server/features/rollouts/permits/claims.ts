/**
 * Finds the `maxUnavailable` limits that apply to an instance's switch to other values, from the policies and rollouts on this node. A
 * claim is the limit in one namespace. A switch without claims is not paced: it needs no permit.
 *
 * In the examples, the instance reads `shop`, which inherits from `base`.
 */
import { MAX_UNAVAILABLE_DEFAULT, type MaxUnavailable } from '../../../../lib/contract/instances.ts';
import { isAvailability } from '../../../../lib/contract/restarts.ts';
import { planMs } from '../../../../lib/contract/rollouts.ts';
import type { NamespaceSwitch } from '../../../../lib/contract/schemas/restarts.ts';
import type { Services } from '../../../services/context.ts';
import type { Selections } from '../selections.ts';
import { type SwitchRequest, type Claim, NO_LIMIT } from './messages.ts';

type ClaimDependencies = Pick<Services, 'rules'> & { readonly selections: Selections };

/** The limit for direct writes to `keys`, or to any key if none is given; null if no policy paces them. */
function writeLimit({ rules }: Pick<Services, 'rules'>, namespace: string, keys: readonly string[]): MaxUnavailable | null {
  return rules.pacing(namespace, keys.length > 0 ? keys : ['', ...rules.folders(namespace)]);
}

/**
 * The claim for taking a rollout's candidate, or for its rollback; null if that is not paced, like an immediate rollback, or one that an emergency write has followed. The limit is
 * from the rollout's plan, or from the policy if this node does not know the rollout.
 */
async function rolloutClaim(
  { rules, selections }: ClaimDependencies,
  { namespace, id, kind }: Pick<Claim, 'namespace' | 'kind'> & { readonly id: string },
  layers: readonly string[],
): Promise<Claim | null> {
  const head = await selections.headOf(namespace, id);
  const { maxUnavailable: max, timeout } = head?.plan ?? { maxUnavailable: MAX_UNAVAILABLE_DEFAULT, ...rules.rollout(namespace).plan };
  const isImmediate =
    kind === 'rollback' && head !== undefined && (head.immediate === true || (await selections.hasEmergencySince(namespace, head, layers)));
  return max === undefined || isImmediate ? null : { namespace, kind, max, timeoutMs: planMs(timeout) };
}

/**
 * The claim for what changes in one namespace; null if that is not paced. If a switch combines several changes, a new candidate sets the
 * limit, then a paced write, then a rollback. Example: a rollback that arrives together with a paced write has the write's limit.
 */
async function namespaceClaim(
  dependencies: ClaimDependencies,
  { namespace, keys, candidate, leaves }: NamespaceSwitch,
  layers: readonly string[],
): Promise<Claim | null> {
  const rollback = leaves === undefined ? null : await rolloutClaim(dependencies, { namespace, id: leaves, kind: 'rollback' }, layers);
  // Nothing that arrives with an unpaced rollback delays it. Example: rollout A is rolled back immediately, and B starts. The instance
  // leaves A at once, without waiting for its turn in B.
  const isRollbackUnpaced = leaves !== undefined && rollback === null;
  if (candidate !== undefined && !isRollbackUnpaced)
    return rolloutClaim(dependencies, { namespace, id: candidate, kind: 'candidate' }, layers);
  const max = keys === undefined ? null : writeLimit(dependencies, namespace, keys);
  if (max === null || isRollbackUnpaced) return rollback;
  const timeoutMs = planMs(dependencies.rules.rollout(namespace, keys).plan.timeout);
  return { namespace, kind: 'write', max, timeoutMs };
}

/** A claim that never makes the instance wait, but counts it as unavailable for the others. */
function unlimitedClaim(namespace: string): Claim {
  return { namespace, kind: 'unchanged', max: NO_LIMIT, timeoutMs: 0 };
}

/** Returns one claim for each namespace of the request and each of their sources, or none if the switch is not paced. */
export async function claimsOf(
  dependencies: ClaimDependencies,
  switches: readonly NamespaceSwitch[],
  status: SwitchRequest['status'],
): Promise<readonly Claim[]> {
  const namespaces = new Set(switches.map(({ namespace }) => namespace));
  const sources = [...new Set([...namespaces].flatMap((one) => dependencies.rules.sources(one)))].filter((one) => !namespaces.has(one));
  const layers = [...namespaces, ...sources];
  // A report of availability asks for nothing, but counts everywhere. Example: an unready instance uses up the limits of `shop` and `base`.
  const unlimited = layers.map(unlimitedClaim);
  if (isAvailability(status)) return unlimited;
  const results = await Promise.all(
    switches.map(async (one) => ({ namespace: one.namespace, claim: await namespaceClaim(dependencies, one, layers) })),
  );
  const firstClaim = results.flatMap(({ claim }) => claim ?? [])[0];
  if (firstClaim === undefined) return status === 'healthy' ? unlimited : [];
  // A namespace without a claim of its own takes the first limit. Example: an instance that also reads `flags` restarts for `shop`, and is
  // unavailable in `flags` too, under the limit of `shop`. In `base`, which the request does not name, it only counts.
  const claims = results.map(({ namespace, claim }): Claim => claim ?? { ...firstClaim, namespace, kind: 'unchanged' });
  return [...claims, ...sources.map(unlimitedClaim)];
}
