'use client';

import { useQuery } from '@tanstack/react-query';
import { ChevronRight, FolderTree, Plus } from 'lucide-react';
import { usePathname, useRouter } from 'next/navigation';
import { type ReactElement, type ReactNode, Suspense, useState } from 'react';
import { NamespaceTree } from './namespace-tree.tsx';
import { namespaceOfPath, paths } from '../../shell/paths.ts';
import { Button } from '../../ui/button.tsx';
import { cx } from '../../ui/cx.ts';
import { FIRST_NAMESPACES, namespacesQuery } from '../../shell/queries/namespace-lists.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { SecretsProvider } from '../../policies/secret-masking.tsx';
import { lazyPart } from '../../ui/lazy-part.ts';

const CreateNamespace = lazyPart(async () => (await import('../actions/create-namespace.tsx')).CreateNamespace);

export function TreeLayout({ children }: { readonly children: ReactNode }): ReactElement {
  const { api, session } = useConsole();
  const router = useRouter();
  const path = usePathname();
  const list = useQuery(namespacesQuery(api, FIRST_NAMESPACES));
  // On a phone the tree covers the page, so it closes when the next page opens.
  const [treeOpenAt, setTreeOpenAt] = useState<string | null>(null);
  const treeOpen = treeOpenAt === path;
  const [isCollapsed, setCollapsed] = useState(false);
  const [creating, setCreating] = useState(false);

  const action =
    session.role === 'admin' ? (
      <Button size="icon" onClick={() => setCreating(true)} aria-label="New namespace" title="New namespace">
        <Plus aria-hidden />
      </Button>
    ) : null;

  return (
    <SecretsProvider>
      <div className="flex min-h-0 flex-1 flex-col">
        {/* The top bar leaves room for this button. */}
        <Button
          data-tree-toggle
          variant="quiet"
          size="icon"
          className="absolute top-2 left-10 sm:left-13 md:hidden"
          onClick={() => setTreeOpenAt(treeOpen ? null : path)}
          aria-expanded={treeOpen}
        >
          <FolderTree aria-hidden />
          <span className="sr-only">Namespaces</span>
        </Button>
        <div className="relative flex min-h-0 flex-1">
          <aside
            className={cx(
              'w-64 shrink-0 flex-col border-r bg-surface max-md:absolute max-md:inset-0 max-md:z-30 max-md:w-full max-md:border-0',
              treeOpen ? 'flex' : 'flex max-md:hidden',
              isCollapsed && 'md:w-auto md:[&>div]:hidden',
            )}
          >
            {list.data === undefined ? (
              <TreeSkeleton />
            ) : (
              <NamespaceTree first={list.data.data} selected={namespaceOfPath(path)} onOpen={() => setTreeOpenAt(null)} action={action} />
            )}
            <Button variant="quiet" size="sm" className="m-1 mt-auto self-start max-md:hidden" onClick={() => setCollapsed(!isCollapsed)}>
              <ChevronRight className={cx(!isCollapsed && 'rotate-180')} aria-hidden />
              {isCollapsed ? <span className="sr-only">Expand sidebar</span> : 'Collapse sidebar'}
            </Button>
          </aside>
          <main className="flex min-w-0 flex-1 flex-col bg-surface">{children}</main>
        </div>
        {creating ? (
          <Suspense>
            <CreateNamespace
              onClose={() => setCreating(false)}
              onCreated={(namespace) => {
                setCreating(false);
                router.push(paths.namespace(namespace));
              }}
            />
          </Suspense>
        ) : null}
      </div>
    </SecretsProvider>
  );
}

function TreeSkeleton(): ReactElement {
  return (
    <div className="flex flex-col gap-4 p-4" aria-hidden>
      {['w-40', 'w-28', 'w-48', 'w-36', 'w-44', 'w-24'].map((width) => (
        <span key={width} className={cx('skeleton h-3', width)} />
      ))}
    </div>
  );
}
