/** Consul's key-value reads and blocking queries on the served state, and the probes that its libraries send. */
import type { Snapshot } from '../../../../../lib/client/view/state.ts';
import { MAX_WAIT_MS_DEFAULT } from '../../../../../lib/contract/headers.ts';
import { pathOf, rangeWithin } from '../../../../../lib/contract/paths.ts';
import type { Token } from '../../../../../lib/contract/token.ts';
import { CATALOG, CATALOG_INDEX } from '../../../../features/consul/catalog.ts';
import { type KvRead, kvRead, kvResponse } from '../../../../features/consul/kv-read.ts';
import { ConsulError, DATACENTER, type ReadParameters, readParameters } from '../../../../features/consul/parameters.ts';
import { CONSUL_PREFIX } from '../../../../features/consul/target.ts';
import type { PathEntry } from '../../../../features/consul/value.ts';
import { tokenOf } from '../../../../http/request-context.ts';
import { ServiceError } from '../../../../services/errors.ts';
import { type AgentRequest, type Reply, jsonReply, stateHeaders } from './reply.ts';
import type { ServedStates, State } from './served.ts';

/** Greatest index of a caller that the agent continues from. */
const CALLER_INDEX_MAX = 2 ** 52;

export function textReply(status: number, body: string, headers: readonly string[] = []): Reply {
  return { status, headers: [...headers, 'content-type', 'text/plain; charset=utf-8'], body };
}

/**
 * The served entries by path, with the agent's own indexes, because a candidate or a rollback has none in the cluster. An index is the time
 * of a change in milliseconds, so it also rises at a restart.
 */
class Paths {
  readonly #served: ServedStates;
  #snapshots: readonly Snapshot[] = [];
  #entries = new Map<string, PathEntry>();
  #latestIndex = Date.now();
  #minIndex = this.#latestIndex;
  #deletedIndex = 0;

  constructor(served: ServedStates) {
    this.#served = served;
  }

