/**
 * One node of a cluster with a shared log: finds the log, opens or makes the state, and serves. Clock, disk and network come in through the
 * options, so that the simulator can run this class too.
 */
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import type { ClusterStatus } from '../../lib/contract/cluster.ts';
import type { ReplicaJournal } from '../../lib/contract/schemas/journal.ts';
import type { WallMs } from '../clock/clock.ts';
import type { ClockValue } from '../clock/hlc.ts';
import type { Abandonment, HealthCheck, LabState, MemberChange, MetricSample, RelayOutcome, RelayRequest } from '../engine/types.ts';
import { Checkpointer } from '../node/snapshots/checkpoints.ts';
import { Comparisons } from '../node/snapshots/comparisons.ts';
import type { AsideNote, OpenedState } from '../node/snapshots/state-storage.ts';
import { packEnvelope } from '../node/envelope.ts';
import { Forwarder } from '../node/forwarding.ts';
import { Lab } from '../node/lab.ts';
import { Lateness } from '../node/lateness.ts';
import { commonMemberLevel } from '../node/levels.ts';
import { Maintenance } from '../node/maintenance.ts';
import { NodeClock } from '../node/node-clock.ts';
import type { NodeServices } from '../node/node-services.ts';
import { peerId } from '../node/peer-name.ts';
import type { Proposal } from '../node/proposal-queue.ts';
import type { PendingRead } from '../node/read-index-queue.ts';
import { relayTo } from '../node/relay.ts';
import { Stamper } from '../node/stamper.ts';
import { runTicks } from '../node/tick-loop.ts';
import { isBelowFloor } from '../node/upgrade-status.ts';
import type { PeerTransport } from '../peers/types.ts';
import { StateCorruptionError } from '../state/errors.ts';
import { LogFinder, openState } from './find-log.ts';
import { makeFirstState } from './first-state.ts';
import { LogGroup } from './log-group.ts';
import { LogReplica } from './log-replica.ts';
import { LogReports } from './log-reports.ts';
import { METHOD_TAKE_OVER, Neighbours } from './neighbours.ts';
import type { LogNodeOptions } from './node-options.ts';
import { peerHandlers } from './peer-handlers.ts';
import { RecordError } from './record.ts';
import { SNAPSHOT_LIMITS, Snapshots } from './snapshots.ts';
import { StoreHealth } from './store-health.ts';
import { LOG_BEGINNING } from './types.ts';

const TRANSFER_POLL_MS = 20;

export class LogNode implements NodeServices {
  readonly #options: LogNodeOptions;
  readonly #clock: NodeClock;
  readonly #transport: PeerTransport;
  readonly #neighbours: Neighbours;
  readonly #forwarder: Forwarder;
  readonly #lab = new Lab();
  readonly #lateness = new Lateness();
  readonly #stopController = new AbortController();
  readonly #finder: LogFinder;
  readonly #group: LogGroup;
  readonly #checkpointer: Checkpointer;
  readonly #comparisons: Comparisons | null;
  readonly #maintenance: Maintenance;
  readonly snapshots: Snapshots;
  readonly #reports: LogReports;
  #isClosed = false;

