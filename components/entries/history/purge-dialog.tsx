'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { useState } from 'react';
import { useSnapshot } from '../../shell/queries/use-snapshot.tsx';
import { useConsole } from '../../shell/console-provider.tsx';
import { purgeText as words } from '../../catalogue/purge.ts';
import { MessageField } from '../../ui/message-field.tsx';
import { paths } from '../../shell/paths.ts';
import { ConfirmDialog } from '../../ui/confirm-dialog.tsx';
import { InfoDialog } from '../../ui/info-dialog.tsx';
import { CheckField } from '../../ui/form-fields.tsx';
import { Link } from '../../ui/link.tsx';
import { Notice } from '../../ui/notice.tsx';
import { toast } from '../../ui/toast.ts';
import { TypedName } from '../../ui/typed-name.tsx';
import { PURGED_REVISIONS_MAX } from '../../../lib/contract/model.ts';
import type { Revision } from '../../../lib/contract/model.ts';
import { dropPurged } from '../queries/purge.ts';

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
    <InfoDialog onClose={onClose} title={words.current(revision)}>
      {words.currentHint}
    </InfoDialog>
  );
}

function PurgeForm({ newest, revision, onClose }: PurgeDialogProps): ReactElement {
  const { namespace, key } = newest;
  const { config } = useConsole().reader.client;
  const queries = useQueryClient();
  const { data: plan, notice } = useSnapshot(async () => (await config.dryRunPurge(namespace, key, { revisions: [revision] })).data);
  const [addsEqual, setAddsEqual] = useState(false);
  const [discardDrafts, setDiscardDrafts] = useState(false);
  const [message, setMessage] = useState('');
  const [typed, setTyped] = useState('');
  const equal = plan?.sameValue?.filter((each) => each !== newest.revision) ?? [];
  const drafts = plan?.drafts ?? [];
  const addable = equal.slice(0, PURGED_REVISIONS_MAX - 1);
  const revisions = [revision, ...(addsEqual ? addable : [])];
  const purge = useMutation({
    mutationFn: async () =>
      (await config.purge(namespace, key, { revisions, message, discardDrafts: discardDrafts || undefined }, { confirm: namespace })).data,
    onSuccess: ({ pending }) => {
      dropPurged(queries);
      if (pending.length > 0) return;
      toast({ title: words.done(revisions.length), detail: words.doneHint });
      onClose();
    },
  });
  if (purge.data !== undefined && purge.data.pending.length > 0)
    return (
      <InfoDialog onClose={onClose} title={words.title(key)}>
        <Notice look="wait" live="assertive" title={words.pending(purge.data.pending)}>
          {words.pendingHint}
        </Notice>
      </InfoDialog>
    );
  const requests = (lead: string, numbers: readonly number[]): ReactElement | null =>
    numbers.length === 0 ? null : (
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
  return (
    <ConfirmDialog
      danger
      title={words.title(key)}
      submit={words.submit(revisions.length)}
      submitting={words.submitting}
      pending={purge.isPending}
      disabled={plan === undefined || typed.trim() !== namespace}
      error={purge.error && { title: words.failed, body: purge.error.message }}
      onSubmit={() => purge.mutate()}
      onClose={onClose}
    >
      <p>{words.lead(revision)}</p>
      <div className="flex flex-col gap-3 text-sm text-ink">
        <Notice look="warn" title={words.leaked}>
          {words.leakedHint}
        </Notice>
        {plan === undefined ? (
          notice
        ) : (
          <>
            {plan.sameValue === null ? <p>{words.equalUnknown}</p> : null}
            {plan.sameValue?.includes(newest.revision) === true ? <Notice look="warn" title={words.equalCurrent} /> : null}
            {equal.length === 0 ? null : (
              <CheckField checked={addsEqual} onChange={setAddsEqual}>
                {words.addEqual(addable)}
              </CheckField>
            )}
            {equal.length > addable.length ? <p>{words.equalLeft(equal.length - addable.length)}</p> : null}
            {drafts.length === 0 ? null : (
              <CheckField checked={discardDrafts} onChange={setDiscardDrafts}>
                {words.discardDrafts(drafts)}
              </CheckField>
            )}
            {requests(
              words.openRequests,
              plan.openRequests.filter((number) => !drafts.some((draft) => draft.number === number)),
            )}
            {requests(words.finishedRequests, plan.finishedRequests)}
            <MessageField value={message} onChange={setMessage} />
            <TypedName label={words.confirm(namespace)} value={typed} onChange={setTyped} />
          </>
        )}
      </div>
    </ConfirmDialog>
  );
}
