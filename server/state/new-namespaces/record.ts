/** Records the early life of a namespace: its creation, its first entry and its first working instance. */
import type { ApplyContext } from '../apply/context.ts';
import { REPAIRS_LEVEL } from '../../../lib/contract/command-levels.ts';
import { newNamespaces } from './schema.ts';

export function markNew(context: ApplyContext, namespace: string): void {
  if (context.progress.level >= REPAIRS_LEVEL) context.store(newNamespaces, { namespace, firstEntryMs: null, hadInstance: 0 });
}

/** At the rise to level 14. The other namespaces count as having had an instance. */
export function markEmptyAsNew(context: ApplyContext): void {
  context.flushCounts();
  for (const { namespace } of context.statements.newNamespaces.empty.all()) if (context.owns(namespace)) markNew(context, namespace);
}

/** To be called when a namespace has gained an entry. */
export function noteEntry(context: ApplyContext, namespace: string): void {
  if (context.progress.level < REPAIRS_LEVEL || !context.mayLackFirstEntry(namespace)) return;
  const row = context.statements.newNamespaces.named.get({ namespace });
  if (row?.firstEntryMs === null) context.store(newNamespaces, { ...row, firstEntryMs: context.timeMs });
}

export function noteInstance(context: ApplyContext, namespace: string): void {
  const row = context.statements.newNamespaces.named.get({ namespace });
  if (row?.hadInstance === 0) context.store(newNamespaces, { ...row, hadInstance: 1 });
}
