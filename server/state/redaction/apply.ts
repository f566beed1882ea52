import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import type { ApplyContext } from '../apply/context.ts';
import type { CommandResult } from '../types.ts';
import type { RedactBody } from './types.ts';
import { CHANGES_LEVEL } from '../levels.ts';

export function applyRedact(context: ApplyContext, { by, message, length, rows }: RedactBody): CommandResult {
  for (const row of rows) context.statements.redact(row, length, context.progress.level >= CHANGES_LEVEL);
  // Even without rows: a title that was edited, or a message that has expired, may still be in the log or in a free page.
  context.changeEncryption({ scrubIndex: context.position.index, ...(context.group === DEFAULT_GROUP ? { isScrubDue: true } : {}) });
  if (message !== '') context.audit({ action: 'message.redacted', actor: by, message });
  return { kind: 'done' };
}
