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
import type { Hold } from '../../../state/types.ts';
import type { Selections } from '../selections.ts';
import { type SwitchRequest, type Claim, NO_LIMIT } from './messages.ts';

type ClaimDependencies = Pick<Services, 'rules'> & { readonly selections: Selections };

/** The instance that asks for a permit, or reports its state. */
interface Claimant {
  readonly status: SwitchRequest['status'];
  /** Whether a hold of that kind stops its request. An immediate rollback overrides the hold of a rollback, but not that of a write. */
  readonly isHeld: (kind: Hold['kind']) => boolean;
  /** Whether a hold has stopped it since its last switch. */
  readonly wasHeld: boolean;
  /** The revisions that it switches to. If one is from an emergency write, a rollback counts as immediate. */
  readonly revisions?: SwitchRequest['revisions'];
}

/** The limit for direct writes to `keys`, or to any key if none is given; null if no policy paces them. */
export function writeLimit({ rules }: Pick<Services, 'rules'>, namespace: string, keys: readonly string[] = []): MaxUnavailable | null {
  return rules.pacing(namespace, keys.length > 0 ? keys : ['', ...rules.folders(namespace)]);
}

/**
 * Whether the instance has been stopped by a hold, and no hold of a rollback applies now. Example: it was held at `pool=0`, and now asks
 * for the fix, `pool=10`.
 */
function followsHeldWrite({ wasHeld, isHeld }: Claimant): boolean {
  return wasHeld && !isHeld('rollback');
}

/**
 * The claim for taking a rollout's candidate, or for its rollback; null if that is not paced, like an immediate rollback. The limit is
 * from the rollout's plan, or from the policy if this node does not know the rollout.
 */
async function rolloutClaim(
  { rules, selections }: ClaimDependencies,
  { namespace, id, kind }: Pick<Claim, 'namespace' | 'kind'> & { readonly id: string },
  { isHeld, revisions = [] }: Claimant,
): Promise<Claim | null> {
  const head = await selections.headOf(namespace, id);
  const { maxUnavailable: max, timeout } = head?.plan ?? { maxUnavailable: MAX_UNAVAILABLE_DEFAULT, ...rules.rollout(namespace).plan };
  const isImmediate =
    kind === 'rollback' && !isHeld('write') && (head?.immediate === true || (await selections.bringsEmergency(revisions)));
  return max === undefined || isImmediate ? null : { namespace, kind, max, timeoutMs: planMs(timeout) };
}

/**
 * The claim for what changes in one namespace; null if that is not paced. If a switch combines several changes, a new candidate sets the
 * limit, then a paced write, then a rollback. Example: a rollback that arrives together with a paced write has the write's limit.
 */
async function namespaceClaim(
  dependencies: ClaimDependencies,
  { namespace, keys, candidate, leaves }: NamespaceSwitch,
  claimant: Claimant,
): Promise<Claim | null> {
  const rollback = leaves === undefined ? null : await rolloutClaim(dependencies, { namespace, id: leaves, kind: 'rollback' }, claimant);
  // Nothing that arrives with an unpaced rollback delays it. Example: rollout A is rolled back immediately, and B starts. The instance
  // leaves A at once, without waiting for its turn in B.
  const isRollbackUnpaced = leaves !== undefined && rollback === null;
  if (candidate !== undefined && !isRollbackUnpaced)
    return rolloutClaim(dependencies, { namespace, id: candidate, kind: 'candidate' }, claimant);
  const max = keys === undefined ? null : writeLimit(dependencies, namespace, keys);
  // The exception is a write after a hold. Example: `pool=10` is meant to fix `pool=0`. It may fail too, so instances take turns.
  if (max === null || (isRollbackUnpaced && !followsHeldWrite(claimant))) return rollback;
  const timeoutMs = planMs(dependencies.rules.rollout(namespace, keys).plan.timeout);
  return { namespace, kind: 'write', max, timeoutMs };
}

