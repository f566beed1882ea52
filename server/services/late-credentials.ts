/**
 * Makes a new API key, session or access rule usable at once on a node that has not applied it: the node waits a moment, and then lets the
 * leader authenticate the caller. The leader gets the hash of a key, never its secret.
 *
 * Anybody can send an unknown API key, so few of them are checked at a time, and fewer from one address.
 */
import type { Claims } from '../auth/access-rules.ts';
import type { Authenticator, Credential, AuthResult } from '../auth/authenticate.ts';
import type { Grant } from '../auth/principal.ts';
import { sourceOf } from '../auth/sign-in-limit.ts';
import type { ConsistencyRequest } from '../consistency/request.ts';
import { historyOf } from '../consistency/token-check.ts';
import type { RelayResponse, RelayRequest } from '../engine/types.ts';
import type { Call } from './call.ts';
import { isWaitFutile } from './routing/fail-fast.ts';
import { CLUSTER_GROUP } from './routing/placement.ts';
import type { Routing } from './routing/routing.ts';
import { relayJson } from './routing/node-call.ts';

export const AUTHENTICATE_METHOD = 'AUTHENTICATE';
/** Names the method of a relayed request that is addressed to the node instead of the API. */
export const NODE_METHOD_HEADER = 'x-confman-node-method';

const WAITING_MAX = 64;
const WAITING_PER_SOURCE_MAX = 4;
const WAIT_MS_MAX = 5_000;
const LEADER_MS_MIN = 250;
const LEADER_MS_MAX = 1_000;

export interface LateRequest {
  readonly consistency: Pick<ConsistencyRequest, 'token' | 'maxWaitMs' | 'failsFast'>;
  readonly address: string;
  readonly disconnectSignal: () => AbortSignal;
}

/** Null if the request could not be authenticated by a newer state than before. */
type Outcome = Promise<AuthResult | null>;

interface Latest {
  readonly result: AuthResult | null;
  /** Whether the result comes from a state with everything that was committed when the request arrived. */
  readonly isConfirmed: boolean;
}

const UNCONFIRMED: AuthResult = {
  kind: 'late',
  detail: 'this node is stale, and cannot confirm the credential with the leader: retry, or use another node',
};

function deadlineOf({ maxWaitMs }: LateRequest['consistency']): number {
  return performance.now() + Math.min(maxWaitMs ?? WAIT_MS_MAX, WAIT_MS_MAX);
}

export class LateCredentials {
  readonly #routing: Pick<Routing, 'engine' | 'lag' | 'rules'>;
  readonly #authenticator: Authenticator;
  /** Number of unknown API keys that wait, by the source of their requests. */
  readonly #waitingBySource = new Map<string, number>();
  /** Outcomes of the waiting API keys by hash and timeout, which parallel requests of one client share. */
  readonly #outcomes = new Map<string, Promise<Latest>>();

  constructor(routing: Pick<Routing, 'engine' | 'lag' | 'rules'>, authenticator: Authenticator) {
    this.#routing = routing;
    this.#authenticator = authenticator;
  }

