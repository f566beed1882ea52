/** Creates an API key. The secret itself never reaches the log: the command contains its hash. */
import { must } from '../../../../lib/kernel/assert.ts';
import { IDENTITY_LEVEL } from '../../levels.ts';
import type { CommandBody, CommandResult } from '../../types.ts';
import type { ApplyContext } from '../../apply/context.ts';
import { apiKeyOf, auditKeyLabel } from './keys.ts';

export function applyCreateKey(context: ApplyContext, body: Extract<CommandBody, { type: 'create-key' }>): CommandResult {
  const { statements, timeMs } = context;
  const { id: keyId, name, role, scope, expiresAtMs, secretHash, revealSources, person = null } = body;
  if (statements.keyClash.get({ keyId, secretHash }) !== undefined) return { kind: 'refused', code: 'key-exists' };
  const createdBy = context.actor.name;
  statements.insertKey.run({
    keyId,
    name,
    role,
    scope: scope === null ? null : JSON.stringify(scope),
    timeMs,
    createdBy,
    expiresAtMs,
    secretHash,
    person,
    reveal: body.reveal === true ? 1 : null,
    revealSources: revealSources === undefined ? null : JSON.stringify(revealSources),
  });
  if (context.progress.level >= IDENTITY_LEVEL) statements.setKeyCreator.run({ keyId, creatorId: context.actor.keyId });
  const inherited = revealSources === undefined ? '' : `, also what it inherits from ${revealSources.join(', ')}`;
  context.audit({
    action: 'key.created',
    subject: body.name,
    message: `${auditKeyLabel(context, body, person)}${body.reveal === true ? ', may reveal' : ''}${inherited}`,
  });
  return { kind: 'key', key: apiKeyOf(must(statements.key.get({ keyId }), 'the key was just written')) };
}
