'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import { type ReactElement, useState } from 'react';
import { useSnapshot } from '../shell/queries/use-snapshot.tsx';
import { keys } from '../shell/queries/keys.ts';
import { showAcknowledged } from '../shell/writes/show-acknowledged.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { formatNumber, pluralize } from '../ui/format.ts';
import { MessageField } from '../ui/message-field.tsx';
import { paths } from '../shell/paths.ts';
import { errorText } from '../shell/field-errors.ts';
import { ConfirmDialog } from '../shell/writes/confirm-dialog.tsx';
import { InfoDialog } from '../ui/info-dialog.tsx';
import { CheckField } from '../ui/form-fields.tsx';
import { Link } from '../ui/link.tsx';
import { Notice } from '../ui/notice.tsx';
import { toast } from '../ui/toast.ts';
import { TypedName } from '../ui/typed-name.tsx';
import { PURGED_REVISIONS_MAX, type Revision } from '../../lib/contract/model.ts';
import { dropPurged } from '../entries/queries/purge.ts';

export interface PurgeDialogProps {
  readonly newest: Revision;
  /** A revision with a value. */
  readonly revision: number;
  readonly onClose: () => void;
}

/** Shows the dry run of a purge and asks for confirmation, or explains why the revision cannot be purged. */
export function PurgeDialog(props: PurgeDialogProps): ReactElement {
  const { newest, revision, onClose } = props;
  if (revision !== newest.revision) return <PurgeForm {...props} />;
  return (
    <InfoDialog onClose={onClose} title={`Revision ${formatNumber(revision)} is the current value`}>
      Clients still read it. Replace the value or delete the key first, then purge this revision.
    </InfoDialog>
  );
}

function requestLinks(lead: string, namespace: string, numbers: readonly number[]): ReactElement | null {
  return numbers.length === 0 ? null : (
    <p>
      {lead}
      {numbers.map((number) => (
        <Link
          key={number}
          href={paths.request({ namespace, number })}
          className="ml-1.5 inline-block text-ink underline underline-offset-2"
        >
          #{number}
        </Link>
      ))}
    </p>
  );
}

function PurgeForm({ newest, revision, onClose }: PurgeDialogProps): ReactElement {
  const { namespace, key } = newest;
  const { config } = useConsole().api.client;
  const queries = useQueryClient();
  const { data: plan, notice } = useSnapshot(async () => (await config.dryRunPurge(namespace, key, { revisions: [revision] })).data);
  const [withDuplicates, setWithDuplicates] = useState(false);
  const [discardDrafts, setDiscardDrafts] = useState(false);
  const [message, setMessage] = useState('');
  const [typedName, setTypedName] = useState('');
  const duplicates = plan?.sameValue?.filter((each) => each !== newest.revision) ?? [];
  const drafts = plan?.drafts ?? [];
  const addable = duplicates.slice(0, PURGED_REVISIONS_MAX - 1);
  const revisions = [revision, ...(withDuplicates ? addable : [])];
  const purge = useMutation({
    mutationFn: async () =>
      (await config.purge(namespace, key, { revisions, message, discardDrafts: discardDrafts || undefined }, { confirm: namespace })).data,
    onSuccess: ({ pending }) => {
      dropPurged(queries);
      if (pending.length > 0) return;
      void showAcknowledged(queries, keys.history(namespace, key));
      toast({
        title: `${pluralize(revisions.length, 'revision', 'revisions')} purged`,
        detail: 'The nodes now scrub their files. The cluster page shows the progress.',
      });
      onClose();
    },
  });
  if (purge.data !== undefined && purge.data.pending.length > 0)
    return (
      <InfoDialog onClose={onClose} title={`Purge old values of ${key}`}>
        <Notice variant="wait" live="assertive" title={`The purge has not reached these groups yet: ${purge.data.pending.join(', ')}`}>
          They keep the value until they respond. The cluster retries by itself, and the cluster page shows the progress.
        </Notice>
      </InfoDialog>
    );
  return (
    <ConfirmDialog
      writesTo={[namespace]}
      danger
      title={`Purge old values of ${key}`}
      submit={`Purge ${pluralize(revisions.length, 'revision', 'revisions')}`}
      submitting="Purging…"
      pending={purge.isPending}
      disabled={plan === undefined || typedName.trim() !== namespace}
      error={purge.error && { title: 'The purge was not confirmed', body: errorText(purge.error) }}
      onSubmit={() => purge.mutate()}
      onClose={onClose}
    >
      <p>Erases the value of revision {formatNumber(revision)} on every node. Author, time and message stay. This cannot be undone.</p>
      <div className="flex flex-col gap-3 text-sm text-ink">
        <Notice variant="warn" title="Change a leaked credential first">
          Older backups, clients and everybody who has read the value still have it.
        </Notice>
        {plan === undefined ? (
          notice
        ) : (
          <>
            {plan.sameValue === null ? (
              <p>You cannot read the values of this key, so other revisions were not checked for the same value.</p>
            ) : null}
            {plan.sameValue?.includes(newest.revision) === true ? (
              <Notice variant="warn" title="The current revision has the same value, and keeps it." />
            ) : null}
            {duplicates.length === 0 ? null : (
              <CheckField checked={withDuplicates} onChange={setWithDuplicates}>
                Also purge the same value in {addable.length === 1 ? 'revision' : 'revisions'} {addable.join(', ')}
              </CheckField>
            )}
            {duplicates.length > addable.length ? (
              <p>
                That is the limit of one purge. It leaves {pluralize(duplicates.length - addable.length, 'revision', 'revisions')} with this
                value.
              </p>
            ) : null}
            {drafts.length === 0 ? null : (
              <CheckField checked={discardDrafts} onChange={setDiscardDrafts}>
                Also close these private drafts, and erase their values of this key:{' '}
                {drafts.map((draft) => `#${draft.number} of ${draft.author}`).join(', ')}
              </CheckField>
            )}
            {requestLinks(
              'Open change requests keep their values of this key, unless you close them first:',
              namespace,
              plan.openRequests.filter((number) => !drafts.some((draft) => draft.number === number)),
            )}
            {requestLinks('Closed and published change requests lose all their values of this key:', namespace, plan.finishedRequests)}
            <MessageField value={message} onChange={setMessage} />
            <TypedName label={`Type ${namespace} to confirm`} value={typedName} onChange={setTypedName} />
          </>
        )}
      </div>
    </ConfirmDialog>
  );
}
