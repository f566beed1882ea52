'use client';

import { type UseQueryResult, useQueries } from '@tanstack/react-query';
import { Fragment, type ReactElement, useMemo, useState } from 'react';
import type { Edit } from '../../lib/changes/edit.ts';
import type { RequestName } from '../../lib/client/resources/change-requests.ts';
import type { Answer } from '../../lib/client/types.ts';
import { assumedChanges } from '../../lib/contract/change-requests.ts';
import type { ChangeRequest } from '../../lib/contract/schemas/change-requests.ts';
import { type Resolution, useResolution } from '../inheritance/use-resolution.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { paths } from '../shell/paths.ts';
import { requestQuery } from '../shell/queries/requests.ts';
import { useOpenRequests } from '../shell/queries/use-open-requests.ts';
import { pluralize } from '../ui/format.ts';
import { Link } from '../ui/link.tsx';
import { Notice } from '../ui/notice.tsx';
import { editOf } from './change-edits.ts';
import { dependencyLine } from '../../lib/contract/text-v06.ts';

/** Maximum number of related requests that are read and listed. */
const RELATED_MAX = 20;

const isSame = (a: RequestName, b: RequestName): boolean => a.namespace === b.namespace && a.number === b.number;
function combine(results: readonly UseQueryResult<Answer<ChangeRequest>>[]): {
  readonly related: readonly ChangeRequest[];
  readonly isLoading: boolean;
} {
  return { related: results.flatMap(({ data }) => data?.data ?? []), isLoading: results.some(({ isLoading }) => isLoading) };
}

const editsOf = (requests: readonly ChangeRequest[]): readonly Edit[] =>
  requests.flatMap((one) => one.changes.map((change) => editOf(one, change)));

function RelatedNotice({ title, requests }: { readonly title: string; readonly requests: readonly RequestName[] }): ReactElement | null {
  if (requests.length === 0) return null;
  return (
    <Notice variant="info" title={title}>
      {requests.slice(0, RELATED_MAX).map((one) => (
        <Fragment key={paths.request(one)}>
          <Link href={paths.request(one)} className="mr-2 inline-block min-h-6 underline underline-offset-2">
            {one.namespace} #{one.number}
          </Link>{' '}
        </Fragment>
      ))}
      {requests.length > RELATED_MAX ? `The preview includes only these ${RELATED_MAX}.` : null}
    </Notice>
  );
}

interface Relations {
  readonly resolution: Resolution;
  /** Links to the related requests. */
  readonly notices: ReactElement;
  /** The request's description, without the lines that the links replace. */
  readonly description: string;
}

/** Previews a pending request together with those that it waits for, and those that wait for it. */
export function useRelated(request: ChangeRequest): Relations {
  const { api } = useConsole();
  const { state, waitsFor = [] } = request;
  const isPending = state === 'open' || state === 'draft';
  const openRequests = useOpenRequests();
  const dependents = isPending ? openRequests.filter((one) => one.waitsFor?.some((first) => isSame(first, request))) : [];
  const dependencies = openRequests.filter((one) => waitsFor.some((first) => isSame(first, one)));
  const names = [dependencies, dependents].flatMap((some) => some.slice(0, RELATED_MAX));
  const { related, isLoading } = useQueries({ queries: names.map((name) => requestQuery(api, name)), combine });
  const ownEdits = useMemo(() => editsOf([request]), [request]);
  const relatedEdits = useMemo(
    () => editsOf(related.map((one) => ({ ...one, changes: [...assumedChanges(request, one)] }))),
    [request, related],
  );
  const resolution = useResolution(ownEdits, relatedEdits, isPending);
  // The diff and its actions stay while a further related request is loaded.
  const [isShown, setShown] = useState(false);
  if (!isShown && !resolution.isLoading && !isLoading) setShown(true);
  return {
    resolution: { ...resolution, isLoading: !isShown },
    description: waitsFor.reduce((text, one) => text.replace(dependencyLine(one), ''), request.description).trim(),
    notices: (
      <>
        <RelatedNotice title={`It waits for ${pluralize(waitsFor.length, 'request', 'requests')}`} requests={waitsFor} />
        <RelatedNotice title={`${pluralize(dependents.length, 'request waits', 'requests wait')} for it`} requests={dependents} />
      </>
    ),
  };
}
