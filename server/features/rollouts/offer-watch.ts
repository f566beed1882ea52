/**
 * Finds the instances on this node whose offer has changed, and wakes only their streams. A command that is no plain write costs one read
 * of the active rollouts of its group. A plain write costs nothing, unless its namespace has a rollout.
 */
import { isActive } from '../../../lib/contract/rollouts.ts';
import type { GroupClient } from '../../jobs/group-client.ts';
import type { Routing } from '../../services/routing/routing.ts';
import type { Dispatcher, Round } from '../../services/streams/dispatcher.ts';
import type { Selection, Selections } from './selections.ts';

/** Time after which a selection is read again that was unknown, or may have changed while it was being sent. */
const RECHECK_MS = 100;

/** The last candidate that a stream has had. */
export interface LastOffer {
  /** Undefined if it came with an earlier stream. */
  readonly id: string | undefined;
  readonly process: string | undefined;
  /** Infinite while the instance has it. */
  readonly withdrawnMs: number;
}

/** The stream of an instance. */
export interface OfferStream {
  readonly namespace: string;
  readonly lastOffer: LastOffer | null;
  /** Wakes the stream if the selection differs from what it has sent. */
  onSelection(selection: Selection): void;
}

export class OfferWatch {
  readonly #routing: Routing;
  readonly #dispatcher: Dispatcher;
  readonly #selections: Selections;
  readonly #groupClient: GroupClient;
  readonly #streams = new Map<string, Set<OfferStream>>();
  /** Namespaces in which a stream may have an offer, with the state that all their streams were last compared with. */
  readonly #rolloutStates = new Map<string, string>();
  /** Per group, the index up to which no rollout has started unnoticed. */
  readonly #searchedIndexes = new Map<string, number>();
  /** Namespaces whose selection has to be read, with the streams to compare even if it has not changed. */
  readonly #dueNamespaces = new Map<string, Set<OfferStream>>();
  #unlisten: (() => void) | null = null;
  #isCheckScheduled = false;
  /** Groups that are being read, and whether they have to be read again. Each has its own loop, so one without a leader delays no other. */
  readonly #groupsInCheck = new Map<string, boolean>();

  constructor(routing: Routing, dispatcher: Dispatcher, selections: Selections, groupClient: GroupClient) {
    this.#routing = routing;
    this.#dispatcher = dispatcher;
    this.#selections = selections;
    this.#groupClient = groupClient;
  }

  add(stream: OfferStream): void {
    this.#streams.set(stream.namespace, (this.#streams.get(stream.namespace) ?? new Set<OfferStream>()).add(stream));
    this.#unlisten ??= this.#dispatcher.listen((round) => this.#onRound(round));
  }

  delete(stream: OfferStream): void {
    const streams = this.#streams.get(stream.namespace);
    this.#dueNamespaces.get(stream.namespace)?.delete(stream);
    if (streams?.delete(stream) !== true || streams.size > 0) return;
    for (const map of [this.#streams, this.#rolloutStates, this.#dueNamespaces]) map.delete(stream.namespace);
    if (this.#streams.size > 0) return;
    this.#unlisten?.();
    this.#unlisten = null;
  }

  lastOffers(namespace: string): readonly LastOffer[] {
    return [...(this.#streams.get(namespace) ?? [])].flatMap(({ lastOffer }) => lastOffer ?? []);
  }

  /** Compares a stream with the selection again in a moment. */
  recheck(stream: OfferStream): void {
    this.#markDue(stream.namespace)?.add(stream);
    this.#scheduleCheck();
  }

  #markDue(namespace: string): Set<OfferStream> | undefined {
    if (this.#streams.has(namespace) && !this.#dueNamespaces.has(namespace)) this.#dueNamespaces.set(namespace, new Set());
    return this.#dueNamespaces.get(namespace);
  }

  #onRound({ commands, hasGap }: Round): void {
    if (hasGap) for (const namespace of this.#rolloutStates.keys()) this.#markDue(namespace);
    for (const { changes } of this.#rolloutStates.size === 0 ? [] : commands) {
      for (const { namespace } of changes) if (this.#rolloutStates.has(namespace)) this.#markDue(namespace);
    }
    this.#check();
  }

  /** The index at which a rollout may have started or changed in a group; null if it has been searched, or cannot be read. */
  #unsearchedIndex(group: string): number | null {
    const { engine, remote } = this.#routing;
    const index = remote.isHere(group) ? engine.view(group).commonIndex : (this.#dispatcher.position?.indexIn(group) ?? 0);
    return index === this.#searchedIndexes.get(group) || this.#dispatcher.unreadable.has(group) ? null : index;
  }

  #groupsWithWork(): ReadonlySet<string> {
    const { map } = this.#routing;
    return new Set([
      ...map.groups.filter((group) => this.#unsearchedIndex(group) !== null),
      ...[...this.#dueNamespaces.keys()].map((name) => map.groupOf(name)),
    ]);
  }

  #scheduleCheck(): void {
    if (this.#isCheckScheduled) return;
    this.#isCheckScheduled = true;
    setTimeout(() => {
      this.#isCheckScheduled = false;
      if (this.#streams.size > 0) this.#check();
    }, RECHECK_MS).unref();
  }

  #check(): void {
    for (const group of this.#groupsWithWork()) {
      if (this.#groupsInCheck.has(group)) this.#groupsInCheck.set(group, true);
      else void this.#checkGroup(group);
    }
  }

  async #checkGroup(group: string): Promise<void> {
    const { map } = this.#routing;
    try {
      do {
        this.#groupsInCheck.set(group, false);
        const index = this.#unsearchedIndex(group);
        if (index !== null) await this.#search(group, index).catch(() => undefined);
        const due = [...this.#dueNamespaces].filter(([namespace]) => map.groupOf(namespace) === group);
        for (const [namespace] of due) this.#dueNamespaces.delete(namespace);
        await Promise.all(due.map(async ([namespace, streams]) => this.#compare(namespace, streams)));
      } while (this.#groupsInCheck.get(group) === true);
      if (this.#groupsWithWork().size > 0) this.#scheduleCheck();
    } catch {
      // This node has no readable state, which ends its streams.
    } finally {
      this.#groupsInCheck.delete(group);
    }
  }

  async #search(group: string, index: number): Promise<void> {
    const { engine, remote } = this.#routing;
    const query = { type: 'activeRollouts' } as const;
    const read = remote.isHere(group) ? engine.read(group, query) : await this.#groupClient.read(group, query, index);
    if (read === null) return;
    for (const namespace of [...read.data.map((row) => row.namespace), ...this.#rolloutStates.keys()]) this.#markDue(namespace);
    this.#searchedIndexes.set(group, index);
  }

  async #compare(namespace: string, toRecheck: ReadonlySet<OfferStream>): Promise<void> {
    const selection = await this.#selections.current(namespace, this.#dispatcher.position?.groups).catch(() => null);
    const streams = this.#streams.get(namespace);
    if (streams === undefined) return;
    if (selection === null) {
      const due = this.#markDue(namespace);
      for (const stream of toRecheck) due?.add(stream);
      return;
    }
    const head = selection.rollout?.head;
    // With other rules, an instance may get a candidate that was restricted before.
    const state = isActive(head?.state) ? `${head?.id} ${head?.sequence} ${this.#routing.rules.epoch()}` : undefined;
    const hasChanged = state !== this.#rolloutStates.get(namespace);
    if (state === undefined) this.#rolloutStates.delete(namespace);
    else this.#rolloutStates.set(namespace, state);
    for (const stream of hasChanged ? streams : toRecheck) stream.onSelection(selection);
  }
}
