/**
 * The first command of a cluster, which creates the first administrator's key. If any key exists it does nothing, so it can be repeated.
 */
import type { CommandBody, CommandResult } from '../../types.ts';
import type { ApplyContext } from '../../apply/context.ts';
import { keyLabel } from './keys.ts';
import { setActiveKey } from '../../encryption/commands.ts';
import { ENCRYPTION_LEVEL } from '../../levels.ts';
import { applyRaiseLevel } from '../../apply/raise-level.ts';

export function applySeed(context: ApplyContext, body: Extract<CommandBody, { type: 'seed' }>): CommandResult {
  const { statements, timeMs } = context;
  const { keyId, name, secretHash } = body;
  if (statements.anyKey.get() !== undefined) return { kind: 'done' };
  statements.insertKey.run({
    keyId,
    name,
    role: 'admin',
    scope: null,
    timeMs,
    createdBy: context.actor.name,
    expiresAtMs: null,
    secretHash,
    person: null,
    reveal: null,
    revealSources: null,
  });
  context.audit({ action: 'cluster.formed' });
  context.audit({ action: 'key.created', subject: name, message: keyLabel({ name, role: 'admin', scope: null }) });
  if (body.encryptionKeyId !== undefined) {
    applyRaiseLevel(context, { type: 'raise-level', level: ENCRYPTION_LEVEL });
    setActiveKey(context, body.encryptionKeyId);
  }
  return { kind: 'done' };
}
