/** Reports on this node and its cluster: status, health and metrics. */
import type { ClusterStatus, LogStore, Reason } from '../../lib/contract/cluster.ts';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import { isCutOff } from '../engine/staleness.ts';
import type { HealthCheck, MetricSample } from '../engine/types.ts';
import type { Comparisons } from '../node/snapshots/comparisons.ts';
import { healthChecks, type NodeHealthInput, nodeReasons } from '../node/node-health.ts';
import type { NodeReport } from '../node/status.ts';
import { StatusCollector } from '../node/status-collector.ts';
import type { PeerTransport } from '../peers/types.ts';
import type { StateIdentity } from '../state/types.ts';
import type { LogFinder } from './find-log.ts';
import type { LogGroup } from './log-group.ts';
import { LogJournal } from './log-journal.ts';
import {
  addressReasons,
  asideReasons,
  awaitingLogStatus,
  duplicateReasons,
  type LogFacts,
  loginReasons,
  logMetrics,
  logReasons,
  logReplicaReport,
  lostReasons,
  replacedReason,
  storeWarnings,
} from './log-status.ts';
import { MissingEntries } from './missing-entries.ts';
import type { Neighbours } from './neighbours.ts';
import type { LogNodeOptions } from './node-options.ts';
import type { StoreHealth } from './store-health.ts';
import { type ExternalLog, type MissingEntry, StoreUnreachableError } from './types.ts';

const STORE_POLL_MS = 10_000;

export interface LogReportsOptions {
  readonly options: LogNodeOptions;
  readonly store: ExternalLog;
  readonly health: StoreHealth;
  readonly neighbours: Pick<Neighbours, 'duplicate'>;
  readonly group: LogGroup;
  readonly transport: PeerTransport;
  readonly clockAheadMs: () => number;
  readonly comparisons: Comparisons | null;
  readonly finder: Pick<LogFinder, 'detail' | 'help' | 'replacement'>;
}

export class LogReports {
  readonly #dependencies: LogReportsOptions;
  readonly #startedMs: number;
  readonly journal: LogJournal;
  readonly missing: MissingEntries;
  /** Last facts that the store reported; null if there are none yet. */
  #storeFacts: LogStore | null = null;
  /** Terms of the lost entries that were logged. Each loss ends a term. */
  readonly #loggedLosses = new Set<number>();
  #nextPollMs = Number.NEGATIVE_INFINITY;
  /** Collects the status; null while this node has no state. */
  #collector: StatusCollector | null = null;

  constructor(dependencies: LogReportsOptions) {
    this.#dependencies = dependencies;
    this.#startedMs = dependencies.options.runtime.monotonicMs();
    this.missing = new MissingEntries({ ...dependencies.options, store: dependencies.store });
    this.journal = new LogJournal(dependencies.options.name, dependencies.options.runtime);
  }

