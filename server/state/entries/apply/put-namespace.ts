/** Creates a namespace, or changes its description and owner. */
import type { CommandBody, CommandResult } from '../../types.ts';
import type { ApplyContext } from '../../apply/context.ts';
import { markNew } from '../../new-namespaces/record.ts';
import { isAtVersion } from './entries.ts';

/** Writes a new namespace and its audit event. */
export function createNamespace(context: ApplyContext, namespace: string, description: string, owner: string): void {
  const { position, timeMs } = context;
  context.statements.insertNamespace.run({ namespace, description, owner, timeMs, term: position.term, index: position.index });
  markNew(context, namespace);
  context.audit({ action: 'namespace.created', namespace });
}

/** Creates a namespace or changes it. Null leaves description or owner as it is; a new namespace then has none. */
export function applyPutNamespace(context: ApplyContext, body: Extract<CommandBody, { type: 'put-namespace' }>): CommandResult {
  const { namespace } = body;
  const { position, timeMs } = context;
  context.flushCounts();
  const before = context.statements.namespace.get({ namespace });
  const head = before && { position: { term: before.positionTerm, index: before.positionIndex }, origin: before.origin };
  const matches = body.ifMatch === undefined || (head !== undefined && isAtVersion(context, head, body.ifMatch));
  if (!matches || (body.ifAbsent === true && head !== undefined))
    return { kind: 'refused', code: 'namespace-conflict', exists: head !== undefined };
  const description = body.description ?? before?.description ?? '';
  const owner = body.owner ?? before?.owner ?? '';
  if (before === undefined) {
    createNamespace(context, namespace, description, owner);
    return { kind: 'namespace', created: true, description, owner, createdAtMs: timeMs, updatedAtMs: timeMs, entries: 0 };
  }
  context.statements.updateNamespace.run({ id: before.id, description, owner, timeMs, term: position.term, index: position.index });
  context.audit({ action: 'namespace.updated', namespace });
  return {
    kind: 'namespace',
    created: false,
    description,
    owner,
    createdAtMs: before.createdAtMs,
    updatedAtMs: timeMs,
    entries: before.entries,
  };
}
