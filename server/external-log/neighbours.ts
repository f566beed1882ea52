/** The other nodes of the cluster. Nodes find each other through the store, and talk over the connections between nodes. */
import type { LogPosition } from '../../lib/contract/model.ts';
import type { MemberChange, MemberChangeOutcome } from '../engine/types.ts';
import { packEnvelope, unpackEnvelope } from '../node/envelope.ts';
import { peerId } from '../node/peer-name.ts';
import type { Logger, Runtime } from '../node/runtime.ts';
import type { PeerTransport } from '../peers/types.ts';
import type { MemberInfo } from '../state/member-info.ts';
import type { PeerReport, PeerResponses } from './peer-check.ts';
import { type NodeDescriptor, type NodeWithAge, type ExternalLog, StoreUnreachableError } from './types.ts';

/** Request that tells a node how far the log reaches. */
export const METHOD_LOG_GROWN = 'log-grown';
/** Request by which two nodes tell each other how far they have read the log. */
export const METHOD_LOG_READ = 'log-read';
/** Request that asks a node to become the writer. With `ifSpace`, a node declines if its disk is full or it serves nothing. */
export const METHOD_TAKE_OVER = 'take-over';

const ANNOUNCE_MS = 10_000;
/** Shortest time between two reads of the node descriptors. */
const REFRESH_MS = 250;
/** Age at which the descriptor of a disconnected node is removed. */
export const EXPIRY_MS = 120_000;
/** Time in which every running node renews its descriptor, with a margin. */
const RENEWAL_WINDOW_MS = 2.5 * ANNOUNCE_MS;
/** Longest time that a stopping node waits for the store. */
const WITHDRAW_MS = 2_000;
/** Time after which a node that does not respond counts as unreachable. */
const REQUEST_TIMEOUT_MS = 500;
/** Time for which a starting node waits for a connection to each listed node, and then for its response. */
const FIRST_CONNECT_MS = 2_000;

export interface NeighboursOptions {
  readonly descriptor: NodeDescriptor;
  readonly store: Pick<ExternalLog, 'announce' | 'nodes' | 'forget'>;
  readonly transport: PeerTransport;
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly changed: () => void;
}

export class Neighbours {
  readonly #options: NeighboursOptions;
  #members: readonly MemberInfo[];
  #areAllKnown = false;
  /** Whether this node has had time to connect to the others since its start. */
  #hasConnected = false;
  /** Time at which each disconnected node was first seen so. */
  readonly #disconnectedSince = new Map<string, number>();
  #pendingAnnounce: Promise<void> | null = null;
  #isWithdrawn = false;
  /** Time since which every renewal of this node's descriptor has succeeded; null if the last one failed. */
  #announcedSinceMs: number | null = null;
  #duplicate: { readonly descriptor: NodeDescriptor; readonly untilMs: number } | null = null;
  readonly #offers = { isStalled: false, count: 0, nextMs: Number.NEGATIVE_INFINITY };
  #lastAnnounceMs = Number.NEGATIVE_INFINITY;
  #nextAnnounceMs = Number.NEGATIVE_INFINITY;
  /** Position of which the other nodes are notified. */
  #appendedTo: LogPosition = { term: 0, index: 0 };
  readonly #notifyingPeers = new Set<string>();

  constructor(options: NeighboursOptions) {
    this.#options = options;
    this.#members = [memberOf(options.descriptor)];
  }

  /** All nodes that have announced themselves, this one included, sorted by name. */
  get members(): readonly MemberInfo[] {
    return this.#members;
  }

  /** Whether the store has listed the nodes. Until then, a node that seems to be alone may not be. */
  get areAllKnown(): boolean {
    return this.#areAllKnown;
  }

  tick(): void {
    for (const { name } of this.#members) this.awayMs(name);
    const now = this.#options.runtime.monotonicMs();
    if (this.#isWithdrawn || this.#pendingAnnounce !== null || now < this.#nextAnnounceMs) return;
    this.#lastAnnounceMs = now;
    this.#nextAnnounceMs = now + ANNOUNCE_MS;
    this.#pendingAnnounce = this.#announce().finally(() => {
      this.#pendingAnnounce = null;
    });
  }

  /** Descriptor of another running node with this node's name; null if there is none. */
  get duplicate(): NodeDescriptor | null {
    return this.#duplicate !== null && this.#options.runtime.monotonicMs() < this.#duplicate.untilMs ? this.#duplicate.descriptor : null;
  }