  /**
   * Authenticates a caller whom this node has refused, by the latest state: a node may be behind without knowing it.
   *
   * @param refusal the result by this node's state. Of a stale node, it is final only if the leader confirms it, or no later state can change it
   */
  async retry(credential: Credential, refusal: AuthResult, request: LateRequest): Promise<AuthResult> {
    const { engine } = this.#routing;
    if (engine.view(CLUSTER_GROUP).condition !== 'ok') return refusal;
    if (credential.kind === 'key' && this.#authenticator.isRevokedOrExpired(credential.hash)) return refusal;
    const latest = await (credential.kind === 'key'
      ? this.#authenticateKey(credential, request)
      : this.#authenticateLatest(credential, request.consistency, request.disconnectSignal()));
    const result = latest?.result ?? refusal;
    // A session that this node does not know yet is `late`, so an invalid one has ended.
    const isOpen = result.kind === 'no-access' || (result.kind === 'invalid' && credential.kind === 'key');
    const { stale, appliedIndex, commitIndex } = engine.view(CLUSTER_GROUP);
    return isOpen && latest?.isConfirmed !== true && (stale || (latest !== null && appliedIndex < commitIndex)) ? UNCONFIRMED : result;
  }

  #authenticateKey(credential: Extract<Credential, { kind: 'key' }>, request: LateRequest): Promise<Latest> | null {
    const id = `${credential.hash} ${this.#readIndexTimeoutMs(credential, request.consistency) < LEADER_MS_MAX ? 'short' : 'full'}`;
    const shared = this.#outcomes.get(id);
    if (shared !== undefined) return shared;
    const source = sourceOf(request.address);
    const waitingCount = this.#waitingBySource.get(source) ?? 0;
    if (this.#outcomes.size >= WAITING_MAX || waitingCount >= WAITING_PER_SOURCE_MAX) return null;
    this.#waitingBySource.set(source, waitingCount + 1);
    // Others may share the outcome, so it does not end when this client leaves.
    const outcome = this.#authenticateLatest(credential, request.consistency, new AbortController().signal).finally(() => {
      this.#outcomes.delete(id);
      const left = (this.#waitingBySource.get(source) ?? 1) - 1;
      if (left === 0) this.#waitingBySource.delete(source);
      else this.#waitingBySource.set(source, left);
    });
    this.#outcomes.set(id, outcome);
    return outcome;
  }

  /** Authenticates at the leader's read index, or without a quorum at the last index that this node knows to be committed. */
  async #authenticateLatest(credential: Credential, consistency: LateRequest['consistency'], signal: AbortSignal): Promise<Latest> {
    const { engine } = this.#routing;
    if (isWaitFutile(engine.view(CLUSTER_GROUP), 'read-index', consistency)) return { result: null, isConfirmed: false };
    const deadlineMs = deadlineOf(consistency);
    const confirmed = await engine.readIndex(CLUSTER_GROUP, { timeoutMs: this.#readIndexTimeoutMs(credential, consistency), signal });
    const index = confirmed.kind === 'ok' ? confirmed.index : engine.view(CLUSTER_GROUP).commitIndex;
    const result = await this.#authenticateAt(credential, index, deadlineMs, signal);
    return { result, isConfirmed: result !== null && confirmed.kind === 'ok' };
  }

  /** A short wait shortens the timeout, unless the caller's token or session says that this node is behind. */
  #readIndexTimeoutMs(credential: Credential, { token, maxWaitMs }: LateRequest['consistency']): number {
    const { engine } = this.#routing;
    const history = historyOf(engine, CLUSTER_GROUP);
    const element = token.find((one) => one.group === CLUSTER_GROUP && (one.history ?? history) === history);
    const seenIndex = Math.max(Number(element?.index ?? 0n), credential.kind === 'session' ? (credential.signedInIndex ?? 0) : 0);
    if (maxWaitMs === null || seenIndex > engine.view(CLUSTER_GROUP).commitIndex) return LEADER_MS_MAX;
    return Math.min(Math.max(maxWaitMs, LEADER_MS_MIN), LEADER_MS_MAX);
  }

  /** Authenticates by a state that includes a committed index of `default`. */
  async #authenticateAt(credential: Credential, index: number, deadlineMs: number, signal: AbortSignal): Outcome {
    const { engine, lag } = this.#routing;
    const result = (await lag.isBehind(CLUSTER_GROUP, index, signal)) ? await this.#authenticateAtLeader(credential, index, signal) : null;
    // A node that has caught up meanwhile may know of a revocation that the leader's result lacks.
    if (result !== null && (result.kind !== 'known' || engine.view(CLUSTER_GROUP).appliedIndex < index)) return result;
    const waited = await engine.waitApplied(CLUSTER_GROUP, index, { timeoutMs: Math.max(0, deadlineMs - performance.now()), signal });
    return waited.kind === 'applied' ? this.#authenticator.resolve(credential) : null;
  }

  /** What the access rules grant to a user, by a state that includes a committed index of `default`. @returns null if none could be reached */
  async grantsAt(issuer: string, claims: Claims, index: number, call: Call): Promise<readonly Grant[] | null> {
    const credential = { kind: 'token', id: '', name: '', issuer, claims, expiresAtMs: 0, isTrusted: () => true } as const;
    const result = await this.#authenticateAt(credential, index, deadlineOf(call.consistency), call.disconnectSignal());
    return result === null ? null : result.kind === 'known' ? result.principal.grants : [];
  }

  async #authenticateAtLeader(credential: Credential, index: number, signal: AbortSignal): Outcome {
    const { engine, lag } = this.#routing;
    const body = Buffer.from(JSON.stringify({ claim: credential, index }));
    const request = { method: 'POST', url: '/api/v1/none', headers: { [NODE_METHOD_HEADER]: AUTHENTICATE_METHOD }, body, principal: '{}' };
    const leader = lag.otherLeader(CLUSTER_GROUP)?.node ?? '';
    const result = await relayJson<AuthResult>(engine, leader, request, { timeoutMs: LEADER_MS_MAX, signal });
    // Only this node knows whether it still trusts the issuer of a token.
    return result?.kind === 'known' && credential.kind === 'token'
      ? { ...result, principal: { ...result.principal, isTrusted: credential.isTrusted } }
      : result;
  }

  /** Authenticates a credential that another node has sent to this one, its leader. */
  async respond(body: RelayRequest['body']): Promise<RelayResponse> {
    const { engine, rules } = this.#routing;
    const { claim: credential, index } = JSON.parse(Buffer.from(body ?? []).toString()) as {
      readonly claim: Credential;
      readonly index: number;
    };
    await engine.waitApplied(CLUSTER_GROUP, index, { timeoutMs: LEADER_MS_MAX });
    const { appliedIndex, condition } = engine.view(CLUSTER_GROUP);
    const result = condition === 'ok' && appliedIndex >= index ? this.#authenticator.resolve(credential) : null;
    const marks = { authenticatedIndex: engine.view(CLUSTER_GROUP).appliedIndex, rulesEpoch: rules.epoch() };
    const marked = result?.kind === 'known' ? { ...result, principal: { ...result.principal, ...marks } } : result;
    return { status: 200, headers: {}, body: Buffer.from(JSON.stringify(marked)) };
  }
}
