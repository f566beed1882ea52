/** Finds the limits under which a switch falls, from the policies and rollouts as this node has applied them. */
import { SERVICES_LEVEL } from '../../../../lib/contract/command-levels.ts';
import { MAX_UNAVAILABLE_DEFAULT, type MaxUnavailable } from '../../../../lib/contract/instances.ts';
import { isAvailability } from '../../../../lib/contract/restarts.ts';
import { type Plan, planMs } from '../../../../lib/contract/rollouts.ts';
import type { NamespaceSwitch } from '../../../../lib/contract/schemas/restarts.ts';
import type { Services } from '../../../services/context.ts';
import { CLUSTER_GROUP } from '../../../services/routing/placement.ts';
import type { Hold } from '../../../state/types.ts';
import type { Selections } from '../selections.ts';
import { type SwitchRequest, type Claim, NO_LIMIT } from './messages.ts';

type ClaimDependencies = Pick<Services, 'engine' | 'rules'> & { readonly selections: Selections };

interface Claimant {
  readonly status: SwitchRequest['status'];
  /** Whether a hold of that kind stops its request. An immediate rollback overrides that of a rollback, but not that of a write. */
  readonly isHeld: (kind: Hold['kind']) => boolean;
  /** See `WAS_HELD_HEADER`. */
  readonly wasHeld: boolean;
}

/** The limit of direct writes to some keys; without keys, to any. */
export function writeLimit({ rules }: Pick<Services, 'rules'>, namespace: string, keys: readonly string[] = []): MaxUnavailable | null {
  return rules.pacing(namespace, keys.length > 0 ? keys : ['', ...rules.folders(namespace)]);
}

/** The plan that paces a rollout and its rollback; null if none does. @param id after the publication, the number of its request */
async function pacingPlanOf(
  { rules, selections }: ClaimDependencies,
  namespace: string,
  id: string,
  mayForce: () => boolean,
): Promise<Plan | null> {
  const { head, number } = (await selections.current(namespace))?.rollout ?? {};
  // This node may lag, or the next rollout may have started.
  if (head === undefined || (head.id !== id && String(number) !== id))
    return { maxUnavailable: MAX_UNAVAILABLE_DEFAULT, ...rules.rollout(namespace).plan };
  return head.immediate === true && mayForce() ? null : head.plan;
}

async function claimOf(
  dependencies: ClaimDependencies,
  { namespace, keys, candidate, leaves }: NamespaceSwitch,
  { isHeld, wasHeld }: Claimant,
): Promise<readonly Claim[]> {
  const rolloutClaims = async (id: string, kind: Claim['kind']): Promise<readonly Claim[]> => {
    const plan = await pacingPlanOf(dependencies, namespace, id, () => kind === 'rollback' && !isHeld('write'));
    return plan?.maxUnavailable === undefined ? [] : [{ namespace, kind, max: plan.maxUnavailable, timeoutMs: planMs(plan.timeout) }];
  };
  if (candidate !== undefined) return rolloutClaims(candidate, 'candidate');
  const rollback = leaves === undefined ? null : await rolloutClaims(leaves, 'rollback');
  const max = keys === undefined ? null : writeLimit(dependencies, namespace, keys);
  // An immediate rollback does not wait for a write that comes with it, unless that is the fix or the release of a hold.
  if (max === null || (rollback?.length === 0 && (!wasHeld || isHeld('rollback')))) return rollback ?? [];
  const timeoutMs = planMs(dependencies.rules.rollout(namespace, keys).plan.timeout);
  return [{ namespace, kind: 'write', max, timeoutMs }];
}

/** Empty if the switch is not paced. No switch is paced while a node before 0.3.0 could be the coordinator. */
export async function claimsOf(
  dependencies: ClaimDependencies,
  named: readonly NamespaceSwitch[],
  claimant: Claimant,
): Promise<readonly Claim[]> {
  if (dependencies.engine.view(CLUSTER_GROUP).level < SERVICES_LEVEL) return [];
  // A return that has been held back uncovers a write, which may be that of a source.
  const returns = claimant.wasHeld && !claimant.isHeld('rollback') ? named.filter(({ leaves }) => leaves !== undefined) : [];
  const byName = new Map(named.map((part) => [part.namespace, part]));
  for (const namespace of returns.flatMap((part) => [part.namespace, ...dependencies.rules.sources(part.namespace)]))
    byName.set(namespace, { namespace, keys: [], ...byName.get(namespace) });
  const parts = [...byName.values()];
  // An instance that is down counts under every limit, also those of its sources, and needs none of its own.
  const layers = new Set([...byName.keys(), ...parts.flatMap(({ namespace }) => dependencies.rules.sources(namespace))]);
  const unlimited = [...layers].map((namespace): Claim => ({ namespace, kind: 'unchanged', max: NO_LIMIT, timeoutMs: 0 }));
  if (isAvailability(claimant.status)) return unlimited;
  const claims = await Promise.all(parts.map(async (part) => claimOf(dependencies, part, claimant)));
  const [first] = claims.flat();
  if (first === undefined) return claimant.status === 'healthy' ? unlimited : [];
  return unlimited.map((one, at) => claims[at]?.[0] ?? (at < parts.length ? { ...first, namespace: one.namespace, kind: one.kind } : one));
}

/** What a client up to 0.5.0 changes. It names an inherited key in the consumer too, and none of a candidate's keys. */
export async function assumedRevisions(
  { rules, selections }: ClaimDependencies,
  parts: readonly NamespaceSwitch[],
): Promise<SwitchRequest['assumed']> {
  const all = parts.map(async ({ namespace, keys, candidate, leaves }) => {
    const rollout = (candidate ?? leaves) === undefined ? null : (await selections.current(namespace))?.rollout;
    const keysOf = (id?: string): string[] => (rollout?.head.id === id ? (rollout?.changes.map(({ key }) => key) ?? []) : []);
    const inherited = new Set(parts.flatMap((part) => (rules.sources(namespace).includes(part.namespace) ? (part.keys ?? []) : [])));
    const written = keys?.length === 0 ? [''] : (keys ?? []).filter((key) => !inherited.has(key));
    return [
      ...[...new Set([...written, ...keysOf(leaves)])].map((key) => ({ namespace, key, revision: 'latest' as const })),
      ...keysOf(candidate).map((key) => ({ namespace, key, revision: 'candidate' as const })),
    ];
  });
  return (await Promise.all(all)).flat();
}
