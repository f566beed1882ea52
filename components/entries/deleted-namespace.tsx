'use client';

import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import type { Answer } from '../../lib/client/types.ts';
import type { AuditEvent } from '../../lib/contract/model.ts';
import { serviceOf } from '../../lib/contract/stages.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { paths } from '../shell/paths.ts';
import type { ConsoleApi } from '../shell/queries/console-api.ts';
import { dependsOn, isWithin } from '../shell/queries/depends-on.ts';
import { keys } from '../shell/queries/keys.ts';
import { useNamesAt } from '../shell/queries/use-namespace-names.ts';
import { buttonStyle } from '../ui/button.tsx';
import { Link } from '../ui/link.tsx';
import { Notice } from '../ui/notice.tsx';
import { Ago } from '../ui/time.tsx';

async function readDeletion(api: ConsoleApi, namespace: string, signal: AbortSignal): Promise<Answer<AuditEvent | null>> {
  const options = { ...api.options(), limit: 1, signal };
  const { data, meta } = await api.client.namespaces.list({ ...options, prefix: namespace }).page();
  if (data.items[0]?.namespace === namespace) return { data: null, meta };
  // The client for the audit log is not part of a page's first load.
  const { fullClient } = await import('../../lib/client/create-client.ts');
  for await (const event of fullClient(api.client).audit({ ...options, namespace, subtree: false, action: 'namespace.deleted' }))
    return { data: event, meta };
  return { data: null, meta };
}

/**
 * Returns the event that has deleted a namespace; null if it exists, never did, or that is not known yet.
 *
 * @param listedAt path whose list of namespaces the page has anyway. A namespace in that list needs no request
 */
export function useDeletion(namespace: string, listedAt: string | null = serviceOf(namespace)): AuditEvent | null {
  const { api } = useConsole();
  const names = useNamesAt(listedAt);
  const enabled = listedAt !== null && names?.some((name) => isWithin(name, namespace)) === false;
  const { data } = useQuery({
    queryKey: keys.deletion(namespace),
    meta: dependsOn((change) => change.action.startsWith('namespace.') && change.namespace === namespace),
    queryFn: async ({ signal }) => readDeletion(api, namespace, signal),
    enabled,
  });
  return enabled ? (data?.data ?? null) : null;
}

export function DeletedNotice({
  namespace,
  deletion,
}: {
  readonly namespace: string;
  readonly deletion: AuditEvent | null;
}): ReactElement | null {
  if (deletion === null) return null;
  const link = (
    <Link href={paths.changes(namespace)} className={buttonStyle({ size: 'sm' })}>
      Open its history
    </Link>
  );
  return (
    <Notice variant="warn" live="polite" className="mx-4 my-3 shrink-0" title={`${namespace} was deleted`} actions={link}>
      By {deletion.actor} <Ago time={deletion.time} />. Its keys can be restored for as long as the history has them.
    </Notice>
  );
}
