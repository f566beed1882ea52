/**
 * Handles requests of other nodes to the replicas of this one (`remote.ts` sends them). The requesting node has authenticated the caller
 * and checked its rights, but may not know of a revocation yet.
 */
import { parseToken } from '../../../lib/contract/token.ts';
import { decodePrincipal } from '../../auth/principal.ts';
import type { RelayResponse, RelayRequest } from '../../engine/types.ts';
import { stalenessErrorOf } from './staleness.ts';
import type { Call } from '../call.ts';
import type { Services } from '../context.ts';
import { GroupMoved, LeaderRedirect, asServiceError } from '../errors.ts';
import { narrowedCaller } from '../reauthorize.ts';
import { StaleRefusal } from './fail-fast.ts';
import type { RequestPlacement } from './placement.ts';
import type { RemoteRequest, RemoteResponse } from './remote.ts';
import { proposeHere } from '../write/write-command.ts';

/**
 * Handles one relayed request.
 *
 * @param describeReplica returns the member of `X-Confman-Replica` for a group of this node
 */
export async function handleRemote(
  services: Services,
  { body, principal }: Pick<RelayRequest, 'body' | 'principal'>,
  describeReplica: (group: string, waitedMs: number, readIndex: number) => string,
): Promise<RelayResponse> {
  const request = JSON.parse(Buffer.from(body ?? new Uint8Array()).toString('utf8')) as RemoteRequest;
  const response = await respond(services, request, principal, describeReplica);
  return { status: 200, headers: {}, body: Buffer.from(JSON.stringify(response)) };
}

async function respond(
  services: Services,
  { target, requestId, consistency, query, propose }: RemoteRequest,
  principal: string,
  describeReplica: (group: string, waitedMs: number, readIndex: number) => string,
): Promise<RemoteResponse> {
  const { engine, remote, replicas, staleMsMax } = services;
  if (!remote.isHere(target.group) || stalenessErrorOf(engine.view(target.group), staleMsMax) !== null) return { kind: 'not-here' };
  const token = parseToken(consistency.token).filter(({ index }) => index > 0n);
  const call: Call = {
    principal: decodePrincipal(principal),
    requestId,
    consistency: { ...consistency, token },
    disconnectSignal: () => new AbortController().signal,
    relayed: true,
  };
  try {
    if (query !== undefined) {
      const { rendered: _, ...read } = await replicas.scan(placementOf(services, target, call), query, call);
      // A caller who has lost only some permissions is checked by the requesting node, once that has the rules that this state has seen.
      narrowedCaller(services, call);
      return { kind: 'read', read: { ...read, replica: describeReplica(target.group, read.waitedMs, read.applied.index) } };
    }
    if (propose === undefined) throw new TypeError('neither a query nor a command was relayed');
    const deadlineMs = services.sources.monotonicMs() + propose.options.timeoutMs;
    const placement = placementOf(services, target, call);
    return { kind: 'proposed', outcome: await proposeHere(services, placement, propose.command, propose.options, call, deadlineMs) };
  } catch (error) {
    if (error instanceof GroupMoved) return { kind: 'moved' };
    if (error instanceof LeaderRedirect) return { kind: 'redirect', leader: { node: error.node, url: error.url } };
    const problem = asServiceError(error);
    if (problem === null) throw error;
    const { code, message: detail, extras } = problem;
    return { kind: 'problem', code, detail, extras, isStaleRefusal: error instanceof StaleRefusal };
  }
}

/**
 * The placement as the requesting node has found it, because its registry may be newer than the one here. It has already turned unexplained
 * versions into a linearizable read.
 */
function placementOf({ map }: Services, target: RemoteRequest['target'], { consistency }: Call): RequestPlacement {
  const { elements } = map.demand(target.group, target.namespace, consistency.mode === 'eventual' ? [] : consistency.token);
  return { ...target, elements, unexplained: [] };
}