  /** A caller is ahead if the clock was set back before a restart. No index that it gets is then below its own. */
  advancePast(index: number): void {
    if (index > this.#latestIndex && index < CALLER_INDEX_MAX) this.#minIndex = this.#latestIndex = index + 1;
  }

  find({ path, isPrefix }: KvRead): { readonly entries: readonly PathEntry[]; readonly index: number } {
    if (this.#snapshots !== this.#served.snapshots) this.#update();
    const found = isPrefix ? [...this.#entries.values()].filter((one) => one.path.startsWith(path)) : [this.#entries.get(path)];
    const entries = found.filter((one) => one !== undefined);
    const minIndex = Math.max(this.#minIndex, isPrefix || entries.length === 0 ? this.#deletedIndex : 0);
    return { entries, index: entries.reduce((index, { changed }) => Math.max(index, changed), minIndex) };
  }

  #update(): void {
    const previousEntries = this.#entries;
    const index = (this.#latestIndex = Math.max(this.#latestIndex + 1, Date.now()));
    this.#snapshots = this.#served.snapshots;
    // Of two entries with one path, that of the longer namespace comes last and wins.
    const all = this.#snapshots
      .toSorted((a, b) => a.namespace.length - b.namespace.length)
      .flatMap((snapshot) => this.#served.table(snapshot).entries.map(({ key, value }) => ({ namespace: snapshot.namespace, key, value })))
      .map((entry) => ({ path: pathOf(entry), value: entry.value, bytes: Buffer.from(pathOf(entry)) }))
      .toSorted((a, b) => Buffer.compare(a.bytes, b.bytes));
    this.#entries = new Map(
      all.map(({ path, value }) => {
        const old = previousEntries.get(path);
        return [path, old?.value === value ? old : { path, value, created: old?.created ?? index, changed: index }];
      }),
    );
    if ([...previousEntries.keys()].some((path) => !this.#entries.has(path))) this.#deletedIndex = index;
  }
}

export class Consul {
  readonly #served: ServedStates;
  readonly #paths: Paths;
  readonly #replyCache = new WeakMap<PathEntry, Reply>();

  constructor(served: ServedStates) {
    this.#served = served;
    this.#paths = new Paths(served);
  }

  respond(incoming: AgentRequest): Reply | Promise<Reply> {
    const { route } = incoming;
    const target = incoming.path.slice(CONSUL_PREFIX.length);
    const query = new URLSearchParams(incoming.search);
    if (route === 'kv') return this.#read(incoming, target, query);
    // The agent counts as the leader, so that a health indicator passes while it serves last known good values.
    const self = `127.0.0.1:${incoming.request.socket.localPort ?? 8500}`;
    if (route === 'leader') return jsonReply(self);
    if (route === 'peers') return jsonReply([self]);
    if (route === 'self')
      return jsonReply({
        Config: { Datacenter: DATACENTER, NodeName: 'agent', Server: false },
        Member: { Name: 'agent', Addr: '127.0.0.1' },
      });
    if (route === 'catalog') return this.#catalog(incoming, CATALOG[target], readParameters(query));
    throw new ConsulError(404, "Confman's agent serves reads of /v1/kv only: send writes and transactions to the cluster");
  }

  async #catalog({ disconnectSignal }: AgentRequest, json: unknown, { index, waitMs }: ReadParameters): Promise<Reply> {
    const { waits } = this.#served;
    if (index === CATALOG_INDEX) await waits.runAsWaiter(async () => waits.pause(waitMs, Infinity, disconnectSignal()));
    return jsonReply(json, 200, indexHeaders(CATALOG_INDEX, null, false));
  }

  #read(incoming: AgentRequest, target: string, query: URLSearchParams): Reply | Promise<Reply> {
    const served = this.#served;
    const read = kvRead(target, query);
    const { path, isPrefix, parameters } = read;
    const ranges = served.namespaces
      .map((namespace) => rangeWithin(path, namespace))
      .filter((range) => range !== null)
      .filter(({ keyPrefix }) => isPrefix || (keyPrefix !== '' && served.includes(keyPrefix)));
    if (!isPrefix && ranges.length === 0)
      throw new ConsulError(403, `Permission denied: the agent does not serve ${JSON.stringify(path.slice(0, 100))}; ask the cluster`);
    const isConsistent = query.has('consistent');
    const reply = (): Reply => {
      const { entries, index } = this.#paths.find(read);
      const states = ranges
        .map(({ namespace, keyPrefix }) => {
          const state = served.currentState(namespace);
          const record = parameters.form === 'keys' ? 'recordNamesRead' : isPrefix ? 'recordPrefixRead' : 'recordKeyRead';
          if (state !== null && incoming.request.method === 'GET') served.delivery[record](state.snapshot, keyPrefix);
          return state;
        })
        .filter((state) => state !== null);
      const headers = headersOf(index, states, isConsistent);
      const entry = parameters.form === 'entry' ? entries[0] : undefined;
      const encoded = (entry && this.#replyCache.get(entry)) ?? encode(read, entries);
      if (entry !== undefined) this.#replyCache.set(entry, encoded);
      return { status: encoded.status, headers: headers.concat(encoded.headers), body: encoded.body };
    };
    const token = tokenOf(incoming.request);
    if (parameters.index === null && !isConsistent && token.length === 0 && served.snapshots.length > 0) return reply();
    const disconnected = incoming.disconnectSignal();
    const meetDemands = async ({ namespace }: { readonly namespace: string }): Promise<void> => {
      if (token.length > 0) await this.#reach(namespace, token, disconnected);
      if (isConsistent) await this.#confirm(namespace, disconnected);
    };
    return this.#wait(read, disconnected)
      .then(async () => Promise.all(ranges.map(meetDemands)))
      .then(reply);
  }

  async #wait(read: KvRead, disconnected: AbortSignal): Promise<void> {
    const served = this.#served;
    const { index, waitMs } = read.parameters;
    const sinceMs = served.waits.monotonicMs();
    await served.waitUntilLoaded(served.namespaces[0] ?? '', sinceMs + MAX_WAIT_MS_DEFAULT, disconnected);
    if (index !== null) this.#paths.advancePast(index);
    const hasChanged = (): boolean => index === null || index >= CALLER_INDEX_MAX || this.#paths.find(read).index > index;
    while (!hasChanged() && (await served.waitInLongPoll(sinceMs, sinceMs + waitMs, disconnected)));
  }

  /** Only the served state has indexes, so a read with a token waits until that state is the one that satisfies it. */
  async #reach(namespace: string, token: Token, disconnected: AbortSignal): Promise<void> {
    const served = this.#served;
    const deadlineMs = served.waits.monotonicMs() + MAX_WAIT_MS_DEFAULT;
    const consistency = { token, mode: null, maxWaitMs: null, onTimeout: 'fail', node: null } as const;
    while ((await served.read(namespace, consistency, () => disconnected)).snapshot !== served.currentState(namespace)?.snapshot)
      if (!(await served.waitForSwitch(deadlineMs, disconnected)))
        throw new ServiceError('version-not-reached', `the agent has not switched to that version of ${namespace}: see its log`);
  }

  /** Only the served state has indexes, so a confirmed read waits until that is the latest one. */
  async #confirm(namespace: string, disconnected: AbortSignal): Promise<void> {
    const served = this.#served;
    const deadlineMs = served.waits.monotonicMs() + MAX_WAIT_MS_DEFAULT;
    const view = await served.waitForVersion(namespace, 'linearizable', '0:0', deadlineMs, disconnected);
    while (served.isBehind(view))
      if (!(await served.waitForSwitch(deadlineMs, disconnected)))
        throw new ServiceError('read-index-timeout', `the agent has not switched to the latest values of ${namespace}: see its log`);
  }
}

function encode(read: KvRead, entries: readonly PathEntry[]): Reply {
  const { status, body } = kvResponse(read, entries);
  if (body === null) return { status, headers: [], body: '' };
  return 'text' in body ? textReply(status, body.text) : jsonReply(body.json, status);
}

function indexHeaders(index: number, staleMs: number | null, isConsistent: boolean): string[] {
  const contact = ['x-consul-knownleader', String(staleMs === null), 'x-consul-lastcontact', String(Math.round(staleMs ?? 0))];
  return ['x-consul-index', String(index), ...contact, 'x-consul-effective-consistency', isConsistent ? 'consistent' : 'stale'];
}

function headersOf(index: number, states: readonly State[], isConsistent: boolean): readonly string[] {
  const ages = states.map(({ staleMs }) => staleMs).filter((ms) => ms !== null);
  const staleMs = ages.length === 0 ? null : Math.max(...ages);
  const { snapshot } = states.find((state) => state.snapshot.rollout !== undefined) ?? states[0] ?? {};
  return [...indexHeaders(index, staleMs, isConsistent), ...(snapshot === undefined ? [] : stateHeaders({ snapshot, staleMs }))];
}