  /** Starts the status reports, now that there is a state and its cluster is known. */
  begin({ clusterId, lineages }: StateIdentity): void {
    const { options, group, transport } = this.#dependencies;
    this.#collector = new StatusCollector({
      ...options,
      self: options.name,
      host: group,
      transport,
      groups: () => [],
      replica: () => {
        const replica = group.replicaOf(DEFAULT_GROUP);
        if (replica === null) throw new Error('a node with a state has a replica');
        return logReplicaReport(group.view(DEFAULT_GROUP), replica, options.staleAfterMs);
      },
      cluster: { id: clusterId, lineage: lineages.at(-1)?.id ?? '', name: options.clusterName },
      electionTimeoutMs: options.staleAfterMs,
      startedMs: this.#startedMs,
      comparisons: this.#dependencies.comparisons,
      reasons: () => [
        ...nodeReasons(this.#nodeFacts()),
        ...this.#replicaReasons(),
        ...(this.#dependencies.options.processReasons?.() ?? []),
      ],
      store: () => ({ reachable: this.#isWritable(), facts: this.#storeFacts, warnings: storeWarnings(this.#storeFacts) }),
    });
  }

  /** Records changes in the journal, and regularly polls the store for the facts that the status shows. */
  tick(): void {
    this.#collector?.tick();
    const { group, options } = this.#dependencies;
    const { runtime } = options;
    this.journal.record(
      group.view(DEFAULT_GROUP),
      group.members().map(({ name }) => name),
    );
    if (this.#dependencies.finder.detail === '') this.missing.tick();
    this.#logLosses();
    // A node that still looks for its log reports that itself.
    if (this.#storeFacts !== null) this.#dependencies.health.tick(this.#isInContact());
    if (runtime.monotonicMs() < this.#nextPollMs) return;
    this.#nextPollMs = runtime.monotonicMs() + STORE_POLL_MS;
    void this.#pollStore();
  }

  /** Entries that the log lacks for good. While the store is in doubt, they may yet be written again. */
  #lostEntries(): readonly MissingEntry[] {
    const lost = this.missing.all.filter((entry) => this.#dependencies.group.replica?.lacks(entry) === true);
    return lost.length > 0 && this.#logFault() === null ? lost : [];
  }

  #logLosses(): void {
    const { name, storage, logger } = this.#dependencies.options;
    const lost = this.#lostEntries().filter(({ term }) => !this.#loggedLosses.has(term));
    if (lost.length === 0) return;
    for (const { term } of lost) this.#loggedLosses.add(term);
    // A node that has set its state aside logged the loss then.
    const aside = storage.asideNote(DEFAULT_GROUP);
    const unlogged = lost.filter(({ term }) => aside?.code !== 'writes-lost' || term !== aside.applied?.term);
    for (const { code, group, text } of lostReasons(name, unlogged)) logger('error', code, { group, detail: text });
  }

  async #pollStore(): Promise<void> {
    try {
      const facts = await this.#dependencies.store.facts();
      if (facts.name !== this.#storeFacts?.name || String(facts.hidden) !== String(this.#storeFacts.hidden))
        for (const { code, text, help } of storeWarnings(facts))
          this.#dependencies.options.logger('warn', code, { detail: `${text} ${help}` });
      this.#storeFacts = facts;
    } catch (error) {
      if (!(error instanceof StoreUnreachableError)) throw error;
      // The last facts stay valid until the store responds again.
      this.#nextPollMs = this.#dependencies.options.runtime.monotonicMs() + STORE_POLL_MS / 10;
    }
  }

  /** Report on this node for the other nodes; null while there is no state. */
  nodeReport(): NodeReport | null {
    return this.#collector?.report() ?? null;
  }

  async status(): Promise<ClusterStatus> {
    const { options, finder } = this.#dependencies;
    return this.#collector?.collect() ?? awaitingLogStatus(options.name, options.clusterName, this.#waitReason(), finder.help);
  }

  /** Why a node without a state has none yet. */
  #waitReason(): string {
    return this.#dependencies.finder.detail || 'it is loading its data from the store';
  }

  isStalled(): boolean {
    return this.#collector?.isStalled(DEFAULT_GROUP) === true;
  }

  health(): readonly HealthCheck[] {
    const fault = this.#logFault();
    return healthChecks(this.#nodeFacts(), this.#collector?.applyStall() ?? null).map((check) =>
      check.name === 'leader' ? { name: 'log', ok: fault === null, detail: fault ?? 'the store responds' } : check,
    );
  }

  /** Why this node cannot vouch for its log, and so marks its responses as stale; null if it can. */
  #logFault(): string | null {
    const { group, health, options, finder } = this.#dependencies;
    if (group.replica === null) return 'this node has no data yet (log-awaited)';
    if (finder.replacement !== null) return `${finder.replacement.message} (log-replaced)`;
    const { role, contactMs } = group.view(DEFAULT_GROUP);
    if (!isCutOff(role, contactMs, options.staleAfterMs)) return null;
    const { conflict, mayBeLeft } = group.replica.peers;
    if (conflict !== null) return `the store contradicts another node (store-went-back): ${conflict}`;
    if (group.replica.regression !== null) return 'the store lacks entries that this node has read (store-went-back)';
    if (!this.#isInContact()) return `the store is unavailable (${health.failure(false)?.code}); the status has the cause`;
    if (mayBeLeft) return 'the log may continue on another server (store-refuses-writes); the status has the cause';
    return 'the store is being compared with the other nodes';
  }

  metrics(facts: LogFacts): readonly MetricSample[] {
    const alarms = { isWritable: this.#isWritable(), isDuplicate: this.#dependencies.neighbours.duplicate !== null };
    const { group, transport } = this.#dependencies;
    return group.replica === null ? [] : logMetrics(group.view(DEFAULT_GROUP), group.replica, transport, { ...facts, ...alarms });
  }

  #isWritable(): boolean {
    const { group, health } = this.#dependencies;
    return group.replica?.regression === null && group.replica.peers.conflict === null && health.failure(this.#isInContact()) === null;
  }

  #isInContact(): boolean {
    const contactMs = this.#dependencies.group.replica?.contactMs() ?? null;
    return contactMs !== null && contactMs <= this.#dependencies.options.staleAfterMs;
  }

  #replicaReasons(): readonly Reason[] {
    const { options, group, comparisons, health, neighbours, finder } = this.#dependencies;
    if (group.replica === null) return [];
    if (finder.replacement !== null) return [replacedReason(options.name, finder.replacement)];
    const aside = asideReasons(options.name, options.storage.asideNote(DEFAULT_GROUP));
    return [
      ...logReasons(options.name, group.replica, health.failure(this.#isInContact())),
      ...(this.#isInContact() ? loginReasons(options.name, health.loginFailures) : []),
      ...(this.#isInContact() ? addressReasons(options.name, health.staleAddress) : []),
      ...duplicateReasons(neighbours.duplicate),
      ...aside,
      ...(aside.some(({ code }) => code === 'writes-lost') ? [] : lostReasons(options.name, this.#lostEntries())),
      ...(comparisons?.reasons() ?? []),
    ];
  }

  #nodeFacts(): NodeHealthInput {
    const { options, group, clockAheadMs } = this.#dependencies;
    return {
      node: options.name,
      groups: group.replica === null ? null : group,
      view: group.view(DEFAULT_GROUP),
      disk: options.disk(),
      clockAheadMs: clockAheadMs(),
      readyLagEntriesMax: options.readyLagEntriesMax,
      detail: group.replica?.conditionReason ?? this.#waitReason(),
    };
  }
}
