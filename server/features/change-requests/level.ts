import { PIPELINE_LEVEL } from '../../../lib/contract/command-levels.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import type { Services } from '../../services/context.ts';

export function hasPipelineLevel({ engine, map, remote }: Services, namespace: string): boolean {
  const group = map.groupOf(namespace);
  return engine.view(remote.isHere(group) ? group : CLUSTER_GROUP).level >= PIPELINE_LEVEL;
}
