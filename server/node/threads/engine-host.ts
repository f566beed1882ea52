/** The consensus thread's side of the engine: answers other threads, writes the shared status, and wakes threads that wait. */
import { Backlog, isCutOff } from '../../engine/staleness.ts';
import type { MemberInfo } from '../../state/member-info.ts';
import type { MessagePort } from 'node:worker_threads';
import type { ReplicaJournal } from '../../../lib/contract/schemas/journal.ts';
import type { Abandonment, MetricSample, ReadIndexOutcome, RelayResponse, RelayOutcome, RelayRequest } from '../../engine/types.ts';
import type { Backups } from '../snapshots/backups.ts';
import { statusSamples } from '../metrics.ts';
import type { Logger, Runtime } from '../runtime.ts';
import { SharedStatus, GROUPS_MAX } from './shared-status.ts';
import type { NodeServices, ReplicaView } from '../node-services.ts';
import { PortBatch } from './port-batch.ts';
import type { ClientMessage, EngineClientInit, GroupOpened, HostMessage, NodeAddress, Operations } from './protocol.ts';
import type { OpenedState } from '../snapshots/state-storage.ts';

/** Services of the engine that the host needs. The engine may still be forming a cluster. */
export interface EngineHostOptions extends Omit<EngineClientInit, 'client' | 'sharedStatus'> {
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly services: NodeServices;
  readonly journal: (group: string, index: number | null) => ReplicaJournal | null;
  readonly backups: Backups;
  readonly processMetrics: () => readonly MetricSample[];
}

interface Client {
  readonly out: PortBatch<HostMessage>;
  /** Tickets of the thread's backups, which end with it. */
  readonly backups: Set<string>;
  servesRelays: boolean;
}

/** Time after which a relayed request counts as lost, together with the thread that was to answer it. */
const RELAY_MS_MAX = 60_000;

export class EngineHost {
  readonly #options: EngineHostOptions;
  /** By the slot of a group. */
  readonly #backlogs: { readonly backlog: Backlog; contactAtMs: number | null }[] = [];
  /** Likewise, with each commit dated when this node learned of it. */
  readonly #stalls: Backlog[] = [];
  readonly #sharedStatus = new SharedStatus();
  /** Clients by their index in the shared status; null if the thread has exited and its index is free. */
  readonly #clients: (Client | null)[] = [];
  readonly #slots = new Map<string, number>();
  readonly #openedGroups = new Map<string, GroupOpened>();
  /** Known nodes. The list only grows, because the shared status refers to positions in it. */
  #nodes: readonly NodeAddress[] = [];
  readonly #relays = new Map<
    number,
    { readonly client: Client; readonly settle: (response: RelayResponse | null) => void; readonly lose: () => void }
  >();
  #nextRelay = 1;
  #abandoned: Abandonment | null = null;

  constructor(options: EngineHostOptions) {
    this.#options = options;
  }

  /** Start time of the backup that this node is making or sending. */
  get backupSince(): string | undefined {
    return this.#options.backups.runningSince;
  }

