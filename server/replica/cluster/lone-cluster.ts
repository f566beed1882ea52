/**
 * A node whose settings name no other node forms a cluster alone whenever its disk is empty. If it has lost its disk, and the other members
 * are late, that cluster is an accident, and must not serve in the name of the real one.
 */
import type { Reason, Warning } from '../../../lib/contract/cluster.ts';
import { cliCommand, helpFields, sentence } from '../../../lib/contract/sentence.ts';
import type { Logger } from '../../node/runtime.ts';
import type { RefusedDialler } from '../../peers/types.ts';
import type { ReplicaHost } from '../loop/host.ts';
import type { IdentityManager } from '../loop/identity.ts';
import type { InitialMember } from './formation.ts';

interface LoneClusterOptions {
  readonly name: string;
  readonly initialMembers: readonly InitialMember[];
  readonly join: object | null;
  readonly host: Pick<ReplicaHost, 'members'>;
  readonly identity: IdentityManager;
  readonly logger: Logger;
  /** Called once the disk records that this node's cluster is accidental. */
  readonly onAccidental: () => void;
}

export class LoneCluster {
  readonly #options: LoneClusterOptions;

  constructor(options: LoneClusterOptions) {
    this.#options = options;
  }

  /** A cluster that has had a second member is no accident, even if it shrinks again. */
  tick(): void {
    const { host, identity } = this.#options;
    if (identity.current.isAlone === true && host.members().length > 1) identity.update(({ isAlone: _was, ...rest }) => rest);
  }

  /** The verdict is final, because the real members may go down again, or stop dialling once they have removed this node. */
  onRefusedDialler({ hello }: RefusedDialler): void {
    const { host, identity, logger, onAccidental } = this.#options;
    const { isAlone, claimedBy, clusterId } = identity.current;
    if (isAlone !== true || claimedBy !== undefined || host.members().length > 1) return;
    if (!hello.formed || hello.clusterId === clusterId) return;
    identity.update((current) => ({ ...current, claimedBy: hello.name }));
    logger('error', 'accidental-cluster', { claimedBy: hello.name, cluster: hello.clusterId });
    onAccidental();
  }

  reasons(): readonly Reason[] {
    const { name: node, identity } = this.#options;
    const { claimedBy } = identity.current;
    if (claimedBy === undefined) return [];
    const text = `Node ${node} has formed this cluster alone, from an empty disk, but ${claimedBy} counts it as a member of another one. It serves only its status and backups.`;
    const help = sentence`Save its writes with "${cliCommand('backup FILE --consistency eventual')}" at this node, and replace it in the cluster of ${claimedBy}. See docs/operating/troubleshooting.md, "An accidental cluster".`;
    return [{ code: 'accidental-cluster', node, text, ...helpFields(help) }];
  }

  warnings(): readonly Warning[] {
    const { name: node, initialMembers, join, host } = this.#options;
    if (join !== null || initialMembers.some(({ name }) => name !== node)) return [];
    // A member that has yet to join could not tell a wiped node anything.
    const others = host.members().filter(({ name, claim }) => name !== node && claim !== null);
    if (others.length === 0) return [];
    const text = `If node ${node} loses its disk, its settings let it form a new, empty cluster alone.`;
    const help = `Remove its setting initial-cluster, if any, set join to ${others.map(({ url }) => url).join(',')}, and restart it.`;
    return [{ code: 'would-form-alone', node, text, help }];
  }
}
