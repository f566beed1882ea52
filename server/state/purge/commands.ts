/** Applies the steps of a purge. Values, their hashes and request hashes are erased; all metadata stays. */
import type { ApplyContext } from '../apply/context.ts';
import { findHead } from '../entries/apply/entries.ts';
import { parseRegistry } from '../shards/registry-content.ts';
import { refuseWhileMoving } from '../shards/apply/registry.ts';
import type { Commands } from '../commands/declaration.ts';
import { applyRedact } from '../redaction/apply.ts';
import { REDACT_FIELDS } from '../redaction/types.ts';
import type { CommandResult } from '../types.ts';
import { PURGE_FIELDS, type PurgeCommandBody, type PurgeRow, type PurgeTarget } from './types.ts';

type Body<T extends PurgeCommandBody['type']> = Extract<PurgeCommandBody, { type: T }>;

function begin(context: ApplyContext, { target, message }: Body<'begin-purge'>): CommandResult {
  const refusal = refuseWhileMoving(context);
  if (refusal !== null) return refusal;
  const { namespace, key, revisions } = target;
  const groups = parseRegistry(context.statements.registry.get()).groups.flatMap(({ id, state }) => (state === 'retired' ? [] : id));
  context.statements.purges.begin.run({ id: context.position.index, target: JSON.stringify(target), groups: JSON.stringify(groups) });
  context.changeEncryption({ isScrubDue: true });
  for (const oldRevision of revisions.length === 0 ? [null] : revisions)
    context.audit({ action: 'config.purged', namespace, key, oldRevision, message });
  return { kind: 'done' };
}

function erase(context: ApplyContext, target: PurgeTarget, rows: readonly PurgeRow[]): void {
  const { namespace, key, revisions } = target;
  const { statements } = context;
  const { valueTables } = statements;
  // Rows that a move has left behind are neither live nor open, whatever they say.
  const isOwned = context.owns(namespace);
  const newestRevision = isOwned ? findHead(context, namespace, key)?.revision : undefined;
  for (const revision of revisions) {
    const row = revision === newestRevision ? undefined : statements.revision.get({ namespace, key, revision });
    if (row !== undefined) valueTables.revisions.erase(row.id);
  }
  for (const { id, isOpen } of statements.purges.proposed.all({ namespace, key }))
    if (!isOwned || isOpen !== 1) valueTables.request_changes.erase(id);
  for (const { table, id } of rows) valueTables[table].erase(id);
}

function purgeValues(context: ApplyContext, { id, oldestId, isLast, target, rows }: Body<'purge-values'>): CommandResult {
  const { purged } = context.encryption;
  // A move may have begun since, whose open requests would look like rows left behind.
  if (id < purged.below || purged.ids.includes(id)) return { kind: 'done' };
  erase(context, target, rows);
  const below = Math.max(purged.below, oldestId);
  if (isLast) context.changeEncryption({ purged: { below, ids: [...purged.ids.filter((other) => other >= below), id] } });
  // Even if no row was found: an expired revision may still be in the log or in a free page.
  context.changeEncryption({ scrubIndex: context.position.index });
  return { kind: 'done' };
}

function finish({ statements }: ApplyContext, { id }: Body<'finish-purge'>): CommandResult {
  statements.purges.finish.run({ id });
  return { kind: 'done' };
}

const groupCommand = { level: 5, scope: 'group' } as const;

export const PURGE_COMMANDS: Commands<PurgeCommandBody['type']> = {
  'begin-purge': { ...groupCommand, fields: PURGE_FIELDS['begin-purge'], apply: begin },
  'purge-values': { ...groupCommand, fields: PURGE_FIELDS['purge-values'], apply: purgeValues },
  'finish-purge': { ...groupCommand, fields: PURGE_FIELDS['finish-purge'], apply: finish },
  redact: { level: 6, scope: 'group', fields: REDACT_FIELDS, apply: applyRedact },
};
