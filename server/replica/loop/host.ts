/**
 * The imperative shell of the consensus thread: one loop for all groups of the node.
 *
 *     inputs (messages, proposals, reads, disk done, tick)
 *       -> drain into the cores -> collect effects -> messages out -> one append for all groups, one fdatasync
 *       -> apply committed entries -> publish what is visible -> answer
 *
 * There is no `await` between deciding and doing. Everything that arrives while the disk works shares the next append.
 */
import type { JournalEvent, ReplicaJournal } from '../../../lib/contract/schemas/journal.ts';
import type { MonotonicMs } from '../../clock/clock.ts';
import type { ReplicaCondition } from '../../engine/types.ts';
import { type GroupWrite, LogCorruptionError, type LogStore } from '../../log/types.ts';
import type { Message, PeerId, SnapMessage } from '../../raft/types.ts';
import { StateCorruptionError } from '../../state/errors.ts';
import type { MemberInfo } from '../../state/member-info.ts';
import type { StateMachine } from '../../state/types.ts';
import type { ApplyLoop } from '../group/apply-loop.ts';
import type { HybridClock } from '../../clock/hlc.ts';
import type { PeerTransport } from '../../peers/types.ts';
import { CHECKPOINT_LIMITS, Checkpointer, type CheckpointLimits } from '../../node/snapshots/checkpoints.ts';
import type { BackgroundCheckpoint } from '../../node/snapshots/background-checkpoint.ts';
import type { ClockReserve } from '../../node/clock-reserve.ts';
import type { Logger, Runtime } from '../../node/runtime.ts';
import type { NodeGroups } from '../../node/node-groups.ts';
import { nameOfPeer } from '../../node/peer-name.ts';
import { DiskQueue } from './disk-queue.ts';
import { Forwarder } from '../../node/forwarding.ts';
import { type CoreLimits, type GroupCallbacks, GroupReplica, type ReplicaTiming } from '../group/group-replica.ts';
import { LOG_TAIL_LIMITS, LogCompactor, type LogTailLimits } from './log-compactor.ts';
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import { Journal } from './journal.ts';
import { emptyLogWrite, openGroup } from './open-group.ts';
import type { Proposal } from '../../node/proposal-queue.ts';
import { SnapshotSender, type SnapshotSenderOptions } from './snapshots.ts';
import { Stamper } from '../../node/stamper.ts';
import type { OpenedState, StagedState, StateStorage } from '../../node/snapshots/state-storage.ts';
import type { ReplicaView } from '../../node/node-services.ts';
import { viewOf } from '../group/replica-view.ts';
import type { ScrubbedLog } from '../../node/snapshots/scrubber.ts';

/** Number of election timeouts without contact after which no log is kept for a follower. */
const CONTACT_TIMEOUTS = 3;
/** Heartbeats per election timeout in idle groups. Busy groups send one at every tick. */
const IDLE_HEARTBEATS = 3;

/** Event callbacks: those of the engine on this thread, or those of the simulator. */
export interface HostObserver {
  /** The view of a group may have changed. Called once per turn and group. */
  published(group: string): void;
  /** Whether a request on this node waits for the group to apply more. */
  awaited(group: string): boolean;
  reopened(group: string, state: OpenedState): void;
  /** The group was removed from this node. It can no longer be read, and its state file is deleted. */
  closed(group: string): void;
  membersChanged(group: string): void;
  /** The process must end, because its memory may be ahead of anything that the disk can ever hold. */
  fatal(reason: string, error: Error): void;
}

