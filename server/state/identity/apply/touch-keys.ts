/** Records roughly when API keys were last used. Times only rise, unknown keys are ignored, and there is no audit event. */
import type { CommandBody, CommandResult } from '../../types.ts';
import type { ApplyContext } from '../../apply/context.ts';

export function applyTouchKeys(context: ApplyContext, body: Extract<CommandBody, { type: 'touch-keys' }>): CommandResult {
  for (const use of body.uses) context.statements.touchKey.run({ keyId: use.id, atMs: use.atMs });
  return { kind: 'done' };
}
