/** Runs the coordinator on the leader of `default`: it supplies the holds and the sizes of services, and stores what it decides. */
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import type { GroupClient } from '../../../jobs/group-client.ts';
import type { Services } from '../../../services/context.ts';
import { systemCall } from '../../../services/routing/group-client.ts';
import { CLUSTER_GROUP } from '../../../services/routing/placement.ts';
import type { Hold, Query, QueryName, QueryResult } from '../../../state/types.ts';
import type { Instances } from '../instances.ts';
import { processCount } from '../observation.ts';
import { findOverloaded } from '../overload.ts';
import { writeLimit } from './claims.ts';
import { Coordinator, GRACE_MS } from './coordinator.ts';
import { type KnownHold, holdId } from './holds.ts';
import type { Batch, BatchResponse } from './messages.ts';
import { fitVerdicts } from './message-size.ts';

const CENSUS_MS = 5000;
const CHECK_MS = 1000;

type Dependencies = Pick<Services, 'engine' | 'rules' | 'map' | 'sources' | 'groupClient'> & { readonly instances: Instances };

/** What belongs to one term of the leader. */
interface TermState {
  readonly term: number;
  readonly coordinator: Coordinator;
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
    const verdicts = fitVerdicts(term.coordinator.exchange(batch, sources.monotonicMs()));
    this.#storeHolds(term);
    return { epoch: `${engine.nodeId} ${term.term}`, verdicts };
  }

  /** Undefined unless this node is the coordinator. */
  get coordinator(): Pick<Coordinator, 'exits' | 'conditions' | 'obstacles' | 'isInGrace'> | undefined {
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
    const { namespaces, holds } = coordinator;
    for (const namespace of namespaces)
      this.#startTask(term, `count ${namespace}`, CENSUS_MS, async () => this.#countInstances(term, namespace));
    this.#storeHolds(term);
    for (const known of holds)
      if (known.isStored) this.#startTask(term, `end ${holdId(known.hold)}`, CHECK_MS, async () => this.#endHoldIfDue(term, known));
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
    const { term } = engine.view(CLUSTER_GROUP);
    if (this.#term !== null || !this.leads()) return null;
    // After this read, the replica has every hold of earlier leaders.
    if ((await this.#groupClient.readLatest(CLUSTER_GROUP, { type: 'guard' })) === null) return null;
    // The log begins after index 1, so the leader that wrote the next entry has had no predecessor.
    const coordinator = new Coordinator(sources.monotonicMs(), engine.termAt(CLUSTER_GROUP, 2) === term ? 0 : GRACE_MS);
    this.#term = { term, coordinator, dueMs: new Map(), commonIndex: -1 };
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

  async #checkOverload({ coordinator }: TermState): Promise<void> {
    if ((await findOverloaded(this.#dependencies.engine)).length > 0) coordinator.noteOverload();
  }

  async #countInstances({ coordinator }: TermState, namespace: string): Promise<void> {
    const { connected } = await this.#dependencies.instances.census(systemCall(this.#stopSignal), { namespace, id: null });
    const services = groupBy(connected, ({ service, inherits }) =>
      inherits === true ? service.slice(0, service.lastIndexOf('@')) : service,
    );
    coordinator.setSizes(namespace, new Map([...services].map(([service, all]) => [service, processCount(all)])));
  }

  /** @returns undefined if the namespace cannot be read now */
  async #read<N extends QueryName>(query: Query<N> & { readonly namespace: string }): Promise<QueryResult<N> | undefined> {
    const { map } = this.#dependencies;
    map.refresh();
    const read = await this.#groupClient.readLatest<N>(map.groupOf(query.namespace), query);
    return read?.moved === true ? undefined : read?.data;
  }

  #storeHolds(term: TermState): void {
    for (const known of term.coordinator.holds)
      if (!known.isStored) this.#startTask(term, `hold ${holdId(known.hold)}`, 0, async () => this.#store(known));
  }

  /** Looks up the revisions that the instance has not named. If that fails, the next round tries again. */
  async #store(known: KnownHold): Promise<void> {
    const { rules } = this.#dependencies;
    const { namespace, keys: named = [] } = known.hold;
    const current = named.some(({ revision }) => revision === null) ? await this.#revisionsOf(known.hold) : [];
    const keys = named.map((held, at) => ({ ...held, revision: held.revision ?? current[at] ?? null }));
    if (keys.some(({ revision }) => revision === null)) return;
    const sources = keys.some(({ revision, previous }) => revision === 0 && (previous ?? 0) === 0) ? rules.sources(namespace) : undefined;
    known.hold = { ...known.hold, keys: keys.length === 0 ? undefined : keys, sources };
    await this.#groupClient.propose(CLUSTER_GROUP, { type: 'hold-restarts', hold: known.hold });
  }

  async #endHoldIfDue({ coordinator }: TermState, { hold, isProven }: KnownHold): Promise<void> {
    const end = async ({ namespace, service, values }: Hold, reason: string): Promise<void> =>
      void (await this.#groupClient.propose(CLUSTER_GROUP, { type: 'release-restarts', holds: { namespace, service, values }, reason }));
    const { namespace, service, values, kind, keys = [], sources } = hold;
    const names = keys.map(({ key }) => key);
    if (isProven) return end(hold, 'the values have worked after all');
    if (kind === 'write' && writeLimit(this.#dependencies, namespace, names) === null) return end(hold, 'writes are no longer paced');
    if (sources !== undefined && sources.join() !== this.#dependencies.rules.sources(namespace).join())
      return end(hold, 'the sources have changed');
    const revisions = await this.#revisionsOf(hold);
    const written = keys.filter(({ revision }, at) => revision !== (revisions[at] ?? revision));
    if (written.length === 0) return;
    coordinator.noteOverwritten({ ...hold, keys: written });
    // The write may also be the fix for the other namespaces of the failed switch.
    const others = coordinator.holds.filter((one) => one.hold !== hold && one.hold.values === values && one.hold.service === service);
    for (const one of [...others, { hold }]) await end(one.hold, 'a held key was written');
  }

  /** The current revision of each held key; undefined if it cannot be read now. */
  async #revisionsOf({ namespace, keys: held = [] }: Hold): Promise<readonly (number | undefined)[]> {
    const keys = held.map(({ key }) => key);
    return (await this.#read<'liveRevisions'>({ type: 'liveRevisions', namespace, keys })) ?? [];
  }
}
