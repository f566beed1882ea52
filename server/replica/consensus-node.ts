/**
 * One node on the consensus thread: from an empty or known data directory, through forming or joining, to serving, with all services that
 * need other nodes. Its dependencies come in through the options, so that the simulator runs the same code.
 */
import type { WallMs } from '../clock/clock.ts';
import type { ClockValue } from '../clock/hlc.ts';
import type { Abandonment, HealthCheck, LabState, MetricSample, RelayOutcome, RelayRequest } from '../engine/types.ts';
import type { ClusterStatus } from '../../lib/contract/cluster.ts';
import { type Hello, type PeerHandlers, PeerReplyError, type PeerTransport, type RemotePeer } from '../peers/types.ts';
import { Bootstrap } from './bootstrap.ts';
import { initialClusterHash } from './cluster/formation.ts';
import type { ReplicaHost } from './loop/host.ts';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import { IdentityManager, type NodeIdentity } from './loop/identity.ts';
import { Lab } from '../node/lab.ts';
import { Lateness } from '../node/lateness.ts';
import { type AdvertisedLevels, ProgramTooOldError, advertisedLevels, tooOldReason } from '../node/levels.ts';
import { raftMetrics } from './cluster/metrics.ts';
import { healthChecks, type NodeHealthInput, nodeReasons } from '../node/node-health.ts';
import type { ConsensusNodeOptions } from './node-options.ts';
import type { NodeServices } from '../node/node-services.ts';
import { NodeClock } from '../node/node-clock.ts';
import { checkPeer } from './cluster/peer-policy.ts';
import type { Proposal } from '../node/proposal-queue.ts';
import type { PendingRead } from '../node/read-index-queue.ts';
import { handlePeerRequest } from './peer-requests.ts';
import { relayTo } from '../node/relay.ts';
import { receiveSnapshot } from './loop/snapshots.ts';
import { Serving } from './serving.ts';
import { runTicks } from '../node/tick-loop.ts';
import { type NodePhase, unformedStatus, unformedView } from './unformed.ts';
import { handOver, transferLeadership } from './cluster/transfer.ts';

export class ConsensusNode implements NodeServices {
  readonly #options: ConsensusNodeOptions;
  readonly #clock: NodeClock;
  readonly #transport: PeerTransport;
  readonly #lab = new Lab();
  readonly #stop = new AbortController();
  readonly #lateness = new Lateness();
  readonly #startedMs: number;
  /** Settles when `start` has ended. */
  #starting: Promise<void> = Promise.resolve();
  readonly #identity: IdentityManager;
  #bootstrap: Bootstrap | null = null;
  #phase: NodePhase = 'forming';
  #phaseDetail = '';
  /** Groups and tasks of this node; null until it belongs to a cluster. */
  #serving: Serving | null = null;

  constructor(options: ConsensusNodeOptions) {
    this.#options = options;
    this.#clock = new NodeClock(options.clockStore, () => this.wallMs());
    this.#identity = new IdentityManager(options.identities);
    this.#startedMs = options.runtime.monotonicMs();
    this.#transport = options.createTransport(this.#handlers());
  }

  get phase(): NodePhase {
    return this.#phase;
  }

  get host(): ReplicaHost | null {
    return this.#serving?.host ?? null;
  }

  get transport(): PeerTransport {
    return this.#transport;
  }

  /**
   * Listens to peers, forms or joins a cluster if necessary, and serves. Resolves once the node serves, or once it is clear that it never
   * will.
   */
  start(): Promise<void> {
    this.#starting = this.#run();
    return this.#starting;
  }

  async #run(): Promise<void> {
    const { signal } = this.#stop;
    if (signal.aborted) return;
    const { stage, removedBecause } = this.#identity.current;
    if (stage === 'removed') return this.#onRemoved(removedBecause ?? 'it was removed');
    await this.#transport.start();
    if (!signal.aborted && stage !== 'formed') await this.#formOrJoin();
    if (!signal.aborted && this.#identity.current.stage === 'formed') await this.#serve();
  }

