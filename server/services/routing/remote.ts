/** Reads and proposes in groups that this node has no replica of, through a node that has one. `remote-handler.ts` is the other side. */
import type { ClusterStatus } from '../../../lib/contract/cluster.ts';
import { PROBLEMS, type ProblemCode } from '../../../lib/contract/problems.ts';
import { DEFAULT_GROUP, formatToken } from '../../../lib/contract/token.ts';
import { encodePrincipal, type Principal, isJob } from '../../auth/principal.ts';
import type { MonotonicMs } from '../../clock/clock.ts';
import type { Engine, ProposedCommand, ProposeOptions, ProposeOutcome, RelayRequest } from '../../engine/types.ts';
import type { QueryResult, Query, QueryName } from '../../state/types.ts';
import type { Call, ReadResult } from '../call.ts';
import { GroupMoved, LeaderRedirect, ServiceError } from '../errors.ts';
import type { RequestPlacement } from './placement.ts';
import { maxWaitOf } from './replica-reads.ts';
import type { ShardMap } from './shard-map.ts';

/** Method that marks a relayed request as addressed to a replica instead of the API. */
export const GROUP_METHOD = 'GROUP';

const SLACK_MS = 2_000;
/** How long a cluster status is used to choose the node that is asked. */
const STATUS_MS = 1_000;

/** A request to another node's replica, as JSON. */
export interface RemoteRequest {
  readonly target: Pick<RequestPlacement, 'group' | 'namespace' | 'appliedMin'>;
  readonly requestId: string;
  readonly consistency: Omit<Call['consistency'], 'token'> & { readonly token: string };
  readonly query?: Query | undefined;
  readonly propose?: { readonly command: ProposedCommand; readonly options: Omit<ProposeOptions, 'signal'> } | undefined;
}

export type RemoteResponse =
  | { readonly kind: 'read'; readonly read: ReadResult<unknown> }
  | { readonly kind: 'proposed'; readonly outcome: ProposeOutcome }
  | { readonly kind: 'moved' }
  | { readonly kind: 'not-here' }
  | { readonly kind: 'redirect'; readonly leader: { readonly node: string; readonly url: string } }
  | {
      readonly kind: 'problem';
      readonly code: ProblemCode;
      readonly detail: string;
      readonly extras: ServiceError['extras'];
      readonly isStaleRefusal?: boolean;
    };

export class RemoteGroups {
  readonly #engine: Engine;
  readonly #map: ShardMap;
  readonly #monotonicMs: () => MonotonicMs;
  #status: { readonly of: ClusterStatus; readonly atMs: number } | null = null;

  constructor(engine: Engine, map: ShardMap, monotonicMs: () => MonotonicMs) {
    this.#engine = engine;
    this.#map = map;
    this.#monotonicMs = monotonicMs;
  }

  /**
   * Whether this node has a replica of the group in service. For `default` it is always true, because its replica must not be replaced by
   * another node's.
   */
  isHere(group: string): boolean {
    return group === DEFAULT_GROUP || this.#engine.view(group).condition === 'ok';
  }

