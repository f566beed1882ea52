'use client';

import { Link } from '../../ui/link.tsx';
import type { ReactElement } from 'react';
import { useNamespaceNames } from '../../shell/queries/use-namespace-names.ts';
import { nearNames } from '../near-names.ts';
import { buttonStyle } from '../../ui/button.tsx';
import { Notice } from '../../ui/notice.tsx';

export interface NewNamespaceNoteProps {
  readonly namespace: string;
  /** Returns the address of the same page for another namespace. */
  readonly hrefOf: (namespace: string) => string;
}

/** Notice that a save will create the namespace, with similar names that may be meant. It shows nothing if the namespace exists. */
export function NewNamespaceNote({ namespace, hrefOf }: NewNamespaceNoteProps): ReactElement | null {
  const names = useNamespaceNames();
  if (names === undefined || names.includes(namespace)) return null;
  const near = nearNames(namespace, names);
  return (
    <Notice
      look="warn"
      live="polite"
      title={`${namespace} is a new namespace`}
      actions={near.map((name) => (
        <Link key={name} href={hrefOf(name)} className={buttonStyle({ size: 'sm' })}>
          Use {name}
        </Link>
      ))}
    >
      {near.length === 0 ? 'It will be created when you save.' : 'It will be created when you save. Did you mean one of these?'}
    </Notice>
  );
}
