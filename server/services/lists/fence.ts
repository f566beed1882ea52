/** Orders reads of different groups on a node whose replicas lag by different amounts. */
import type { Call, ReadResult } from '../call.ts';
import type { Services } from '../context.ts';
import { linearizable } from '../routing/linearizable.ts';

/** Something that has happened in another group, such as its applying an index. A later one has a higher number. */
export interface Cause {
  readonly name: string;
  /** Infinity if this node cannot tell. */
  readonly number: number;
}

type FenceServices = Pick<Services, 'engine' | 'map' | 'remote'>;

/** By a group and the name of a cause, the number after which the replica here has caught up with its leader. */
const passedFences = new WeakMap<FenceServices['engine'], Map<string, number>>();

/**
 * Reads a namespace with everything that was written to it before the causes. The read is linearizable, unless an earlier one has done that,
 * or the replica is stale and says so in its response.
 */
export async function fencedRead<T>(
  { engine, map, remote }: FenceServices,
  call: Call,
  namespace: string,
  causes: readonly Cause[],
  run: (call: Call) => Promise<ReadResult<T>>,
): Promise<ReadResult<T>> {
  const group = map.groupOf(namespace);
  const fences = passedFences.get(engine) ?? new Map<string, number>();
  passedFences.set(engine, fences);
  const dueCauses = causes.filter(({ name, number }) => number > (fences.get(`${group} ${name}`) ?? 0));
  const isStale = (): boolean => remote.isHere(group) && engine.view(group).stale;
  if (dueCauses.length === 0 || isStale()) return run(call);
  const { mode, token, maxWaitMs } = call.consistency;
  try {
    // A caller that will not wait for a version still gets the time of a round trip.
    const read = await run(linearizable({ ...call, consistency: { ...call.consistency, maxWaitMs: maxWaitMs === 0 ? null : maxWaitMs } }));
    for (const { name, number } of dueCauses)
      if (remote.isHere(group) && read.replica === undefined && read.group === group && number < Infinity)
        fences.set(`${group} ${name}`, number);
    return { ...read, mode: mode ?? (token.length > 0 ? 'read-your-writes' : 'eventual') };
  } catch (error) {
    if (isStale()) return run(call);
    throw error;
  }
}
