/** Whether this node can take requests. */
import type { Readiness } from '../../../lib/contract/schemas/cluster.ts';
import type { GroupView } from '../../engine/types.ts';
import { abandonedText } from '../../services/abandoned-node.ts';
import type { Services } from '../../services/context.ts';
import { missingKeyIds } from '../../libraries/encryption/keyring.ts';
import { stalenessErrorOf } from '../../services/routing/staleness.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';

export async function readiness(services: Services): Promise<Readiness> {
  const { engine, settings } = services;
  const lag = Math.max(0, ...engine.groups().map((group) => lagOf(engine.view(group))));
  const checks = (await engine.health()).map(({ name, ok, detail }) => {
    const isBehind = name === 'applied' && lag > settings.readyLagEntriesMax;
    return isBehind
      ? { name, ok: false, detail: `${lag} committed entries are not applied yet; ready at ${settings.readyLagEntriesMax}` }
      : { name, ok, detail };
  });
  // Where a read replica is cut off from another group, the check `applied` finds out whether that has a leader.
  const errorOf = (view: GroupView): string | null =>
    view.stale && view.role === 'read-replica' && (view.group === CLUSTER_GROUP || !view.cutOff)
      ? `stale in group ${view.group}`
      : stalenessErrorOf(view, settings.staleMsMax);
  return toReadiness(services, [...checks, ...stalenessChecks(engine, settings, errorOf)]);
}

/** A node that is in contact with its leader can still be far behind. A voter is checked only with a limit, and only in `default`. */
function stalenessChecks(
  engine: Services['engine'],
  settings: Services['settings'],
  errorOf: (view: GroupView) => string | null,
): Readiness['checks'] {
  const views = engine
    .groups()
    .map((group) => engine.view(group))
    .filter(({ role, group }) => role === 'read-replica' || (group === CLUSTER_GROUP && settings.staleMsMax.voter > 0));
  const [error] = views.flatMap((view) => errorOf(view) ?? []);
  return views.length === 0 ? [] : [{ name: 'staleness', ok: error === undefined, detail: error ?? 'within the limit' }];
}

/** Checks that reads depend on. Reads need neither a leader, nor an external log, nor free disk space. */
const READ_CHECKS: ReadonlySet<string> = new Set(['replica', 'member', 'applied']);

/** Whether this node can serve reads from its replica, which may be stale. */
export async function readability(services: Services): Promise<Readiness> {
  const { engine, settings } = services;
  const checks = (await engine.health()).filter(({ name }) => READ_CHECKS.has(name));
  return toReadiness(services, [
    ...checks.map(({ name, ok, okForReads = ok, detail }) => ({ name, ok: okForReads, detail })),
    ...stalenessChecks(engine, settings, (view) => stalenessErrorOf(view, settings.staleMsMax)),
  ]);
}

/** In an encrypted cluster, a node needs the keys for reads and writes alike. */
function keyChecks(engine: Services['engine']): Readiness['checks'] {
  const state = engine.view(CLUSTER_GROUP).condition === 'ok' ? engine.read(CLUSTER_GROUP, { type: 'encryption' }).data : null;
  if (state === null || state.keyId === null) return [];
  const missing = missingKeyIds(state, engine.keyring.ids());
  const detail = missing.length === 0 ? 'has all keys in use' : `encryption-key-file lacks the key ${missing.join(', ')}`;
  return [{ name: 'encryption', ok: missing.length === 0, detail }];
}

function levelChecks(levelGate: Services['levelGate']): Readiness['checks'] {
  const obstacle = levelGate.obstacle();
  return obstacle === null ? [] : [{ name: 'level', ok: false, detail: obstacle.text }];
}

function abandonedChecks(engine: Services['engine']): Readiness['checks'] {
  const detail = abandonedText(engine);
  return detail === null ? [] : [{ name: 'abandoned', ok: false, detail }];
}

function toReadiness({ engine, levelGate }: Services, health: Readiness['checks']): Readiness {
  const checks = [...health, ...abandonedChecks(engine), ...levelChecks(levelGate), ...keyChecks(engine)];
  const failing = checks.filter((check) => !check.ok).map((check) => check.name);
  return { status: failing.length === 0 ? 'ready' : 'not-ready', node: engine.nodeId, checks, failing };
}

function lagOf(view: { readonly commitIndex: number; readonly appliedIndex: number }): number {
  return view.commitIndex - view.appliedIndex;
}
