/** Writes the value of an old revision as a new revision. This also brings a deleted key back. */
import type { CommandBody, CommandResult } from '../../types.ts';
import { verifiedValue } from '../../value-hash.ts';
import type { ApplyContext } from '../../apply/context.ts';
import { refuseStopped } from '../../stops/enforce.ts';
import { endStops, stopRevisions } from '../../stops/record.ts';
import { afterWrite } from '../../stops/writes.ts';
import { findHead, preconditionRefusal, putRevision } from './entries.ts';

export function applyRestore(context: ApplyContext, body: Extract<CommandBody, { type: 'restore' }>): CommandResult {
  const { namespace, key, revision, message } = body;
  if (!context.namespaceExists(namespace)) return { kind: 'refused', code: 'namespace-not-found' };
  const stopped = refuseStopped(context, body, [{ op: 'put', key }]);
  if (stopped !== null) return stopped;
  const head = findHead(context, namespace, key);
  const conflict = preconditionRefusal(context, body, key, head === null || head.deleted ? null : head, 0);
  if (conflict !== null) return conflict;
  if (head === null) return { kind: 'refused', code: 'entry-not-found' };

  const old = context.statements.revision.get({ namespace, key, revision });
  // A deletion is a revision too, but has no value to restore.
  if (old === undefined || old.deleted === 1) return { kind: 'refused', code: 'revision-not-found' };
  const stored = old.value ?? old.envelope;
  if (stored === null && old.hash === null) return { kind: 'refused', code: 'revision-purged' };
  const { type } = old;
  const position = { term: old.positionTerm, index: old.positionIndex };
  const value = verifiedValue({ namespace, key, revision, type, position }, stored ?? '', old.hash);
  const change = putRevision(
    context,
    head,
    { namespace, key, value, type, message, isTypeFromFile: old.typeFromFile === 1 },
    'config.restored',
  );
  endStops(context, namespace, body.endsStops);
  stopRevisions(context, namespace, key, body.undoes);
  context.recordNamespaceChange(namespace, head.deleted ? 1 : 0);
  return afterWrite(context, namespace, [body], { kind: 'written', namespaceCreated: false, changes: [change] });
}
