/** A node that belongs to a cluster: its groups, and the tasks that concern all of them. */
import type { PeerTransport } from '../peers/types.ts';
import { Comparisons } from '../node/snapshots/comparisons.ts';
import { GroupManager, REGISTRY_LISTER } from './loop/group-manager.ts';
import { type HostObserver, ReplicaHost } from './loop/host.ts';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import { type IdentityManager } from './loop/identity.ts';
import { noteReceived } from './loop/begin-group.ts';
import type { Lab } from '../node/lab.ts';
import { LeaderSpread } from './cluster/leader-spread.ts';
import { replicaReport } from './cluster/replica-report.ts';
import { type CommonLevel, commonMemberLevel } from '../node/levels.ts';
import { Maintenance } from '../node/maintenance.ts';
import { MemberAddresses } from './cluster/member-addresses.ts';
import { DuplicateClusters } from './cluster/duplicate-clusters.ts';
import { GroupReadiness } from './cluster/group-readiness.ts';
import { Handover } from './cluster/handover.ts';
import { LoneCluster } from './cluster/lone-cluster.ts';
import { Members } from './cluster/members.ts';
import type { NodeClock } from '../node/node-clock.ts';
import type { ConsensusNodeOptions } from './node-options.ts';
import { StatusCollector, type StatusCollectorOptions } from '../node/status-collector.ts';
import { isBelowFloor } from '../node/upgrade-status.ts';

export interface ServingOptions extends ConsensusNodeOptions {
  /** Raft id of this node. */
  readonly self: string;
  readonly transport: PeerTransport;
  readonly clock: NodeClock;
  readonly identity: IdentityManager;
  readonly startedMs: number;
  readonly pause: (ms: number) => Promise<void>;
  readonly signal: AbortSignal;
  readonly lab: Lab;
  readonly reasons: StatusCollectorOptions['reasons'];
}

export class Serving {
  readonly host: ReplicaHost;
  readonly status: StatusCollector;
  readonly readiness: GroupReadiness;
  readonly duplicates: DuplicateClusters;
  readonly lone: LoneCluster;
  readonly comparisons: Comparisons | null;
  readonly #options: ServingOptions;
  readonly #groupManager: GroupManager;
  readonly #maintenance = new Map<string, Maintenance>();
  readonly #spread: LeaderSpread;
  readonly #handover: Handover;
  readonly #addresses: MemberAddresses;
  #members: Members | null = null;

  constructor(options: ServingOptions) {
    this.#options = options;
    const { clock, disk, identity, timing, comparing, observer, log, storage, logger, signal } = options;
    const { clusterId, lineageId, clusterName, members } = identity.current;
    this.host = new ReplicaHost({
      ...options,
      clock: clock.hybrid,
      reserve: clock.reserve,
      observer: this.#observer(),
      storageFull: () => disk().full,
      isDiskShort: () => disk().isShort === true,
      awaitsHandover: (group) => this.#handover.isExpected(group),
      received: (group) => noteReceived(identity, group),
      firstMembers: members,
    });
    this.#groupManager = new GroupManager({
      name: options.name,
      host: this.host,
      identity,
      log,
      storage,
      lister: options.lister ?? REGISTRY_LISTER,
      changed: () => this.#onGroupsChanged(),
      logger,
      fatal: (reason, error) => observer.fatal(reason, error),
      signal,
    });
    const taskOptions = { ...options, self: options.name, host: this.host };
    this.comparisons = comparing === undefined ? null : new Comparisons({ ...taskOptions, ...comparing });
    const status: StatusCollector['collect'] = () => this.status.collect();
    const electionTimeoutMs = timing.electionTicks * timing.tickIntervalMs;
    this.#spread = new LeaderSpread({ ...taskOptions, mainGroup: DEFAULT_GROUP, status });
    const isStalled = (group: string): boolean => this.status.isStalled(group);
    this.#handover = new Handover({
      ...taskOptions,
      isFull: () => disk().full,
      isStalled,
      isBelowFloor: () => isBelowFloor(this.host.machine(DEFAULT_GROUP)),
      status,
      electionTimeoutMs,
    });
    this.#addresses = new MemberAddresses(taskOptions);
    this.duplicates = new DuplicateClusters(taskOptions);
    this.lone = new LoneCluster({ ...taskOptions, onAccidental: () => observer.published(DEFAULT_GROUP) });
    this.readiness = new GroupReadiness({
      ...taskOptions,
      electionTimeoutMs,
      groups: () => this.#groupManager.assignedGroups(),
      fetchReport: (node, timeoutMs) => this.status.fetchReport(node, timeoutMs),
    });
    this.status = new StatusCollector({
      ...taskOptions,
      groups: () => this.#groupManager.listedGroups(),
      replica: (group) => replicaReport(this.host, group, electionTimeoutMs),
      cluster: { id: clusterId ?? '', lineage: lineageId ?? '', name: clusterName },
      electionTimeoutMs,
      comparisons: this.comparisons,
      processWarnings: () => [...(options.processWarnings?.() ?? []), ...this.lone.warnings()],
      reasons: () => [
        ...this.lone.reasons(),
        ...options.reasons(),
        ...this.#addresses.reasons(),
        ...this.duplicates.reasons(),
        ...(this.comparisons?.reasons() ?? []),
      ],
    });
  }

  /** Changes of the members; null until the groups are open. */
  get members(): Members | null {
    return this.#members;
  }

  /** Opens this node's groups, and begins those that it should have. */
  async open(): Promise<void> {
    await this.#groupManager.start();
    const { signal, timing, identity } = this.#options;
    if (signal.aborted) return;
    this.#members = new Members({
      ...this.#options,
      ...timing,
      host: this.host,
      identity: () => identity.current,
      mainGroup: DEFAULT_GROUP,
      groups: () => this.#groupManager.listedGroups(),
    });
  }

  /** @param ticks number of ticks since the last call, at least 1 */
  tick(ticks: number): void {
    this.host.tick(ticks);
    this.#groupManager.poll();
    this.#members?.tick();
    for (const maintenance of this.#maintenance.values()) maintenance.tick();
    this.comparisons?.tick();
    this.#spread.tick();
    this.#handover.tick();
    this.#addresses.tick();
    this.duplicates.tick();
    this.lone.tick();
    this.readiness.tick();
    this.status.tick();
  }

  #onGroupsChanged(): void {
    const { lab, seedKeyHash, transport } = this.#options;
    const groups = this.host.groups();
    for (const group of this.#maintenance.keys()) if (!groups.includes(group)) this.#maintenance.delete(group);
    for (const group of groups) {
      this.host.replica(group)?.applying.setPaused('lab', lab.state.holdApply);
      if (this.#maintenance.has(group)) continue;
      const commonLevel = (): CommonLevel | null => commonMemberLevel(this.#options, this.host.members(), transport);
      const key = group === DEFAULT_GROUP ? seedKeyHash : null;
      this.#maintenance.set(group, new Maintenance({ ...this.#options, groups: this.host, group, commonLevel, seedKeyHash: key }));
    }
  }

  #observer(): HostObserver {
    const { observer } = this.#options;
    return {
      ...observer,
      published: (group) => {
        observer.published(group);
        if (group === DEFAULT_GROUP) this.#groupManager.poll();
      },
    };
  }
}