  /** Lower bound of a group's commit index that is known without asking anybody; 0 if nothing is known. */
  knownCommitIndex(group: string): number {
    const { condition, commitIndex } = this.#engine.view(group);
    if (condition === 'ok') return commitIndex;
    // Refreshes the status for later calls, without waiting for it.
    void this.#clusterStatus().catch(() => null);
    return Math.max(commitIndex, this.#status?.of.groups.find(({ id }) => id === group)?.commitIndex ?? 0);
  }

  /**
   * Reads a group through another node, under the rules of the call.
   *
   * @throws GroupMoved, or the problem that the other node had
   */
  async read<N extends QueryName>(placement: RequestPlacement, query: Query<N>, call: Call): Promise<ReadResult<QueryResult<N>>> {
    const { consistency } = call;
    // Unexplained versions need a linearizable read: a quorum tells whether the group still keeps the namespace.
    const remoteCall: Call =
      placement.unexplained.length === 0
        ? call
        : { ...call, consistency: { ...consistency, mode: 'linearizable', maxWaitMs: Math.max(1, maxWaitOf(call)) } };
    const response = await this.#send(placement, remoteCall, { query: query as Query }, maxWaitOf(call) + SLACK_MS);
    if (response?.kind === 'read') return response.read as ReadResult<QueryResult<N>>;
    throw response === null ? this.#unreachableError(placement.group) : failureOf(response, placement.group);
  }

  /** Proposes through another node. The outcome is as certain as that of a proposal made here. */
  async propose(
    placement: RequestPlacement,
    command: ProposedCommand,
    { signal: _signal, ...options }: ProposeOptions,
    call: Call,
  ): Promise<ProposeOutcome> {
    const response = await this.#send(placement, call, { propose: { command, options } }, options.timeoutMs + SLACK_MS);
    if (response?.kind === 'proposed') return response.outcome;
    if (response === null) return { kind: 'unknown', reason: 'connection-lost' };
    throw failureOf(response, placement.group);
  }

  /** Tries one node after the other until a replica in service does not refuse as stale. Null if a request was sent and timed out. */
  async #send(
    placement: RequestPlacement,
    call: Call,
    payload: Pick<RemoteRequest, 'query' | 'propose'>,
    timeoutMs: number,
  ): Promise<RemoteResponse | null> {
    const { group, namespace, appliedMin } = placement;
    const consistency = { ...call.consistency, token: formatToken(call.consistency.token) };
    const remoteRequest: RemoteRequest = { target: { group, namespace, appliedMin }, requestId: call.requestId, consistency, ...payload };
    const request: RelayRequest = {
      method: GROUP_METHOD,
      url: '/',
      headers: {},
      body: Buffer.from(JSON.stringify(remoteRequest)),
      principal: encodePrincipal(withAuthenticatedIndex(this.#engine, call.principal)),
    };
    let refusal: RemoteResponse | null = null;
    for (const node of await this.#candidates(group, payload.propose !== undefined || call.consistency.mode === 'linearizable')) {
      const outcome = await this.#engine.relay(node, request, { timeoutMs, signal: call.disconnectSignal() });
      if (outcome.kind === 'timeout') return null;
      if (outcome.kind !== 'answered') continue;
      const response = JSON.parse(Buffer.from(outcome.answer.body).toString('utf8')) as RemoteResponse;
      if (response.kind === 'problem' && response.isStaleRefusal === true) refusal = response;
      else if (response.kind !== 'not-here') return response;
    }
    if (refusal !== null) return refusal;
    throw this.#unreachableError(group);
  }

  /** Nodes that should have a replica of the group: live ones first, among those read replicas last, and the leader first or last. */
  async #candidates(group: string, leaderFirst: boolean): Promise<readonly string[]> {
    const status = await this.#clusterStatus();
    const row = this.#map.registry.groups.find(({ id }) => id === group);
    const leader = status.groups.find(({ id }) => id === group)?.leader ?? null;
    const nodes = row?.members ?? this.#engine.members().map(({ node }) => node);
    const rank = (node: string): number => {
      const { state, readReplica = false } = status.nodes.find(({ id }) => id === node) ?? {};
      return (state === 'live' ? 0 : 4) + (readReplica ? 2 : 0) + ((node === leader) === leaderFirst ? 0 : 1);
    };
    return nodes.filter((node) => node !== this.#engine.nodeId).toSorted((a, b) => rank(a) - rank(b));
  }

  async #clusterStatus(): Promise<ClusterStatus> {
    const nowMs = this.#monotonicMs();
    if (this.#status === null || nowMs - this.#status.atMs > STATUS_MS) this.#status = { of: await this.#engine.status(), atMs: nowMs };
    return this.#status.of;
  }

  #unreachableError(group: string): ServiceError {
    const { nodeId } = this.#engine;
    return new ServiceError('group-unreachable', `${nodeId} has no replica of the group ${group} in service, and could not reach one`, {
      group,
      node: nodeId,
      retryAfterMs: 250,
    });
  }
}

/** A principal for another node, which authenticates it again if it has applied at least as much. */
export function withAuthenticatedIndex(engine: Pick<Engine, 'view'>, principal: Principal): Principal {
  if (isJob(principal)) return principal;
  return { ...principal, authenticatedIndex: Math.max(principal.authenticatedIndex ?? 0, engine.view(DEFAULT_GROUP).appliedIndex) };
}

function failureOf(response: RemoteResponse, group: string): Error {
  if (response.kind === 'moved') return new GroupMoved(group);
  if (response.kind === 'redirect') return new LeaderRedirect(response.leader);
  if (response.kind === 'problem' && response.code in PROBLEMS) return new ServiceError(response.code, response.detail, response.extras);
  return new TypeError(`a relayed question was answered with ${response.kind}`);
}