export interface HostOptions {
  readonly name: string;
  readonly self: PeerId;
  readonly runtime: Runtime;
  readonly log: LogStore;
  readonly storage: StateStorage;
  readonly transport: PeerTransport;
  readonly timing: ReplicaTiming;
  readonly limits?: CoreLimits | undefined;
  readonly clock: HybridClock;
  readonly reserve: ClockReserve;
  readonly logger: Logger;
  readonly observer: HostObserver;
  /** Whether writes that need space are refused at present. */
  readonly storageFull: () => boolean;
  /** Whether so little of the disk is free that the log keeps only a short tail. */
  readonly isDiskShort?: (() => boolean) | undefined;
  /** Whether a group's writes wait for a leader with free space, instead of being refused. */
  readonly awaitsHandover?: ((group: string) => boolean) | undefined;
  /** Peer addresses from this node's settings. They are tried when a member is not at its recorded address. */
  readonly initialMembers?: readonly Pick<MemberInfo, 'name' | 'peer'>[] | undefined;
  readonly checkpoints?: (CheckpointLimits & LogTailLimits) | undefined;
  /** Copies most of a large checkpoint on another thread. */
  readonly backgroundCheckpoint?: BackgroundCheckpoint | undefined;
  /** Called when a group's state and log are both on this disk, before any acknowledgement of that. */
  readonly received: (group: string) => void;
  /** Members to use while no replica of this node is in service. */
  readonly firstMembers: readonly MemberInfo[];
}

export class ReplicaHost implements NodeGroups {
  readonly #options: HostOptions;
  readonly #replicas = new Map<string, GroupReplica>();
  /** Reason why each damaged group is out of service. */
  readonly #quarantineReasons = new Map<string, string>();
  readonly #journals = new Map<string, Journal>();
  readonly #disk: DiskQueue;
  readonly #forwarder: Forwarder;
  /** Read replicas have a sender of their own, so that no voter waits behind a slow link. */
  readonly #snapshots: readonly [voters: SnapshotSender, readReplicas: SnapshotSender];
  readonly #checkpointer: Checkpointer;
  readonly #compactor: LogCompactor;
  readonly #keptPeers = new Set<MemberInfo>();
  /** Number of the write, by group, that moves the start of the log to an installed snapshot. */
  readonly #installWrites = new Map<string, number>();
  /** Groups with input since the last turn, in the order of its arrival. */
  readonly #dueGroups = new Set<string>();
  /** Ticks since idle groups last sent their heartbeats. */
  #ticksSinceHeartbeat = 0;
  #isScheduled = false;
  #isInTurn = false;
  #isStopped = false;