  async #formOrJoin(): Promise<void> {
    const { name, peerAddress: peer, url, clusterName, initialMembers, join, identities, logger, drawId, observer } = this.#options;
    const bootstrap = new Bootstrap({
      self: { name, peer, url },
      clusterName,
      initialMembers,
      formAloneAfterMs: this.#options.formAloneAfterMs ?? 0,
      join,
      store: identities,
      transport: this.#transport,
      logger,
      drawId,
      pause: (ms) => this.#pause(ms),
      signal: this.#stop.signal,
      onChange: () => {
        this.#phase = bootstrap.phase;
        this.#phaseDetail = bootstrap.detail;
        observer.published(DEFAULT_GROUP);
      },
    });
    this.#bootstrap = bootstrap;
    await bootstrap.run();
    this.#identity.reload();
  }

  /** Ends this node because it was removed. The disk records that first, so that a restart knows it. */
  #onRemoved(reason: string): void {
    if (this.#phase === 'removed') return;
    this.#phase = 'removed';
    this.#phaseDetail = reason;
    const { logger, observer, onRemoved } = this.#options;
    this.#identity.update((current) => ({ ...current, stage: 'removed', removedBecause: reason }));
    logger('error', 'removed', { reason });
    for (const group of this.host?.groups() ?? []) this.host?.replica(group)?.leaveService('removed', reason);
    observer.published(DEFAULT_GROUP);
    onRemoved(reason);
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.#options.runtime.after(ms, resolve);
    });
  }

  async #serve(): Promise<void> {
    const options = this.#options;
    const { nodeId: name, incarnation } = this.#identity.current;
    if (name !== options.name || incarnation === null)
      throw new Error(`this data directory belongs to node ${name}, not to ${options.name}`);
    const serving = new Serving({
      ...options,
      self: `${name}@${incarnation}`,
      runtime: { ...options.runtime, wallMs: () => this.wallMs() },
      transport: this.#transport,
      clock: this.#clock,
      identity: this.#identity,
      startedMs: this.#startedMs,
      pause: (ms) => this.#pause(ms),
      signal: this.#stop.signal,
      lab: this.#lab,
      reasons: () => [...nodeReasons(this.#healthInput()), ...(this.#options.processReasons?.() ?? [])],
    });
    this.#serving = serving;
    await serving.open();
    if (this.#stop.signal.aborted) return;
    this.#phase = 'serving';
    this.#phaseDetail = '';
    this.#bootstrap = null;
    serving.host.syncPeers();
    this.#transport.reconnect();
    options.observer.published(DEFAULT_GROUP);
    runTicks({ runtime: options.runtime, tickIntervalMs: options.timing.tickIntervalMs, signal: this.#stop.signal }, (ticks, lateMs) => {
      this.#lateness.add(lateMs);
      serving.tick(ticks);
    });
  }

  // ------------------------------------------------------------------------------------------------------- peers

  /** Identity of this node. While a cluster forms, the file is newer than the copy in memory. */
  #currentIdentity(): NodeIdentity {
    return this.#identity.current.stage === 'formed' ? this.#identity.current : this.#options.identities.load();
  }

  #hello(): Hello {
    const levels = advertisedLevels(this.host?.replica(DEFAULT_GROUP)?.machine.level() ?? null, this.#options.defersFinalization);
    return helloOf(this.#options, this.#currentIdentity(), levels, this.#bootstrap?.claim);
  }

  #handlers(): PeerHandlers {
    return {
      hello: () => this.#hello(),
      onHello: (remote) => {
        const identity = this.#currentIdentity();
        const appliedIndex = this.host?.replica(DEFAULT_GROUP)?.machine.applied().index ?? 0;
        return checkPeer(identity, { members: this.host?.members() ?? identity.members, appliedIndex }, remote);
      },
      clock: () => this.#clock.observe(),
      onClock: (_from, clock) => void this.#clock.merge(clock),
      // A peer may only speak for itself: the handshake has proved its name and incarnation.
      onRaft: (from, group, messages) => {
        const id = `${from.name}@${from.hello.incarnation ?? ''}`;
        // The peer has joined since its handshake, so a new one is made.
        if (from.hello.incarnation === null) this.#options.runtime.defer(() => this.#transport.reconnect([from.name]));
        const peerMessages = messages.filter((message) => message.from === id);
        this.host?.onRaft(group, peerMessages);
      },
      onRaftDropped: (to, group) => this.host?.onRaftDropped(to, group),
      onPeerDown: (name) => this.host?.onPeerDown(name),
      onRequest: (from, method, body, context) => this.#onRequest(from, method, body, context.timeoutMs ?? 0),
      onStream: async (_from, stream) => {
        if (this.host === null) throw new PeerReplyError('not-ready', 'this node does not serve yet');
        await receiveSnapshot(this.host, this.#options.storage, stream);
        return new Uint8Array(0);
      },
      onRefusedDialler: (dialler) => {
        this.#bootstrap?.onRefusedDialler(dialler);
        this.#serving?.duplicates.onRefusedDialler(dialler);
        this.#serving?.lone.onRefusedDialler(dialler);
      },
      onPeerChange: (name, { connected, refused }) => {
        this.#options.logger('debug', 'peer-changed', { name, connected, refused: refused?.reason });
        const reason = tooOldReason(this.#identity.current, refused);
        if (reason !== null) this.#options.observer.fatal(`${this.#options.name} cannot go on`, new ProgramTooOldError(reason));
        // The refusal comes from a member that has proved the cluster secret and has applied everything that made this node a member.
        if (refused?.reason === 'removed' && refused.by === 'peer' && this.#identity.current.stage === 'formed')
          this.#onRemoved(`${this.#options.name} was removed from the cluster (${name} says so): its data is of no more use to it`);
      },
    };
  }

  wallMs(): WallMs {
    return this.#options.runtime.wallMs() + this.#lab.state.clockOffsetMs;
  }

  #onRequest(from: RemotePeer, method: string, body: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    const formationResponse = this.#bootstrap?.handle(method, body) ?? null;
    if (formationResponse !== null) return Promise.resolve(formationResponse);
    const { stage, clusterId } = this.#currentIdentity();
    const { name, peerAddress: peer, url, initialMembers, runtime, relayServer } = this.#options;
    return handlePeerRequest(
      {
        node: this,
        formState: () => ({ stage, clusterId, listHash: initialClusterHash(initialMembers), member: { name, peer, url } }),
        report: () => this.#serving?.status.report() ?? null,
        runtime,
        relayServer,
        members: this.#serving?.members ?? null,
        comparisons: this.#serving?.comparisons ?? null,
      },
      from,
      method,
      body,
      timeoutMs,
    );
  }

  // ------------------------------------------------------------------------------------------------------- services

  view(group: string): ReturnType<ReplicaHost['view']> {
    return this.host?.view(group) ?? unformedView(group, this.#phase);
  }

  abandoned(): Abandonment | null {
    return this.#identity.current.claimedBy === undefined ? null : 'accidental-cluster';
  }

  mergeClock(value: ClockValue): void {
    this.#clock.merge(value);
  }

  propose(group: string, proposal: Proposal): void {
    if (this.host === null) proposal.settle({ kind: 'refused', code: 'not-ready' });
    else this.host.propose(group, proposal);
  }

  readIndex(group: string, request: PendingRead): void {
    const replica = this.host?.replica(group) ?? null;
    if (replica === null) request.settle({ kind: 'no-leader' });
    else replica.readIndex(request);
    this.host?.wake(group);
  }

  async status(): Promise<ClusterStatus> {
    const { name, clusterName } = this.#options;
    const detail = this.#phase === 'forming' ? (this.#bootstrap?.obstacle ?? '') : this.#phaseDetail;
    return this.#serving?.status.collect() ?? unformedStatus(name, clusterName, this.#phase, detail);
  }

  #healthInput(): NodeHealthInput {
    return {
      node: this.#options.name,
      groups: this.host,
      view: this.view(DEFAULT_GROUP),
      disk: this.#options.disk(),
      clockAheadMs: this.#clock.aheadMs,
      readyLagEntriesMax: this.#options.readyLagEntriesMax,
      detail: this.#phaseDetail,
    };
  }

  async health(): Promise<readonly HealthCheck[]> {
    const backlog = (await this.#serving?.readiness.fault()) ?? null;
    return healthChecks(this.#healthInput(), this.#serving?.status.applyStall() ?? backlog);
  }

  metrics(): readonly MetricSample[] {
    if (this.host === null) return [];
    return raftMetrics(this.host, this.#transport, {
      loopLatenessMs: this.#lateness.quantiles(),
      clockIgnored: this.#clock.ignored,
      comparisons: this.#serving?.comparisons ?? null,
    });
  }

  relay(node: string, request: RelayRequest, timeoutMs: number): Promise<RelayOutcome> {
    return relayTo(
      { self: this.#options.name, members: this.host?.members() ?? [], transport: this.#transport, server: this.#options.relayServer },
      node,
      request,
      timeoutMs,
    );
  }

  async transfer(group: string, node: string, timeoutMs: number): ReturnType<NodeServices['transfer']> {
    if (this.host === null) return { kind: 'no-leader' };
    return transferLeadership(this.host, this.#transport, (ms) => this.#pause(ms), this.#options.runtime, { group, node, timeoutMs });
  }

  async changeMembers(...[change, by, timeoutMs]: Parameters<NodeServices['changeMembers']>): ReturnType<NodeServices['changeMembers']> {
    const members = this.#serving?.members ?? null;
    if (members === null) return { kind: 'refused', code: 'not-ready', detail: 'this node is not a member of a cluster yet' };
    return members.change(change, by, timeoutMs);
  }

  labState(): LabState {
    return this.#lab.state;
  }

  labSet(change: Partial<LabState>): LabState {
    return this.host === null ? this.#lab.state : this.#lab.set(change, this.host, this.#transport);
  }

  damaged(group: string, detail: string): void {
    this.host?.quarantine(group, detail);
  }

  /** Transfers leadership within `graceMs`, then ends everything. */
  async stop(graceMs: number): Promise<void> {
    if (this.#phase === 'stopped') return;
    if (this.host !== null) await handOver(this.host, (ms) => this.#pause(ms), this.#options.runtime, graceMs);
    this.#phase = 'stopped';
    this.#stop.abort();
    this.host?.stop();
    // A start that is under way ends early, but its last step may still use the log, which the caller closes next.
    await this.#starting.catch(() => undefined);
    await this.#transport.stop();
  }
}

/**
 * Makes the hello that a node sends in its handshakes.
 *
 * @param claim claim of a node that asks to join a cluster
 */
function helloOf(options: ConsensusNodeOptions, identity: NodeIdentity, levels: AdvertisedLevels, claim: string | undefined): Hello {
  const { clusterId, lineageId, incarnation, stage, memberSince = 1 } = identity;
  const formed = stage === 'formed';
  return {
    name: options.name,
    formed,
    clusterId,
    lineageId,
    incarnation,
    listHash: options.join === null ? initialClusterHash(options.initialMembers) : null,
    peerAddress: options.peerAddress,
    url: options.url,
    ...levels,
    buildVersion: options.version,
    ...(formed ? { memberSince } : claim === undefined ? {} : { claim }),
  };
}
