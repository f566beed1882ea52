/** Sends range reads and transactions to whichever member of an etcd cluster responds. */
import { GrpcEndpoint, RefusedCallError, STATUS, UnansweredCallError } from './grpc.ts';
import type { Fields, Message } from './protobuf.ts';

export interface EtcdOptions {
  /** URLs of all members. */
  readonly urls: readonly string[];
  /** Returns the current password. */
  readonly password: () => string | null;
}

export interface KeyValue {
  readonly key: string;
  readonly value: Buffer;
}

export interface RangeRequest {
  /** First key. */
  readonly key: string;
  /** Key after the last one of the range; without it, `key` alone is read. */
  readonly end?: string | undefined;
  readonly limit?: number | undefined;
  readonly keysOnly?: boolean | undefined;
  /** Size of the response above which the call fails with `ResponseTooLargeError`. etcd itself limits only the number of keys. */
  readonly bytesMax?: number | undefined;
}

/** Condition of a transaction: a key exists or not, or it has this value. */
export type Condition = { readonly key: string; readonly exists: boolean } | { readonly key: string; readonly is: string };

export type Change =
  | { readonly put: string; readonly value: Uint8Array | string }
  | { readonly remove: string; readonly end?: string | undefined };

const CALL_TIMEOUT_MS = 5_000;
/** Time between two probes of the members while a call is slow. */
const PROBE_MS = 500;
/** Time without any data after which a member is left for one that responds. */
const SILENT_MS = 1_500;
/** Pause after a refused password. Each attempt costs etcd a bcrypt hash. */
const AUTH_RETRY_MS = 1_000;
/** Errors that a new token cures. Their gRPC status differs between versions. Any change of users or roles outdates all JWTs. */
const STALE_TOKEN = /invalid auth token|revision (?:of auth store|in header) is old|user name is empty/;
const [EQUAL, GREATER] = [0, 1];
const [VERSION, VALUE] = [0, 3];
const IS_LEARNER = 5;

export class EtcdClient {
  readonly #endpoints: readonly GrpcEndpoint[];
  readonly #user: string;
  readonly #password: () => string | null;
  /** Index of the member that responded last. */
  #memberIndex = 0;
  /** When a probe last chose the member. Calls that it has ended do not move on from there. */
  #chosenMs = -Infinity;
  /** Result of the last login, which all members accept. Its token is null if none is needed. */
  #login: Login | null = null;
  /** Logins that are running or were just refused. A member that hangs must not hold up the calls to another. */
  readonly #pendingLogins = new Map<GrpcEndpoint, Promise<Login>>();
  /** Raft term of the last response. */
  #term = 0;
  readonly #probeKey: string;
  readonly #probingEndpoints = new Set<GrpcEndpoint>();
  #isClosed = false;

  /** @param probeKey a key that the user may read */
  constructor({ urls, password }: EtcdOptions, probeKey: string) {
    this.#probeKey = probeKey;
    this.#endpoints = urls.map((url) => new GrpcEndpoint(url));
    this.#user = decodeURIComponent(new URL(urls[0] ?? 'etcd://localhost').username);
    this.#password = password;
  }

  async range({ key, end, limit, keysOnly, bytesMax }: RangeRequest): Promise<readonly KeyValue[]> {
    const response = await this.#call('KV/Range', { 1: key, 2: end, 3: limit, 8: keysOnly }, bytesMax);
    return response.messages(2).map((each) => ({ key: each.text(1), value: each.bytes(5) }));
  }

  async get(key: string): Promise<Buffer | null> {
    return (await this.range({ key }))[0]?.value ?? null;
  }

  /** Makes all changes if all conditions hold. @returns whether the changes were made */
  async transact(conditions: readonly Condition[], changes: readonly Change[]): Promise<boolean> {
    const response = await this.#call('KV/Txn', { 1: conditions.map(comparison), 2: changes.map(operation) });
    return response.number(2) === 1;
  }

