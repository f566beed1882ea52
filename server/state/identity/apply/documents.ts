/**
 * Documents, and the epoch of the rules: the log index in `default` of the last change of a document or revocation of a key. Applying a
 * command only compares epochs. The proposer evaluates the documents.
 */
import { WEBHOOKS_LEVEL } from '../../levels.ts';
import type { AuditAction } from '../../../../lib/contract/model.ts';
import type { CommandResult, DocumentKind, PeopleCommandBody } from '../../types.ts';
import type { ApplyContext } from '../../apply/context.ts';

type PutDocument = Extract<PeopleCommandBody, { type: 'put-document' }>;

/**
 * Refuses commands from now on that were validated under an older epoch. The epoch never falls.
 *
 * @param restricts whether the rules have restricted values. From the first time on, every epoch guards reads too
 */
export function raiseRulesEpoch({ progress }: ApplyContext, epoch: number, restricts = false): void {
  progress.guard = Math.max(progress.guard, epoch);
  if (restricts || progress.readGuard > 0) progress.readGuard = progress.guard;
}

/** A secret can reach a group before the epoch that restricts it. Reads have to wait for that epoch from then on. */
export function guardSecret(context: ApplyContext): void {
  raiseRulesEpoch(context, context.epoch, true);
}

export function applyGuard(context: ApplyContext, { epoch, restricts }: Extract<PeopleCommandBody, { type: 'guard' }>): CommandResult {
  raiseRulesEpoch(context, epoch, restricts);
  return { kind: 'done' };
}

/** Records in `default` that the present entry changes the rules. */
export function changeRules(context: ApplyContext, restricts = false): void {
  if (context.isNumbered) raiseRulesEpoch(context, context.position.index, restricts);
}

const ACTIONS: { readonly [K in DocumentKind]: { readonly changed: AuditAction; readonly deleted: AuditAction } } = {
  'access-rule': { changed: 'access-rule.changed', deleted: 'access-rule.deleted' },
  policy: { changed: 'policy.changed', deleted: 'policy.deleted' },
  webhook: { changed: 'webhook.changed', deleted: 'webhook.deleted' },
};

function actionOf({ kind, content, weakens }: PutDocument): AuditAction {
  if (kind === 'policy' && weakens) return 'policy.weakened';
  return content === null ? ACTIONS[kind].deleted : ACTIONS[kind].changed;
}

export function applyPutDocument(context: ApplyContext, body: PutDocument): CommandResult {
  const { statements, position, timeMs, actor, progress } = context;
  const { kind, name, content, message } = body;
  // A webhook that was prepared before the activation of a key is refused, but its secrets are in the log.
  if (kind === 'webhook' && progress.level >= WEBHOOKS_LEVEL && body.expectedEpoch < context.encryption.epoch) {
    context.changeEncryption({ isScrubDue: true });
    context.scrubUnlessRewriting();
  }
  if (body.expectedEpoch !== progress.guard) return { kind: 'refused', code: 'rules-changed', epoch: progress.guard };
  const revision = (statements.lastDocument.get({ kind, name })?.revision ?? 0) + 1;
  statements.insertDocument.run({
    kind,
    name,
    revision,
    ...position,
    timeMs,
    actor: actor.name,
    actorId: actor.keyId,
    message,
    content,
  });
  if (kind === 'webhook' && content === null) statements.dropWebhookProgress.run({ name });
  changeRules(context, body.restricts);
  // The event of a policy belongs to its namespace, and is visible with it. Names of other documents are not namespaces.
  const target =
    kind === 'policy'
      ? { namespace: name === '' ? undefined : name, message, sharing: body.sharing }
      : { subject: name, message: labelOf(name, message) };
  context.audit({ action: actionOf(body), ...target, oldRevision: revision === 1 ? null : revision - 1, newRevision: revision });
  return { kind: 'document', revision, epoch: position.index };
}

function labelOf(name: string, message: string): string {
  return message === '' ? name : `${name}: ${message}`;
}
