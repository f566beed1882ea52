'use client';

import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { previewOf } from '../../../lib/contract/preview.ts';
import { isActive } from '../../../lib/contract/rollouts.ts';
import type { RequestSummary } from '../../../lib/contract/schemas/change-requests.ts';
import { isSecretKey, masksAmong } from '../../../lib/contract/secrets.ts';
import { useEnvironment } from '../../policies/environment.tsx';
import { useMasking } from '../../policies/secret-masking.tsx';
import { rolloutQuery } from '../../rollouts/queries.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { paths } from '../../shell/paths.ts';
import { requestQuery } from '../../shell/queries/requests.ts';
import { Link } from '../../ui/link.tsx';

export interface ProposalLinkProps {
  readonly request: RequestSummary;
  readonly entryKey: string;
  /** Number of further requests that change the entry. */
  readonly others: number;
  readonly tabIndex: number;
}

/** Links to the request that changes an entry, with the proposed value and the progress of its rollout. */
export function ProposalLink({ request, entryKey, others, tabIndex }: ProposalLinkProps): ReactElement {
  const { api } = useConsole();
  const isRolling = isActive(request.rollout?.state);
  const changes = useQuery(requestQuery(api, request)).data?.data.changes ?? [];
  const change = changes.find(({ key }) => key === entryKey);
  const rollout = useQuery({ ...rolloutQuery(api, request), enabled: isRolling }).data?.data;
  const values = [change?.value, change?.base?.value];
  const requestMasks = masksAmong(
    useEnvironment(request.namespace),
    changes.map(({ key, value }) => ({ key, value: value ?? undefined })),
  );
  const isMasked = useMasking(request.namespace, entryKey, values).masked || isSecretKey(requestMasks, entryKey, ...values);
  const value = isMasked ? null : (change?.value ?? null);
  const target = change?.op === 'delete' ? 'deleted' : value === null ? 'pending' : previewOf(value);
  const progress = isRolling && rollout !== undefined ? `, ${rollout.counts.accepted} of ${rollout.total} instances` : '';
  const requestLabel = `#${request.number}${progress}${others > 0 ? ` +${others}` : ''}`;
  return (
    <Link
      href={paths.request(request)}
      tabIndex={tabIndex}
      title={`${request.title} (${requestLabel})`}
      className="relative z-1 flex h-6 max-w-[75%] @max-[10rem]/cell:max-w-9 @max-[10rem]/cell:px-1 min-w-0 items-center gap-1 overflow-hidden rounded-sm border border-dashed border-accent/50 bg-accent-wash px-1.5 text-2xs whitespace-nowrap text-accent hover:border-solid"
    >
      <span className="min-w-8 truncate font-mono @max-[10rem]/cell:sr-only">→ {target}</span>{' '}
      <span className="font-medium @max-[10rem]/cell:truncate">{requestLabel}</span>
    </Link>
  );
}