  /** Reads the descriptors again soon. A node that connects or disconnects may be new, have new addresses, or have withdrawn. */
  refresh(): void {
    this.#nextAnnounceMs = Math.min(this.#nextAnnounceMs, this.#lastAnnounceMs + REFRESH_MS);
  }

  /** Removes this node's descriptor. If the store does not respond, it expires instead. */
  withdraw(): Promise<void> {
    const { store, descriptor, runtime } = this.#options;
    this.#isWithdrawn = true;
    return new Promise((resolve) => {
      const cancel = runtime.after(WITHDRAW_MS, resolve);
      void this.#attempt(async () => {
        await this.#pendingAnnounce;
        await store.forget(descriptor.name);
      }).finally(() => {
        cancel();
        resolve();
      });
    });
  }

  /** Runs calls to the store. If one fails, the next announcement comes early. @returns whether they succeeded */
  async #attempt(calls: () => Promise<void>): Promise<boolean> {
    try {
      await calls();
      return true;
    } catch (error) {
      if (!(error instanceof StoreUnreachableError)) throw error;
      this.#nextAnnounceMs = this.#options.runtime.monotonicMs() + ANNOUNCE_MS / 10;
      return false;
    }
  }

  async #announce(): Promise<void> {
    const { descriptor, store, runtime } = this.#options;
    const sinceMs = this.#announcedSinceMs;
    const isAnnounced = await this.#attempt(async () => {
      const descriptors = sinceMs === null ? [] : await store.nodes();
      await store.announce(descriptor);
      if (sinceMs !== null) await this.#checkDescriptors(descriptors, runtime.monotonicMs() - sinceMs);
    });
    this.#announcedSinceMs = isAnnounced ? (sinceMs ?? runtime.monotonicMs()) : null;
    // A store that refuses writes still lists the nodes.
    await this.#attempt(async () => this.#setMembers(await store.nodes()));
  }

  /**
   * Detects that another node has overwritten this node's descriptor, and removes expired ones.
   *
   * @param writableMs how long the store has accepted descriptors. Right after an outage, all of them are old
   */
  async #checkDescriptors(descriptors: readonly NodeWithAge[], writableMs: number): Promise<void> {
    const { descriptor: self, store, runtime, logger } = this.#options;
    for (const descriptor of descriptors) {
      const { name, incarnation, ageMs, url, peer } = descriptor;
      if (name !== self.name) {
        if (ageMs < EXPIRY_MS || Math.min(writableMs, this.awayMs(name) ?? 0) < RENEWAL_WINDOW_MS) continue;
        await store.forget(name);
        logger('warn', 'member-expired', { member: name });
      } else if (incarnation !== self.incarnation && ageMs <= writableMs) {
        if (this.duplicate === null) logger('error', 'duplicate-node-name', { url, peer });
        this.#duplicate = { descriptor, untilMs: runtime.monotonicMs() + RENEWAL_WINDOW_MS };
      }
    }
  }

  #setMembers(all: readonly NodeDescriptor[]): void {
    const { descriptor, transport, changed } = this.#options;
    if (this.#isWithdrawn) return;
    const descriptors = all.filter(({ name }) => name !== descriptor.name);
    const members = [...descriptors, descriptor].map(memberOf).toSorted((a, b) => (a.name < b.name ? -1 : 1));
    const hasChanged = JSON.stringify(members) !== JSON.stringify(this.#members);
    for (const { name } of this.#members) if (!members.some((member) => member.name === name)) this.#disconnectedSince.delete(name);
    this.#members = members;
    this.#areAllKnown = true;
    transport.setPeers(descriptors.map(({ name, peer }) => ({ name, address: peer })));
    if (hasChanged) changed();
  }

  /** Names of the other nodes that are connected. */
  get connected(): readonly string[] {
    return this.#members.map(({ name }) => name).filter((name) => name !== this.#options.descriptor.name && this.#isConnected(name));
  }

  /** While this writer is stalled, or unfit because it is full or serves nothing, asks the others in turn to take over. Called at every tick. */
  offerWriting(isUnfit: boolean, isStalled: boolean): void {
    const { transport, runtime, logger } = this.#options;
    if (isStalled && !this.#offers.isStalled) logger('warn', 'leader-stalled', {});
    this.#offers.isStalled = isStalled;
    if (!isUnfit && !isStalled) return;
    const { connected } = this;
    const name = connected[this.#offers.count % connected.length];
    if (name === undefined || runtime.monotonicMs() < this.#offers.nextMs) return;
    this.#offers.count += 1;
    this.#offers.nextMs = runtime.monotonicMs() + REQUEST_TIMEOUT_MS;
    transport.request(name, METHOD_TAKE_OVER, packEnvelope({ ifSpace: true }), { timeoutMs: REQUEST_TIMEOUT_MS }).catch(() => null);
  }

  #isConnected(name: string): boolean {
    return this.#options.transport.state(name)?.connected === true;
  }

  /** Removes a node that is disconnected. Nodes are never added here: every node that runs with this log belongs to the cluster. */
  async changeMembers({ type, name }: MemberChange, position: LogPosition): Promise<MemberChangeOutcome> {
    const member = this.#members.find((each) => each.name === name);
    if (type === 'role') return { kind: 'refused', code: 'engine-unsupported', detail: 'with an external log, no node votes' };
    if (type === 'add')
      return { kind: 'refused', code: 'engine-unsupported', detail: 'start a node with the same --log: that is all it takes to add one' };
    if (member === undefined) return { kind: 'refused', code: 'member-not-found', detail: `there is no node ${name}` };
    if (name === this.#options.descriptor.name || this.#isConnected(name))
      return { kind: 'refused', code: 'member-alive', detail: `${name} runs: stop it first, or it announces itself again` };
    if (!(await this.#attempt(() => this.#options.store.forget(name)))) return { kind: 'no-leader' };
    this.#setMembers(this.#members.filter((each) => each.name !== name));
    return { kind: 'done', member, position, repeated: false };
  }

  /** How long a node has been disconnected; null if it is connected. */
  awayMs(name: string): number | null {
    const now = this.#options.runtime.monotonicMs();
    if (this.#isConnected(name)) {
      this.#disconnectedSince.delete(name);
      return null;
    }
    const since = this.#disconnectedSince.get(name) ?? now;
    this.#disconnectedSince.set(name, since);
    return now - since;
  }

  /** Whether this node's name comes first among the connected nodes. */
  isFirst(): boolean {
    const { name: self } = this.#options.descriptor;
    return this.#members.every(({ name }) => name >= self || !this.#isConnected(name));
  }

  /** Tells all nodes how far the log reaches. This is only a hint that saves time. */
  notifyAppended(position: LogPosition): void {
    this.#appendedTo = position;
    for (const { name } of this.#members)
      if (name !== this.#options.descriptor.name && !this.#notifyingPeers.has(name)) void this.#notify(name);
  }

  async #notify(name: string): Promise<void> {
    this.#notifyingPeers.add(name);
    for (let sentIndex = 0; sentIndex < this.#appendedTo.index && this.#isConnected(name);) {
      sentIndex = this.#appendedTo.index;
      const response = this.#options.transport.request(name, METHOD_LOG_GROWN, packEnvelope({ index: sentIndex }), {
        timeoutMs: REQUEST_TIMEOUT_MS,
      });
      if ((await response.catch(() => null)) === null) break;
    }
    this.#notifyingPeers.delete(name);
  }

  /** Exchanges reports with the connected nodes. @returns null while a starting node still connects to them */
  async exchangeReports(own: PeerReport): Promise<PeerResponses | null> {
    const { transport, descriptor } = this.#options;
    const isAwaited = ({ name }: MemberInfo): boolean => name !== descriptor.name && (this.awayMs(name) ?? Infinity) < FIRST_CONNECT_MS;
    // There is no earlier report to stand in for a late first response.
    const timeoutMs = this.#hasConnected ? REQUEST_TIMEOUT_MS : FIRST_CONNECT_MS;
    this.#hasConnected ||= this.#areAllKnown && !this.#members.some(isAwaited);
    if (!this.#hasConnected) return null;
    const responses = new Map<string, PeerReport | null>();
    // A node that uses another server is connected, but may not be listed in this node's store.
    const names = [...transport.states().keys()].filter((name) => this.#isConnected(name));
    await Promise.all(
      names.map(async (name) => {
        const response = await transport.request(name, METHOD_LOG_READ, packEnvelope({ report: own }), { timeoutMs }).catch(() => null);
        if (response !== null) responses.set(name, unpackEnvelope(response).header as PeerReport | null);
      }),
    );
    return responses;
  }
}

function memberOf({ name, incarnation, peer, url }: NodeDescriptor): MemberInfo {
  return { id: peerId(name, incarnation), name, incarnation, peer, url };
}
