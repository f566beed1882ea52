/** Tells in advance whether the rollout of an undo has bake times. */
import { mapConcurrently } from '../../../lib/kernel/concurrently.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { hasLevel } from '../../services/levels.ts';
import { REPAIRS_LEVEL } from '../../../lib/contract/command-levels.ts';
import type { UndoneKey } from '../../state/rollouts/types.ts';
import { NOW, type Past, type Point } from './past.ts';
import { CONCURRENT_READS, type Planner, type Step } from './planner.ts';

const BEGINNING: Point = { ...NOW, timeMs: 0 };

/** False until the upgrade is finalized, because nodes of 0.10.0 do not know the query. @param undo its keys, or its request's number */
export async function skipsBake(services: Services, call: Call, namespace: string, undo: number | readonly UndoneKey[]): Promise<boolean> {
  if (!hasLevel(services, namespace, REPAIRS_LEVEL)) return false;
  return (await services.reads.scan(namespace, { type: 'recentUndo', namespace, nowMs: services.sources.wallMs(), undo }, call)).data;
}

/** The revision after the restored one, or for a deletion the one that has created the entry. */
async function undoneKeyOf(past: Past, { namespace, key, before, revertsTo = 0 }: Step): Promise<UndoneKey> {
  if (revertsTo > 0) return { key, undoes: before?.revision === revertsTo ? [] : [revertsTo + 1] };
  const history = await past.history(namespace, key, BEGINNING);
  const end = history.findIndex(({ deleted }) => deleted);
  return { key, undoes: (end === -1 ? history : history.slice(0, end)).slice(-1).map(({ revision }) => revision) };
}

/** Marks the steps of each namespace whose rollout would skip its bake times. */
export async function withSkippedBakes({ services, past }: Planner, steps: readonly Step[]): Promise<readonly Step[]> {
  const ready = steps.filter(({ state }) => state === 'ready');
  const skipping = new Set<string>();
  for (const [namespace, some] of groupBy(ready, (step) => step.namespace)) {
    if (some.some(({ revertsTo }) => revertsTo === undefined)) continue;
    const keys = await mapConcurrently(some, CONCURRENT_READS, async (step) => undoneKeyOf(past, step));
    if (await skipsBake(services, (await past.layer(namespace)).call, namespace, keys)) skipping.add(namespace);
  }
  return steps.map((step) => (skipping.has(step.namespace) ? { ...step, skipsBake: true } : step));
}
