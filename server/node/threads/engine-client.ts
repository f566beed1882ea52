/**
 * The engine as the API sees it. Each thread has one such object: it reads the state through its own read-only connection, looks at the
 * shared status, and asks the consensus thread for everything else.
 */
import { COMMAND_LEVEL_FLOOR } from '../../../lib/contract/command-levels.ts';
import { RunningTime, TICK_MS } from '../../engine/running-time.ts';
import { isCutOff, isLongStale, isStale } from '../../engine/staleness.ts';
import type { MessagePort } from 'node:worker_threads';
import { NumberMap } from '../../../lib/kernel/number-map.ts';
import {
  type BackupOutcome,
  type Engine,
  type GroupView,
  type ProposedCommand,
  type ProposeOptions,
  type ProposeOutcome,
  type ReadIndexOutcome,
  type RelayResponse,
  type RelayOutcome,
  type RelayRequest,
  type ReplicaCondition,
  ReplicaUnavailableError,
  type WaitOptions,
  type MetricSample,
  type WaitOutcome,
} from '../../engine/types.ts';
import { encodeCommand } from '../../state/codec.ts';
import { StateCorruptionError } from '../../state/errors.ts';
import type { Query, QueryName, StateReadResult, StateIdentity, StateReader } from '../../state/types.ts';
import { emptyView } from '../node-services.ts';
import { startBackup } from './backup-stream.ts';
import { SharedStatus, type SharedStatusRow, processNowMs } from './shared-status.ts';
import type { ClientMessage, EngineClientInit, HostMessage, NodeAddress, Operation, Operations } from './protocol.ts';
import { type OpenGroup, OpenGroups } from './open-groups.ts';
import { withDeadline } from './deadline.ts';
import { PortBatch } from './port-batch.ts';
import { EMPTY_SEARCH, type ScanClient } from './scan.ts';
import { CommandLevelError } from '../../state/commands/body.ts';

interface PendingRequest {
  resolve(value: never): void;
  reject(error: Error): void;
}

/** Everything that a thread needs to become a client. */
export interface EngineClientOptions {
  readonly port: MessagePort;
  readonly init: EngineClientInit;
  readonly openReader: (path: string) => StateReader;
  readonly scans: ScanClient;
  readonly keyring: Engine['keyring'];
}

export class EngineClient implements Engine {
  readonly nodeId: string;
  readonly hasOneGroup: boolean;
  readonly keyring: Engine['keyring'];
  readonly lab: Engine['lab'];
  readonly #abandonment = new AbortController();
  readonly abandoned = this.#abandonment.signal;
  readonly #init: EngineClientInit;
  readonly #sharedStatus: SharedStatus;
  readonly #out: PortBatch<ClientMessage>;
  readonly #port: MessagePort;
  readonly #scans: ScanClient;
  readonly #groups: OpenGroups;
  readonly #pending = new NumberMap<PendingRequest>();
  /** Of this thread, so that a node whose consensus thread hangs does not count as paused. */
  readonly #runningTime = new RunningTime(processNowMs());
  readonly #tickTimer = setInterval(() => this.#runningTime.tick(processNowMs()), TICK_MS).unref();
  #nodes: readonly NodeAddress[] = [];
  #nextId = 1;
  #isStopped = false;
  #relayHandler: ((request: RelayRequest) => Promise<RelayResponse>) | null = null;

