import { overloadedNodes } from '../../../lib/contract/cluster-health.ts';
import type { Engine } from '../../engine/types.ts';

/**
 * Returns the nodes that may keep instances from reporting. The status comes from the consensus threads, so it includes a node whose main
 * thread is too busy for a census.
 */
export async function findOverloaded(engine: Engine): Promise<readonly string[]> {
  return [...overloadedNodes((await engine.status()).cluster.reasons)].toSorted();
}