  constructor(options: LogNodeOptions) {
    this.#options = options;
    const { runtime, logger, name, peerAddress: peer, url, comparing, seedKeyHash } = options;
    this.#clock = new NodeClock(options.clockStore, () => this.wallMs());
    const incarnation = options.drawId();
    this.#transport = options.createTransport(
      peerHandlers({
        options,
        incarnation,
        node: this,
        clock: this.#clock,
        replica: () => this.replica,
        report: () => this.#reports.nodeReport(),
        comparisons: () => this.#comparisons,
        neighbours: () => this.#neighbours,
      }),
    );
    const health = new StoreHealth(() => runtime.monotonicMs(), logger);
    this.#finder = new LogFinder({
      ...options,
      health,
      signal: this.#stopController.signal,
      pause: (ms) => this.#pause(ms),
      changed: () => options.observer.published(DEFAULT_GROUP),
    });
    this.#neighbours = new Neighbours({
      descriptor: { name, incarnation, peer, url },
      store: this.#finder.store,
      transport: this.#transport,
      runtime,
      logger,
      changed: () => options.observer.membersChanged(),
    });
    this.#group = new LogGroup({
      ...options,
      neighbours: this.#neighbours,
      replaceState: (reason) => this.#restartWithNewState('state-set-aside', reason),
    });
    this.#forwarder = new Forwarder(
      this.#transport,
      runtime,
      (_group, proposal) => this.replica?.requeueRefused(proposal),
      (writer) => ({ node: writer, url: this.#neighbours.members.find((member) => member.name === writer)?.url ?? '' }),
    );
    this.#checkpointer = new Checkpointer({
      limits: options.checkpoints,
      isDiskShort: () => options.disk().isShort === true,
      backgroundCheckpoint: options.backgroundCheckpoint,
      logger,
      completed: (_group, index) => this.#group.markDurable(index),
      resume: (_group, run) => {
        this.#runGuarded(run);
        this.#group.wake();
      },
    });
    const dependencies = { self: name, host: this.#group, transport: this.#transport, runtime, logger };
    this.#comparisons = comparing === undefined ? null : new Comparisons({ ...dependencies, ...comparing });
    this.snapshots = new Snapshots({
      ...options,
      self: peerId(name, incarnation),
      store: this.#finder.store,
      limits: options.snapshots ?? SNAPSHOT_LIMITS,
      machine: () => (this.#group.leads(DEFAULT_GROUP) ? this.#group.machine(DEFAULT_GROUP) : null),
      compareNow: () => this.#comparisons?.compareSoon(DEFAULT_GROUP, 0) === true,
      proposeMarker: () => void this.#group.proposeMarker(DEFAULT_GROUP),
      verdict: () => this.#comparisons?.verdict(DEFAULT_GROUP) ?? null,
      members: () => (this.#neighbours.areAllKnown ? this.#neighbours.members : []),
    });
    this.#reports = new LogReports({
      options,
      store: this.#finder.store,
      health,
      neighbours: this.#neighbours,
      group: this.#group,
      transport: this.#transport,
      clockAheadMs: () => this.#clock.aheadMs,
      comparisons: this.#comparisons,
      finder: this.#finder,
    });
    this.#maintenance = new Maintenance({
      name,
      groups: this.#group,
      runtime,
      group: DEFAULT_GROUP,
      seedKeyHash,
      retention: options.retention,
      encryption: options.encryption,
      commonLevel: () => (this.#neighbours.areAllKnown ? commonMemberLevel(options, this.#neighbours.members, this.#transport) : null),
      logger,
    });
  }

  get transport(): PeerTransport {
    return this.#transport;
  }

  /** Groups of this node, for maintenance, comparisons and backups. */
  get group(): LogGroup {
    return this.#group;
  }

  get replica(): LogReplica | null {
    return this.#group.replica;
  }

  /** Recent events of this node's replica; null if the group does not exist here. */
  journal(group: string): ReplicaJournal | null {
    return this.#group.replicaOf(group) === null ? null : this.#reports.journal.report();
  }

  wallMs(): WallMs {
    return this.#options.runtime.wallMs() + this.#lab.state.clockOffsetMs;
  }

  // ------------------------------------------------------------------------------------------------------- life cycle

  /** Listens to peers, finds the log and serves. Resolves when the node serves, or when it was stopped first. */
  async start(): Promise<void> {
    await this.#transport.start();
    if (this.#stopController.signal.aborted) return;
    const finder = this.#finder;
    const existing = openState(this.#options.storage, this.#options.logger);
    const pause = (ms: number): Promise<void> => this.#pause(ms);
    const state = existing ?? (await makeFirstState({ ...this.#options, store: finder.store, findLog: () => finder.find(null), pause }));
    if (state === null) return;
    finder.adopt(state);
    // An existing state can be read even if the store does not respond.
    this.#serve(state);
    if (existing !== null) await finder.find(existing);
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.#options.runtime.after(ms, resolve);
    });
  }

  #serve(state: OpenedState): void {
    const { name, runtime, disk, logger, observer } = this.#options;
    const replica = new LogReplica({
      self: name,
      runtime: { ...runtime, wallMs: () => this.wallMs() },
      store: this.#finder.store,
      state,
      stamper: new Stamper(this.#clock.hybrid, this.#clock.reserve, name),
      storageFull: () => disk().full,
      logger,
      guard: (run) => this.#runGuarded(run),
      callbacks: {
        published: () => observer.published(DEFAULT_GROUP),
        appended: (position) => this.#neighbours.notifyAppended(position),
        forward: (writer, proposals) => this.#forwarder.forward(DEFAULT_GROUP, writer, proposals),
        awayMs: (node) => this.#neighbours.awayMs(node),
        isFirst: () => this.#neighbours.isFirst(),
        exchangeReports: (own) => this.#neighbours.exchangeReports(own),
        missing: (entry) => this.#reports.missing.add(entry),
        trimmed: (logFrom) =>
          this.#restartWithNewState(
            'fell-behind',
            `the log begins at ${logFrom}, and this node had read it up to ${this.replica?.position.index} only`,
          ),
        diverged: (detail) => this.#onDiverged(detail),
      },
    });
    this.#group.replica = replica;
    replica.applying.setPaused('lab', this.#lab.state.holdApply);
    this.#reports.begin(state.machine.identity);
    logger('info', 'log-opened', { cluster: state.machine.identity.clusterId, applied: replica.position.index });
    this.#transport.reconnect();
    observer.reopened(DEFAULT_GROUP, state);
    observer.membersChanged();
    observer.published(DEFAULT_GROUP);
    runTicks({ runtime, tickIntervalMs: this.#options.tickIntervalMs, signal: this.#stopController.signal }, (_ticks, lateMs) => {
      this.#lateness.add(lateMs);
      this.#runGuarded(() => this.#tick());
    });
  }

  #tick(): void {
    const { replica } = this.#group;
    if (replica === null) return;
    replica.tick();
    if (this.abandoned() !== null) return this.#checkpointer.run(replica, this.#options.runtime.monotonicMs());
    this.#neighbours.tick();
    const isUnfit = replica.writes && (this.#options.disk().full || isBelowFloor(replica.machine));
    this.#neighbours.offerWriting(isUnfit, replica.writes && this.#reports.isStalled());
    this.#reports.tick();
    this.#maintenance.tick();
    this.snapshots.tick();
    this.#comparisons?.tick();
    if (this.#group.checkCaughtUp()) this.#options.observer.published(DEFAULT_GROUP);
    this.#checkpointer.run(replica, this.#options.runtime.monotonicMs());
  }

  /**
   * Runs work of the replica. Damage takes the replica out of service. Any other error ends the process, because its memory cannot be
   * trusted.
   */
  #runGuarded(run: () => void): void {
    try {
      run();
    } catch (error) {
      if (error instanceof StateCorruptionError) this.#group.quarantine(DEFAULT_GROUP, error.message);
      else if (error instanceof RecordError) this.#group.leaveService(error.message);
      else this.#options.observer.fatal('the replica cannot go on', error instanceof Error ? error : new Error(String(error)));
    }
  }

  /** Restarts with a new state, because this one holds entries that the store has lost and replaced by others. */
  #onDiverged(detail: string): void {
    if (this.replica === null) return;
    const { term, index } = this.replica.machine.applied();
    this.#options.logger('error', 'writes-lost', { group: DEFAULT_GROUP, applied: `${term}:${index}`, detail });
    this.#restartWithNewState(
      'writes-lost',
      `the store has lost entries that this node had applied, up to ${term}:${index}, and others were written since: ${detail}`,
    );
  }

  #restartWithNewState(code: AsideNote['code'], reason: string): void {
    const { replica } = this;
    if (replica === null) return;
    const applied = replica.machine.applied();
    replica.leaveService('joining', reason);
    this.#close(replica);
    this.#options.storage.setAside(DEFAULT_GROUP, { code, text: reason, applied });
    this.#options.observer.beginAnew(reason);
  }

  /** Lets another node write, within `graceMs`, then stops everything except the store, which belongs to the caller. */
  async stop(graceMs: number): Promise<void> {
    if (this.#stopController.signal.aborted) return;
    const [next] = this.#neighbours.connected;
    if (next !== undefined && this.#group.leads(DEFAULT_GROUP)) await this.transfer(DEFAULT_GROUP, next, graceMs);
    this.#stopController.abort();
    const { replica } = this.#group;
    if (replica !== null) {
      replica.leaveService('stopping', 'the node stops');
      // A checkpoint of a damaged state may fail.
      const durable = !this.#isClosed && this.#group.quarantineReason() === null ? replica.machine.checkpoint() : null;
      if (durable !== null) this.#group.markDurable(durable);
      this.#close(replica);
      await this.#neighbours.withdraw();
    }
    await this.#transport.stop();
  }

  #close({ machine }: LogReplica): void {
    if (!this.#isClosed) machine.close();
    this.#isClosed = true;
  }

  // ------------------------------------------------------------------------------------------------------- services

  view(group: string): ReturnType<NodeServices['view']> {
    return this.#group.view(group);
  }

  abandoned(): Abandonment | null {
    return this.#finder.replacement === null ? null : 'log-replaced';
  }

  mergeClock(value: ClockValue): void {
    this.#clock.merge(value);
  }

  propose(group: string, proposal: Proposal): void {
    const replica = this.#group.replicaOf(group);
    if (replica === null || this.abandoned() !== null) proposal.settle({ kind: 'refused', code: 'not-ready' });
    else replica.propose(proposal);
  }

  readIndex(group: string, request: PendingRead): void {
    const replica = this.#group.replicaOf(group);
    if (replica === null || this.abandoned() !== null) request.settle({ kind: 'no-leader' });
    else replica.readIndex(request);
  }

  status(): Promise<ClusterStatus> {
    return this.#reports.status();
  }

  health(): Promise<readonly HealthCheck[]> {
    return Promise.resolve(this.#reports.health());
  }

  metrics(): readonly MetricSample[] {
    return this.#reports.metrics({
      checkpoints: this.#checkpointer.completed,
      snapshots: this.snapshots.made,
      loopLatenessMs: this.#lateness.quantiles(),
      clockIgnored: this.#clock.ignored,
      comparisons: this.#comparisons,
    });
  }

  relay(node: string, request: RelayRequest, timeoutMs: number): Promise<RelayOutcome> {
    const { name: self, relayServer: server } = this.#options;
    return relayTo({ self, members: this.#neighbours.members, transport: this.#transport, server }, node, request, timeoutMs);
  }

  /** Asks a node to write, and waits until the log shows that it does. */
  async transfer(group: string, node: string, timeoutMs: number): ReturnType<NodeServices['transfer']> {
    const { name: self, runtime } = this.#options;
    const replica = this.#group.replicaOf(group);
    if (replica === null) return { kind: 'no-leader' };
    if (!this.#neighbours.members.some(({ name }) => name === node)) return { kind: 'not-a-voter' };
    const untilMs = runtime.monotonicMs() + timeoutMs;
    if (node === self) replica.takeOver();
    else await this.#transport.request(node, METHOD_TAKE_OVER, packEnvelope({}), { timeoutMs }).catch(() => null);
    while (runtime.monotonicMs() < untilMs && replica.serving) {
      if (replica.writer === node && replica.writes === (node === self)) return { kind: 'done' };
      await this.#pause(TRANSFER_POLL_MS);
    }
    return { kind: 'timeout' };
  }

  changeMembers(change: MemberChange): ReturnType<NodeServices['changeMembers']> {
    return this.#neighbours.changeMembers(change, this.#group.machine(DEFAULT_GROUP)?.applied() ?? LOG_BEGINNING);
  }

  labState(): LabState {
    return this.#lab.state;
  }

  labSet(change: Partial<LabState>): LabState {
    return this.#lab.set(change, this.#group, this.#transport);
  }

  damaged(group: string, detail: string): void {
    this.#group.quarantine(group, detail);
  }
}
