/** The row that depends most on the real system: a stopped process keeps its sockets open. */
import { releaseCluster, takeCluster } from '../cluster/cluster-pool.ts';
import { badNodeTests } from '../scenarios/one-bad-node.ts';

badNodeTests([['leader', 'frozen']], takeCluster, releaseCluster);
