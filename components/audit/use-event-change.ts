'use client';

import { useQuery } from '@tanstack/react-query';
import { useConsole } from '../shell/console-provider.tsx';
import type { AuditEvent, Revision } from '../../lib/contract/model.ts';
import { revisionQuery } from './queries.ts';
import { isConfmanError } from '../../lib/client/errors.ts';
import { fullClient } from '../../lib/client/create-client.ts';
import { keys } from '../shell/queries/keys.ts';
import { subjectOf } from '../../lib/contract/text-v06.ts';
import { UNCHANGING } from '../shell/queries/depends-on.ts';

/** Values before and after a change, or the reason why they cannot be shown. */
export type Change =
  | { readonly kind: 'none' }
  | { readonly kind: 'loading' }
  | { readonly kind: 'gone' }
  | { readonly kind: 'purged'; readonly revision: number }
  | { readonly kind: 'failed'; readonly reason: string }
  /** An access rule or a policy as JSON; empty where it did not exist. */
  | { readonly kind: 'document'; readonly revision: number; readonly before: string; readonly after: string }
  | { readonly kind: 'change'; readonly before: Revision | null; readonly after: Revision };

/** Returns the values before and after an event. */
export function useEventChange(event: AuditEvent): Change {
  const entryChange = useEntryChange(event);
  return useDocumentChange(event) ?? entryChange;
}

/** Returns an access rule or a policy before and after an event; null for other events. */
function useDocumentChange(event: AuditEvent): Change | null {
  const { id, action, namespace, newRevision, version } = event;
  const { client } = useConsole().api;
  const isRule = action.startsWith('access-rule.');
  const enabled = isRule || action.startsWith('policy.');
  const revision = newRevision ?? 0;
  const { data, error } = useQuery({
    queryKey: keys.documentChange(id),
    meta: UNCHANGING,
    enabled,
    queryFn: async ({ signal }) => {
      const options = { signal, limit: 2, cursor: String(revision + 1), minVersion: version };
      const contents = isRule
        ? (await fullClient(client).accessRules.history(subjectOf(event), options)).data.items.map(({ rule }) => rule)
        : (await client.policies.history(namespace ?? '', options)).data.items.map(({ policy }) => policy);
      return contents.map((content) => (content === null ? '' : JSON.stringify(content, null, 2)));
    },
  });
  if (!enabled) return null;
  if (error !== null) return { kind: 'failed', reason: error.message };
  return data === undefined ? { kind: 'loading' } : { kind: 'document', revision, after: data[0] ?? '', before: data[1] ?? '' };
}

/** Returns an entry before and after an event. */
function useEntryChange({ action, namespace, key, oldRevision, newRevision }: AuditEvent): Change {
  const { api } = useConsole();
  const isEntryEvent = namespace !== null && key !== null && newRevision !== null;
  const after = useQuery({ ...revisionQuery(api, namespace ?? '', key ?? '', newRevision ?? 0), enabled: isEntryEvent });
  const before = useQuery({
    ...revisionQuery(api, namespace ?? '', key ?? '', oldRevision ?? 0),
    enabled: isEntryEvent && oldRevision !== null,
  });
  if (oldRevision !== null && (action === 'config.purged' || isConfmanError(before.error, 'revision-purged')))
    return { kind: 'purged', revision: oldRevision };
  if (!isEntryEvent) return { kind: 'none' };
  if (isConfmanError(after.error, 'revision-purged')) return { kind: 'purged', revision: newRevision };
  if (after.error !== null || before.error !== null) return { kind: 'gone' };
  if (after.data === undefined || (oldRevision !== null && before.data === undefined)) return { kind: 'loading' };
  return { kind: 'change', before: before.data?.data ?? null, after: after.data.data };
}