  /** Some versions show their status, or their members too, only to root. `members`, which counts voters, is null then. */
  async clusterInfo(): Promise<{ readonly version: string; readonly members: number | null }> {
    const ifPermitted = async (method: string): Promise<Message | null> =>
      this.#call(method, {}).catch((error: unknown) => {
        if (error instanceof RefusedCallError && error.message.includes('permission denied')) return null;
        throw error;
      });
    const [status, list] = [await ifPermitted('Maintenance/Status'), await ifPermitted('Cluster/MemberList')];
    // A learner is not part of the quorum, so no write waits for it.
    const voters = list?.messages(2).filter((member) => member.number(IS_LEARNER) === 0);
    return { version: status?.text(2) ?? '(version unknown)', members: voters?.length ?? null };
  }

  /** Calls the member that responded last. A read then tries the others; a transaction may have taken effect, so its caller decides. */
  async #call(method: string, request: Fields, bytesMax?: number): Promise<Message> {
    const errors = new Set<string>();
    for (let attemptsLeft = method === 'KV/Txn' ? 1 : this.#endpoints.length; attemptsLeft > 0; attemptsLeft -= 1) {
      if (this.#isClosed) throw new UnansweredCallError('the node stops');
      const at = this.#memberIndex;
      const call = { at, term: this.#term, sinceMs: performance.now(), isRunning: true };
      const watchdog = setInterval(() => {
        // After an election, reads can hang at all other members, so that only a transaction's own member shows the new term.
        for (const index of this.#endpoints.keys()) if (index !== at || method === 'KV/Txn') void this.#probe(index, call);
      }, PROBE_MS);
      try {
        const response = await this.#callWithToken(this.#endpoints[at] as GrpcEndpoint, method, request, bytesMax);
        this.#term = termOf(response);
        return response;
      } catch (error) {
        if (!mayOtherMemberServe(error)) throw error;
        errors.add(error.message);
        // Calls that fail together move on by one member, not by one each.
        if (this.#memberIndex === at && this.#chosenMs < call.sinceMs) this.#memberIndex = (at + 1) % this.#endpoints.length;
      } finally {
        call.isRunning = false;
        clearInterval(watchdog);
      }
    }
    throw new UnansweredCallError([...errors].toSorted().join('; '));
  }

  /** Abandons a slow call if the probed member has a quorum, and the call's member is silent or an election may have lost the call. */
  async #probe(index: number, call: RunningCall): Promise<void> {
    const [slowEndpoint, endpoint] = [this.#endpoints[call.at], this.#endpoints[index]] as [GrpcEndpoint, GrpcEndpoint];
    if (this.#probingEndpoints.has(endpoint)) return;
    this.#probingEndpoints.add(endpoint);
    const response = await this.#callWithToken(endpoint, 'KV/Range', { 1: this.#probeKey }).catch(() => null);
    this.#probingEndpoints.delete(endpoint);
    if (response === null || !call.isRunning) return;
    this.#term = termOf(response);
    const isSilent = performance.now() - Math.max(call.sinceMs, slowEndpoint.lastDataMs) >= SILENT_MS;
    if (!isSilent && (call.term === 0 || this.#term <= call.term)) return;
    [this.#memberIndex, this.#chosenMs] = [index, performance.now()];
    slowEndpoint.close();
  }

  async #callWithToken(endpoint: GrpcEndpoint, method: string, request: Fields, bytesMax?: number, mayRetry = true): Promise<Message> {
    const login = this.#login ?? (await this.#logIn(endpoint));
    if (this.#isClosed) throw new UnansweredCallError('the node stops');
    try {
      return await endpoint.call(method, request, login.token, { timeoutMs: CALL_TIMEOUT_MS, bytesMax });
    } catch (error) {
      // A simple token contains a Raft index. An etcd that was restored from a snapshot waits for that index, instead of refusing the token.
      const isTimeout = error instanceof UnansweredCallError && error.isTimeout;
      if ((isTimeout || isStaleToken(error)) && this.#login === login) this.#login = null;
      if (!mayRetry || !isStaleToken(error)) throw error;
      return this.#callWithToken(endpoint, method, request, bytesMax, false);
    }
  }

  #logIn(endpoint: GrpcEndpoint): Promise<Login> {
    const pending = this.#pendingLogins.get(endpoint);
    if (pending !== undefined) return pending;
    const forget = (): void => void this.#pendingLogins.delete(endpoint);
    const login = this.#authenticate(endpoint).then(
      (token) => {
        forget();
        this.#login = { token };
        return this.#login;
      },
      (error: unknown) => {
        if (mayOtherMemberServe(error)) forget();
        else setTimeout(forget, AUTH_RETRY_MS).unref();
        throw error;
      },
    );
    this.#pendingLogins.set(endpoint, login);
    return login;
  }

  /** Gets a token for the user; null if none is needed. */
  async #authenticate(endpoint: GrpcEndpoint): Promise<string | null> {
    if (this.#user === '') return null;
    try {
      return (
        await endpoint.call('Auth/Authenticate', { 1: this.#user, 2: this.#password() ?? '' }, null, { timeoutMs: CALL_TIMEOUT_MS })
      ).text(2);
    } catch (error) {
      if (error instanceof RefusedCallError && error.message.includes('authentication is not enabled')) return null;
      throw error;
    }
  }

  close(): void {
    this.#isClosed = true;
    for (const endpoint of this.#endpoints) endpoint.close();
  }
}

interface Login {
  readonly token: string | null;
}

interface RunningCall {
  /** Index of the member. */
  readonly at: number;
  readonly term: number;
  readonly sinceMs: number;
  readonly isRunning: boolean;
}

function termOf(response: Message): number {
  return response.messages(1)[0]?.number(4) ?? 0;
}

/**
 * Only a refusal of the request itself would be the same at every member: its form, its size, the quota, a permission or the password.
 * The statuses of all other refusals differ between versions. For example, a learner's is 14 up to 3.5, and 9 since 3.6.
 */
function mayOtherMemberServe(error: unknown): error is Error {
  if (!(error instanceof RefusedCallError)) return error instanceof UnansweredCallError;
  if (error.status === STATUS.resourceExhausted) return !/space exceeded|larger than max/.test(error.message);
  return isStaleToken(error) || (error.status !== STATUS.invalidArgument && error.status !== STATUS.permissionDenied);
}

function isStaleToken(error: unknown): boolean {
  return error instanceof RefusedCallError && (error.status === STATUS.unauthenticated || STALE_TOKEN.test(error.message));
}

function comparison(condition: Condition): Fields {
  const { key } = condition;
  if ('is' in condition) return { 1: EQUAL, 2: VALUE, 3: key, 7: condition.is };
  return { 1: condition.exists ? GREATER : EQUAL, 2: VERSION, 3: key, 4: 0 };
}

function operation(change: Change): Fields {
  if ('put' in change) return { 2: { 1: change.put, 2: change.value } };
  return { 3: { 1: change.remove, 2: change.end } };
}
