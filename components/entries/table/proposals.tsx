'use client';

import type { ReactElement } from 'react';
import { Suspense, useMemo } from 'react';
import { editId } from '../../../lib/changes/edit.ts';
import { isActive } from '../../../lib/contract/rollouts.ts';
import type { RequestSummary } from '../../../lib/contract/schemas/change-requests.ts';
import { useOpenRequests } from '../../shell/queries/use-open-requests.ts';
import { sidePart } from '../../ui/lazy-part.ts';
import type { ProposalLinkProps } from './proposal-link.tsx';

const ProposalLink = sidePart(async () => (await import('./proposal-link.tsx')).ProposalLink);

/** Open change requests by the `editId` of their entries. One that is being rolled out comes first. */
export type Proposals = ReadonlyMap<string, readonly RequestSummary[]>;

export function useProposals(): Proposals {
  const requests = useOpenRequests();
  return useMemo(() => {
    const byEntry = new Map<string, RequestSummary[]>();
    for (const request of requests)
      for (const key of request.keys ?? []) {
        const id = editId({ namespace: request.namespace, key });
        const others = byEntry.get(id) ?? [];
        byEntry.set(id, isActive(request.rollout?.state) ? [request, ...others] : [...others, request]);
      }
    return byEntry;
  }, [requests]);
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
