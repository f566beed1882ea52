/**
 * Spreads the leaders of the groups evenly over the nodes. This happens slowly, because each transfer delays a group's writes for a moment,
 * and only if the difference is at least two.
 */
import type { ClusterStatus } from '../../../lib/contract/cluster.ts';
import { fullNodes, stalledNodes } from '../../../lib/contract/cluster-health.ts';
import type { PeerTransport } from '../../peers/types.ts';
import { nameOfPeer } from '../../node/peer-name.ts';
import type { ReplicaHost } from '../loop/host.ts';
import type { Logger, Runtime } from '../../node/runtime.ts';

export interface LeaderSpreadOptions {
  /** Name of this node. */
  readonly name: string;
  readonly host: ReplicaHost;
  readonly transport: Pick<PeerTransport, 'state'>;
  readonly mainGroup: string;
  readonly status: () => Promise<ClusterStatus>;
  readonly runtime: Runtime;
  readonly logger: Logger;
}

/** Leaders of all groups as one node sees them, and the transfers that it could make. */
export interface LeadersView {
  readonly self: string;
  /** Leader of each group by name; null if none is known. */
  readonly leaders: ReadonlyMap<string, string | null>;
  /** Groups whose leadership this node may transfer, in order of preference. */
  readonly movable: readonly string[];
  /** Whether `node` could lead a group: it is a connected voter with the whole log. */
  readonly canLead: (group: string, node: string) => boolean;
  /** Names of all members. */
  readonly nodes: readonly string[];
}

/** Time without any change of leaders before a transfer. */
const PAUSE_MS = 60_000;
const POLL_MS = 1_000;

/** The transfer that this node should make; null for none. Only the node with the most leaders acts, so there is one transfer at a time. */
export function nextTransfer({
  self,
  leaders,
  movable,
  canLead,
  nodes,
}: LeadersView): { readonly group: string; readonly to: string } | null {
  const counts = new Map(nodes.map((node) => [node, 0]));
  for (const leader of leaders.values()) {
    if (leader === null) return null;
    counts.set(leader, (counts.get(leader) ?? 0) + 1);
  }
  const ledCount = (node: string): number => counts.get(node) ?? 0;
  const order = [...counts.keys()].toSorted((a, b) => ledCount(a) - ledCount(b) || (a < b ? -1 : 1));
  const busiest = order.find((node) => ledCount(node) === Math.max(...counts.values()));
  if (busiest !== self) return null;
  for (const to of order) {
    if (ledCount(self) - ledCount(to) < 2) return null;
    const group = movable.find((one) => leaders.get(one) === self && canLead(one, to));
    if (group !== undefined) return { group, to };
  }
  return null;
}

export class LeaderSpread {
  readonly #options: LeaderSpreadOptions;
  #lastLeaders = '';
  #quietSinceMs: number;
  #nextPollMs = 0;

  constructor(options: LeaderSpreadOptions) {
    this.#options = options;
    this.#quietSinceMs = options.runtime.monotonicMs();
  }

  /** Called at every tick of the node. */
  tick(): void {
    const { host, runtime, mainGroup } = this.#options;
    const now = runtime.monotonicMs();
    if (now < this.#nextPollMs) return;
    this.#nextPollMs = now + POLL_MS;
    const groups = host.groups();
    if (groups.length < 2) return;
    const leaders = new Map(groups.map((group) => [group, host.view(group).leader]));
    const current = JSON.stringify([...leaders]);
    if (current !== this.#lastLeaders) [this.#lastLeaders, this.#quietSinceMs] = [current, now];
    if (now - this.#quietSinceMs < PAUSE_MS) return;
    const view: LeadersView = {
      self: this.#options.name,
      leaders,
      movable: groups.filter((group) => group !== mainGroup),
      canLead: (group, node) => this.#canLead(group, node),
      nodes: host.members().map(({ name }) => name),
    };
    if (nextTransfer(view) === null) return;
    this.#quietSinceMs = now;
    void this.#transfer(view);
  }

  /** Makes the next transfer to a node that can lead. A full one would hand the group back, and a stalled one would stop its writes. */
  async #transfer(view: LeadersView): Promise<void> {
    const { host, status, logger } = this.#options;
    // Collecting the status takes a round trip, so eligibility is recorded first, at the moment of the decision.
    const eligible = new Set(
      view.movable.flatMap((group) => view.nodes.filter((node) => view.canLead(group, node)).map((node) => `${group} ${node}`)),
    );
    const { reasons } = (await status()).cluster;
    const excluded = new Set([...fullNodes(reasons), ...stalledNodes(reasons)]);
    const transfer = nextTransfer({ ...view, canLead: (group, node) => !excluded.has(node) && eligible.has(`${group} ${node}`) });
    if (transfer === null || !host.leads(transfer.group)) return;
    const replica = host.replica(transfer.group);
    const to = replica?.raft.confState.voters.find((id) => nameOfPeer(id) === transfer.to);
    if (to === undefined) return;
    logger('info', 'leader-spread', transfer);
    replica?.transferLeader(to);
  }

  #canLead(group: string, node: string): boolean {
    const { host, transport } = this.#options;
    const replica = host.replica(group);
    if (replica === null || !replica.serving || transport.state(node)?.connected !== true) return false;
    const { confState, progress, commit } = replica.status();
    const id = confState.voters.find((one) => nameOfPeer(one) === node);
    const follower = id === undefined ? undefined : progress?.get(id);
    return follower?.recentActive === true && follower.state === 'replicate' && follower.match >= commit;
  }
}
