'use client';

import type { ReactElement } from 'react';
import { useSnapshot } from '../shell/queries/use-snapshot.tsx';
import { EditList } from '../entries/review/edit-list.tsx';
import { editOf } from './change-edits.ts';
import type { ChangeRequest } from '../../lib/contract/schemas/change-requests.ts';
import { InfoDialog } from '../ui/info-dialog.tsx';

export interface RevealedChangesProps {
  readonly request: ChangeRequest;
  readonly onClose: () => void;
}

/** Fetches the restricted values of a change request, and forgets them when it closes. */
export function RevealedChanges({ request, onClose }: RevealedChangesProps): ReactElement {
  const { data, notice } = useSnapshot(async ({ client }) => (await client.changeRequests.get(request)).data);
  const keys = new Set(request.changes.filter(({ restricted }) => restricted === true).map(({ key }) => key));
  const edits = data?.changes.filter(({ key }) => keys.has(key)).map((change) => editOf(data, change));
  return (
    <InfoDialog size="medium" title="Restricted values" onClose={onClose}>
      {edits === undefined ? notice : <EditList namespace={request.namespace} edits={edits} />}
    </InfoDialog>
  );
}