  constructor(options: HostOptions) {
    this.#options = options;
    this.#disk = new DiskQueue(
      options.log,
      (group, number, count) => {
        this.#journals.get(group)?.recordDurable(number);
        this.#runStep(group, () => {
          this.#noteInstalled(group, number);
          this.#replicas.get(group)?.onPersisted(number, count);
        });
        // If writes are queued, the next turn starts the next append, together with everything that has arrived since.
        if (this.#disk.idle) this.#wakeIfDue(group);
        else this.wake(group);
      },
      (error) => options.observer.fatal('the log could not be written', error),
    );
    this.#forwarder = new Forwarder(
      options.transport,
      options.runtime,
      (group, proposal) => this.propose(group, proposal),
      (peer) => ({ node: nameOfPeer(peer), url: this.members().find(({ id }) => id === peer)?.url ?? '' }),
    );
    const senderOptions: SnapshotSenderOptions = {
      ...options,
      leads: (group) => this.#ledTerm(group),
      done: (group, peer, ok) => this.#replicas.get(group)?.reportSnapshot(peer, ok),
    };
    this.#snapshots = [new SnapshotSender(senderOptions), new SnapshotSender(senderOptions)];
    const { electionTicks, tickIntervalMs } = options.timing;
    const resume = (group: string, run: () => void): void => {
      this.#runStep(group, run);
      this.wake(group);
    };
    const limits = options.checkpoints ?? { ...CHECKPOINT_LIMITS, ...LOG_TAIL_LIMITS };
    this.#compactor = new LogCompactor(options.log, limits, CONTACT_TIMEOUTS * electionTicks * tickIntervalMs);
    const completed = (group: string, index: number, nowMs: MonotonicMs): void => {
      const replica = this.#replicas.get(group);
      if (replica === undefined) return;
      if (options.isDiskShort?.() !== true) return this.#compactor.compact(replica, index, nowMs);
      this.#compactor.compact(replica, index, nowMs, 'disk-short');
      this.#disk.trim();
    };
    this.#checkpointer = new Checkpointer({ ...options, limits, completed, resume });
  }

  /** Opens a group that this node has a replica of. */
  async open(group: string): Promise<void> {
    const { log, storage, self, runtime, timing, limits, clock, reserve, logger, name } = this.#options;
    const opening = await openGroup(group, log, storage, this.append);
    if (this.#isStopped) {
      if (opening.kind === 'ok') opening.state.machine.close();
      return;
    }
    if (opening.kind === 'quarantined') {
      this.#quarantineReasons.set(group, opening.reason);
      logger('error', 'replica-quarantined', { group, reason: opening.reason });
      return;
    }
    this.#replicas.set(
      group,
      new GroupReplica({
        group,
        self,
        runtime,
        log: log.group(group),
        state: opening.state,
        storage,
        timing,
        limits,
        stamper: new Stamper(clock, reserve, name),
        logger,
        callbacks: this.#callbacks(group),
      }),
    );
    this.#journals.set(group, new Journal(name, group, runtime));
    if (opening.state.machine.applied().index > 0) this.#options.received(group);
    this.#recordEvent(group, 'started');
    this.#options.observer.reopened(group, opening.state);
    this.#options.observer.membersChanged(group);
    this.#options.observer.published(group);
    this.wake(group);
  }

  /** Makes one write durable for a group whose core does not run. */
  readonly append = (write: GroupWrite): Promise<void> => this.#disk.writeStandalone(write.group, () => write);

  readonly scrubbedLog: ScrubbedLog = {
    dropThrough: (group, index) => {
      const { log, runtime } = this.#options;
      const replica = this.#replicas.get(group);
      if (replica?.serving === true) this.#compactor.compact(replica, index, runtime.monotonicMs(), 'scrub');
      return Promise.resolve(log.group(group).base().index >= index ? null : `a follower of group ${group} to catch up`);
    },
    erase: () => this.#disk.scrub(),
  };

  /**
   * Removes a group from this node for good. It serves nothing from then on; its state is deleted first, then its log. This can be repeated
   * after a crash. The caller has made sure, durably, that the group never begins again.
   */
  async remove(group: string): Promise<void> {
    const { log, storage, observer } = this.#options;
    const replica = this.#replicas.get(group);
    if (replica !== undefined) {
      replica.leaveService('removed', `group ${group} was removed from the cluster`);
      observer.published(group);
      this.#disk.forget(group);
      for (const sender of this.#snapshots) sender.forget(group);
      this.#checkpointer.forget(group);
      this.#compactor.forget(group);
      this.#installWrites.delete(group);
      this.#replicas.delete(group);
      replica.machine.close();
    }
    this.#quarantineReasons.delete(group);
    this.#journals.delete(group);
    observer.closed(group);
    storage.remove(group);
    await this.#disk.writeStandalone(group, () => emptyLogWrite(log, group));
  }

  #callbacks(group: string): GroupCallbacks {
    const { observer } = this.#options;
    return {
      send: (messages) => this.#send(group, messages),
      sendSnapshot: (message) => {
        const receiver = this.machine(group)
          ?.members()
          .find(({ id }) => id === message.to);
        this.#snapshots[receiver?.readReplica === true ? 1 : 0].send(group, message);
      },
      write: (number, write) => {
        if (write?.snapshot !== undefined) this.#installWrites.set(group, number);
        if (write?.entries !== undefined) this.#journals.get(group)?.recordReceived(number, write.entries);
        this.#disk.push(group, number, write);
      },
      forward: (leader, proposals) => this.#forwarder.forward(group, leader, proposals),
      reopened: (state) => {
        this.#recordEvent(group, 'snapshot');
        observer.reopened(group, state);
        observer.published(group);
      },
      membersChanged: () => {
        this.syncPeers();
        this.#recordEvent(group, 'configuration');
        observer.membersChanged(group);
      },
      roleChanged: () => this.#recordEvent(group, 'role'),
      awaited: () => observer.awaited(group),
      wake: () => this.wake(group),
    };
  }

  /**
   * Records an installed snapshot as received once the start of its log is durable. If the process ends before that, the next start
   * completes the installation.
   */
  #noteInstalled(group: string, durableWrite: number): void {
    const installing = this.#installWrites.get(group);
    if (installing === undefined || installing > durableWrite) return;
    this.#installWrites.delete(group);
    this.#options.received(group);
  }

  #send(group: string, messages: readonly Message[]): void {
    const byPeer = new Map<PeerId, Message[]>();
    for (const message of messages) {
      const list = byPeer.get(message.to);
      if (list === undefined) byPeer.set(message.to, [message]);
      else list.push(message);
    }
    for (const [peer, list] of byPeer) this.#options.transport.sendRaft(nameOfPeer(peer), group, list);
  }

  // ------------------------------------------------------------------------------------------------------- inputs

  get name(): string {
    return this.#options.name;
  }

  get self(): PeerId {
    return this.#options.self;
  }

  groups(): readonly string[] {
    return [...this.#replicas.keys(), ...this.#quarantineReasons.keys()].toSorted();
  }

  replica(group: string): GroupReplica | null {
    return this.#replicas.get(group) ?? null;
  }

  machine(group: string): StateMachine | null {
    return this.#replicas.get(group)?.machine ?? null;
  }

  applying(group: string): ApplyLoop | null {
    return this.#replicas.get(group)?.applying ?? null;
  }

  leads(group: string): boolean {
    return this.#ledTerm(group) !== null;
  }

  proposeMarker(group: string): number | null {
    return this.#replicas.get(group)?.proposeMarker() ?? null;
  }

  holders(group: string): ReturnType<NodeGroups['holders']> {
    const { voters, learners } = this.#replicas.get(group)?.raft.confState ?? { voters: [], learners: [] };
    return { voters: voters.map(nameOfPeer), others: learners.map(nameOfPeer) };
  }

  /** Term in which this node leads a group; null if it does not. */
  #ledTerm(group: string): number | null {
    const replica = this.#replicas.get(group);
    return replica?.serving === true && replica.raft.role === 'leader' ? replica.raft.term : null;
  }

  /** Term of the entry at `index` of a group's log; null if it is not there. */
  termAt(group: string, index: number): number | null {
    const term = this.#options.log.group(group).term(index);
    return typeof term === 'number' ? term : null;
  }

  /** Members according to the main group. While its replica is out of service on this node, all members that the other groups know. */
  members(): readonly MemberInfo[] {
    const main = this.#replicas.get(DEFAULT_GROUP)?.machine.members() ?? [];
    if (main.length > 0) return main;
    const byId = new Map<string, MemberInfo>();
    for (const replica of this.#replicas.values()) for (const member of replica.machine.members()) byId.set(member.id, member);
    // A joining member uses the list that it was given until it has received a state.
    return byId.size === 0 ? this.#options.firstMembers : [...byId.values()];
  }

  /** Keeps connections to all members. If a connected peer has another disk than the member of the same name, a new handshake is made. */
  syncPeers(): void {
    const { name: self, transport, initialMembers = [] } = this.#options;
    const others = this.members().filter(({ name }) => name !== self);
    const leaving = [...this.#keptPeers].filter(({ name }) => !others.some((one) => one.name === name));
    transport.setPeers(
      [...others, ...leaving].map(({ name, peer }) => ({
        name,
        address: peer,
        fallback: initialMembers.find((one) => one.name === name)?.peer,
      })),
    );
    const mismatched = others.filter(({ name, incarnation }) => {
      const hello = transport.state(name)?.hello ?? null;
      return hello?.formed === true && hello.incarnation !== incarnation;
    });
    if (mismatched.length > 0) transport.reconnect(mismatched.map(({ name }) => name));
  }

  /** Keeps the connection to a member even if it is removed, until the returned function is called. */
  keepPeer(name: string): () => void {
    const kept = this.members().flatMap((member) => (member.name === name ? { ...member } : []));
    for (const member of kept) this.#keptPeers.add(member);
    return () => {
      for (const member of kept) this.#keptPeers.delete(member);
      this.syncPeers();
    };
  }

  onRaft(group: string, messages: readonly Message[]): void {
    // Messages to an earlier incarnation of this node are dropped (rule M7).
    const ours = messages.filter((message) => message.to === this.#options.self);
    if (ours.length === 0) return;
    this.#runStep(group, () => this.#replicas.get(group)?.step(ours));
    this.#wakeIfDue(group);
  }

  /** Takes a snapshot that has arrived completely. */
  onSnapshot(group: string, message: SnapMessage, staged: StagedState): void {
    const replica = this.#replicas.get(group);
    if (replica === undefined || this.#isStopped) staged.discard();
    else this.#runStep(group, () => replica.stepSnapshot(message, staged));
  }

  onRaftDropped(to: string, group: string): void {
    const replica = this.#replicas.get(group);
    const peer = replica?.machine.members().find(({ name }) => name === to);
    if (replica !== undefined && peer !== undefined) this.#runStep(group, () => replica.reportUnreachable(peer.id));
  }

  onPeerDown(name: string): void {
    for (const [group, replica] of this.#replicas) {
      this.#runStep(group, () => replica.reportDown(name));
      this.#wakeIfDue(group);
    }
  }

  propose(group: string, proposal: Proposal): void {
    const replica = this.#replicas.get(group);
    if (replica === undefined || this.#isStopped) proposal.settle({ kind: 'refused', code: this.#isStopped ? 'stopping' : 'not-ready' });
    else replica.propose(proposal);
    this.wake(group);
  }

  /** @param ticks number of ticks since the last call, at least 1 */
  tick(ticks: number): void {
    const now = this.#options.runtime.monotonicMs();
    this.#ticksSinceHeartbeat += ticks;
    const isHeartbeatDue = this.#ticksSinceHeartbeat >= Math.floor(this.#options.timing.electionTicks / IDLE_HEARTBEATS);
    if (isHeartbeatDue) this.#ticksSinceHeartbeat = 0;
    for (const [group, replica] of this.#replicas) {
      this.#runStep(group, () => {
        replica.tick(ticks, isHeartbeatDue);
        if (replica.serving) this.#compactor.trackFollowers(replica, now);
        this.#checkpointer.run(replica, now);
      });
      // Waiting requests may be waiting for a leader. A leader that is alone in its group sends nothing, but its contact time has to be
      // published.
      if (replica.due || replica.proposals.queued + replica.reads.size > 0 || (isHeartbeatDue && replica.raft.role === 'leader'))
        this.wake(group);
    }
  }

  /** Schedules a turn for one group, or for all. */
  wake(group: string | null = null): void {
    if (group === null) for (const one of this.#replicas.keys()) this.#dueGroups.add(one);
    else this.#dueGroups.add(group);
    if (this.#isScheduled || this.#isStopped) return;
    this.#isScheduled = true;
    const { runtime } = this.#options;
    const turn = (): void => this.#turn();
    // A turn begins at once if the disk waits for it. While the disk works, more input can come together. What a turn leaves for the next one
    // waits for input as well: otherwise a group with much to apply would hold up the ticks.
    if (this.#isInTurn || !this.#disk.idle) runtime.defer(turn);
    else runtime.soon(turn);
  }

  /** Schedules a turn only if the group has work. Many inputs, such as late acknowledgements, lead to none. */
  #wakeIfDue(group: string): void {
    if (this.#replicas.get(group)?.due === true) this.wake(group);
  }

  // ------------------------------------------------------------------------------------------------------- the turn

  /** Makes one turn. Only groups with input take part, so idle groups cost a busy one nothing. */
  #turn(): void {
    this.#isScheduled = false;
    if (this.#isStopped) return;
    this.#isInTurn = true;
    this.#runDueGroups();
    this.#isInTurn = false;
  }

  #runDueGroups(): void {
    const full = this.#options.storageFull();
    const due: GroupReplica[] = [];
    for (const group of this.#dueGroups) {
      const replica = this.#replicas.get(group);
      if (replica !== undefined) due.push(replica);
    }
    this.#dueGroups.clear();
    for (const replica of due) {
      this.#runStep(replica.group, () => {
        replica.drain(full, full && this.#options.awaitsHandover?.(replica.group));
        replica.collect();
      });
    }
    this.#options.transport.flush();
    this.#disk.start();
    // The groups share the entries that one turn applies, so that it stays short and none waits for another (rule T5).
    const share = 1 / Math.max(1, due.filter(({ applying }) => applying.due).length);
    for (const replica of due) {
      const { group } = replica;
      this.#runStep(group, () => {
        replica.applySome(share);
        this.#wakeIfDue(group);
        this.#journals.get(group)?.recordProgress(replica.raft.commit, replica.machine.applied().index);
      });
      this.#options.observer.published(group);
    }
  }

  /**
   * Runs a step of one group. Damage takes its replica out of service. Any other failure ends the process, because its memory cannot be
   * trusted.
   */
  #runStep(group: string, run: () => void): void {
    try {
      run();
    } catch (error) {
      if (error instanceof StateCorruptionError || error instanceof LogCorruptionError) this.quarantine(group, error.message);
      else this.#options.observer.fatal(`group ${group} cannot go on`, error instanceof Error ? error : new Error(String(error)));
    }
  }

  quarantine(group: string, reason: string): void {
    if (this.#quarantineReasons.has(group)) return;
    this.#quarantineReasons.set(group, reason);
    this.#options.logger('error', 'replica-quarantined', { group, reason });
    this.#recordEvent(group, 'quarantined');
    this.#replicas.get(group)?.leaveService('quarantined', reason);
    this.#options.observer.published(group);
  }

  quarantineReason(group: string): string | null {
    return this.#quarantineReasons.get(group) ?? null;
  }

  // ------------------------------------------------------------------------------------------------------- views

  #recordEvent(group: string, kind: JournalEvent['kind']): void {
    const replica = this.#replicas.get(group);
    if (replica !== undefined) this.#journals.get(group)?.note(kind, replica.raft, replica.machine.applied().index);
  }

  /** Recent past of this node's replica; null if it has none in service. */
  journal(group: string, index: number | null): ReplicaJournal | null {
    return this.#journals.get(group)?.report(index) ?? null;
  }

  condition(group: string): ReplicaCondition {
    if (this.#quarantineReasons.has(group)) return 'quarantined';
    const replica = this.#replicas.get(group);
    if (replica === undefined) return 'joining';
    // A joining member has nothing to read until it has received the state, whose index is above 0.
    return replica.condition === 'ok' && replica.machine.applied().index === 0 ? 'joining' : replica.condition;
  }

  /** View of a group for the shared status, with leader and contact as this node knows them. */
  view(group: string): ReplicaView {
    const { self, transport, runtime } = this.#options;
    return viewOf(group, this.#replicas.get(group) ?? null, this.condition(group), { self, transport, nowMs: runtime.monotonicMs() });
  }

  counters(): { readonly appends: number; readonly loggedEntries: number; readonly checkpoints: number; readonly snapshotsSent: number } {
    return {
      appends: this.#disk.counters.appends,
      loggedEntries: this.#disk.counters.entries,
      checkpoints: this.#checkpointer.completed,
      snapshotsSent: this.#snapshots[0].sent + this.#snapshots[1].sent,
    };
  }

  /** Ends every wait and accepts nothing more. The caller waits for writes that the disk has not completed. */
  stop(): void {
    if (this.#isStopped) return;
    for (const replica of this.#replicas.values()) replica.leaveService('stopping', 'the node stops');
    for (const sender of this.#snapshots) sender.stop();
    this.#isStopped = true;
    for (const [group, replica] of this.#replicas) {
      // A damaged state may be closed already, or unable to make a checkpoint.
      if (!this.#quarantineReasons.has(group)) replica.machine.checkpoint();
      replica.machine.close();
    }
  }
}
