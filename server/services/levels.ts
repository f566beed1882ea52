/** Waits for a command level that a group is about to reach. */
import { MAX_WAIT_MS_DEFAULT } from '../../lib/contract/headers.ts';
import type { WaitOptions, WaitOutcome } from '../engine/types.ts';
import type { Call } from './call.ts';
import type { Sources } from './settings.ts';

/** The parts of `Services` that show whether a command level is about to rise. */
export interface LevelSources {
  readonly engine: {
    view(group: string): { readonly level: number; readonly appliedIndex: number };
    status(): Promise<{ readonly nodes: readonly { readonly version: string | null }[] }>;
    waitApplied(group: string, index: number, options: WaitOptions): Promise<WaitOutcome>;
  };
  readonly sources: Pick<Sources, 'monotonicMs'>;
  /** Version of the program. */
  readonly version: string;
}

async function runsOtherVersion(engine: LevelSources['engine'], version: string): Promise<boolean> {
  const { nodes } = await engine.status();
  return nodes.some((node) => node.version !== null && node.version !== version);
}

/**
 * Waits for a group of this node to reach a command level, unless a member is known to run another version: once all are connected and run
 * this one, the leader raises the level within a second. A new cluster has to rise as well.
 *
 * @returns whether the group has the level
 */
export async function waitForLevel(
  { engine, sources, version }: LevelSources,
  call: Pick<Call, 'consistency' | 'disconnectSignal'>,
  group: string,
  level: number,
): Promise<boolean> {
  const deadlineMs = sources.monotonicMs() + (call.consistency.maxWaitMs ?? MAX_WAIT_MS_DEFAULT);
  for (let view = engine.view(group); view.level < level; view = engine.view(group)) {
    const timeoutMs = deadlineMs - sources.monotonicMs();
    if (timeoutMs <= 0 || (await runsOtherVersion(engine, version))) return false;
    const { kind } = await engine.waitApplied(group, view.appliedIndex + 1, { timeoutMs, signal: call.disconnectSignal() });
    if (kind !== 'applied') return false;
  }
  return true;
}
