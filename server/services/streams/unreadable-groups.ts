/** The groups that the dispatcher cannot read. They are probed in the background, so that their timeouts delay no other group. */
import { setTimeout as sleep } from 'node:timers/promises';
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import type { Call, ReadResult } from '../call.ts';
import { ServiceError } from '../errors.ts';
import type { Routing } from '../routing/routing.ts';
import type { NeededGroups } from '../lists/needed-groups.ts';

const PROBE_EVERY_MS = 500;
/** Time for which the start of the dispatcher waits for a group. */
const START_MS = 1_000;

/** The node's own call. It sees everything, so what it reads reaches a client only through that client's filter and the gate. */
export const NODE_CALL: Call = {
  principal: {
    keyId: '',
    name: 'system',
    grants: [{ role: 'admin', scope: null }],
    role: 'admin',
    scope: null,
    via: 'bearer',
    expiresAtMs: null,
  },
  requestId: 'dispatcher',
  // The other groups wait for as long as the read of one that has just failed.
  consistency: { token: [], mode: 'eventual', maxWaitMs: 1_000, onTimeout: 'fail', node: null },
  disconnectSignal: () => new AbortController().signal,
  relayed: false,
  restricted: 'unchecked',
};

export const errorOf = (thrown: unknown): Error => (thrown instanceof Error ? thrown : new Error(String(thrown)));

interface Outage {
  error: Error;
  probing: Promise<void> | null;
  nextProbeMs: number;
  /** The probe that has succeeded; null if none has. */
  read: ReadResult<unknown> | null;
}

export class UnreadableGroups {
  /** Rises whenever a group fails or returns. */
  changes = 0;
  readonly #routing: Routing;
  readonly #onReturn: () => void;
  readonly #outages = new Map<string, Outage>();

  constructor(routing: Routing, onReturn: () => void) {
    this.#routing = routing;
    this.#onReturn = onReturn;
  }

  get groups(): readonly string[] {
    return [...this.#outages.keys()];
  }

  has(group: string): boolean {
    return this.#outages.has(group);
  }

  /** @throws the error if the group is `default`, without which no access can be checked */
  add(group: string, error: unknown): void {
    if (group === DEFAULT_GROUP) throw error;
    this.#outages.set(group, { error: errorOf(error), probing: null, nextProbeMs: 0, read: null });
    this.changes += 1;
  }

  /** Reads all groups anew. @returns the states of those that respond soon */
  async start(): Promise<readonly ReadResult<unknown>[]> {
    const { engine, map } = this.#routing;
    this.#outages.clear();
    for (const group of map.groups.filter((one) => one !== DEFAULT_GROUP))
      this.add(group, new ServiceError('group-unreachable', `${engine.nodeId} has no response from the group ${group} yet`, { group }));
    const probing = Promise.all([...this.#outages].map(async ([group, outage]) => this.#probe(group, outage)));
    const [first] = await Promise.all([this.#read(DEFAULT_GROUP), Promise.race([probing, sleep(START_MS, null, { ref: false })])]);
    map.refresh();
    return [first, ...this.update()];
  }

  /** Starts the probes that are due, and forgets the groups that have returned or were retired. @returns the states of the former */
  update(): readonly ReadResult<unknown>[] {
    const { map, waits } = this.#routing;
    const returned: ReadResult<unknown>[] = [];
    for (const [group, outage] of this.#outages) {
      const isLive = map.groups.includes(group);
      if (isLive && outage.read === null) {
        if (waits.monotonicMs() >= outage.nextProbeMs) void this.#probe(group, outage);
        continue;
      }
      if (isLive && outage.read !== null) returned.push(outage.read);
      this.#outages.delete(group);
      this.changes += 1;
    }
    return returned;
  }

  /** Why a feed cannot get all its changes from the dispatcher; null if it can. */
  errorFor(groups: NeededGroups): Error | null {
    for (const [group, { error }] of this.#outages) if (groups.needs(group)) return error;
    return null;
  }

  /** Probes the groups that a feed follows, in case they have just returned. @throws the error of one that has not */
  async requireReadable(groups: NeededGroups): Promise<void> {
    for (const [group, outage] of this.#outages) {
      if (outage.read === null && groups.needs(group)) await this.#probe(group, outage);
      if (outage.read === null && groups.needs(group)) throw outage.error;
    }
  }

  async #probe(group: string, outage: Outage): Promise<void> {
    await (outage.probing ??= this.#attempt(group, outage));
  }

  async #attempt(group: string, outage: Outage): Promise<void> {
    try {
      outage.read = await this.#read(group);
      this.#onReturn();
    } catch (error) {
      outage.error = errorOf(error);
    }
    outage.probing = null;
    outage.nextProbeMs = this.#routing.waits.monotonicMs() + PROBE_EVERY_MS;
  }

  async #read(group: string): Promise<ReadResult<unknown>> {
    return this.#routing.reads.readGroup(group, { type: 'keyById', id: '' }, NODE_CALL);
  }
}