  constructor(options: EngineClientOptions) {
    this.#init = options.init;
    this.nodeId = options.init.nodeId;
    this.hasOneGroup = options.init.hasOneGroup;
    this.#sharedStatus = new SharedStatus(options.init.sharedStatus);
    this.#port = options.port;
    this.#out = new PortBatch(options.port, true);
    const { client, waitersMax } = options.init;
    this.#groups = new OpenGroups({ sharedStatus: this.#sharedStatus, client, waitersMax, openReader: options.openReader });
    this.keyring = options.keyring;
    this.#scans = options.scans;
    this.lab = options.init.lab
      ? { state: () => this.#request('labState', {}), set: (change) => this.#request('labSet', { change }) }
      : null;
    options.port.on('message', (messages: readonly HostMessage[]) => {
      for (const message of messages) this.#receive(message);
    });
    options.port.on('close', () => this.close());
  }

  // ------------------------------------------------------------------------------------------------------- messages

  #receive(message: HostMessage): void {
    switch (message.type) {
      case 'answer':
        return this.#onResponse(message);
      case 'wake':
        return this.#groups.wake(message.slot);
      case 'common-applied':
        return this.#groups.notifyCommonApplied(message.group);
      case 'opened':
        return this.#groups.addOrReplace(message.opened);
      case 'closed':
        return this.#groups.remove(message.group);
      case 'abandoned':
        return this.#abandonment.abort(message.cause);
      case 'nodes':
        this.#nodes = message.nodes;
        return;
      case 'relay':
        void this.#serveRelay(message.id, message.request);
        return;
    }
  }

