'use client';

import type { ReactElement, ReactNode } from 'react';
import { lastSaves } from './review/last-saves.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { FreshnessBadge } from '../shell/reads/freshness-badge.tsx';
import { type OwnChange, ownChange } from '../shell/reads/own-change.ts';
import { useHydrated } from '../ui/use-hydrated.ts';
import type { AnswerMeta } from '../../lib/client/types.ts';
import { useInherited } from '../inheritance/inherited.tsx';
import { useLayers, usePolicies } from '../policies/environment.tsx';
import { ClientsLink } from '../watch/clients-link.tsx';
import { PoliciesNotice } from '../policies/policies-notice.tsx';

export interface VersionLineProps {
  /** Response that the page shows. */
  readonly read: AnswerMeta | undefined;
  readonly namespaces: readonly string[];
  /** Whether one of them is a folder, below which there may be any number of policies. */
  readonly hasFolder?: boolean;
  /** Content at the right; by default the clients of the namespace. */
  readonly children?: ReactNode;
}

/** Status bar at the bottom of a page. It says whether the page includes the user's last change. */
export function VersionLine({ read, namespaces, hasFolder = false, children }: VersionLineProps): ReactElement {
  const { clusterId } = useConsole();
  const [namespace] = namespaces;
  const layers = useLayers(namespaces);
  const policies = usePolicies(namespaces, hasFolder ? 'paths' : 'namespaces');
  const isFullyLoaded = useInherited().unknown.length === 0 && policies.isLoaded;
  const isKnown = useHydrated() && isFullyLoaded;
  const changeIn = (some: readonly string[]): OwnChange | null =>
    isKnown ? ownChange(read?.token ?? null, lastSaves(clusterId, some)) : null;
  // Inherited values are read separately, so the page may show a save in a source that this response lacks.
  const own = changeIn(layers.filter((layer) => !namespaces.includes(layer)))?.included === false ? null : changeIn(layers);
  return (
    <div className="mt-auto flex min-h-8 shrink-0 flex-wrap items-center justify-between gap-x-4 border-t bg-surface pr-4 pl-2.5">
      {read === undefined ? <span /> : <FreshnessBadge read={read} own={own} />}
      <PoliciesNotice policies={policies} />
      {children ??
        (namespace === undefined || namespaces.length > 1 ? null : (
          <ClientsLink namespace={namespace} version={read?.token ?? undefined} />
        ))}
    </div>
  );
}
