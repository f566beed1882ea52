/** Finds another cluster at the addresses of `initial-cluster` or `join`, as after a restore on every machine. */
import type { Reason } from '../../../lib/contract/cluster.ts';
import type { Runtime } from '../../node/runtime.ts';
import type { PeerTransport } from '../../peers/types.ts';
import type { ReplicaHost } from '../loop/host.ts';
import type { IdentityManager } from '../loop/identity.ts';
import type { InitialMember } from './formation.ts';
import type { FindPeers } from './joining.ts';

const PROBE_INTERVAL_MS = 5_000;
/** A node with peers asks its `join` addresses less often, because it does so for as long as it runs. */
const LOOK_UP_INTERVAL_MS = 60_000;

interface DuplicateClustersOptions {
  readonly name: string;
  readonly initialMembers: readonly InitialMember[];
  readonly host: Pick<ReplicaHost, 'members'>;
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
  /** The peers that the `join` addresses named last. */
  #found: readonly InitialMember[] = [];
  #nextLookUpMs = -Infinity;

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
    const { name: self, initialMembers, host, join, signal, transport, runtime } = this.#options;
    this.#nextProbeMs = Infinity;
    // A node that has joined is alone only after a restore, a recovery or the removal of all others.
    if (join !== null && (transport.states().size === 0 || runtime.monotonicMs() >= this.#nextLookUpMs)) {
      this.#found = await join(signal, 'all').catch(() => []);
      this.#nextLookUpMs = runtime.monotonicMs() + LOOK_UP_INTERVAL_MS;
      if (signal.aborted) return;
    }
    const isPresent = ({ name }: InitialMember): boolean => name === self || transport.state(name)?.connected === true;
    // The other cluster may use the same names.
    const isMember = ({ name, peer }: InitialMember): boolean => host.members().some((one) => one.name === name && one.peer === peer);
    const absent = [...initialMembers.filter((one) => !isPresent(one)), ...this.#found.filter((one) => !isPresent(one) || !isMember(one))];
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
