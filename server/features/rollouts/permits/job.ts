/** Runs the coordinator on the leader of `default`: it supplies the time and the census of instances. */
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import type { GroupClient } from '../../../jobs/group-client.ts';
import type { Services } from '../../../services/context.ts';
import { systemCall } from '../../../services/routing/group-client.ts';
import { CLUSTER_GROUP } from '../../../services/routing/placement.ts';
import type { Instances } from '../instances.ts';
import { type ConnectedInstance, processCount } from '../observation.ts';
import { findOverloaded } from '../overload.ts';
import { Coordinator, GRACE_MS } from './coordinator.ts';
import type { Batch, BatchResponse } from './messages.ts';

const CENSUS_MS = 5000;
const CHECK_MS = 1000;

type Dependencies = Pick<Services, 'engine' | 'sources' | 'groupClient'> & { readonly instances: Instances };

/** What belongs to one term of the leader. */
interface TermState {
  readonly term: number;
  readonly coordinator: Coordinator;
  /** Time before which a task is not started again; infinite while it runs. */
  readonly dueMs: Map<string, number>;
}

/** In a source, the census has services such as `web@shop/prod`, and all of `web` share one limit. */
const serviceOf = ({ service, inherits }: ConnectedInstance): string =>
  inherits === true ? service.slice(0, service.lastIndexOf('@')) : service;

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
    const writes = batch.asks.flatMap(([, { claims }]) => claims.filter(({ kind }) => kind === 'write'));
    for (const namespace of new Set(writes.map((claim) => claim.namespace))) {
      term.coordinator.expectCensus(namespace);
      this.#startCensus(term, namespace);
    }
    const verdicts = term.coordinator.exchange(batch, sources.monotonicMs());
    return { epoch: `${engine.nodeId} ${term.term}`, verdicts };
  }

  /** Undefined unless this node is the coordinator. */
  get coordinator(): Pick<Coordinator, 'exits' | 'vanished' | 'conditions' | 'obstacles' | 'isInGrace' | 'noteUndo'> | undefined {
    return this.#currentTerm()?.coordinator;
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
    if (coordinator.awaitsRenewals) this.#startTask(term, 'overload', CHECK_MS, async () => this.#checkOverload(term));
    const { namespaces } = coordinator;
    for (const namespace of namespaces) this.#startCensus(term, namespace);
    return namespaces.size > 0;
  }

  #currentTerm(): TermState | null {
    const { engine } = this.#dependencies;
    const { term, stale } = engine.view(CLUSTER_GROUP);
    if (!this.leads() || this.#term?.term !== term) this.#term = null;
    return stale ? null : this.#term;
  }

  async #beginTerm(): Promise<TermState | null> {
    const { engine, sources } = this.#dependencies;
    const { term } = engine.view(CLUSTER_GROUP);
    if (this.#term !== null || !this.leads()) return null;
    // This read confirms that no other node leads.
    if ((await this.#groupClient.readLatest(CLUSTER_GROUP, { type: 'guard' })) === null) return null;
    // The log begins after index 1, so the leader that wrote the next entry has had no predecessor.
    const coordinator = new Coordinator(sources.monotonicMs(), engine.termAt(CLUSTER_GROUP, 2) === term ? 0 : GRACE_MS);
    this.#term = { term, coordinator, dueMs: new Map() };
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

  #startCensus(term: TermState, namespace: string): void {
    this.#startTask(term, `count ${namespace}`, CENSUS_MS, async () => this.#countInstances(term, namespace));
  }

  async #checkOverload({ coordinator }: TermState): Promise<void> {
    if ((await findOverloaded(this.#dependencies.engine)).length > 0) coordinator.noteOverload();
  }

  async #countInstances({ coordinator }: TermState, namespace: string): Promise<void> {
    const { connected, vanished } = await this.#dependencies.instances.census(systemCall(this.#stopSignal), { namespace, id: null });
    const services = groupBy(connected, serviceOf);
    coordinator.setSizes(namespace, new Map([...services].map(([service, all]) => [service, processCount(all)])));
    coordinator.setVanished(
      namespace,
      vanished.map((one) => ({ ...one, service: serviceOf(one) })),
      new Set(connected.map(({ process }) => process)),
    );
  }
}
