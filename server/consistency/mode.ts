/** Selects the consistency mode of a read. */
import type { ConsistencyMode } from '../../lib/contract/model.ts';

export interface ModeInput {
  /** Mode that the caller asks for, or null. */
  readonly requested: ConsistencyMode | null;
  /** Whether the token constrains a group that this read touches. `0:0` constrains nothing. */
  readonly constrained: boolean;
  /** Default mode in the node's settings. */
  readonly defaultMode: ConsistencyMode;
}

/** Returns the mode in which the read is carried out, and which `X-Confman-Consistency` reports. */
export function selectMode({ requested, constrained, defaultMode }: ModeInput): ConsistencyMode {
  const mode = requested ?? (constrained ? stronger('read-your-writes', defaultMode) : defaultMode);
  // A caller without a version to wait for gets an eventual read, and the response reports that.
  return mode === 'read-your-writes' && !constrained ? 'eventual' : mode;
}

const STRENGTH: Readonly<Record<ConsistencyMode, number>> = { eventual: 0, 'read-your-writes': 1, linearizable: 2 };

function stronger(a: ConsistencyMode, b: ConsistencyMode): ConsistencyMode {
  return STRENGTH[a] >= STRENGTH[b] ? a : b;
}
