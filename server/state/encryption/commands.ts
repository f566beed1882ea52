/** Applies the activation of a key and the steps of a rewrite. None needs a key: envelopes are opaque bytes here. */
import type { ApplyContext } from '../apply/context.ts';
import { changeRules, raiseRulesEpoch } from '../identity/apply/documents.ts';
import { isRewriting, refuseWhileMoving } from '../shards/apply/registry.ts';
import type { Commands } from '../commands/declaration.ts';
import type { CommandResult } from '../types.ts';
import { ENCRYPTION_FIELDS, type EncryptionCommandBody, REWRITE_START } from './types.ts';

type Body<T extends EncryptionCommandBody['type']> = Extract<EncryptionCommandBody, { type: T }>;

const DONE: CommandResult = { kind: 'done' };

/** Begins a new epoch of the rules, so that writes which were prepared before it are refused and encrypted again. */
export function setActiveKey(context: ApplyContext, keyId: string): void {
  changeRules(context);
  context.changeEncryption({ hasEnvelopes: true, keyId, epoch: context.position.index });
  context.audit({ action: 'encryption.key-activated', message: keyId });
}

function activate(context: ApplyContext, { keyId }: Body<'activate-key'>): CommandResult {
  const before = context.encryption;
  if (before.keyId === keyId) return DONE;
  const refusal = refuseWhileMoving(context);
  if (refusal !== null) return refusal;
  setActiveKey(context, keyId);
  const previousKeyIds = [...before.previousKeyIds.filter((id) => id !== keyId), ...(before.keyId === null ? [] : [before.keyId])];
  context.changeEncryption({ cursor: REWRITE_START, isScrubDue: true, previousKeyIds });
  return DONE;
}

function beginRewrite(context: ApplyContext, { keyId, epoch }: Body<'begin-rewrite'>): CommandResult {
  if (epoch <= context.encryption.epoch) return DONE;
  raiseRulesEpoch(context, epoch);
  context.changeEncryption({ hasEnvelopes: true, keyId, epoch, cursor: REWRITE_START });
  return DONE;
}

function reencrypt(context: ApplyContext, { epoch, from, to, rows }: Body<'reencrypt'>): CommandResult {
  const { cursor, epoch: activeEpoch } = context.encryption;
  if (epoch === activeEpoch && cursor?.table === from.table && cursor.after === from.after) {
    for (const { id, envelope } of rows) context.statements.valueTables[from.table].replace(id, Buffer.from(envelope, 'base64'));
    context.changeEncryption({ cursor: to });
  }
  // Also after a late duplicate, which may have put a purged value or an old key's envelopes into the log.
  context.scrubUnlessRewriting();
  return DONE;
}

function finishScrub(context: ApplyContext, { scrubIndex }: Body<'finish-scrub'>): CommandResult {
  const { encryption } = context;
  if (!encryption.isScrubDue || encryption.scrubIndex !== scrubIndex || isRewriting(context)) return DONE;
  context.changeEncryption({ isScrubDue: false, previousKeyIds: [] });
  context.audit({ action: 'cluster.scrubbed', message: encryption.previousKeyIds.map((id) => `key ${id} is unused`).join(', ') });
  return DONE;
}

const groupCommand = { level: 5, scope: 'group' } as const;

export const ENCRYPTION_COMMANDS: Commands<EncryptionCommandBody['type']> = {
  'activate-key': { ...groupCommand, fields: ENCRYPTION_FIELDS['activate-key'], apply: activate },
  'begin-rewrite': { ...groupCommand, fields: ENCRYPTION_FIELDS['begin-rewrite'], apply: beginRewrite },
  reencrypt: { ...groupCommand, fields: ENCRYPTION_FIELDS.reencrypt, apply: reencrypt },
  'finish-scrub': { ...groupCommand, fields: ENCRYPTION_FIELDS['finish-scrub'], apply: finishScrub },
};
