import type { AuditEvent } from '../../../lib/contract/model.ts';
import type { WatchEvent } from '../../../lib/contract/schemas/audit.ts';
import type { ApprovalsEvent, SummariesEvent } from '../../../lib/contract/schemas/change-requests.ts';
import type { PoliciesEvent } from '../../../lib/contract/schemas/policies.ts';
import type { ReadersEvent } from '../../../lib/contract/schemas/readers.ts';
import type { LiveChange } from '../queries/depends-on.ts';

/** Audit actions that the event `change` reports too, for a whole batch at once. */
const ENTRY_ACTIONS = /^config\.(?:created|updated|deleted|restored)$/;

/** Translates an event of the stream into the changes that queries depend on. */
export function changesOf(event: string, data: unknown): readonly LiveChange[] {
  switch (event) {
    case 'change': {
      const { changes, version } = data as WatchEvent;
      return changes.map(({ op, namespace, key, previousRevision }) => {
        const put = previousRevision === null ? 'config.created' : 'config.updated';
        return { action: op === 'put' ? put : op === 'delete' ? 'config.deleted' : 'namespace.deleted', namespace, key, version };
      });
    }
    case 'audit': {
      const { action, namespace, key, request, subject, version } = data as AuditEvent;
      return ENTRY_ACTIONS.test(action) ? [] : [{ action, namespace: namespace ?? '', key, request, subject, version }];
    }
    case 'policies': {
      const { paths, version } = data as PoliciesEvent;
      const changes = paths.map((namespace): LiveChange => ({ action: 'policy.changed', namespace, key: null, version }));
      // No summaries follow, so the lists of requests are read again.
      return [...changes, { action: 'summaries', namespace: '', key: null }];
    }
    case 'approvals': {
      const { paths, version } = data as ApprovalsEvent;
      return paths.map((namespace) => ({ action: 'approvals', namespace, key: null, version }));
    }
    case 'readers':
      return [{ action: 'readers', namespace: '', key: null, paths: (data as ReadersEvent).changed }];
    case 'summaries':
      return [{ action: 'summaries', namespace: '', key: null, summaries: data as SummariesEvent }];
    case 'request':
      // A stream that lacks a group sends no summaries.
      return (data as { readonly summarized?: true }).summarized === true ? [] : [{ action: 'summaries', namespace: '', key: null }];
    default:
      return [];
  }
}
