'use client';

import { useQuery } from '@tanstack/react-query';
import { useConsole } from '../shell/console-provider.tsx';
import type { Change } from './event-detail.tsx';
import type { AuditEvent } from '../../lib/contract/model.ts';

/** Returns an access rule or a policy before and after an event; null for other events. */
export function useDocumentChange({ id, action, namespace, message, newRevision, version }: AuditEvent): Change | null {
  const { client } = useConsole().reader;
  const isRule = action.startsWith('access-rule.');
  const enabled = isRule || action.startsWith('policy.');
  const revision = newRevision ?? 0;
  const { data, error } = useQuery({
    queryKey: ['document-change', id],
    enabled,
    queryFn: async ({ signal }) => {
      const options = { signal, limit: 2, cursor: String(revision + 1), minVersion: version };
      const contents = isRule
        ? (await client.accessRules.history(message.split(':')[0] ?? '', options)).data.items.map(({ rule }) => rule)
        : (await client.policies.history(namespace ?? '', options)).data.items.map(({ policy }) => policy);
      return contents.map((content) => (content === null ? '' : JSON.stringify(content, null, 2)));
    },
  });
  if (!enabled) return null;
  if (error !== null) return { kind: 'failed', reason: error.message };
  return data === undefined ? { kind: 'loading' } : { kind: 'document', revision, after: data[0] ?? '', before: data[1] ?? '' };
}
