import { CLUSTER_GROUP } from './placement.ts';
import type { Services } from '../context.ts';

export function hasLevel({ engine, map, remote }: Services, namespace: string, level: number): boolean {
  const group = map.groupOf(namespace);
  return engine.view(remote.isHere(group) ? group : CLUSTER_GROUP).level >= level;
}
