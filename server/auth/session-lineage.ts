import { BOUND_SESSIONS_LEVEL } from '../../lib/contract/command-levels.ts';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import type { Engine } from '../engine/types.ts';
import type { SessionLineage } from './session-cookie.ts';

/** A cookie without a lineage may be from before a restore. It counts if there was none, or while nodes before 0.2.0 may still seal one. */
export function sessionLineage(engine: Pick<Engine, 'identity' | 'view'>): SessionLineage {
  const lineages = engine.identity(DEFAULT_GROUP)?.lineages ?? [];
  return { id: lineages.at(-1)?.id, acceptsUnbound: lineages.length === 1 || engine.view(DEFAULT_GROUP).level < BOUND_SESSIONS_LEVEL };
}
