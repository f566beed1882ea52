/** The instances that are connected to this node and their reports, in memory, and the census that gathers them from all nodes. */
import { hash } from 'node:crypto';
import { type Failure, SERVICE_NAME, type Trait, UNNAMED_SERVICE } from '../../../lib/contract/instances.ts';
import { type LiveStatus, SILENT_MS } from '../../../lib/contract/rollouts.ts';
import type { LRUCache } from 'lru-cache';
import type { Principal } from '../../auth/principal.ts';
import type { MonotonicMs } from '../../clock/clock.ts';
import type { Engine } from '../../engine/types.ts';
import type { Call } from '../../services/call.ts';
import { ServiceError } from '../../services/errors.ts';
import { nodeCaller } from '../../services/routing/node-call.ts';
import type { Subscribers } from '../../services/streams/subscribers.ts';
import { withConditions } from './conditions.ts';
import type { Condition, ConnectedInstance, Observation, Report, Timers } from './observation.ts';
import { DOWN_MS } from './outages.ts';
import { recent } from './recent.ts';

/** Method of the relayed request for a census. It is no HTTP method, so only nodes can send it. */
export const CENSUS_METHOD = 'INSTANCES';
const CENSUS_TIMEOUT_MS = 2_000;
/** How long a node remembers the instances whose streams have ended. */
const DISCONNECTED_MS = 300_000;
const UNRECORDED_MAX = 100_000;

interface CensusRequest {
  readonly namespace: string;
  /** The rollout whose reports are requested. Without one, the other readers are counted. */
  readonly id: string | null;
  /** Requests only the report of this instance. */
  readonly instance?: string;
  /** The driver's `Timers.excused`, which every node keeps for its successor. */
  readonly excused?: readonly string[] | undefined;
  /** Requests `worked`. */
  readonly proofs?: boolean;
}

/** A client name that takes no part in rollouts, and how many readers of that name use Consul's protocol. */
type OtherReader = readonly [name: string, consul: number];

interface NodeCensus {
  readonly connected: readonly ConnectedInstance[];
  readonly reports: readonly (readonly [instance: string, status: LiveStatus, ageMs: number, failure?: Failure])[];
  readonly others?: readonly OtherReader[];
  /** Nodes of 0.10.0 send no `agoMs`. */
  readonly disconnected?: readonly (ConnectedInstance & { readonly agoMs?: number })[];
  /** Processes that have shut down cleanly. */
  readonly stopped?: readonly string[];
  readonly worked?: readonly string[] | undefined;
  readonly hasUnrecorded?: boolean;
  /** Only the coordinator of permits knows these. */
  readonly conditions?: readonly Condition[];
  readonly excused?: readonly string[] | undefined;
  readonly layering?: ReturnType<Subscribers['layering']>;
  /** Only the driver knows this. */
  readonly progress: {
    readonly stageSequence: number;
    readonly bakeRemainingMs: number | null;
    readonly silent: readonly string[];
    readonly waiting?: Timers['waiting'];
    readonly metrics?: Timers['metrics'];
  } | null;
}

export interface Census
  extends Pick<Observation, 'connected' | 'conditions' | 'excused' | 'departed' | 'reports' | 'missing'>, Pick<NodeCensus, 'progress'> {
  /** As in a `Sighting`; empty unless `proofs` is requested. */
  readonly worked: ReadonlySet<string>;
  /** Whether a node has the namespace in `unrecorded`. */
  readonly hasUnrecorded: boolean;
  readonly otherReaders: number;
  readonly consulReaders: number;
  /** Streams that follow the namespace as a source, by consumer. */
  readonly inheriting: ReadonlyMap<string, number>;
  /** Names of the readers that do not resolve inherited values. */
  readonly ownOnly: readonly string[];
  /** Instances whose streams have ended lately, unless they have shut down cleanly, or one of their name is connected. */
  readonly disconnected: readonly ConnectedInstance[];
  /** The processes that take permits, and whose last stream has lately ended without a clean shutdown. */
  readonly vanished: readonly (ConnectedInstance & { readonly process: string; readonly agoMs: number })[];
}

/** The values of the headers `X-Confman-Service`, `X-Confman-Traits` and `X-Confman-Process`. */
interface InstanceHeaders {
  readonly service?: string | undefined;
  readonly traits?: string | undefined;
  readonly process?: string | undefined;
}

/** Limits count for `keyId`. `ownerId` differs from it after a key rotation. */
export interface InstanceCaller extends Pick<Principal, 'keyId' | 'name'> {
  readonly ownerId?: string | undefined;
}

