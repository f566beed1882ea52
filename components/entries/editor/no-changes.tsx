'use client';

import type { ReactElement } from 'react';
import { storedContentOf } from '../../../lib/changes/edit.ts';
import type { Entry } from '../../../lib/contract/model.ts';
import { pendingFor } from '../../rollouts/rivals.ts';
import { paths } from '../../shell/paths.ts';
import { useOpenRequests } from '../../shell/queries/use-open-requests.ts';
import { Button } from '../../ui/button.tsx';
import { Link } from '../../ui/link.tsx';
import { openReview } from '../review/proposal.ts';
import { useEmergencyGroups } from '../review/use-emergency-groups.ts';

interface NoChangesProps extends Readonly<Record<'namespace' | 'entryKey', string>> {
  readonly entry: Entry | null;
}

/** The state of an editor with the published value. That value does not stay if a request is about to replace it. */
export function NoChanges({ namespace, entryKey: key, entry }: NoChangesProps): ReactElement {
  const [request] = pendingFor(useOpenRequests(), [{ namespace, edits: [{ key }] }]);
  if (request === undefined) return <>No changes</>;
  return (
    <span className="text-warn">
      No changes, but{' '}
      <Link href={paths.request(request)} className="underline underline-offset-2">
        #{request.number}
      </Link>{' '}
      is going to change this key. End that request to keep the value.
      {entry === null || entry.value === null ? null : <KeepValue namespace={namespace} entry={entry} />}
    </span>
  );
}

/** An emergency with the published value ends all requests for its key at once. */
function KeepValue({ namespace, entry }: { readonly namespace: string; readonly entry: Entry }): ReactElement | null {
  const before = storedContentOf(entry);
  const edits = [{ namespace, key: entry.key, before, after: { value: before.value, type: before.type } }];
  const isOffered = useEmergencyGroups([{ namespace, edits }]).length > 0;
  if (!isOffered) return null;
  const lead = 'Published as an emergency, the current value ends the requests that would replace it.';
  return (
    <Button size="sm" className="ml-2" onClick={() => openReview({ edits, title: 'Keep the published value', lead })}>
      Keep this value
    </Button>
  );
}
