/**
 * Finds out whether the instances of a rollback have returned. No single node knows that: each sees its own streams and waiting instances,
 * and the coordinator of permits sees who switches. None of it is stored, so it is asked anew each time.
 */
import { SILENT_MS } from '../../../lib/contract/rollouts.ts';
import type { Services } from '../../services/context.ts';
import { systemCall } from '../../services/routing/group-client.ts';
import { nodeCaller } from '../../services/routing/node-call.ts';
import type { RolloutServices } from './runtime.ts';

/** Method of the relayed request. It is no HTTP method, so only nodes can send it. */
export const RETURNS_METHOD = 'RETURNS';
const RELAY_MS = 1000;
/** Time that an instance has from the withdrawal of its candidate to its request for a permit. */
const REACTION_MS = 2000;

type Rollback = Parameters<Services['isReturning']>[0];

export interface NodeReturns {
  /** Whether this node knows of an instance that has yet to return. */
  readonly isPending: boolean;
  /** The processes whose streams on this node have had the candidate. */
  readonly offered: readonly string[];
  /** The processes that restart. They may have no permit, as in an immediate rollback. Only a coordinator that knows all sends them. */
  readonly restarting?: readonly string[] | undefined;
}

export function localReturns({ offerWatch, restarts, sources }: RolloutServices, { namespace, id }: Rollback): NodeReturns {
  const offers = offerWatch.lastOffers(namespace).filter((one) => (one.id ?? id) === id);
  const { coordinator } = restarts.job;
  const conditions = coordinator?.conditions((one) => one === namespace) ?? [];
  const restarting = conditions.filter(({ state }) => state === 'switching' || state === 'unready').map(({ process }) => process);
  return {
    isPending:
      offers.some(({ withdrawnMs }) => sources.monotonicMs() < withdrawnMs + REACTION_MS) ||
      restarts.agent.waiting.some(({ returning }) => returning.includes(namespace)) ||
      conditions.some(({ kind }) => kind === 'rollback'),
    offered: offers.flatMap(({ process }) => process ?? []),
    restarting: coordinator?.isInGrace === false ? restarting : undefined,
  };
}

/**
 * @param parts null for a node that has not responded. Its instances have `SILENT_MS` to move to another
 * @param ageMs time since the rollback
 */
export function hasReturned(parts: readonly (NodeReturns | null)[], ageMs: number): boolean {
  const known = parts.filter((part) => part !== null);
  if (known.length < parts.length && ageMs < SILENT_MS) return false;
  if (known.some(({ isPending }) => isPending) || known.every(({ restarting }) => restarting === undefined)) return false;
  const offered = new Set(known.flatMap((part) => part.offered));
  return !known.some(({ restarting = [] }) => restarting.some((process) => offered.has(process)));
}

export async function isReturning(services: RolloutServices, stopping: AbortSignal, rollback: Rollback): Promise<boolean> {
  const { engine, sources } = services;
  const callNode = nodeCaller(engine, systemCall(stopping));
  const others = engine.members().flatMap(({ node }) => (node === engine.nodeId ? [] : node));
  const local = localReturns(services, rollback);
  if (local.isPending) return true;
  const parts = await Promise.all(others.map(async (node) => callNode<NodeReturns>(node, RETURNS_METHOD, rollback, RELAY_MS)));
  return !hasReturned([local, ...parts], sources.wallMs() - rollback.timeMs);
}
