/** Runs the coordinator on the leader of `default`: it supplies the holds and the sizes of services, and stores what it decides. */
import { SERVICES_LEVEL } from '../../../../lib/contract/command-levels.ts';
import { isActive } from '../../../../lib/contract/rollouts.ts';
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import type { MonotonicMs } from '../../../clock/clock.ts';
import type { GroupClient } from '../../../jobs/group-client.ts';
import type { Services } from '../../../services/context.ts';
import { systemCall } from '../../../services/routing/group-client.ts';
import { CLUSTER_GROUP } from '../../../services/routing/placement.ts';
import type { Hold } from '../../../state/types.ts';
import type { Instances } from '../instances.ts';
import { type Condition, processCount } from '../observation.ts';
import type { Selections } from '../selections.ts';
import { writeLimit } from './claims.ts';
import { Coordinator, GRACE_MS } from './coordinator.ts';
import type { KnownHold } from './holds.ts';
import type { Batch, BatchResponse } from './messages.ts';

const CENSUS_MS = 5000;
/** Time for which nobody must have been held back before a hold ends by itself. An instance sends a new request after every write. */
const UNUSED_MS = 10_000;
const CHECK_MS = 1000;
const MARKS_MAX = 10_000;

type Dependencies = Pick<Services, 'engine' | 'rules' | 'map' | 'sources' | 'groupClient'> & {
  readonly instances: Instances;
  readonly selections: Selections;
};

/** What belongs to one term of the leader. */
interface TermState {
  readonly term: number;
  readonly coordinator: Coordinator;
  /** `Hold.changedMs` by namespace and digest, read at the first request: by the time of a failure, its fix may have been written. */
  readonly marks: Map<string, Promise<number | null | undefined>>;
  /** Time before which a task is not started again; infinite while it runs. */
  readonly dueMs: Map<string, number>;
  commonIndex: number;
}

export class PermitJob {
  readonly #dependencies: Dependencies;
  readonly #groupClient: GroupClient;
  readonly #stopSignal: AbortSignal;
  #term: TermState | null = null;
  #failure: { readonly error: unknown } | null = null;

  constructor(dependencies: Dependencies, stopSignal: AbortSignal) {
    this.#dependencies = dependencies;
    this.#groupClient = dependencies.groupClient(stopSignal);
    this.#stopSignal = stopSignal;
  }

  leads(): boolean {
    return this.#groupClient.leads();
  }

  /** @returns null unless this node is the coordinator */
  exchange(batch: Batch): BatchResponse | null {
    const { engine, sources } = this.#dependencies;
    const term = this.#currentTerm();
    if (term === null) return null;
    for (const [, { values, claims }] of batch.asks)
      for (const { namespace, kind } of claims)
        if (kind === 'write' || kind === 'rollback') void this.#cachedChangedMs(term, namespace, values);
    const verdicts = term.coordinator.exchange(batch, sources.monotonicMs());
    this.#storeHolds(term);
    return { epoch: `${engine.nodeId} ${term.term}`, verdicts };
  }

  /** Empty unless this node is the coordinator. */
  conditions(isSelected: (namespace: string) => boolean): readonly Condition[] {
    return this.#currentTerm()?.coordinator.conditions(isSelected) ?? [];
  }

  /** @returns whether any instance switches */
  async step(): Promise<boolean> {
    const failure = this.#failure;
    this.#failure = null;
    if (failure !== null) throw failure.error;
    const term = this.#currentTerm() ?? (await this.#beginTerm());
    if (term === null) return false;
    const { coordinator, dueMs } = term;
    const nowMs = this.#dependencies.sources.monotonicMs();
    coordinator.tick(nowMs);
    for (const [task, atMs] of dueMs) if (atMs <= nowMs) dueMs.delete(task);
    const { namespaces, holds } = coordinator;
    if (namespaces.size === 0) term.marks.clear();
    for (const namespace of namespaces)
      this.#startTask(term, `count ${namespace}`, CENSUS_MS, async () => this.#countInstances(term, namespace));
    this.#storeHolds(term);
    for (const knownHold of holds)
      if (knownHold.stored !== null)
        this.#startTask(term, `end ${nameOf(knownHold.hold)}`, CHECK_MS, async () => this.#endHoldIfDue(knownHold, nowMs));
    return namespaces.size > 0;
  }

