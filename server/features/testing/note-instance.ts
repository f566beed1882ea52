/** Lets a test start from a namespace that is no longer new. */
import { COMMAND_LEVEL_MAX } from '../../../lib/contract/command-levels.ts';
import type { TestCluster } from '../../engine/testing/test-cluster.ts';

/** Records that an existing namespace of the group `default` has had a working instance. */
export function noteInstance(cluster: TestCluster, namespace: string): void {
  const command = { level: COMMAND_LEVEL_MAX, actor: { keyId: '', name: 'confman' }, requestId: '', idempotency: null };
  cluster.append({ ...command, epoch: cluster.commitIndex, body: { type: 'note-instance', namespace } });
}
