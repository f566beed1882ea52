/**
 * Records the new addresses of a member that was restarted with other settings. The leader of each group learns them from the member's
 * handshake, and proposes a configuration change that keeps the member's role. A peer address is recorded only after the leader has reached
 * the member there, so that a wrong setting cannot replace an address that works.
 */
import type { Reason } from '../../../lib/contract/cluster.ts';
import type { Logger, Runtime } from '../../node/runtime.ts';
import type { Hello, PeerTransport } from '../../peers/types.ts';
import type { MemberInfo } from '../../state/member-info.ts';
import type { GroupReplica } from '../group/group-replica.ts';
import type { ReplicaHost } from '../loop/host.ts';

type AdvertisedAddresses = Pick<Hello, 'peerAddress' | 'url'>;

export interface MemberAddressesOptions extends AdvertisedAddresses {
  readonly host: ReplicaHost;
  readonly transport: Pick<PeerTransport, 'state' | 'probe'>;
  readonly runtime: Runtime;
  readonly logger: Logger;
}

interface Probe {
  readonly address: string;
  readonly atMs: number;
  /** Null while the probe runs. */
  reached: boolean | null;
}

const CHECK_MS = 250;
/** Time for which the result of a probe is valid. */
const PROBE_VALID_MS = 5_000;

export class MemberAddresses {
  readonly #options: MemberAddressesOptions;
  /** Latest probe of each member, by name. */
  readonly #probes = new Map<string, Probe>();
  #nextCheckMs = 0;

  constructor(options: MemberAddressesOptions) {
    this.#options = options;
  }

  /** Called at every tick of the node. */
  tick(): void {
    const { host, runtime } = this.#options;
    if (runtime.monotonicMs() < this.#nextCheckMs) return;
    this.#nextCheckMs = runtime.monotonicMs() + CHECK_MS;
    for (const group of host.groups()) {
      const replica = host.leads(group) ? host.replica(group) : null;
      if (replica !== null) for (const member of replica.machine.members()) this.#record(replica, member);
    }
  }

  /** Reports that this node's addresses differ from the recorded ones. */
  reasons(): readonly Reason[] {
    const { host, peerAddress, url } = this.#options;
    const ownMember = host.members().find(({ id }) => id === host.self);
    if (ownMember === undefined || (ownMember.peer === peerAddress && ownMember.url === url)) return [];
    return [
      {
        code: 'address-not-recorded',
        node: ownMember.name,
        text: `Node ${ownMember.name} advertises ${peerAddress} and ${url}, but the cluster has recorded ${ownMember.peer} and ${ownMember.url}.`,
        help: 'The leader records new addresses once it reaches the node there. If this persists, check advertise-peer, the firewall and the names in the peer certificate.',
      },
    ];
  }

  #record(replica: GroupReplica, member: MemberInfo): void {
    const advertised = this.#advertisedAddresses(member);
    if (advertised === null) return;
    const { peerAddress, url } = advertised;
    const reached = peerAddress === member.peer || this.#isReachable(member.name, peerAddress);
    if (reached === null) return;
    const peer = reached ? peerAddress : member.peer;
    if (peer === member.peer && url === member.url) return;
    // The core refuses this while another change is unapplied or joint, so the role is current. The next check retries.
    const type = replica.raft.confState.voters.includes(member.id) ? 'add-voter' : 'add-learner';
    const { kind } = replica.proposeMembers([{ type, id: member.id }], { members: [{ ...member, peer, url }], by: null });
    if (kind === 'accepted')
      this.#options.logger('info', 'member-address-changed', { group: replica.group, member: member.name, peer, url });
  }

  /** Addresses in the settings of a member's running process; null if it is not connected. */
  #advertisedAddresses({ id, name, incarnation }: MemberInfo): AdvertisedAddresses | null {
    const { host, transport } = this.#options;
    if (id === host.self) return this.#options;
    const state = transport.state(name);
    return state?.connected === true && state.hello?.incarnation === incarnation ? state.hello : null;
  }

  /** Whether a member was reached at an address; null until that is known. */
  #isReachable(name: string, address: string): boolean | null {
    const { host, transport, runtime } = this.#options;
    // Nobody depends on the old address of the only member.
    if (host.members().length === 1) return true;
    const last = this.#probes.get(name);
    if (last?.address === address && (last.reached === null || runtime.monotonicMs() - last.atMs < PROBE_VALID_MS)) return last.reached;
    const probe: Probe = { address, atMs: runtime.monotonicMs(), reached: null };
    this.#probes.set(name, probe);
    void transport.probe({ name, address }).then((reached) => Object.assign(probe, { reached, atMs: runtime.monotonicMs() }));
    return null;
  }
}
