'use client';

import { type ReactElement, Suspense, useMemo } from 'react';
import { type Edit, editId } from '../../../lib/changes/edit.ts';
import { isActive } from '../../../lib/contract/rollouts.ts';
import type { RequestSummary } from '../../../lib/contract/schemas/change-requests.ts';
import { useInherited } from '../../inheritance/inherited.tsx';
import { useOpenRequests } from '../../shell/queries/use-open-requests.ts';
import { optionalPart } from '../../ui/lazy-part.ts';
import type { ProposalLinkProps } from './proposal-link.tsx';

const ProposalLink = optionalPart(async () => (await import('./proposal-link.tsx')).ProposalLink);

/** Returns the open change requests of a cell, or those of the source that it gets its value from. A rollout comes first. */
export type Proposals = (cell: Pick<Edit, 'namespace' | 'key'>, isOwn: boolean) => readonly RequestSummary[] | undefined;

export function useProposals(): Proposals {
  const { entries, links } = useInherited();
  const requests = useOpenRequests();
  const byEditId = useMemo(() => {
    const byEntry = new Map<string, RequestSummary[]>();
    for (const request of requests)
      for (const key of request.keys ?? []) {
        const id = editId({ namespace: request.namespace, key });
        const others = byEntry.get(id) ?? [];
        byEntry.set(id, isActive(request.rollout?.state) ? [request, ...others] : [...others, request]);
      }
    return byEntry;
  }, [requests]);
  return ({ namespace, key }, isOwn) => {
    const origin = entries.get(editId({ namespace, key }))?.namespace;
    const layers = [...(isOwn ? [] : (links.get(namespace) ?? [])), namespace];
    const perLayer = layers
      .slice(Math.max(0, layers.indexOf(origin ?? '')))
      .map((layer) => byEditId.get(editId({ namespace: layer, key })));
    return perLayer.find((some) => isActive(some?.[0]?.rollout?.state)) ?? perLayer.findLast((some) => some !== undefined);
  };
}

/** The pending change of a cell; nothing if it has none. */
export function PendingChange({
  requests = [],
  ...props
}: Omit<ProposalLinkProps, 'request' | 'others'> & { readonly requests: readonly RequestSummary[] | undefined }): ReactElement | null {
  const [request] = requests;
  return request === undefined ? null : (
    <Suspense>
      <ProposalLink {...props} request={request} others={requests.length - 1} />
    </Suspense>
  );
}
