/** Collects the reports of all nodes within a time limit, and remembers the last one of each. */
import { readFileSync } from 'node:fs';
import type { ClusterStatus, Warning } from '../../lib/contract/cluster.ts';
import { COMMAND_LEVEL_MAX } from '../../lib/contract/command-levels.ts';
import type { PeerTransport } from '../peers/types.ts';
import { packEnvelope, unpackEnvelope } from './envelope.ts';
import { KeyExpiryWatch } from './key-expiry-watch.ts';
import type { NodeGroups } from './node-groups.ts';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import { pausedRolloutWarnings } from './paused-rollouts.ts';
import type { Runtime } from './runtime.ts';
import { StallWatch } from './stall-watch.ts';
import { assembleStatus, type KnownReport, type NodeReport, type ReplicaReport, type StatusInput } from './status.ts';
import { belowFloorReason, isBelowFloor } from './upgrade-status.ts';
import { type EncryptionReporter, encryptionReasons } from './node-encryption.ts';

export const METHOD_STATUS = 'status';

export interface StatusCollectorOptions {
  readonly self: string;
  readonly host: Pick<NodeGroups, 'groups' | 'members' | 'machine'>;
  readonly transport: PeerTransport;
  /** Returns the groups besides the main one, as the applied registry lists them. */
  readonly groups: () => readonly { readonly id: string; readonly removed: boolean }[];
  /** Returns this node's report on its replica of a group. */
  readonly replica: (group: string) => ReplicaReport;
  readonly cluster: { readonly id: string; readonly lineage: string; readonly name: string };
  readonly runtime: Runtime;
  readonly electionTimeoutMs: number;
  readonly url: string;
  readonly version: string;
  readonly defersFinalization?: boolean | undefined;
  readonly startedMs: number;
  readonly disk: () => { readonly freeBytes: number; readonly dataBytes: number };
  readonly encryption?: EncryptionReporter | undefined;
  readonly reasons: () => NodeReport['reasons'];
  readonly processWarnings?: (() => readonly Warning[]) | undefined;
  readonly comparisons: { warnings(): readonly Warning[] } | null;
  /** Returns the facts about the store, in clusters with a shared log. */
  readonly store?: (() => StatusInput['store']) | undefined;
}

/**
 * Longest time that a node may take to answer. After that its last known report is shown, because the whole status has to be ready within a
 * second.
 */
const REQUEST_TIMEOUT_MS = 600;
/** The same for a read replica, from which the leader is far away too. */
const DISTANT_TIMEOUT_MS = 2_000;
/** Time for which one status is reused for all requests. */
const CACHE_MS = 100;
const STALL_SAMPLE_MS = 1_000;

export class StatusCollector {
  readonly #options: StatusCollectorOptions;
  readonly #build = programBuild();
  readonly #stalls = new StallWatch();
  readonly #keyExpiry: KeyExpiryWatch;
  #nextSampleMs = 0;
  /** By name. `id` tells a member from its replacement. */
  readonly #lastReports = new Map<string, { readonly id: string; readonly report: NodeReport; readonly atMs: number }>();
  #cachedStatus: { readonly atMs: number; readonly status: Promise<ClusterStatus> } | null = null;

  constructor(options: StatusCollectorOptions) {
    this.#options = options;
    this.#keyExpiry = new KeyExpiryWatch(options.runtime);
  }

  /** Called at every tick of the node. */
  tick(): void {
    const { runtime } = this.#options;
    if (runtime.monotonicMs() < this.#nextSampleMs) return;
    this.#nextSampleMs = runtime.monotonicMs() + STALL_SAMPLE_MS;
    this.#stalls.sample(this.#replicas(), runtime.monotonicMs());
  }

  /** Describes committed entries that this node has stopped applying; null if it makes progress. */
  applyStall(): string | null {
    return this.#stalls.applyStall(this.#replicas(), this.#options.runtime.monotonicMs())?.detail ?? null;
  }

  /** Whether this node has stopped applying the committed entries of a group. */
  isStalled(group: string): boolean {
    return (
      this.#stalls.mayBeStalled(group) &&
      this.#stalls.applyStall([this.#options.replica(group)], this.#options.runtime.monotonicMs()) !== null
    );
  }

  #replicas(): readonly ReplicaReport[] {
    return this.#options.host.groups().map((group) => this.#options.replica(group));
  }