  #currentTerm(): TermState | null {
    const { engine } = this.#dependencies;
    const { term, commonIndex, stale } = engine.view(CLUSTER_GROUP);
    if (!this.leads() || this.#term?.term !== term) this.#term = null;
    if (this.#term === null || stale) return null;
    if (this.#term.commonIndex !== commonIndex) this.#term.coordinator.setHolds(engine.read(CLUSTER_GROUP, { type: 'holds' }).data);
    this.#term.commonIndex = commonIndex;
    return this.#term;
  }

  async #beginTerm(): Promise<TermState | null> {
    const { engine, sources } = this.#dependencies;
    const { term, level } = engine.view(CLUSTER_GROUP);
    if (this.#term !== null || !this.leads() || level < SERVICES_LEVEL) return null;
    // After this read, the replica has every hold of earlier leaders.
    if ((await this.#groupClient.readLatest(CLUSTER_GROUP, { type: 'guard' })) === null) return null;
    // The log begins after index 1, so the leader that wrote the next entry has had no predecessor.
    const coordinator = new Coordinator(sources.monotonicMs(), engine.termAt(CLUSTER_GROUP, 2) === term ? 0 : GRACE_MS);
    this.#term = { term, coordinator, marks: new Map(), dueMs: new Map(), commonIndex: -1 };
    return this.#currentTerm();
  }

  /** Runs a task in the background, so that a group without a quorum delays no other. */
  #startTask({ dueMs }: TermState, task: string, pauseMs: number, work: () => Promise<unknown>): void {
    if (dueMs.has(task)) return;
    dueMs.set(task, Infinity);
    void work()
      .catch((error: unknown) => void (this.#failure = { error }))
      .then(() => dueMs.set(task, this.#dependencies.sources.monotonicMs() + pauseMs));
  }

  async #countInstances({ coordinator }: TermState, namespace: string): Promise<void> {
    const { connected } = await this.#dependencies.instances.census(systemCall(this.#stopSignal), { namespace, id: null });
    const services = groupBy(connected, ({ service, inherits }) =>
      inherits === true ? service.slice(0, service.lastIndexOf('@')) : service,
    );
    coordinator.setSizes(namespace, new Map([...services].map(([service, all]) => [service, processCount(all)])));
  }

  /** The time of the latest write to a namespace or its sources. @returns undefined if one of them cannot be read now */
  async #changedMs(namespace: string): Promise<number | null | undefined> {
    const layers = [namespace, ...this.#dependencies.rules.sources(namespace)];
    const times = await Promise.all(layers.map(async (layer) => this.#layerChangedMs(layer)));
    return times.includes(undefined) ? undefined : Math.max(...times.map((ms) => ms ?? 0)) || null;
  }

  async #layerChangedMs(namespace: string): Promise<number | null | undefined> {
    const { map } = this.#dependencies;
    map.refresh();
    const read = await this.#groupClient.readLatest(map.groupOf(namespace), { type: 'namespace', namespace });
    return read === null || read.moved === true ? undefined : (read.data?.changedMs ?? null);
  }

  async #cachedChangedMs({ marks }: TermState, namespace: string, values: string): Promise<number | null | undefined> {
    const key = `${namespace} ${values}`;
    const mark = marks.get(key) ?? this.#changedMs(namespace).catch(() => undefined);
    if (marks.size >= MARKS_MAX) marks.clear();
    marks.set(key, mark);
    return mark;
  }

  #storeHolds(term: TermState): void {
    for (const { hold, stored } of term.coordinator.holds) {
      if (stored !== null) continue;
      this.#startTask(term, `hold ${nameOf(hold)}`, 0, async () => {
        const changedMs =
          (await this.#cachedChangedMs(term, hold.namespace, hold.values)) ?? (await this.#changedMs(hold.namespace)) ?? null;
        await this.#groupClient.propose(CLUSTER_GROUP, { type: 'hold-restarts', hold: { ...hold, changedMs } });
      });
    }
  }

  async #endHoldIfDue(knownHold: KnownHold, nowMs: MonotonicMs): Promise<void> {
    const { namespace, service, values } = knownHold.hold;
    const reason = await this.#reasonToEnd(knownHold, nowMs);
    if (reason !== null)
      await this.#groupClient.propose(CLUSTER_GROUP, { type: 'release-restarts', holds: { namespace, service, values }, reason });
  }

  /** Whether a rollback may yet uncover the held values. Instances that run a candidate in their place do not request them. */
  async #isCovered(knownHold: KnownHold, nowMs: MonotonicMs): Promise<boolean> {
    const { hold, keys, coveredMs } = knownHold;
    if (coveredMs === null || hold.kind !== 'write') return false;
    const selection = await this.#dependencies.selections.latest(hold.namespace);
    const state = selection?.rollout?.head.state;
    const isRecent = nowMs - coveredMs < UNUSED_MS;
    if (selection !== null && !isActive(state)) return state === 'rolled-back' && isRecent;
    // A candidate of other keys covers nothing, but its predecessor may have.
    if (keys.length > 0 && selection?.rollout?.changes.every(({ key }) => !keys.includes(key)) === true) return isRecent;
    knownHold.coveredMs = nowMs;
    return true;
  }

  async #reasonToEnd(knownHold: KnownHold, nowMs: MonotonicMs): Promise<string | null> {
    if (knownHold.outcome === 'recovered') return 'the values have worked after all';
    if (knownHold.hold.kind === 'write' && writeLimit(this.#dependencies, knownHold.hold.namespace) === null)
      return 'writes are no longer paced';
    if (await this.#isCovered(knownHold, nowMs)) return null;
    const { hold, outcome, usedMs } = knownHold;
    const unusedMs = nowMs - usedMs;
    if (outcome === 'replaced' && unusedMs >= CHECK_MS) {
      await this.#noteNewerWrite(knownHold);
      return 'newer values have worked';
    }
    if (unusedMs < UNUSED_MS) return null;
    if (hold.kind === 'rollback') return 'no instance waits to return';
    if (outcome === 'outdated') return 'one of its namespaces has a newer write';
    return (await this.#noteNewerWrite(knownHold)) ? 'the namespace has a newer write' : null;
  }

  /** A switch in several namespaces has a hold in each, and a write to one outdates them all. @returns whether there has been one */
  async #noteNewerWrite({ hold, stored }: KnownHold): Promise<boolean> {
    const changedMs = await this.#changedMs(hold.namespace);
    if (changedMs === undefined || changedMs === stored?.changedMs) return false;
    // The time of the latest write may have been unknown when the hold began.
    if (stored?.changedMs === null && (changedMs ?? 0) <= stored.sinceMs) return false;
    for (const other of this.#term?.coordinator.holds ?? [])
      if (other.hold.values === hold.values && other.hold.service === hold.service) other.outcome ??= 'outdated';
    return true;
  }
}

const nameOf = ({ namespace, values, service }: Pick<Hold, 'namespace' | 'values' | 'service'>): string =>
  `${namespace} ${values} ${service}`;