/** Binds the id that an instance has chosen to its caller, so that nobody else can report for it. */
export function instanceOf(
  { keyId, ownerId = keyId, name: caller }: InstanceCaller,
  id: string | undefined,
  name: string,
  { service, traits, process }: InstanceHeaders = {},
): ConnectedInstance {
  if (id === undefined || !/^[\w-]{8,64}$/.test(id))
    throw new ServiceError('invalid-parameter', 'X-Confman-Instance must be a random id of 8 to 64 letters, digits, "-" and "_"');
  if (service !== undefined && !SERVICE_NAME.test(service))
    throw new ServiceError('invalid-parameter', 'X-Confman-Service must be 1 to 128 letters, digits and characters of "_.:@/+-"');
  const hasTrait = (trait: Trait): boolean => (traits ?? '').split(',').some((one) => one.trim() === trait);
  const bindToCaller = (chosenId: string): string => hash('sha256', `${ownerId}\n${chosenId}`, 'base64url').slice(0, 22);
  return {
    instance: bindToCaller(id),
    name,
    caller,
    callerId: keyId,
    service: service ?? UNNAMED_SERVICE,
    ...((service ?? traits) === undefined ? {} : { checked: hasTrait('health-check') }),
    ...(process === undefined ? {} : { process: bindToCaller(process) }),
    ...(hasTrait('canary') ? { canary: true } : {}),
  };
}

/** An instance of a consumer, as its source sees it. The services of each consumer count separately, so that each gets a canary. */
export function inheritingInstance(instance: ConnectedInstance, consumer: string): ConnectedInstance {
  const service = `${instance.service}@${consumer}`;
  const serviceName = SERVICE_NAME.test(service) ? service : `${instance.service.slice(0, 100)}@${hash('sha256', service).slice(0, 12)}`;
  return { ...instance, service: serviceName, inherits: true, consumer };
}

/** Counts the readers that a rollout does not cover. A reader may be known to several nodes, as after a reconnect. */
function uncoveredReaders(
  parts: readonly NodeCensus[],
  connected: readonly ConnectedInstance[],
): Pick<Census, 'otherReaders' | 'consulReaders' | 'disconnected' | 'departed' | 'vanished'> {
  const ended = parts.flatMap(({ disconnected = [] }) => disconnected);
  const disconnectedByName = new Map(ended.map((one) => [`${one.service} ${one.name}`, one]));
  const others = parts.flatMap((part) => part.others ?? []);
  if (disconnectedByName.size > 0) for (const { service, name } of connected) disconnectedByName.delete(`${service} ${name}`);
  const disconnected = [...disconnectedByName.values()];
  const names = new Set(others.flatMap(([name, consul]) => (consul === 0 ? [name] : [])));
  if (names.size > 0) for (const { name } of [...connected, ...disconnected]) names.delete(name);
  const consulReaders = others.reduce((sum, [, consul]) => sum + consul, 0);
  const stopped = new Set<string | undefined>(parts.flatMap((part) => part.stopped ?? []));
  const alive = new Set(connected.map(({ process }) => process));
  const vanished = ended.flatMap(({ process, agoMs, ...one }) =>
    process === undefined || agoMs === undefined || stopped.has(process) || alive.has(process) ? [] : { ...one, process, agoMs },
  );
  return {
    vanished: vanished.toSorted((a, b) => a.agoMs - b.agoMs),
    otherReaders: names.size + consulReaders,
    consulReaders,
    disconnected: disconnected.filter(({ process }) => !stopped.has(process)),
    departed: ended.filter(({ process }) => stopped.has(process)).map(({ instance }) => instance),
  };
}

/** A coordinator of 0.10.0 calls some waiting processes `held`. */
const withHeldAsWaiting = (one: Condition): Condition => ((one.state as string) === 'held' ? { ...one, state: 'waiting' } : one);

type Sighted = Readonly<{ namespace: string }>;

export class Instances {
  /** The driver's timers by namespace; empty on other nodes. */
  readonly timers = new Map<string, Timers>();
  /** What the coordinator of permits knows about the instances of a namespace and its consumers; nothing on other nodes. */
  conditionsOf: (namespace: string) => readonly Condition[] = () => [];
  /** The namespaces with a working instance, until this node has made sure that the replicated state knows of one. */
  readonly unrecorded = new Set<string>();
  readonly #engine: Engine;
  readonly #subscribers: Subscribers;
  readonly #monotonicMs: () => MonotonicMs;
  /** By namespace, each with the time at which it was opened. */
  readonly #streams = new Map<string, Map<ConnectedInstance, number>>();
  readonly #disconnected: LRUCache<string, Sighted & { readonly instance: ConnectedInstance; readonly atMs: number }>;
  readonly #stopped: LRUCache<string, Sighted & { readonly process: string }>;
  readonly #proofs: LRUCache<string, Sighted & { readonly process: string }>;
  /** By namespace, the one with the oldest last report first. */
  readonly #reports = new Map<string, { readonly id: string; readonly atMs: number; readonly byInstance: Map<string, Report> }>();
  readonly #excused = new Map<string, { readonly id: string; readonly instances: readonly string[] }>();

