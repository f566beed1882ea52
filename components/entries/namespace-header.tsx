'use client';

import { useQuery } from '@tanstack/react-query';
import { GitCompareArrows, Plug } from 'lucide-react';
import { useRouter } from 'next/navigation';
import type { ReactElement } from 'react';
import { useConsole } from '../shell/console-provider.tsx';
import { useMay } from '../shell/permissions.ts';
import { useNamespaceNames } from '../shell/queries/use-namespace-names.ts';
import { EnvironmentBadge } from '../policies/environment.tsx';
import { NamespaceMenu } from './namespace-menu.tsx';
import { leafOf, partnersOf, serviceOf } from '../../lib/changes/stages.ts';
import { paths } from '../shell/paths.ts';
import { Button, buttonStyle } from '../ui/button.tsx';
import { LinkTabs } from '../ui/link-tabs.tsx';
import { Link } from '../ui/link.tsx';
import { namespaceQuery } from '../shell/queries/namespaces.ts';
import { useActionDialog } from './actions/use-action-dialog.tsx';

const TAB_LABELS = { entries: 'Entries', text: 'Edit as text', history: 'History', clients: 'Clients', deleted: 'Deleted keys' } as const;

const TABS = {
  entries: paths.namespace,
  text: paths.text,
  history: paths.changes,
  clients: paths.clients,
  deleted: paths.deleted,
} as const;
type Tab = keyof typeof TABS;

/** Title, actions and tabs of every page about a namespace. Its height does not depend on the tab or on what has loaded. */
export function NamespaceHeader({ namespace, current }: { readonly namespace: string; readonly current: Tab }): ReactElement {
  const { reader } = useConsole();
  const router = useRouter();
  const about = useQuery(namespaceQuery(reader, namespace)).data?.data;
  const writes = useMay('editor', namespace);
  const administers = useMay('admin', namespace);
  const [open, dialog] = useActionDialog(namespace);
  const partners = partnersOf(namespace, useNamespaceNames() ?? []);
  const service = serviceOf(namespace);
  const summary = [about?.description, about?.owner && `Owner: ${about.owner}`].filter(Boolean).join(' · ');
  const tabs = (Object.keys(TABS) as Tab[]).filter((tab) => writes || tab !== 'text');
  return (
    <>
      <div className="shrink-0 border-b px-4 pt-3">
        <div className="flex items-start gap-2">
          <div className="flex min-h-8 min-w-0 flex-1 flex-wrap items-center gap-x-3">
            <h1 className="min-w-0 text-lg font-semibold break-words">
              {service === '' ? null : (
                <>
                  <Link
                    href={paths.service(service)}
                    title="All environments"
                    className="font-normal text-ink-soft hover:text-accent hover:underline"
                  >
                    {service}
                  </Link>
                  /
                </>
              )}
              {leafOf(namespace)}
            </h1>
            <EnvironmentBadge namespace={namespace} />
            <p className="min-w-0 flex-1 truncate text-sm text-ink-soft max-sm:h-5 max-sm:basis-full" title={summary}>
              {summary}
            </p>
          </div>
          <Button onClick={() => open({ kind: 'connect', environments: [namespace] })}>
            <Plug aria-hidden />
            <span className="max-lg:sr-only">Connect</span>
          </Button>
          <Link href={paths.compare(partners?.from ?? namespace, partners?.to)} className={buttonStyle()}>
            <GitCompareArrows aria-hidden />
            <span className="max-lg:sr-only">Compare</span>
          </Link>
          <NamespaceMenu
            writes={writes}
            administers={administers && about !== undefined}
            onImport={() => open({ kind: 'import' })}
            onExport={() => open({ kind: 'export', only: null, count: about?.entries ?? 0 })}
            onEdit={() => about && open({ kind: 'edit-namespace', about })}
            onPolicy={() => router.push(paths.settings(namespace))}
            onDuplicate={() => open({ kind: 'duplicate-namespace' })}
            onRename={() => open({ kind: 'rename-namespace' })}
            onDelete={() => about && open({ kind: 'delete-namespace', about })}
          />
        </div>
        <LinkTabs
          label="Namespace"
          className="border-b-0 max-sm:gap-2"
          tabs={tabs.map((tab) => ({ href: TABS[tab](namespace), label: TAB_LABELS[tab], current: tab === current }))}
        />
      </div>
      {dialog}
    </>
  );
}
