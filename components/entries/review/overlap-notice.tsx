'use client';

import type { ReactElement } from 'react';
import { type Edit, editId } from '../../../lib/changes/edit.ts';
import { isActive } from '../../../lib/contract/rollouts.ts';
import { paths } from '../../shell/paths.ts';
import { useOpenRequests } from '../../shell/queries/use-open-requests.ts';
import { Link } from '../../ui/link.tsx';
import { Notice } from '../../ui/notice.tsx';

const SHOWN_MAX = 5;

/** Names the open change requests that change the same entries. Rollouts have their own notice. */
export function OverlapNotice({ edits }: { readonly edits: readonly Edit[] }): ReactElement | null {
  const ids = new Set(edits.map(editId));
  const requests = useOpenRequests().filter(
    ({ namespace, keys = [], rollout }) => !isActive(rollout?.state) && keys.some((key) => ids.has(editId({ namespace, key }))),
  );
  if (requests.length === 0) return null;
  return (
    <Notice look="warn" title="Open change requests change the same keys. Whichever is published second has to be merged.">
      {requests.slice(0, SHOWN_MAX).map((request) => (
        <Link
          key={paths.request(request)}
          href={paths.request(request)}
          target="_blank"
          className="block break-words underline underline-offset-2"
        >
          {request.namespace} #{request.number}: {request.title}
        </Link>
      ))}
    </Notice>
  );
}