  #onResponse(message: Extract<HostMessage, { type: 'answer' }>): void {
    const pending = this.#pending.take(message.id);
    if (message.error !== null) pending?.reject(new Error(message.error));
    else pending?.resolve(message.value as never);
  }

  #request<O extends Operation>(op: O, args: Operations[O]['request']): Promise<Operations[O]['response']> {
    if (this.#isStopped) return Promise.reject(new ReplicaUnavailableError('stopping'));
    const id = this.#nextId;
    this.#nextId += 1;
    return new Promise((resolve, reject) => {
      this.#pending.set(id, { resolve, reject });
      this.#out.send({ type: 'ask', id, op, ...args } as unknown as ClientMessage);
    });
  }

  async #serveRelay(id: number, request: RelayRequest): Promise<void> {
    let response: RelayResponse | null = null;
    try {
      response = (await this.#relayHandler?.(request)) ?? null;
    } catch {
      // The handler turns its own errors into responses. If it throws, that is a bug there, and the requesting node learns that there is no
      // response.
    }
    this.#out.send({ type: 'relay-answer', id, answer: response });
  }

  // ------------------------------------------------------------------------------------------------------- views

  groups(): readonly string[] {
    return this.#groups.names();
  }

  view(group: string): GroupView {
    const openGroup = this.#groups.get(group);
    if (openGroup === undefined)
      return { ...emptyView(group, 'joining'), leader: null, cutOff: true, behindMs: 0, stale: true, longStale: false };
    const row = this.#sharedStatus.read(openGroup.opened.slot);
    const leader = row.leader === null ? undefined : this.#nodes[row.leader];
    const nowMs = processNowMs();
    const contactMs = row.contactAtMs === null ? null : Math.max(0, Math.round(nowMs - row.contactAtMs));
    const cutOff = isCutOff(row.role, contactMs, this.#init.staleAfterMs);
    const behindMs = row.behindSinceMs === null ? 0 : Math.max(0, nowMs - row.behindSinceMs);
    const stale = isStale(cutOff, behindMs);
    return {
      group,
      condition: conditionOf(openGroup, row.condition),
      role: row.role,
      term: row.term,
      commitIndex: row.commitIndex,
      appliedIndex: row.appliedIndex,
      commonIndex: row.commonIndex,
      level: row.level,
      leader: leader === undefined ? null : { node: leader.node, url: leader.url },
      contactMs,
      cutOff,
      behindMs,
      stale,
      longStale: stale && this.#isLongStale(row, openGroup, nowMs),
    };
  }

  #isLongStale({ role, contactAtMs, stalledSinceMs }: SharedStatusRow, { openedAtMs }: OpenGroup, nowMs: number): boolean {
    const since = (startMs: number): number => this.#runningTime.since(startMs, nowMs);
    const contactMs = contactAtMs === null ? null : since(contactAtMs);
    return isLongStale({ role, contactMs, stalledMs: since(stalledSinceMs ?? nowMs) }, since(openedAtMs), this.#init.staleAfterMs);
  }

  identity(group: string): StateIdentity | null {
    return this.#groups.get(group)?.opened.identity ?? null;
  }

  members(): ReturnType<Engine['members']> {
    return this.#nodes.filter(({ member }) => member).map(({ member: _member, ...address }) => address);
  }

  waiters(): number {
    return this.#groups.waiting;
  }

  /** Command level of a group. */
  #levelOf(group: string): number {
    const openGroup = this.#groups.get(group);
    return openGroup === undefined ? 1 : Math.max(1, this.#sharedStatus.level(openGroup.opened.slot));
  }

  // ------------------------------------------------------------------------------------------------------- writes and requests

  async propose(group: string, command: ProposedCommand, options: ProposeOptions): Promise<ProposeOutcome> {
    const { actor, requestId, idempotency, epoch, change, body } = command;
    const level = this.#levelOf(group);
    // At a lower level, a command would lack effects that its feature relies on.
    if (level < COMMAND_LEVEL_FLOOR && body.type !== 'raise-level') return { kind: 'refused', code: 'not-ready' };
    let bytes: Uint8Array;
    try {
      bytes = encodeCommand({ level, actor, requestId, idempotency, epoch, change, body });
    } catch (error) {
      // Each group raises its own level, so this replica may be behind `default` for a moment.
      if (error instanceof CommandLevelError) return { kind: 'refused', code: 'not-ready' };
      throw error;
    }
    const pending = this.#request('propose', {
      group,
      command: bytes,
      forward: options.forward,
      frees: options.frees,
      after: options.after,
      timeoutMs: options.timeoutMs,
    });
    if (options.isBatched === true) this.#out.flushSoon();
    return withDeadline(pending, options, { kind: 'unknown', reason: 'deadline' }, { kind: 'unknown', reason: 'stopping' });
  }

  readIndex(group: string, options: WaitOptions): Promise<ReadIndexOutcome> {
    return withDeadline(
      this.#request('readIndex', { group, timeoutMs: options.timeoutMs }),
      options,
      { kind: 'timeout' },
      { kind: 'stopping' },
      { kind: 'aborted' },
    );
  }

  relay(node: string, request: RelayRequest, options: WaitOptions): Promise<RelayOutcome> {
    const pending = this.#request('relay', { node, request, timeoutMs: options.timeoutMs });
    return withDeadline(pending, options, { kind: 'timeout' }, { kind: 'timeout' });
  }

  transferLeadership(group: string, node: string, options: WaitOptions): ReturnType<Engine['transferLeadership']> {
    const pending = this.#request('transfer', { group, node, timeoutMs: options.timeoutMs });
    return withDeadline(pending, options, { kind: 'timeout' }, { kind: 'timeout' });
  }

  changeMembers(...[change, by, options]: Parameters<Engine['changeMembers']>): ReturnType<Engine['changeMembers']> {
    const pending = this.#request('changeMembers', { change, by, timeoutMs: options.timeoutMs });
    return withDeadline(pending, options, { kind: 'unknown' }, { kind: 'unknown' });
  }

  serveRelays(handler: (request: RelayRequest) => Promise<RelayResponse>): void {
    this.#relayHandler = handler;
    this.#out.send({ type: 'serve-relays' });
  }

  status(): ReturnType<Engine['status']> {
    return this.#request('status', {});
  }

  journal(group: string, index: number | null): ReturnType<Engine['journal']> {
    return this.#request('journal', { group, index });
  }

  health(): ReturnType<Engine['health']> {
    return this.#request('health', {});
  }

  backup(signal: AbortSignal): Promise<BackupOutcome> {
    const end = (ticket: string): void => this.#out.send({ type: 'backup-ended', ticket });
    return startBackup({ begin: (ticket) => this.#request('backup', { ticket }), end }, signal);
  }

  recordBackup(): void {
    this.#out.send({ type: 'backup-saved' });
  }

  metrics(): Promise<readonly MetricSample[]> {
    return this.#request('metrics', {});
  }

  // ------------------------------------------------------------------------------------------------------- waiting

  waitApplied(group: string, index: number, options: WaitOptions): Promise<WaitOutcome> {
    return this.#isStopped ? Promise.resolve({ kind: 'stopping' }) : this.#groups.waitApplied(group, index, options);
  }

  onApplied(group: string, listener: (appliedIndex: number) => void): () => void {
    return this.#groups.onApplied(group, listener);
  }

  onCommonApplied(group: string, listener: () => void): () => void {
    return this.#groups.onCommonApplied(group, listener);
  }

  // ------------------------------------------------------------------------------------------------------- reads

  #requireReader(group: string): StateReader {
    if (this.#isStopped) throw new ReplicaUnavailableError('stopping');
    const openGroup = this.#groups.get(group);
    if (openGroup === undefined) throw new ReplicaUnavailableError('joining');
    const condition = conditionOf(openGroup, this.#sharedStatus.condition(openGroup.opened.slot));
    const reader = condition === 'ok' ? this.#tryOpen(group, openGroup) : null;
    if (reader === null) throw new ReplicaUnavailableError(condition === 'ok' ? 'joining' : condition);
    return reader;
  }

  /**
   * Opens the reader of a group. Null if the state file was replaced and removed meanwhile; the message about the new one is on its way.
   */
  #tryOpen(group: string, openGroup: OpenGroup): StateReader | null {
    try {
      return this.#groups.reader(openGroup);
    } catch (error) {
      this.#reportIfDamaged(group, error);
      return null;
    }
  }

  read<N extends QueryName>(group: string, query: Query<N>): StateReadResult<N> {
    const reader = this.#requireReader(group);
    return this.#reportingDamage(group, () => reader.read(query));
  }

  termAt(group: string, index: number): number | 'below-floor' | 'not-applied' {
    const reader = this.#requireReader(group);
    return this.#reportingDamage(group, () => reader.termAt(index));
  }

  async scan<N extends QueryName>(group: string, query: Query<N>): Promise<StateReadResult<N>> {
    this.#requireReader(group);
    const opened = this.#groups.get(group)?.opened;
    if (opened === undefined || opened.path === null) throw new ReplicaUnavailableError('joining');
    try {
      const result = await this.#scans.scan(opened.path, opened.generation, query);
      if (!this.#groups.isReplaced(opened)) return result;
    } catch (error) {
      // A replica that leaves service may lose its file before the reader thread has opened it.
      this.#requireReader(group);
      if (!this.#groups.isReplaced(opened)) throw this.#reportIfDamaged(group, error);
    }
    return this.scan(group, query);
  }

  async prepareSearch(): Promise<void> {
    // One group at a time, so that consoles which reconnect together do not fill the queue of scans.
    for (const group of this.groups()) await this.scan(group, EMPTY_SEARCH).catch(() => undefined);
  }

  #reportingDamage<T>(group: string, run: () => T): T {
    try {
      return run();
    } catch (error) {
      throw this.#reportIfDamaged(group, error);
    }
  }

  /** Reports damage that a read has found. The whole replica then leaves service. */
  #reportIfDamaged(group: string, error: unknown): unknown {
    if (!(error instanceof StateCorruptionError)) return error;
    this.#out.send({ type: 'damage', group, detail: error.message });
    return new ReplicaUnavailableError('quarantined');
  }

  /** Ends every wait. Nothing is answered after that. */
  close(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    clearInterval(this.#tickTimer);
    this.#groups.close();
    for (const [, pending] of this.#pending.entries()) pending.reject(new ReplicaUnavailableError('stopping'));
    this.#pending.clear();
    this.#scans.close();
    this.#port.close();
  }
}

/**
 * Condition of a group's replica on this thread. The shared status says that there is a new state before the message with its path has
 * arrived, and until then there is nothing to read.
 */
function conditionOf({ opened }: OpenGroup, shared: ReplicaCondition): ReplicaCondition {
  return shared === 'ok' && opened.path === null ? 'joining' : shared;
}
