/** Finalizes an upgrade by raising the command level of `default`. The leaders of the other groups follow it. */
import type { FinalizedUpgrade } from '../../../lib/contract/schemas/cluster.ts';
import { FINALIZE_COMMAND, finalLevel, incompleteText, upgradeObstacles } from '../../../lib/contract/upgrades.ts';
import type { WriteCall, WriteResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireCluster } from '../../services/guards.ts';
import { requireStillAuthorized } from '../../services/reauthorize.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import { writeOrThrow } from '../../services/write/refusals.ts';

/** @throws ServiceError `upgrade-incomplete` */
export async function finalizeUpgrade(services: Services, call: WriteCall): Promise<WriteResult<FinalizedUpgrade>> {
  const { engine } = services;
  requireCluster(call.principal);
  await requireStillAuthorized(services, call);
  const { cluster, nodes } = await engine.status();
  const current = Math.max(cluster.level, engine.view(CLUSTER_GROUP).level);
  const level = finalLevel(current, nodes);
  const changed = current < level;
  const obstacles = changed ? upgradeObstacles(nodes, level) : [];
  if (obstacles.length > 0) throw new ServiceError('upgrade-incomplete', incompleteText(obstacles, FINALIZE_COMMAND));
  // A repetition has no effect and no audit event, but gets a version at which the level holds.
  const written = await writeOrThrow(services, call, { namespace: null, body: { type: 'raise-level', level }, frees: true });
  return { ...written, data: { level, changed } };
}