/**
 * Adds the writes that a rollback may bring after a hold, although the request does not name them. Example: the instance leaves a candidate
 * of `shop`, and so gets a value that was written to `base` meanwhile. Both namespaces get `keys: []`, which means any key, unless the
 * request names their keys.
 */
function withUnnamedWrites({ rules }: ClaimDependencies, requested: readonly NamespaceSwitch[]): readonly NamespaceSwitch[] {
  const switches = new Map(requested.map((one) => [one.namespace, one]));
  const rollbacks = requested.filter(({ leaves }) => leaves !== undefined);
  for (const namespace of rollbacks.flatMap((one) => [one.namespace, ...rules.sources(one.namespace)]))
    switches.set(namespace, { namespace, keys: [], ...switches.get(namespace) });
  return [...switches.values()];
}

/** A claim that never makes the instance wait, but counts it as unavailable for the others. */
function unlimitedClaim(namespace: string): Claim {
  return { namespace, kind: 'unchanged', max: NO_LIMIT, timeoutMs: 0 };
}

/** Returns one claim for each namespace of the request and each of their sources, or none if the switch is not paced. */
export async function claimsOf(
  dependencies: ClaimDependencies,
  requested: readonly NamespaceSwitch[],
  claimant: Claimant,
): Promise<readonly Claim[]> {
  const switches = followsHeldWrite(claimant) ? withUnnamedWrites(dependencies, requested) : requested;
  const namespaces = new Set(switches.map(({ namespace }) => namespace));
  const sources = [...new Set([...namespaces].flatMap((one) => dependencies.rules.sources(one)))].filter((one) => !namespaces.has(one));
  // A report of availability asks for nothing, but counts everywhere. Example: an unready instance uses up the limits of `shop` and `base`.
  const unlimited = [...namespaces, ...sources].map(unlimitedClaim);
  if (isAvailability(claimant.status)) return unlimited;
  const results = await Promise.all(
    switches.map(async (one) => ({ namespace: one.namespace, claim: await namespaceClaim(dependencies, one, claimant) })),
  );
  const firstClaim = results.flatMap(({ claim }) => claim ?? [])[0];
  if (firstClaim === undefined) return claimant.status === 'healthy' ? unlimited : [];
  // A namespace without a claim of its own takes the first limit. Example: an instance that also reads `flags` restarts for `shop`, and is
  // unavailable in `flags` too, under the limit of `shop`. In `base`, which the request does not name, it only counts.
  const claims = results.map(({ namespace, claim }): Claim => claim ?? { ...firstClaim, namespace, kind: 'unchanged' });
  return [...claims, ...sources.map(unlimitedClaim)];
}

/**
 * Derives the revisions of a switch whose request has none. A request names an inherited key twice: `pool` in `base` and in `shop` counts
 * for `base` only. It names no keys of a candidate, so those come from the rollout.
 */
export async function assumedRevisions(
  { rules, selections }: ClaimDependencies,
  switches: readonly NamespaceSwitch[],
): Promise<SwitchRequest['assumed']> {
  const perNamespace = switches.map(async ({ namespace, keys, candidate, leaves }) => {
    const rollout = (candidate ?? leaves) === undefined ? null : (await selections.current(namespace))?.rollout;
    const keysOf = (id?: string): string[] => (rollout?.head.id === id ? (rollout?.changes.map(({ key }) => key) ?? []) : []);
    const inherited = new Set(switches.flatMap((one) => (rules.sources(namespace).includes(one.namespace) ? (one.keys ?? []) : [])));
    const written = keys?.length === 0 ? [''] : (keys ?? []).filter((key) => !inherited.has(key));
    return [
      ...[...new Set([...written, ...keysOf(leaves)])].map((key) => ({ namespace, key, revision: 'latest' as const })),
      ...keysOf(candidate).map((key) => ({ namespace, key, revision: 'candidate' as const })),
    ];
  });
  return (await Promise.all(perNamespace)).flat();
}