  /**
   * Connects one more thread over `port`.
   *
   * @returns the data that the thread needs to begin
   */
  connect(port: MessagePort): EngineClientInit {
    const free = this.#clients.indexOf(null);
    const index = free === -1 ? this.#clients.length : free;
    const client: Client = { out: new PortBatch<HostMessage>(port), backups: new Set(), servesRelays: false };
    this.#clients[index] = client;
    port.on('message', (messages: readonly ClientMessage[]) => {
      for (const message of messages) this.#receive(client, message);
    });
    port.on('close', () => {
      for (const ticket of client.backups) this.#options.backups.end(ticket);
      this.#removeClient(index, client);
    });
    client.out.send({ type: 'nodes', nodes: this.#nodes });
    if (this.#abandoned !== null) client.out.send({ type: 'abandoned', cause: this.#abandoned });
    for (const opened of this.#openedGroups.values()) client.out.send({ type: 'opened', opened });
    const { nodeId, hasOneGroup, lab, staleAfterMs, waitersMax } = this.#options;
    return { nodeId, client: index, sharedStatus: this.#sharedStatus.buffer, hasOneGroup, lab, staleAfterMs, waitersMax };
  }

  /** Forgets a thread that has ended. Requests that wait for its responses end at once. */
  #removeClient(index: number, client: Client): void {
    if (this.#clients[index] !== client) return;
    this.#clients[index] = null;
    for (const slot of this.#slots.values()) this.#sharedStatus.wakeAt(slot, index, null);
    for (const relay of this.#relays.values()) if (relay.client === client) relay.lose();
  }

  #broadcast(message: HostMessage): void {
    for (const client of this.#clients) client?.out.send(message);
  }

  // ------------------------------------------------------------------------------------------------------- publishing

  /**
   * Publishes the readable state of a group, whether new or replaced.
   *
   * @param state null for a group that exists but has nothing to read
   */
  publishOpened(group: string, state: OpenedState | null): void {
    this.#publishAbandoned();
    const opened: GroupOpened = {
      group,
      slot: this.#slot(group),
      path: state?.machine.path ?? null,
      generation: state?.generation ?? 0,
      identity: state?.machine.identity ?? null,
    };
    this.#openedGroups.set(group, opened);
    this.#broadcast({ type: 'opened', opened });
  }

  #publishAbandoned(): void {
    if (this.#abandoned !== null) return;
    this.#abandoned = this.#options.services.abandoned?.() ?? null;
    if (this.#abandoned !== null) this.#broadcast({ type: 'abandoned', cause: this.#abandoned });
  }

  /** Publishes that a group was removed. Its slot stays empty, so that no thread takes another group's numbers for its. */
  publishClosed(group: string): void {
    if (this.#openedGroups.delete(group)) this.#broadcast({ type: 'closed', group });
  }

  #slot(group: string): number {
    const slot = this.#slots.get(group) ?? this.#slots.size;
    if (slot >= GROUPS_MAX) throw new Error(`there is no place in the shared status for group ${group}`);
    this.#slots.set(group, slot);
    return slot;
  }

  publishMembers(members: readonly Pick<MemberInfo, 'name' | 'url' | 'peer' | 'readReplica'>[]): void {
    const addresses = new Map(
      members.map(({ name, url, peer, readReplica }) => [name, { node: name, url, peer, readReplica, member: true }]),
    );
    const known = this.#nodes.map((address) => addresses.get(address.node) ?? { ...address, member: false });
    const added = [...addresses.values()].filter(({ node }) => !known.some((address) => address.node === node));
    this.#nodes = [...known, ...added];
    this.#broadcast({ type: 'nodes', nodes: this.#nodes });
  }

  /** Writes the present view of a group to the shared status, and wakes the threads that waited for it. */
  publish(group: string): void {
    this.#publishAbandoned();
    const view = this.#options.services.view(group);
    const slot = this.#slot(group);
    const leader = view.leader === null ? -1 : this.#nodes.findIndex(({ node }) => node === view.leader);
    const nowMs = this.#options.runtime.monotonicMs();
    const contactAtMs = view.contactMs === null ? null : nowMs - view.contactMs;
    const generation = this.#openedGroups.get(group)?.generation ?? 0;
    const { term, commitIndex, appliedIndex, commonIndex, role, condition, level } = view;
    const row = {
      term,
      commitIndex,
      appliedIndex,
      commonIndex,
      role,
      condition,
      level,
      leader: leader < 0 ? null : leader,
      contactAtMs,
      behindSinceMs: this.#behindSinceMs(slot, view, contactAtMs, nowMs),
      stalledSinceMs: (this.#stalls[slot] ??= new Backlog()).update(commitIndex, appliedIndex, nowMs),
      generation,
    };
    const isCommonNew = role === 'leader' && commonIndex !== this.#sharedStatus.common(slot);
    // A client whose index was applied already finds that out when it looks at the shared status again.
    if (this.#sharedStatus.write(slot, row))
      for (const client of this.#sharedStatus.takeWakes(slot)) this.#clients[client]?.out.send({ type: 'wake', slot });
    if (isCommonNew) this.#broadcast({ type: 'common-applied', group });
    // The turn ends here, so responses and wake-ups are sent without waiting for the event loop.
    for (const one of this.#clients) one?.out.flush();
  }

  /** What a replica learns after a silence may have been committed at any time since its last contact, or before its start. */
  #behindSinceMs(slot: number, view: ReplicaView, contactAtMs: number | null, nowMs: number): number | null {
    const known = (this.#backlogs[slot] ??= { backlog: new Backlog(), contactAtMs: null });
    const lastMs = known.contactAtMs;
    known.contactAtMs = contactAtMs;
    const wasCutOff = isCutOff(view.role, lastMs === null ? null : nowMs - lastMs, this.#options.staleAfterMs);
    return known.backlog.update(view.commitIndex, view.appliedIndex, wasCutOff ? (lastMs ?? 0) : nowMs);
  }

  /** Whether any thread waits for entries of a group that are not applied yet. */
  hasWaiters(group: string): boolean {
    return this.#sharedStatus.hasWaiters(this.#slot(group));
  }

  // ------------------------------------------------------------------------------------------------------- requests

  #receive(client: Client, message: ClientMessage): void {
    switch (message.type) {
      case 'ask':
        return this.#handleRequest(client, message);
      case 'serve-relays':
        client.servesRelays = true;
        return;
      case 'relay-answer':
        this.#relays.get(message.id)?.settle(message.answer);
        this.#relays.delete(message.id);
        return;
      case 'backup-saved':
        return this.#options.backups.recordSuccess();
      case 'backup-ended':
        client.backups.delete(message.ticket);
        this.#options.backups.end(message.ticket);
        return;
      case 'damage':
        this.#options.services.damaged(message.group, message.detail);
        return;
    }
  }

  #handleRequest(client: Client, message: Extract<ClientMessage, { type: 'ask' }>): void {
    const respond = (value: Operations[keyof Operations]['response']): void =>
      client.out.send({ type: 'answer', id: message.id, value, error: null });
    const fail = (error: unknown): void =>
      client.out.send({ type: 'answer', id: message.id, value: null, error: error instanceof Error ? error.message : String(error) });
    const { services, runtime } = this.#options;
    switch (message.op) {
      case 'propose':
        if (message.after !== null) services.mergeClock(message.after);
        return services.propose(message.group, {
          bytes: message.command,
          deadlineMs: runtime.monotonicMs() + message.timeoutMs,
          forward: message.forward,
          frees: message.frees,
          forwarded: false,
          settle: respond,
        });
      case 'readIndex':
        return services.readIndex(message.group, {
          deadlineMs: runtime.monotonicMs() + message.timeoutMs,
          settle: (outcome: ReadIndexOutcome) => respond(outcome),
        });
      case 'status':
        return void services.status().then(respond, fail);
      case 'health':
        return void services.health().then(respond, fail);
      case 'metrics':
        return void services
          .status()
          .then((status) => [
            ...services.metrics(),
            ...this.#options.processMetrics(),
            ...statusSamples(status, this.#options.backups.lastSuccessMs),
          ])
          .then(respond, fail);
      case 'relay':
        return void services
          .relay(message.node, message.request, message.timeoutMs)
          .then((outcome: RelayOutcome) => respond(outcome), fail);
      case 'transfer':
        return void services.transfer(message.group, message.node, message.timeoutMs).then(respond, fail);
      case 'journal':
        return respond(this.#options.journal(message.group, message.index));
      case 'backup':
        client.backups.add(message.ticket);
        return void this.#options.backups.begin(message.ticket).then(respond, fail);
      case 'changeMembers':
        return void services.changeMembers(message.change, message.by, message.timeoutMs).then(respond, fail);
      case 'labState':
        return respond(services.labState());
      case 'labSet':
        return respond(services.labSet(message.change));
    }
  }

  /**
   * Passes a request of another node to the thread that serves the API.
   *
   * @returns null if no thread does
   * @throws if the thread has got the request, and may have served it, but sends no response
   */
  serveRelay(request: RelayRequest): Promise<RelayResponse | null> {
    // The newest listener answers relayed requests. An older one replaces it while that thread is away.
    const client = this.#clients.findLast((one) => one?.servesRelays === true) ?? null;
    if (client === null) return Promise.resolve(null);
    const id = this.#nextRelay;
    this.#nextRelay += 1;
    return new Promise((resolve, reject) => {
      const lose = (): void => {
        cancel();
        this.#relays.delete(id);
        reject(new Error('the thread that got a relayed request has not responded'));
      };
      const cancel = this.#options.runtime.after(RELAY_MS_MAX, lose);
      const settle = (response: RelayResponse | null): void => {
        cancel();
        resolve(response);
      };
      this.#relays.set(id, { client, settle, lose });
      client.out.send({ type: 'relay', id, request });
    });
  }
}
