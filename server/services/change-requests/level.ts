import { CLUSTER_GROUP } from '../access/place.ts';
import type { Services } from '../context.ts';

/** Lowest level at which requests have an origin and parts, and can be superseded. */
export const PIPELINE_LEVEL = 6;

export function hasPipelineLevel({ engine, map, remote }: Services, namespace: string): boolean {
  const group = map.place(namespace);
  return engine.view(remote.isHere(group) ? group : CLUSTER_GROUP).level >= PIPELINE_LEVEL;
}
