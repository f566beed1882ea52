'use client';

import { useRouter } from 'next/navigation';
import { type ReactElement, useEffect } from 'react';
import { paths } from '../../shell/paths.ts';
import { useFirstNamesBelow } from '../../shell/queries/use-namespace-names.ts';
import { Button, buttonStyle } from '../../ui/button.tsx';
import { EmptyState } from '../../ui/empty-state.tsx';
import { Link } from '../../ui/link.tsx';
import { useDeletion } from '../deleted-namespace.tsx';

export interface NoEntriesProps {
  readonly filter: string;
  readonly canWrite: boolean;
  readonly onImport: () => void;
  readonly onClear: () => void;
}

/** Says why the page of a namespace has no table. */
export function NoEntries({ filter, canWrite, onImport, onClear }: NoEntriesProps): ReactElement {
  if (filter !== '') {
    return (
      <EmptyState title={`No key matches “${filter}”.`} lead="">
        <div className="flex flex-wrap justify-center gap-2">
          <Button onClick={onClear}>Clear the filter</Button>
          <Link href={paths.search(filter)} className={buttonStyle()}>
            Search values in all namespaces
          </Link>
        </div>
      </EmptyState>
    );
  }
  return (
    <EmptyState title="No keys yet" lead={canWrite ? 'Choose New key, or import a file.' : ''}>
      {canWrite ? <Button onClick={onImport}>Import</Button> : null}
    </EmptyState>
  );
}

export function MissingNamespace({ namespace }: { readonly namespace: string }): ReactElement | null {
  const router = useRouter();
  const isDeleted = useDeletion(namespace) !== null;
  // The server redirects a service's path too, unless its node was behind.
  const isService = (useFirstNamesBelow(namespace) ?? []).length > 0;
  useEffect(() => {
    if (isService) router.replace(paths.service(namespace));
  }, [isService, router, namespace]);
  if (isDeleted) return null;
  return (
    <EmptyState title="Namespace not found" lead={`${namespace} does not exist. Creating a key in it creates the namespace, too.`}>
      <Link href={paths.home} className={buttonStyle()}>
        Back to configuration
      </Link>
    </EmptyState>
  );
}
