/** Makes a whole call for one session. It builds the attempts, and keeps cache and views in step. */
import { withNamesInQuery } from '../../contract/api-paths.ts';
import { onAbort } from '../../kernel/on-abort.ts';
import { type ResponseCache, dropWritten } from '../cache.ts';
import type { cachedRead } from '../cached-read.ts';
import type { Environment } from '../environment.ts';
import { ConfmanError } from '../errors.ts';
import { Session } from '../session.ts';
import type { Answer, ClientOptions, CloseOptions, Notice, Timeouts } from '../types.ts';
import type { OpenState } from '../view/open-states.ts';
import { type Backoff, blamesEndpoint, mayRetry } from './backoff.ts';
import { Channel } from './channel.ts';
import { currentKey } from './checked-options.ts';
import type { Deadline } from './deadline.ts';
import type { Target } from './failover/endpoints.ts';
import { findResponsive } from './find-responsive.ts';
import { type Attempt, type HttpDependencies, type OpenStream, type RawResponse, attemptOnce, openStream } from './http.ts';
import { parseReplicas, staleNodeIn, staleNodeOf } from './meta.ts';
import { openDownload } from './open-download.ts';
import { outcomeOf } from './outcome-of.ts';
import { type RacePlan, type RaceResult, race } from './race.ts';
import { dropRefused } from './refused-versions.ts';
import { type Expecting, type ReadRequest, type Request, type WriteRequest, acceptsStale, headersOf, isDryRun } from './request.ts';
import { type CallRules, Retries } from './retries.ts';
import { WAIT_MS_DEFAULT } from './write-outcome.ts';
import { CHANGE_KEY, newChangeKey } from '../../contract/change-key.ts';

/** A larger body is an upload, which may be silent because it is still being sent: socket buffers hide its progress. */
const SMALL_BODY_CHARS_MAX = 64 * 1024;
/** Time for an upload whose call has no deadline. A node gives a request no longer to arrive. */
const UPLOAD_MS_DEFAULT = 60_000;

export type Stream = OpenStream & { readonly endpoint: string };

/** How one kind of call is sent. */
interface Sending<T> extends Pick<RacePlan<T>, 'kind' | 'discard' | 'left'> {
  readonly send: (attempt: Attempt) => Promise<T>;
  readonly describe: (response: T) => { readonly staleNode: string | null; readonly isReplay?: boolean };
  /** Whether a stale node's response or error stands only if no current node is found. */
  readonly searches: (error: ConfmanError | null, staleNode: string) => boolean;
  /** `probe`: a health check is hedged in place of the request. */
  readonly onSilence: 'hedge' | 'probe' | 'wait';
  /** Whether no attempt is made after this failure, whatever its reason. */
  readonly isLast?: (error: ConfmanError, endpoint: string) => boolean;
}

const STREAMS: Pick<Sending<Stream>, 'describe' | 'discard'> = {
  describe: ({ answer }) => ({ staleNode: staleNodeOf(parseReplicas(answer.headers.get('x-confman-replica') ?? '')) ?? null }),
  discard: ({ close }) => close(),
};

const describeResponse: Sending<RawResponse>['describe'] = ({ meta }) => ({ staleNode: staleNodeIn(meta), isReplay: meta.replayed });

/** An open view or follower of a namespace. */
export interface Subscription {
  readonly namespace: string;
  /** Called after a write to any namespace, which resolves when this has. Never rejects. */
  readonly afterWrite?: (token: string, namespace: string) => Promise<void>;
  /** Resolves when the last reports on rollouts are delivered. */
  readonly leave?: () => Promise<void>;
  readonly close: (options?: CloseOptions) => void;
}

interface ExchangeOptions extends ClientOptions {
  /** Reads through `cache`. It is passed in, so that the console, which has no cache, does not load it. */
  readonly cachedRead?: typeof cachedRead;
}

export class Exchange {
  readonly subscriptions: Set<Subscription>;
  readonly openStates: Set<OpenState>;
  readonly cache: ResponseCache | null;
  readonly session: Session;
  readonly environment: Environment;
  readonly timeouts: Timeouts;
  readonly retry: Backoff;
  readonly channel: Channel;
  readonly #options: ExchangeOptions;
  /** Key of the change that all writes belong to. Without one, each is a change of its own. */
  #changeKey: string | undefined;
  readonly #dependencies: HttpDependencies;
  /** Sum of the writes that have begun and those that have ended. It changes whenever a write begins or ends. */
  readonly #writes: { events: number };

