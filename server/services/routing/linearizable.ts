import type { Call } from '../call.ts';

/** The same call for a read that must see every acknowledged write. */
export function linearizable<C extends Call>(call: C): C {
  return { ...call, consistency: { ...call.consistency, mode: 'linearizable', onTimeout: 'fail' } };
}
