/** Commands that a leader proposes by itself. */
import { applyExpire } from '../apply/expire.ts';
import { applyRaiseLevel } from '../apply/raise-level.ts';
import { applySweepDeletions } from '../entries/apply/sweep-deletions.ts';
import type { Commands } from './declaration.ts';
import { count } from './fields.ts';

export const MAINTENANCE_COMMANDS: Commands<'expire' | 'raise-level' | 'sweep-deletions'> = {
  expire: {
    level: 1,
    scope: 'group',
    fields: {
      revisionsPerKey: count,
      revisionsBeforeMs: count,
      auditBeforeMs: count,
      idempotencyBeforeMs: count,
      idempotencyKeep: count,
      rowsMax: count,
    },
    apply: applyExpire,
  },
  'raise-level': { level: 1, scope: 'group', fields: { level: count }, apply: applyRaiseLevel },
  'sweep-deletions': { level: 3, scope: 'group', fields: { rowsMax: count }, apply: applySweepDeletions },
};
