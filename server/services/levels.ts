/** Checks of command levels. A feature needs one only for a level above the floor, which `level-gate.ts` ensures. */
import { MAX_WAIT_MS_DEFAULT } from '../../lib/contract/headers.ts';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import { FINALIZE_COMMAND } from '../../lib/contract/upgrades.ts';
import { type Sentence, sentence } from '../../lib/contract/sentence.ts';
import type { WaitOptions, WaitOutcome } from '../engine/types.ts';
import type { Call } from './call.ts';
import type { Services } from './context.ts';
import { ServiceError } from './errors.ts';
import type { Sources } from './settings.ts';

interface Status {
  readonly cluster: { readonly upgrade?: { readonly level: number } | undefined };
  readonly nodes: readonly { readonly version: string | null }[];
}

/** The parts of `Services` that show whether a command level is about to rise. */
export interface LevelSources {
  readonly engine: {
    view(group: string): { readonly level: number; readonly appliedIndex: number };
    status(): Promise<Status>;
    waitApplied(group: string, index: number, options: WaitOptions): Promise<WaitOutcome>;
  };
  readonly sources: Pick<Sources, 'monotonicMs'>;
  /** Version of the program. */
  readonly version: string;
}

/** A status can be older than a finalization that this node has applied. */
function awaitsFinalization(engine: LevelSources['engine'], { upgrade }: Status['cluster']): boolean {
  return upgrade !== undefined && engine.view(DEFAULT_GROUP).level < upgrade.level;
}

async function keepsLevel(engine: LevelSources['engine'], version: string, level: number): Promise<boolean> {
  const { cluster, nodes } = await engine.status();
  // The other groups follow `default`, whatever the members run.
  if (engine.view(DEFAULT_GROUP).level >= level) return false;
  return awaitsFinalization(engine, cluster) || nodes.some((node) => node.version !== null && node.version !== version);
}

/** Says when the level rises, as the end of a refusal: "once …". */
async function whenLevelRises({ engine }: Pick<LevelSources, 'engine'>): Promise<Sentence> {
  return awaitsFinalization(engine, (await engine.status()).cluster)
    ? sentence`once an administrator finalizes the upgrade with "${FINALIZE_COMMAND}", which cannot be undone`
    : sentence`once every member runs this version and is connected`;
}

/**
 * Waits for a group of this node to reach a command level, unless a member is known to run another version or defers the finalization:
 * otherwise, once all are connected, the leader raises the level within a second.
 *
 * @returns whether the group has the level
 */
export async function waitForLevel(
  { engine, sources, version }: LevelSources,
  call: { readonly consistency: Pick<Call['consistency'], 'maxWaitMs'>; readonly disconnectSignal: Call['disconnectSignal'] },
  group: string,
  level: number,
): Promise<boolean> {
  const deadlineMs = sources.monotonicMs() + (call.consistency.maxWaitMs ?? MAX_WAIT_MS_DEFAULT);
  for (let view = engine.view(group); view.level < level; view = engine.view(group)) {
    const timeoutMs = deadlineMs - sources.monotonicMs();
    if (timeoutMs <= 0 || (await keepsLevel(engine, version, level))) return false;
    const { kind } = await engine.waitApplied(group, view.appliedIndex + 1, { timeoutMs, signal: call.disconnectSignal() });
    if (kind !== 'applied') return false;
  }
  return true;
}

/** Whether the group of a namespace has a level. For a group without a replica here, `default` stands in. */
export function hasLevel({ engine, map, remote }: Services, namespace: string, level: number): boolean {
  const group = map.groupOf(namespace);
  return engine.view(remote.isHere(group) ? group : DEFAULT_GROUP).level >= level;
}

/**
 * Waits for a level in `default`, and in the group of the namespace that a command is about.
 *
 * @throws ServiceError `level-too-low`
 */
export async function requireCommandLevel(services: Services, call: Call, level: number, namespace?: string): Promise<void> {
  const { engine, lag, map, remote } = services;
  for (const group of new Set([DEFAULT_GROUP, namespace === undefined ? DEFAULT_GROUP : map.groupOf(namespace)])) {
    if (!remote.isHere(group)) continue;
    if (engine.view(group).level < level) await lag.forwardIfBehind(call);
    if (await waitForLevel(services, call, group, level)) continue;
    throw new ServiceError(
      'level-too-low',
      sentence`this needs command level ${level}, the cluster has ${engine.view(group).level}: it rises ${await whenLevelRises(services)}`,
    );
  }
}