  collect(): Promise<ClusterStatus> {
    const now = this.#options.runtime.monotonicMs();
    if (this.#cachedStatus !== null && now - this.#cachedStatus.atMs < CACHE_MS) return this.#cachedStatus.status;
    this.#cachedStatus = { atMs: now, status: this.#collect() };
    return this.#cachedStatus.status;
  }

  async #collect(): Promise<ClusterStatus> {
    const { self, host, cluster, electionTimeoutMs, runtime, transport } = this.#options;
    const members = host.members();
    const timeoutMs = members.some(({ name, readReplica }) => name === self && readReplica) ? DISTANT_TIMEOUT_MS : REQUEST_TIMEOUT_MS;
    // Read together with this node's reasons, so that they explain the verdict even if the store fails while peers are asked.
    const store = this.#options.store?.();
    const known = new Map<string, KnownReport>([[self, { report: this.report(), ageMs: 0, lastContactMs: 0 }]]);
    await Promise.all(
      members
        .filter(({ name }) => name !== self)
        .map(async ({ id, name }) => {
          const report = await this.fetchReport(name, timeoutMs);
          const now = runtime.monotonicMs();
          if (report !== null) this.#lastReports.set(name, { id, report, atMs: now });
          else if (this.#lastReports.get(name)?.id !== id) this.#lastReports.delete(name);
          const last = this.#lastReports.get(name);
          const { lastHeardMs: lastSeenMs = null, refused = null } = transport.state(name) ?? {};
          known.set(name, {
            report: report ?? last?.report ?? null,
            ageMs: report === null && last !== undefined ? Math.max(1, Math.round(now - last.atMs)) : 0,
            lastContactMs: lastSeenMs === null ? null : Math.round(now - lastSeenMs),
            refused: refused?.by === 'us' || refused?.reason === 'stranger' ? refused.reason : null,
          });
        }),
    );
    return assembleStatus({
      self,
      cluster: { ...cluster, peerTls: transport.usesTls === true },
      members,
      groups: this.#groups(),
      known,
      electionTimeoutMs,
      store,
      warnings: this.#keyExpiry.reasons(host.machine(DEFAULT_GROUP)),
    });
  }

  /** All groups of the cluster, with or without a replica on this node. */
  #groups(): readonly string[] {
    const listed = this.#options.groups().flatMap(({ id, removed }) => (removed ? [] : [id]));
    return [...new Set([...this.#options.host.groups(), ...listed])].toSorted();
  }

  async fetchReport(node: string, timeoutMs: number): Promise<NodeReport | null> {
    if (this.#options.transport.state(node)?.connected !== true) return null;
    try {
      const response = await this.#options.transport.request(node, METHOD_STATUS, packEnvelope({}), { timeoutMs });
      return unpackEnvelope(response).header as NodeReport | null;
    } catch {
      return null;
    }
  }

  #lostContacts(): readonly string[] {
    const { self, host, transport, runtime, startedMs, electionTimeoutMs } = this.#options;
    const isLost = (name: string): boolean => {
      const { connected = false, lastHeardMs = null } = transport.state(name) ?? {};
      return !connected && runtime.monotonicMs() - (lastHeardMs ?? startedMs) > 2 * electionTimeoutMs;
    };
    return host.members().flatMap(({ name }) => (name !== self && isLost(name) ? name : []));
  }

  /** This node's own report. */
  report(): NodeReport {
    const { self, url, version, startedMs, runtime, host } = this.#options;
    const disk = this.#options.disk();
    const replicas = this.#replicas();
    const encryption = this.#options.encryption?.();
    const machine = host.machine(DEFAULT_GROUP);
    const state = machine?.encryption();
    const level = machine?.level() ?? 0;
    return {
      node: {
        id: self,
        url,
        version,
        ...(this.#build === null ? {} : { build: this.#build }),
        levelMax: COMMAND_LEVEL_MAX,
        autoFinalize: this.#options.defersFinalization !== true,
        uptimeMs: Math.round(runtime.monotonicMs() - startedMs),
        dataBytes: disk.dataBytes,
        diskFreeBytes: disk.freeBytes,
        ...(encryption === undefined ? {} : { encryption }),
      },
      joining: replicas.some(({ row }) => row.role === 'learner'),
      level,
      isEncrypted: state && state.keyId !== null,
      replicas,
      lostContacts: this.#lostContacts(),
      reasons: [
        ...this.#options.reasons(),
        ...this.#stalls.reasons(self, replicas, runtime.monotonicMs()),
        ...encryptionReasons(self, encryption, state),
        ...(isBelowFloor(machine) ? [belowFloorReason(self, level)] : []),
      ],
      warnings: [
        ...(this.#options.processWarnings?.() ?? []),
        ...(this.#options.comparisons?.warnings() ?? []),
        ...replicas.flatMap((replica) => pausedRolloutWarnings(host, replica)),
      ],
    };
  }
}

/** Returns the id that the build has written beside the programs. It tells versions with the same number apart. Null if they run unbuilt. */
function programBuild(): string | null {
  try {
    return readFileSync(new URL('./build-id', import.meta.url), 'utf8').trim();
  } catch {
    return null;
  }
}
