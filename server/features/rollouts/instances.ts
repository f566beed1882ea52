/** The instances that are connected to this node and their reports, in memory, and the census that gathers them from all nodes. */
import { hash } from 'node:crypto';
import { type LiveStatus, SILENT_MS } from '../../../lib/contract/rollouts.ts';
import { type Principal, encodePrincipal } from '../../auth/principal.ts';
import type { Engine, RelayAnswer } from '../../engine/types.ts';
import type { Call } from '../../services/call.ts';
import { ServiceError } from '../../services/errors.ts';
import type { Readers } from '../../services/streams/readers.ts';
import type { Connected, Observation, Report, Timers } from './decide.ts';

/** Method of the relayed request for a census. It is no HTTP method, so only nodes can send it. */
export const CENSUS_METHOD = 'INSTANCES';
const CENSUS_MS = 2_000;

interface Question {
  readonly namespace: string;
  /** The rollout whose reports are wanted. Without one, the other readers are counted. */
  readonly id: string | null;
}

interface NodeCensus {
  readonly connected: readonly Connected[];
  readonly reports: readonly (readonly [instance: string, status: LiveStatus, ageMs: number])[];
  readonly otherReaders: number;
  /** Only the driver knows this. */
  readonly progress: { readonly stageSequence: number; readonly bakeRemainingMs: number | null; readonly silent: readonly string[] } | null;
}

export interface Census extends Pick<Observation, 'connected' | 'reports' | 'missing'>, Pick<NodeCensus, 'otherReaders' | 'progress'> {}

/** Binds the id that an instance has chosen to its caller, so that nobody else can report for it. */
export function instanceOf({ keyId, name: caller }: Principal, id: string | undefined, name: string): Connected {
  if (id === undefined || !/^[\w-]{8,64}$/.test(id))
    throw new ServiceError('invalid-parameter', 'X-Confman-Instance must be a random id of 8 to 64 letters, digits, "-" and "_"');
  return { instance: hash('sha256', `${keyId}\n${id}`, 'base64url').slice(0, 22), name, caller, callerId: keyId };
}

export class Instances {
  /** The driver's timers by namespace; empty on other nodes. */
  readonly timers = new Map<string, Timers>();
  readonly #engine: Engine;
  readonly #readers: Readers;
  readonly #tickMs: () => number;
  readonly #streams = new Map<string, Set<Connected>>();
  /** By namespace, the one with the oldest last report first. */
  readonly #reports = new Map<string, { readonly id: string; readonly atMs: number; readonly byInstance: Map<string, Report> }>();

  constructor(engine: Engine, readers: Readers, tickMs: () => number) {
    this.#engine = engine;
    this.#readers = readers;
    this.#tickMs = tickMs;
  }

  /** @returns a function to call when the stream ends */
  connect(namespace: string, instance: Connected): () => void {
    const streams = this.#streams.get(namespace) ?? new Set();
    this.#streams.set(namespace, streams.add(instance));
    return () => {
      if (streams.delete(instance) && streams.size === 0) this.#streams.delete(namespace);
    };
  }

  report(namespace: string, id: string, instance: string, status: LiveStatus): void {
    const atMs = this.#tickMs();
    const before = this.#reports.get(namespace);
    const byInstance = before?.id === id ? before.byInstance : new Map<string, Report>();
    this.#reports.delete(namespace);
    this.#reports.set(namespace, { id, atMs, byInstance: byInstance.set(instance, { status, atMs }) });
    for (const [other, reports] of this.#reports) {
      if (atMs - reports.atMs <= SILENT_MS) break;
      this.#reports.delete(other);
    }
  }

  async census(call: Call, question: Question): Promise<Census> {
    const engine = this.#engine;
    const askedMs = this.#tickMs();
    const request = {
      method: CENSUS_METHOD,
      url: '/',
      headers: {},
      body: Buffer.from(JSON.stringify(question)),
      principal: encodePrincipal(call.principal),
    };
    const parts = [this.#local(question)];
    const missing: string[] = [];
    const ask = async ({ node }: { readonly node: string }): Promise<void> => {
      const outcome = await engine.relay(node, request, { timeoutMs: CENSUS_MS, signal: call.gone() });
      if (outcome.kind !== 'answered' || outcome.answer.status !== 200) missing.push(node);
      else parts.push(JSON.parse(Buffer.from(outcome.answer.body).toString()) as NodeCensus);
    };
    await Promise.all(
      engine
        .members()
        .filter(({ node }) => node !== engine.nodeId)
        .map(ask),
    );
    const oldestFirst = parts.flatMap(({ reports }) => reports).toSorted((a, b) => b[2] - a[2]);
    return {
      connected: [...new Map(parts.flatMap(({ connected }) => connected).map((one) => [one.instance, one])).values()],
      // Ages count from the question, so a report never seems newer than it is.
      reports: new Map(oldestFirst.map(([instance, status, ageMs]) => [instance, { status, atMs: askedMs - ageMs }])),
      missing,
      otherReaders: parts.reduce((sum, { otherReaders }) => sum + otherReaders, 0),
      progress: parts.find(({ progress }) => progress !== null)?.progress ?? null,
    };
  }

  /** Responds to the census of another node. */
  respond(body: Uint8Array | null): RelayAnswer {
    const question = JSON.parse(Buffer.from(body ?? []).toString()) as Question;
    return { status: 200, headers: {}, body: new TextEncoder().encode(JSON.stringify(this.#local(question))) };
  }

  #local({ namespace, id }: Question): NodeCensus {
    const nowMs = this.#tickMs();
    const connected = [...(this.#streams.get(namespace) ?? [])];
    if (id === null) {
      const names = new Set(connected.map(({ name }) => name));
      const others = this.#readers.of(namespace).filter((reader) => reader.connected && !names.has(reader.name));
      return { connected, reports: [], otherReaders: others.length, progress: null };
    }
    const [known, timers] = [this.#reports.get(namespace), this.timers.get(namespace)];
    const reports = [...(known?.id === id ? known.byInstance : [])].map(
      ([one, { status, atMs }]) => [one, status, Math.ceil(nowMs - atMs)] as const,
    );
    if (timers?.id !== id) return { connected, reports, otherReaders: 0, progress: null };
    const endMs = timers.bakeEndMs ?? Infinity;
    const bakeRemainingMs = endMs === Infinity ? null : Math.max(0, Math.ceil(endMs - nowMs));
    return {
      connected,
      reports,
      otherReaders: 0,
      progress: { stageSequence: timers.stageSequence, bakeRemainingMs, silent: [...timers.silent] },
    };
  }
}
