/** A client with its own session. It sends the token of each response with its next request, and records all requests and responses. */
import { entryPath, namespacePath } from '../../lib/contract/api-paths.ts';
import { formatToken, mergeTokens, parseToken } from '../../lib/contract/token.ts';
import type { RecordedOperation, RecordedRead, RecordedWrite } from '../../testing/history/record.ts';
import type { RealCluster } from '../cluster/cluster.ts';
import type { RawResponse } from '../cluster/http.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import type { SeededRandom } from '../cluster/seeded-random.ts';
import { type Recorder, keyName } from './recorder.ts';
import { isOwnTimeout } from './stalls.ts';

const REQUEST_MS_MAX = 4_000;
const WAIT = '1500ms';
const RETRY_MS = 40;
const REPEATS_MAX = 40;

export interface Write {
  readonly namespace: string;
  readonly key: string;
  /** Value to write; null for a deletion. */
  readonly value: string | null;
  readonly ifMatch?: string | undefined;
  readonly ifNoneMatch?: boolean | undefined;
}

/** Result of a request: a response, a definite refusal, or unknown. */
type RequestResult =
  | { readonly kind: 'answer'; readonly response: RawResponse }
  | { readonly kind: 'refused' }
  | { readonly kind: 'unknown' };

/**
 * Codes which guarantee that the write was not proposed. Every other write without a known result is answered with `write-outcome-unknown`.
 */
const NOT_PROPOSED = new Set([
  'no-leader',
  'node-not-ready',
  'node-stopping',
  'too-busy',
  'too-many-waiters',
  'version-not-reached',
  'storage-full',
]);

export interface SessionOptions {
  readonly name: string;
  readonly cluster: RealCluster;
  readonly recorder: Recorder;
  readonly seeded: SeededRandom;
  /** Returns whether the client should continue. It is called before every request and every repetition. */
  readonly isRunning: () => boolean;
}

export class Session {
  readonly name: string;
  readonly seeded: SeededRandom;
  readonly #cluster: RealCluster;
  readonly #recorder: Recorder;
  readonly #isRunning: () => boolean;
  /** Last known version of each entry; null if the entry does not exist. */
  readonly #known = new Map<string, string | null>();
  #token = '';
  #serial = 0;

  constructor({ name, cluster, recorder, seeded, isRunning }: SessionOptions) {
    this.name = name;
    this.seeded = seeded;
    this.#cluster = cluster;
    this.#recorder = recorder;
    this.#isRunning = isRunning;
  }

  get isRunning(): boolean {
    return this.#isRunning();
  }

  /** Returns a value that no other client writes. */
  freshValue(): string {
    this.#serial += 1;
    return `${this.name}-${this.#serial}`;
  }

  known(namespace: string, key: string): string | null | undefined {
    return this.#known.get(keyName(namespace, key));
  }

  someNode(): NodeProcess {
    return this.seeded.pick(this.#cluster.nodes);
  }

  /** Continues with a token that another client has received. */
  adoptToken(token: string): void {
    if (token !== '') this.#mergeToken(token);
  }

  /**
   * Makes one write with one idempotency key, and records it as one operation.
   *
   * @param repeat whether the request is repeated at any node until the result is known
   */
  async write(write: Write, repeat: boolean): Promise<RawResponse | null> {
    const { namespace, key, value, ifMatch, ifNoneMatch } = write;
    const node = this.someNode();
    const record = {
      session: this.name,
      node: node.id,
      key: keyName(namespace, key),
      ...(ifMatch === undefined ? {} : { ifMatch }),
      ...(ifNoneMatch === true ? { ifNoneMatch: '*' as const } : {}),
    };
    const call = this.#recorder.now;
    const result = await this.#sendWithRetries(
      node,
      value === null ? 'DELETE' : 'PUT',
      entryPath(namespace, key),
      value === null ? undefined : { value },
      {
        ...(ifMatch === undefined ? {} : { 'if-match': `"${ifMatch}"` }),
        ...(ifNoneMatch === true ? { 'if-none-match': '*' } : {}),
      },
      repeat,
    );
    const kind = value === null ? 'delete' : `put${ifMatch === undefined && ifNoneMatch !== true ? '' : '-if'}`;
    return this.#recordWrite({ kind, call, at: this.#recorder.now, record, value, result });
  }