  constructor(options: ExchangeOptions, parent?: Exchange) {
    this.subscriptions = parent?.subscriptions ?? new Set();
    this.openStates = parent?.openStates ?? new Set();
    this.#writes = parent === undefined ? { events: 0 } : parent.#writes;
    this.#changeKey = parent === undefined ? undefined : parent.#changeKey;
    this.cache = options.cache ?? null;
    this.#options = options;
    this.channel = parent?.channel ?? new Channel(options);
    ({ environment: this.environment, timeouts: this.timeouts, retry: this.retry } = this.channel);
    this.session = options.session ?? (options.storage === undefined ? new Session() : Session.over(options.storage));
    this.#dependencies = {
      fetch: this.channel.fetch,
      environment: this.environment,
      session: this.session,
      notify: (notice) => {
        this.notify(notice);
      },
    };
  }

  /** Returns an exchange with another session and everything else shared. */
  withSession(session: Session): Exchange {
    return new Exchange({ ...this.#options, session }, this);
  }

  /** Returns an exchange whose writes form one change, with everything else shared. */
  withChange(key = this.#changeKey ?? this.#newChangeKey()): Exchange {
    if (!CHANGE_KEY.test(key)) throw new ConfmanError('invalid-options', 'a change key has 1 to 128 visible ASCII characters');
    const derived = this.withSession(this.session);
    derived.#changeKey = key;
    return derived;
  }

  #newChangeKey(uniqueId = this.environment.uniqueId()): string {
    return newChangeKey(this.environment.now(), uniqueId);
  }

  notify(notice: Notice): void {
    this.#options.onNotice?.(notice);
  }

  /**
   * Makes a call and returns its parsed response; null for a 304.
   *
   * @throws ConfmanError when no attempt succeeds
   */
  async call<T>(request: Request & Expecting<NoInfer<NonNullable<T>>>): Promise<Answer<T>> {
    const { options } = request;
    // A wait that the caller asks for is added to the time of the call.
    const totalMs =
      options.timeoutMs ??
      (options.maxWaitMs === undefined
        ? this.timeouts.totalMs
        : Math.max(this.timeouts.totalMs, options.maxWaitMs + this.timeouts.attemptMs));
    const silenceMs = request.kind === 'read' ? request.options.savedAfterMs : undefined;
    const deadline = this.channel.deadline({ totalMs, silenceMs: silenceMs ?? Infinity }, options.signal);
    try {
      const { data, meta } = await (request.kind === 'read' ? this.#read(request, deadline) : this.#write(request, deadline));
      // The types of the contract describe what a node sends; its own tests check them against the schemas.
      return { data: data as T, meta };
    } finally {
      deadline.close();
    }
  }

  /**
   * Opens an event stream, without retries: its reader knows where to resume, and leaves a stale node by the stream's heartbeats.
   *
   * @param onSilence `wait` for a reconnection, which a whole fleet makes at once after a node's failure
   * @param search for a stream that leaves stale nodes. `avoids`: whether that stale node is taken only if no current one is found
   * @throws ConfmanError when the stream cannot be opened
   */
  async stream(
    request: ReadRequest,
    deadline: Deadline,
    onSilence: Sending<Stream>['onSilence'],
    search?: Pick<RacePlan<Stream>, 'left'> & { readonly avoids: (staleNode: string) => boolean },
  ): Promise<Stream> {
    const opened = await this.#send(request, deadline, {
      ...STREAMS,
      send: async (attempt) => ({ ...(await openStream(this.#dependencies, attempt)), endpoint: attempt.endpoint }),
      onSilence,
      kind: 'stream',
      left: search?.left,
      searches: (error, staleNode) => !acceptsStale(request.options) && (error !== null || search?.avoids(staleNode) === true),
      isLast: () => true,
    });
    return closedWith(deadline, opened);
  }

  /**
   * Opens a file at the first endpoint that sends it, with the retries of a read. A download has no time limit, so it ends as soon as one
   * endpoint has found no quorum and no other endpoint has helped.
   *
   * @throws ConfmanError when no attempt succeeds
   */
  async download(request: ReadRequest, deadline: Deadline): Promise<Stream> {
    const failedEndpoints = new Set<string>();
    let noQuorum = false;
    const opened = await this.#send(request, deadline, {
      ...STREAMS,
      send: async (attempt) => openDownload(this.#dependencies, attempt, this.timeouts.attemptMs),
      onSilence: 'probe',
      kind: 'read',
      searches: (error) => this.channel.endpoints.count === 1 && error !== null && !acceptsStale(request.options),
      isLast: (error, endpoint) => {
        noQuorum ||= error.code === 'read-index-timeout';
        return failedEndpoints.add(endpoint).size >= this.channel.endpoints.count && noQuorum;
      },
    });
    return closedWith(deadline, opened);
  }

  notifyStale(node: string): void {
    this.notify({ type: 'stale-replica', message: `${node} is stale: what it returns may be out of date` });
  }

  async #write(request: WriteRequest & Expecting, deadline: Deadline): Promise<RawResponse> {
    const { changes, options } = request;
    if (changes !== undefined) this.#writes.events++;
    const uniqueId = this.environment.uniqueId();
    const requestId = options.requestId ?? `${this.#options.source ?? 'sdk'}-${uniqueId}`;
    // A shared request id joins writes into one change, which a key for each call would prevent.
    const changeKey = this.#changeKey ?? (options.requestId === undefined ? this.#newChangeKey(uniqueId) : undefined);
    const headers = { ...request.headers, ...(changeKey === undefined ? {} : { 'x-confman-change-key': changeKey }) };
    const mayChange = !isDryRun(request);
    let response: RawResponse | null = null;
    try {
      response = await this.#send({ ...request, headers, options: { ...options, requestId } }, deadline, {
        send: async (attempt) => attemptOnce(this.#dependencies, attempt, request.expects),
        onSilence: !mayChange || request.repeatable === 'hedged' ? 'hedge' : 'probe',
        kind: mayChange ? 'write' : 'read',
        describe: describeResponse,
        // Every other refusal comes from the log, or does not depend on the state.
        searches: (error) => error !== null && options.node === undefined && [401, 403, 404, 503].includes(error.status),
      });
    } finally {
      if (changes !== undefined) this.#writes.events++;
      // The cached responses are removed even after a failure, because the write may have taken effect.
      if (changes !== undefined && this.cache !== null) await dropWritten(this.cache, changes, response !== null);
    }
    const { token } = response.meta;
    // A POST without an idempotency key, such as a reader's report, changes nothing that is saved.
    if (token !== null && mayChange && (takesKey(request) || request.method !== 'POST')) this.session.addRequired(token);
    if (token !== null && changes !== undefined)
      await Promise.all([...this.subscriptions].map(async ({ afterWrite }) => afterWrite?.(token, changes.namespace)));
    return response;
  }

  async #read(request: ReadRequest & Expecting, deadline: Deadline): Promise<Answer<unknown>> {
    const { cachedRead: readCached } = this.#options;
    if (request.cacheable !== true || this.cache === null || readCached === undefined) return this.#readFromCluster(request, deadline);
    const read = async (limit: Deadline, savedAfterMs?: number): Promise<RawResponse> =>
      this.#readFromCluster({ ...request, options: { ...request.options, savedAfterMs } }, limit);
    return readCached({ exchange: this, cache: this.cache, request, read, writes: () => this.#writes.events }, deadline);
  }

  /** The response of a stale node, be it a refusal, stands only if no current node is found soon. */
  async #readFromCluster(request: ReadRequest & Expecting, deadline: Deadline): Promise<RawResponse> {
    let staleNode: string | null = null;
    try {
      const response = await this.#send(request, deadline, {
        send: async (attempt) => attemptOnce(this.#dependencies, attempt, request.expects),
        onSilence: 'hedge',
        kind: 'read',
        describe: describeResponse,
        searches: () => !acceptsStale(request.options),
      });
      staleNode = staleNodeIn(response.meta);
      return response;
    } catch (error) {
      if (error instanceof ConfmanError && !error.retryable && error.status < 500) ({ staleNode } = error);
      throw error;
    } finally {
      if (staleNode !== null) this.notifyStale(staleNode);
    }
  }

  async #send<T>(request: Request, deadline: Deadline, sending: Sending<T>): Promise<T> {
    const idempotencyKey = this.#idempotencyKey(request);
    const body = request.body === undefined ? null : JSON.stringify(request.body);
    const rules = this.#rulesOf(request, idempotencyKey, deadline);
    const isUpload = (body?.length ?? 0) > SMALL_BODY_CHARS_MAX;
    const uploadMs = !isUpload ? 0 : deadline.remainingMs() < Infinity ? Infinity : UPLOAD_MS_DEFAULT;
    const hedges = sending.onSilence === 'hedge' && rules.repeatable && !isUpload;
    const waitMs = (request.options.maxWaitMs ?? 0) + (request.kind === 'write' ? (request.workMs ?? 0) : 0);
    // A requested wait delays the hedge, perhaps beyond the deadline.
    const probes = hedges ? waitMs > 0 && !this.channel.endpoints.isResponsive : sending.onSilence !== 'wait' && this.#retries(request);
    if (probes) await findResponsive(this.channel, deadline);
    const retries = new Retries(this.channel, rules, deadline, this.#dependencies.notify);
    const failed = new Map<unknown, Attempt>();
    let number = 0;
    const plan: RacePlan<T> = {
      kind: sending.kind,
      discard: sending.discard,
      left: sending.left,
      hedges,
      waitMs,
      hasSaved: request.kind === 'read' && request.options.savedAfterMs !== undefined,
      acceptsStale: request.kind === 'write' || acceptsStale(request.options),
      send: async (target, limit, listener) => {
        const built = this.#buildAttempt(request, idempotencyKey, target, limit);
        const attempt = { ...built, timeoutMs: built.timeoutMs + uploadMs, body, number: ++number, listener };
        return sending.send(attempt).catch((error: unknown) => {
          failed.set(error, attempt);
          throw error;
        });
      },
      outcomeOf: (result) => {
        const error = result instanceof ConfmanError ? result : null;
        if (error !== null) retries.record(error);
        const facts = error === null ? sending.describe(result as T) : { staleNode: error.staleNode };
        const maySearch = error?.retryable === true ? blamesEndpoint(error) && mayRetry(error, rules) : rules.repeatable;
        const startsSearch = facts.staleNode !== null && sending.searches(error, facts.staleNode) && maySearch;
        return outcomeOf(result, { ...facts, startsSearch, hasKey: idempotencyKey !== null });
      },
      retryAfter: (error, url, isAlone) => (sending.isLast?.(error, url) === true ? null : retries.pauseAfter(error, url, isAlone)),
    };
    for (let wasInDoubt = false; ;) {
      const { value, isInDoubt }: RaceResult<T> = await race(this.channel, plan, deadline, wasInDoubt);
      if (!(value instanceof ConfmanError)) return value;
      const attempt = failed.get(value);
      if (attempt === undefined || !dropRefused(this.#dependencies, this.#options, request, attempt, value))
        throw retries.explain(value, isInDoubt);
      wasInDoubt = isInDoubt;
    }
  }

  #rulesOf(request: Request, idempotencyKey: string | null, deadline: Deadline): CallRules {
    const { kind, options } = request;
    const hasDeadline = (options.timeoutMs ?? this.#options.timeouts?.totalMs) !== undefined && deadline.remainingMs() < Infinity;
    return {
      kind,
      repeatable: this.#retries(request) && (kind === 'read' || request.repeatable === 'always' || idempotencyKey !== null),
      isPersistent: hasDeadline && this.#options.retry?.attemptsMax === undefined,
      waitIsExplicit: options.maxWaitMs !== undefined,
      nodeIsExplicit: options.node !== undefined,
    };
  }

  #retries({ options }: Request): boolean {
    return options.retry !== false && this.retry.attemptsMax > 1;
  }

  #idempotencyKey(request: Request): string | null {
    if (request.kind === 'read' || !takesKey(request)) return null;
    const callerKey = request.options.idempotencyKey;
    return callerKey === undefined ? this.environment.uniqueId() : callerKey;
  }

  #buildAttempt(request: Request, idempotencyKey: string | null, target: Target, deadline: Deadline): Omit<Attempt, 'body' | 'number'> {
    const key = currentKey(this.#options);
    const { url: endpoint, connection, connectMs } = target;
    const headers = { ...this.#options.headers, ...(key === undefined ? {} : { authorization: `Bearer ${key}` }) };
    const updateHeaders = (): void => {
      Object.assign(headers, headersOf(request, this.session, idempotencyKey, deadline.remainingMs()));
    };
    updateHeaders();
    return {
      method: request.method,
      endpoint,
      path: withNamesInQuery(request.path),
      headers,
      updateMinVersion: request.kind === 'read' && request.options.session !== false ? updateHeaders : undefined,
      timeoutMs: (attemptMsOf(request) ?? this.timeouts.attemptMs) + (request.options.maxWaitMs ?? WAIT_MS_DEFAULT),
      lasting: connection === 'own' || (request.kind === 'write' && request.lasting === true),
      reconnect: connection === 'replace',
      connectMs,
      deadline,
    };
  }
}

const takesKey = ({ repeatable }: WriteRequest): boolean => repeatable === 'key' || repeatable === 'hedged';

function closedWith({ signal }: Deadline, stream: Stream): Stream {
  const release = onAbort(signal, stream.close);
  const close = (): void => {
    release();
    stream.close();
  };
  return { ...stream, close };
}

const attemptMsOf = (request: Request): number | undefined => (request.kind === 'read' ? request.attemptMs : undefined);