  constructor(engine: Engine, subscribers: Subscribers, monotonicMs: () => MonotonicMs) {
    this.#engine = engine;
    this.#subscribers = subscribers;
    this.#monotonicMs = monotonicMs;
    this.#disconnected = recent(DISCONNECTED_MS, monotonicMs);
    // A process reports its shutdown before its streams end, so that is remembered for longer.
    this.#stopped = recent(2 * DISCONNECTED_MS, monotonicMs);
    // After that, the age of its stream speaks for a process.
    this.#proofs = recent(DOWN_MS, monotonicMs);
  }

  /** @returns a function to call when the stream ends */
  connect(namespace: string, instance: ConnectedInstance): () => void {
    const streams = this.#streams.get(namespace) ?? new Map<ConnectedInstance, number>();
    this.#streams.set(namespace, streams.set(instance, this.#monotonicMs()));
    // A client that names no process does not report that it works.
    if (instance.process === undefined) this.#noteWorking(namespace);
    return () => {
      if (!streams.delete(instance)) return;
      if (streams.size === 0) this.#streams.delete(namespace);
      this.#disconnected.set(`${namespace} ${instance.instance}`, { namespace, instance, atMs: this.#monotonicMs() });
    };
  }

  /** Notes a clean shutdown. The streams of the process may be on another node. */
  recordStop(namespaces: readonly string[], process: string): void {
    for (const namespace of namespaces) this.#stopped.set(`${namespace} ${process}`, { namespace, process });
  }

  /** Notes that a process has passed its minimum uptime and its check. */
  recordProof(namespaces: readonly string[], process: string): void {
    for (const namespace of namespaces) {
      this.#proofs.set(`${namespace} ${process}`, { namespace, process });
      this.#noteWorking(namespace);
    }
  }

  /** The last report that this node has taken from an instance. */
  reportOf(namespace: string, id: string, instance: string): Report | undefined {
    const stored = this.#reports.get(namespace);
    return stored?.id === id ? stored.byInstance.get(instance) : undefined;
  }

  report(namespace: string, id: string, instance: string, status: LiveStatus, failure?: Failure): void {
    const atMs = this.#monotonicMs();
    const before = this.#reports.get(namespace);
    const byInstance = before?.id === id ? before.byInstance : new Map<string, Report>();
    this.#reports.delete(namespace);
    this.#reports.set(namespace, { id, atMs, byInstance: byInstance.set(instance, { status, atMs, failure }) });
    for (const [other, reports] of this.#reports) {
      if (atMs - reports.atMs <= SILENT_MS) break;
      this.#reports.delete(other);
    }
  }

  async census(call: Call, query: CensusRequest): Promise<Census> {
    const engine = this.#engine;
    const requestedMs = this.#monotonicMs();
    const local = this.#localCensus(query);
    const callNode = nodeCaller(engine, call);
    const others = engine.members().flatMap(({ node }) => (node === engine.nodeId ? [] : node));
    const responses = await Promise.all(others.map(async (node) => callNode<NodeCensus>(node, CENSUS_METHOD, query, CENSUS_TIMEOUT_MS)));
    const parts = [local, ...responses.filter((part) => part !== null)];
    const oldestFirst = parts.flatMap(({ reports }) => reports).toSorted((a, b) => b[2] - a[2]);
    const streams = [...new Map(parts.flatMap((part) => part.connected).map((one) => [one.instance, one])).values()];
    const conditions = parts.flatMap((part) => part.conditions ?? []).map(withHeldAsWaiting);
    const connected = withConditions(streams, conditions, query.namespace);
    return {
      connected,
      conditions,
      worked: new Set(parts.flatMap(({ worked = [] }) => worked)),
      hasUnrecorded: parts.some(({ hasUnrecorded }) => hasUnrecorded === true),
      excused: new Set(parts.flatMap(({ excused = [] }) => excused)),
      // Ages count from the start of the request, so a report never seems newer than it is.
      reports: new Map(oldestFirst.map(([instance, status, ageMs, failure]) => [instance, { status, atMs: requestedMs - ageMs, failure }])),
      missing: others.filter((_, at) => responses[at] === null),
      ...uncoveredReaders(parts, connected),
      inheriting: parts
        .flatMap(({ layering }) => layering?.inheriting ?? [])
        .reduce((counts, consumer) => counts.set(consumer, (counts.get(consumer) ?? 0) + 1), new Map<string, number>()),
      ownOnly: [...new Set(parts.flatMap(({ layering }) => layering?.ownOnly ?? []))].toSorted(),
      progress: parts.find(({ progress }) => progress !== null)?.progress ?? null,
    };
  }

