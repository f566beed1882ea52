import type { Reason } from '../../lib/contract/cluster.ts';
import type { MetricSample } from './types.ts';

/** The series of a status reason, whether the engine or the API has found it. */
export function reasonSample({ code, node = '' }: Reason): MetricSample {
  const labels = { code, member: node };
  return { name: 'confman_cluster_reason', type: 'gauge', help: '1 for each reason in the cluster status.', labels, value: 1 };
}