  #recordWrite(write: {
    readonly kind: string;
    readonly call: number;
    readonly at: number;
    readonly record: Pick<RecordedWrite, 'session' | 'node' | 'key' | 'ifMatch' | 'ifNoneMatch'>;
    readonly value: string | null;
    readonly result: RequestResult;
  }): RawResponse | null {
    const { kind, call, at, record, value, result } = write;
    this.#recorder.count(`${kind} ${result.kind === 'answer' ? result.response.status : result.kind}`);
    if (result.kind === 'refused') {
      if (value !== null) this.#recorder.refused.set(value, record.key);
      return null;
    }
    const request = value === null ? { op: 'delete' as const } : { op: 'put' as const, value };
    if (result.kind === 'unknown') {
      this.#record({ ...record, ...request, call, answer: null });
      return null;
    }
    const { status, token, version } = result.response;
    const outcome = ({ 200: 'written', 201: 'written', 412: 'conflict', 404: 'absent' } as const)[status as 200 | 201 | 412 | 404];
    this.#record({ ...record, ...request, call, answer: { outcome, at, token } } as RecordedOperation);
    if (outcome === 'written') this.#known.set(record.key, value === null ? null : version);
    else if (outcome === 'conflict' && value !== null) this.#recorder.refused.set(value, record.key);
    this.#mergeToken(token);
    return result.response;
  }

  /** Sends the same write to all nodes at once, with one idempotency key. It must happen only once, and all responses must be the same. */
  async writeToAll(namespace: string, key: string): Promise<void> {
    const value = this.freshValue();
    this.#serial += 1;
    const headers = { 'idempotency-key': `${this.name} ${this.#serial}`, 'x-confman-max-wait': WAIT };
    const record = { session: this.name, node: 'all', key: keyName(namespace, key) };
    const call = this.#recorder.now;
    const results = await Promise.all(
      this.#cluster.nodes.map(async (node) => {
        const result = await this.#send(node, 'PUT', entryPath(namespace, key), { value }, headers);
        return { result, at: this.#recorder.now };
      }),
    );
    const responses = results.flatMap(({ result: fate, at }) => (fate.kind === 'answer' ? [{ response: fate.response, at }] : []));
    const versions = new Set(responses.map(({ response }) => response.version));
    if (versions.size > 1)
      this.#recorder.reportUnexpected(`${this.name}: one idempotency key was answered with ${[...versions].join(' and ')}`);
    const [first] = responses.toSorted((a, b) => a.at - b.at);
    const isUnknown = results.some(({ result: fate }) => fate.kind === 'unknown');
    const result: RequestResult =
      first === undefined ? { kind: isUnknown ? 'unknown' : 'refused' } : { kind: 'answer', response: first.response };
    this.#recordWrite({ kind: 'put-everywhere', call, at: first?.at ?? this.#recorder.now, record, value, result });
  }

  /**
   * Writes several keys in one batch, and records an operation for each of them. If the result of the batch is unknown, it is unknown for
   * each key.
   */
  async batch(namespace: string, keys: readonly string[], ifMatch: Readonly<Record<string, string>>, repeat: boolean): Promise<void> {
    const node = this.someNode();
    const puts = keys.map((key) => ({ key, value: this.freshValue() }));
    const operations = puts.map((put) => ({ op: 'put', ...put, ...(ifMatch[put.key] === undefined ? {} : { ifMatch: ifMatch[put.key] }) }));
    this.#recorder.batches.set(
      puts.map(({ value }) => value).join('+'),
      puts.map(({ key, value }) => ({ key: keyName(namespace, key), value })),
    );
    const call = this.#recorder.now;
    const result = await this.#sendWithRetries(node, 'POST', `${namespacePath(namespace)}/batch`, { operations }, {}, repeat);
    const at = this.#recorder.now;
    this.#recorder.count(`batch ${result.kind === 'answer' ? result.response.status : result.kind}`);
    const response = result.kind === 'answer' ? result.response : null;
    if (result.kind === 'refused' || response?.status === 412) {
      for (const { key, value } of puts) this.#recorder.refused.set(value, keyName(namespace, key));
      if (response !== null) this.#mergeToken(response.token);
      return;
    }
    for (const { key, value } of puts) {
      const record = { session: this.name, node: node.id, key: keyName(namespace, key), op: 'put' as const, value, call };
      const condition = ifMatch[key] === undefined ? {} : { ifMatch: ifMatch[key] };
      this.#record({ ...record, ...condition, answer: response === null ? null : { outcome: 'written', at, token: response.token } });
      if (response !== null) this.#known.set(record.key, response.version);
    }
    if (response !== null) this.#mergeToken(response.token);
  }

  async read(namespace: string, key: string, mode: RecordedRead['mode'], withToken: boolean): Promise<void> {
    const node = this.someNode();
    const minVersion = withToken && this.#token !== '' ? this.#token : undefined;
    const call = this.#recorder.now;
    const headers = {
      'x-confman-consistency': mode,
      'x-confman-max-wait': WAIT,
      ...(minVersion === undefined ? {} : { 'x-confman-min-version': minVersion }),
    };
    const result = await this.#send(node, 'GET', entryPath(namespace, key), undefined, headers);
    this.#recorder.count(
      `read-${mode}${minVersion === undefined ? '' : '-token'} ${result.kind === 'answer' ? result.response.status : result.kind}`,
    );
    if (result.kind !== 'answer') return;
    const { response } = result;
    const given = response.headers['x-confman-consistency'] as RecordedRead['mode'];
    const rank = { eventual: 0, 'read-your-writes': minVersion === undefined ? 0 : 1, linearizable: 2 };
    if (rank[given] < rank[mode])
      this.#recorder.reportUnexpected(`a read asked for ${mode} with token ${String(minVersion)} and was given ${given}`);
    const at = this.#recorder.now;
    const shown =
      response.status === 404
        ? ({ outcome: 'absent' } as const)
        : ({ outcome: 'found', value: String(response.json['value']), version: String(response.json['version']) } as const);
    this.#record({
      op: 'read',
      session: this.name,
      node: node.id,
      key: keyName(namespace, key),
      mode: given,
      ...(minVersion === undefined ? {} : { minVersion }),
      call,
      answer: { ...shown, at, token: response.token },
    });
    this.#known.set(keyName(namespace, key), shown.outcome === 'absent' ? null : shown.version);
    this.#mergeToken(response.token);
  }

  #record(record: RecordedOperation): void {
    this.#recorder.operations.push(record);
  }

  #mergeToken(token: string): void {
    try {
      this.#token = formatToken(mergeTokens(parseToken(this.#token === '' ? token : this.#token), parseToken(token)));
      this.#recorder.sharedToken = this.#token;
    } catch (error) {
      this.#recorder.reportUnexpected(`${this.name} cannot merge ${this.#token} and ${token}: ${String(error)}`);
    }
  }

  /**
   * Sends a request with one idempotency key. If the result is unknown, the request is repeated at any node during the run, and for some
   * time after it.
   */
  async #sendWithRetries(
    node: NodeProcess,
    method: string,
    path: string,
    body: unknown,
    headers: Readonly<Record<string, string>>,
    repeat: boolean,
  ): Promise<RequestResult> {
    this.#serial += 1;
    const all = { ...headers, 'idempotency-key': `${this.name} ${this.#serial}`, 'x-confman-max-wait': WAIT };
    let target = node;
    let isUnknown = false;
    for (let tries = 0; ; tries += 1) {
      const result = await this.#send(target, method, path, body, all);
      if (result.kind === 'answer') return result;
      isUnknown ||= result.kind === 'unknown';
      // If one attempt may have succeeded, a later refusal does not mean that the write has not happened.
      if (!repeat || tries >= REPEATS_MAX || !(this.isRunning || isUnknown)) return { kind: isUnknown ? 'unknown' : 'refused' };
      this.#recorder.count('repeated');
      await this.pause(RETRY_MS);
      target = this.someNode();
    }
  }

  async #send(
    node: NodeProcess,
    method: string,
    path: string,
    body: unknown,
    headers: Readonly<Record<string, string>>,
  ): Promise<RequestResult> {
    let response: RawResponse;
    try {
      response = await this.#cluster.api(node, path, { method, body, headers, timeoutMs: REQUEST_MS_MAX });
    } catch (error) {
      // If the connection was refused, the request was not sent. After any other error it may have arrived.
      return { kind: error instanceof Error && 'code' in error && error.code === 'ECONNREFUSED' ? 'refused' : 'unknown' };
    }
    const { status, code } = response;
    const isRead = method === 'GET';
    if (status === 200 || (status === 404 && code === 'entry-not-found')) return { kind: 'answer', response };
    if (!isRead && (status === 201 || status === 412)) return { kind: 'answer', response };
    if (isOwnTimeout(status)) return { kind: 'unknown' };
    if (status === 503 || status === 507) {
      if (code !== null) this.#recorder.count(`code ${code}`);
      return { kind: isRead || NOT_PROPOSED.has(code ?? '') ? 'refused' : 'unknown' };
    }
    this.#recorder.reportUnexpected(
      `${this.name}: ${method} ${path} at ${node.id} was answered with ${status}: ${response.text.slice(0, 300)}`,
    );
    return { kind: 'unknown' };
  }

  async pause(ms: number): Promise<void> {
    await new Promise((resolve) => {
      setTimeout(resolve, ms);
    });
  }
}
