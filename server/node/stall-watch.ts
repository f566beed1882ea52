/** Detects a leader that has its quorum and still completes no writes, for example because a disk hangs. */
import type { Reason } from '../../lib/contract/cluster.ts';
import type { ReplicaReport } from './status.ts';

/** Consecutive samples without progress that make a stall. Samples are counted instead of time, which also passes in a paused process. */
const STALL_SAMPLES = 4;

export class StallWatch {
  /** Led groups with unapplied entries: their applied index, and the number of samples that have shown it. */
  #waiting = new Map<string, { readonly appliedIndex: number; readonly samples: number }>();

  sample(replicas: readonly ReplicaReport[]): void {
    const waiting = replicas.filter(({ leads, row }) => leads && Math.max(row.lastIndex, row.commitIndex) > row.appliedIndex);
    this.#waiting = new Map(
      waiting.map((replica) => [replica.group, { appliedIndex: replica.row.appliedIndex, samples: this.#samples(replica) + 1 }]),
    );
  }

  reasons(node: string, replicas: readonly ReplicaReport[]): readonly Reason[] {
    return replicas
      .filter((replica) => replica.leads && this.#samples(replica) >= STALL_SAMPLES)
      .map(({ group, row }) => {
        const isCommitted = row.commitIndex > row.appliedIndex;
        return {
          code: 'writes-stalled',
          node,
          group,
          text: `Writes to group ${group} time out: its leader ${node} ${isCommitted ? 'does not apply committed entries' : 'cannot commit new entries'}.`,
          help: isCommitted
            ? `Check the disk of ${node}, or transfer leadership with "confman transfer-leader".`
            : 'Check the disks that hold the log, and the network between them.',
        };
      });
  }

  #samples({ group, row }: ReplicaReport): number {
    const seen = this.#waiting.get(group);
    return seen?.appliedIndex === row.appliedIndex ? seen.samples : 0;
  }
}
