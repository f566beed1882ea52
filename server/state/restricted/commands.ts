/** The command that writes reads of restricted values to the audit log. */
import type { ApplyContext } from '../apply/context.ts';
import type { CommandResult } from '../types.ts';
import type { AuditReadsBody } from './types.ts';

export function applyAuditReads(context: ApplyContext, { reads }: AuditReadsBody): CommandResult {
  for (const { namespace, key, revision, ...event } of reads)
    context.audit({ ...event, namespace: namespace ?? undefined, key: key ?? undefined, newRevision: revision });
  return { kind: 'done' };
}
