/** Finds another cluster at the addresses of `initial-cluster` or `join`, as after a restore on every machine. */
import type { Reason } from '../../../lib/contract/cluster.ts';
import type { Runtime } from '../../node/runtime.ts';
import type { PeerTransport } from '../../peers/types.ts';
import type { IdentityManager } from '../loop/identity.ts';
import type { FindPeers } from './joining.ts';

const PROBE_INTERVAL_MS = 5_000;

interface DuplicateClustersOptions {
  readonly name: string;
  readonly initialMembers: readonly { readonly name: string; readonly peer: string }[];
  readonly join: FindPeers | null;
  readonly signal: AbortSignal;
  readonly identity: IdentityManager;
  readonly transport: PeerTransport;
  readonly runtime: Runtime;
}

export class DuplicateClusters {
  readonly #options: DuplicateClustersOptions;
  #reasons: readonly Reason[] = [];
  #nextProbeMs = -Infinity;

  constructor(options: DuplicateClustersOptions) {
    this.#options = options;
  }

  reasons(): readonly Reason[] {
    return this.#reasons;
  }

  tick(): void {
    if (this.#options.runtime.monotonicMs() >= this.#nextProbeMs) void this.#probeAll();
  }

  async #probeAll(): Promise<void> {
    const { name: self, initialMembers, join, signal, transport, runtime } = this.#options;
    this.#nextProbeMs = Infinity;
    // A node that has joined is alone only after a restore, a recovery or the removal of all others.
    const peers = join !== null && transport.states().size === 0 ? await join(signal).catch(() => []) : initialMembers;
    const absent = peers.filter(({ name }) => name !== self && transport.state(name)?.connected !== true);
    this.#reasons = (await Promise.all(absent.map(async ({ name, peer }) => this.#probe(name, peer)))).flat();
    this.#nextProbeMs = runtime.monotonicMs() + PROBE_INTERVAL_MS;
  }

  async #probe(name: string, address: string): Promise<readonly Reason[]> {
    const { name: node, identity, transport } = this.#options;
    const hello = await transport.probeRefusal({ name, address });
    const { clusterId, lineageId } = identity.current;
    if (hello?.formed !== true || (hello.clusterId === clusterId && hello.lineageId === lineageId)) return [];
    const text = `Node ${hello.name} at ${address}, a configured peer of ${node}, runs a separate cluster (${hello.clusterId}, lineage ${hello.lineageId}): their data diverges.`;
    const help =
      'Keep one cluster. Stop the nodes of the other, set their data aside, and add them as members. If both are intended, correct initial-cluster or join.';
    return [{ code: 'duplicate-cluster', node, text, help }];
  }
}