  /** Responds to the census of another node. */
  respond(query: CensusRequest): NodeCensus | null {
    const views = this.#engine.groups().map((group) => this.#engine.view(group));
    // A stale read replica can neither deliver a candidate nor take reports, so it counts as missing.
    return views.some(({ role, stale }) => role === 'read-replica' && stale) ? null : this.#localCensus(query);
  }

  /** Stores the excused instances that a driver sends, and returns them to a driver that sends none. */
  #exchangeExcused({ namespace, id, excused }: CensusRequest): readonly string[] | undefined {
    const known = this.#excused.get(namespace);
    if (excused === undefined || id === null) return known?.id === id ? known.instances : undefined;
    if (excused.length === 0) this.#excused.delete(namespace);
    else this.#excused.set(namespace, { id, instances: excused });
    return undefined;
  }

  #noteWorking(namespace: string): void {
    if (this.unrecorded.size < UNRECORDED_MAX) this.unrecorded.add(namespace);
  }

  #worked(namespace: string, nowMs: number): readonly string[] {
    const lasting = [...(this.#streams.get(namespace) ?? [])].flatMap(([{ process = [] }, atMs]) =>
      nowMs - atMs >= DOWN_MS ? process : [],
    );
    return [...lasting, ...[...this.#proofs.values()].flatMap((one) => (one.namespace === namespace ? one.process : []))];
  }

  #departures(namespace: string): Pick<NodeCensus, 'disconnected' | 'stopped'> {
    const matches = (one: Sighted): boolean => one.namespace === namespace;
    return {
      disconnected: [...this.#disconnected.values()]
        .toReversed()
        .filter(matches)
        .map(({ instance, atMs }) => ({ ...instance, agoMs: Math.ceil(this.#monotonicMs() - atMs) })),
      stopped: [...this.#stopped.values()].filter(matches).map(({ process }) => process),
    };
  }

  #localCensus(query: CensusRequest): NodeCensus {
    const { namespace, id, instance } = query;
    const nowMs = this.#monotonicMs();
    const encodeReport = (one: string, { status, atMs, failure }: Report): NodeCensus['reports'][number] =>
      failure === undefined ? [one, status, Math.ceil(nowMs - atMs)] : [one, status, Math.ceil(nowMs - atMs), failure];
    if (id !== null && instance !== undefined) {
      const report = this.reportOf(namespace, id, instance);
      return { connected: [], reports: report === undefined ? [] : [encodeReport(instance, report)], progress: null };
    }
    const connected = [...(this.#streams.get(namespace)?.keys() ?? [])];
    const facts = {
      connected,
      conditions: this.conditionsOf(namespace),
      worked: query.proofs === true ? this.#worked(namespace, nowMs) : undefined,
      hasUnrecorded: this.unrecorded.has(namespace),
      ...this.#departures(namespace),
    };
    if (id === null) {
      const names = new Set(connected.map(({ name }) => name));
      const others = this.#subscribers
        .followersOf(namespace)
        .map(({ name, pollers = 0 }) => [name, pollers] as const)
        .filter(([name, consul]) => consul > 0 || !names.has(name));
      return { ...facts, reports: [], others, layering: this.#subscribers.layering(namespace), progress: null };
    }
    const [stored, timers] = [this.#reports.get(namespace), this.timers.get(namespace)];
    const reports = [...(stored?.id === id ? stored.byInstance : [])].map(([one, report]) => encodeReport(one, report));
    const excused = this.#exchangeExcused(query);
    const common = { ...facts, reports };
    if (timers?.id !== id) return { ...common, excused, progress: null };
    const endMs = timers.bakeEndMs ?? Infinity;
    const bakeRemainingMs = endMs === Infinity ? null : Math.max(0, Math.ceil(endMs - nowMs));
    const { stageSequence, silent, waiting, metrics } = timers;
    return { ...common, progress: { stageSequence, bakeRemainingMs, silent: [...silent], waiting, metrics } };
  }
}
