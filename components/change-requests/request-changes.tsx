'use client';

import { Ellipsis, MessageSquare, Pencil, X, Eye } from 'lucide-react';
import { type ReactElement, type ReactNode, useState } from 'react';
import { SchemaHint } from '../entries/editor/schema-hint.tsx';
import { DELETED_SINCE } from '../entries/review/edit-messages.ts';
import { afterSteps } from '../shell/writes/after-steps.ts';
import { useSnapshot } from '../shell/queries/use-snapshot.tsx';
import { useConsole } from '../shell/console-provider.tsx';
import { mayReveal } from '../../lib/contract/restricted.ts';
import { EditList } from '../entries/review/edit-list.tsx';
import { type Edit, storedContentOf } from '../../lib/changes/edit.ts';
import { Secret } from '../policies/secret.tsx';
import { CodeEditor } from '../ui/editor/code-editor.tsx';
import { ConflictDialog } from '../entries/editor/conflict-dialog.tsx';
import { Button } from '../ui/button.tsx';
import type { MenuPart } from '../ui/menu-parts.ts';
import { Menu } from '../ui/menu.tsx';
import { COMMENT_CHARS_MAX } from '../../lib/contract/change-requests.ts';
import type { EntryType } from '../../lib/contract/model.ts';
import type { RequestEdit, ChangeRequest } from '../../lib/contract/schemas/change-requests.ts';
import { LATEST } from '../shell/queries/console-api.ts';
import { currentEntries } from '../entries/queries/change.ts';
import { StepDialog, StepError } from './step-dialog.tsx';
import { type Change, editOf, operationFor } from './change-edits.ts';
import { Comment, isByUser } from './request-timeline.tsx';
import { type RequestProps, useRequestStep } from './use-request-step.ts';
import type { Resolution } from '../inheritance/use-resolution.ts';
import { SkeletonLines } from '../ui/skeleton.tsx';
import { phaseOf } from '../../lib/contract/life-cycle.ts';
import { awaitsRollout } from '../../lib/contract/queue.ts';
import { isActive } from '../../lib/contract/rollouts.ts';
import { keepUndo } from './keep-undo.ts';
import { lacksApprovers } from './next-actions.ts';
import { InfoDialog } from '../ui/info-dialog.tsx';
import { TextArea, fieldText } from '../ui/form-fields.tsx';

const ENTER_AGAIN_HINT = 'The proposed value is restricted. Enter the value to propose.';

type Operation = NonNullable<RequestEdit['operations']>[number];
interface OpenDialog {
  readonly kind: 'comment' | 'edit' | 'resolve' | 'reveal' | 'drop';
  readonly change: Change;
}

/** The diff of a change request, where single changes are commented on, edited, merged or removed. */
export function RequestChanges({ resolution, ...props }: RequestProps & { readonly resolution: Resolution }): ReactElement {
  const { request, iteration } = props;
  const [dialog, setDialog] = useState<OpenDialog | null>(null);
  const canReveal = mayReveal(useConsole().session.grants, request.namespace);
  const canEdit = request.allowed.includes('edit');
  const rollback = request.steps.findLast(({ kind }) => kind === 'rollout-rollback');
  const hasFailed = phaseOf(request) === 'rolled-back' && rollback !== undefined && !isByUser(rollback);
  const onClose = (): void => setDialog(null);
  const renderActions = ({ key }: Edit): ReactNode => {
    const change = request.changes.find((each) => each.key === key);
    if (change === undefined) return null;
    const parts: MenuPart[] = [
      { kind: 'action', label: 'Comment', Icon: MessageSquare, onChoose: () => setDialog({ kind: 'comment', change }) },
    ];
    if (canReveal && change.restricted === true)
      parts.push({ kind: 'action', label: 'Reveal', Icon: Eye, onChoose: () => setDialog({ kind: 'reveal', change }) });
    if (canEdit && change.op === 'put')
      parts.push({ kind: 'action', label: 'Edit value', Icon: Pencil, onChoose: () => setDialog({ kind: 'edit', change }) });
    if (canEdit && request.changes.length > 1)
      parts.push({ kind: 'action', label: 'Remove from request', Icon: X, onChoose: () => setDialog({ kind: 'drop', change }) });
    return (
      <span className="-my-1 ml-auto flex gap-1 self-center">
        {canEdit && request.outOfDate.includes(key) ? (
          <Button
            size="sm"
            variant={key === request.outOfDate[0] ? 'primary' : 'plain'}
            aria-label={`Resolve ${key}`}
            onClick={() => setDialog({ kind: 'resolve', change })}
          >
            Resolve
          </Button>
        ) : canEdit && hasFailed && change.op === 'put' ? (
          <Button
            size="sm"
            variant={request.changes.length === 1 ? 'primary' : 'plain'}
            aria-label={`Edit value of ${key}`}
            onClick={() => setDialog({ kind: 'edit', change })}
          >
            Edit value
          </Button>
        ) : null}
        <Menu
          parts={parts}
          trigger={
            <Button size="icon-sm" variant="quiet" aria-label={`Actions for ${key}`}>
              <Ellipsis aria-hidden />
            </Button>
          }
        />
      </span>
    );
  };
  return (
    <>
      {resolution.isLoading ? (
        <SkeletonLines lines={3} />
      ) : (
        <EditList
          namespace={request.namespace}
          edits={resolution.edits}
          renderActions={renderActions}
          renderBelow={({ key }) =>
            request.steps.map((step) => (step.kind === 'comment' && step.subject === key ? <Comment key={step.step} step={step} /> : null))
          }
        />
      )}
      {dialog?.kind === 'comment' ? (
        <StepDialog
          {...props}
          title={`Comment on ${dialog.change.key}`}
          submit="Comment"
          onClose={onClose}
          call={async (requests, form) => requests.comment(request, { iteration, key: dialog.change.key, text: fieldText(form, 'text') })}
        >
          <TextArea required name="text" aria-label="Comment" rows={4} maxLength={COMMENT_CHARS_MAX} />
        </StepDialog>
      ) : null}
      {dialog?.kind === 'reveal' ? <RevealedChanges request={request} onClose={onClose} /> : null}
      {dialog?.kind === 'drop' ? <DropChange {...props} change={dialog.change} onClose={onClose} /> : null}
      {dialog?.kind === 'edit' ? <EditChange {...props} change={dialog.change} onClose={onClose} /> : null}
      {dialog?.kind === 'resolve' ? (
        <ResolveChange {...props} change={dialog.change} onClose={onClose} onDrop={() => setDialog({ ...dialog, kind: 'drop' })} />
      ) : null}
    </>
  );
}

interface ChangeProps extends RequestProps {
  readonly change: Change;
  readonly onClose: () => void;
}

function DropChange({ change, ...props }: ChangeProps): ReactElement {
  const { request, iteration } = props;
  // A request cannot be empty.
  const isOnlyChange = request.changes.length === 1;
  return (
    <StepDialog
      {...props}
      title={`Remove ${change.key} from the request`}
      lead={isOnlyChange ? 'This is its only change, so the request is closed.' : editWarning(request)}
      submit={isOnlyChange ? 'Close request' : 'Remove from request'}
      call={async (requests) =>
        isOnlyChange
          ? requests.close(request, { iteration })
          : requests.edit(request, { iteration, operations: [{ op: 'drop', key: change.key }] })
      }
    >
      <EditList namespace={request.namespace} edits={[editOf(request, change)]} />
    </StepDialog>
  );
}

function EditChange({ change, error = null, ...props }: ChangeProps & { readonly error?: Error | null }): ReactElement {
  const { request, iteration } = props;
  const { client } = useConsole().api;
  const [value, setValue] = useState(change.value ?? '');
  const type = change.type ?? 'text';
  const editor = (
    <CodeEditor
      value={value}
      type={type}
      readOnly={false}
      label="Value"
      takesFocus
      onChange={setValue}
      onValidate={() => undefined}
      onSave={() => document.activeElement?.closest('form')?.requestSubmit()}
    />
  );
  return (
    <StepDialog
      {...props}
      title={change.key}
      lead={editWarning(request)}
      submit="Save"
      call={async (requests) => {
        if (change.restricted === true && value === '') throw new Error(ENTER_AGAIN_HINT);
        return requests.edit(request, { iteration, operations: [await keepUndo(client, request, operationFor({ ...change, value }))] });
      }}
    >
      {change.restricted === true ? <p className="text-sm text-ink-soft">{ENTER_AGAIN_HINT}</p> : null}
      <StepError error={value === change.value ? error : null} />
      <div className="flex h-64 flex-col overflow-hidden rounded-md border">
        {change.restricted === true ? (
          editor
        ) : (
          <Secret namespace={request.namespace} entryKey={change.key} values={[change.value]}>
            {editor}
          </Secret>
        )}
      </div>
      <SchemaHint namespace={request.namespace} entryKey={change.key} content={{ value, type }} />
    </StepDialog>
  );
}

/** Merges an out-of-date change with the current entry. The result is a new iteration. */
function ResolveChange({ change, onDrop, ...props }: ChangeProps & { readonly onDrop: () => void }): ReactElement | null {
  const { request, iteration, onClose } = props;
  const { namespace } = request;
  const { key } = change;
  const { client } = useConsole().api;
  const { pending, error, run } = useRequestStep(props);
  const [message, setMessage] = useState('');
  const [merged, setMerged] = useState<Change | null>(null);
  const { data, notice } = useSnapshot(async (api) => currentEntries(api, [{ namespace, key }]));
  const theirs = data?.[0];
  if (theirs === undefined) return notice;
  // The merged text stays editable if it could not be saved.
  if (merged !== null && !pending) return <EditChange {...props} change={merged} error={error} />;
  const rebased: Change = { ...change, revision: theirs?.revision ?? 0, base: theirs && storedContentOf(theirs) };
  const { before, after } = editOf(request, change);
  const isOnlyRedescribed = theirs?.revision === change.revision && change.value !== null;
  if (change.op !== 'put' || after === null || isOnlyRedescribed) {
    const resolved = async (): Promise<Operation> =>
      theirs === null ? { op: 'drop', key } : keepUndo(client, request, operationFor(rebased));
    return (
      <StepDialog
        {...props}
        title={`Resolve ${key}`}
        lead={editWarning(request)}
        submit={theirs === null ? 'Remove from request' : 'Keep in request'}
        call={async (requests) => requests.edit(request, { iteration, operations: [await resolved()] })}
      >
        {theirs === null ? DELETED_SINCE : <EditList namespace={namespace} edits={[editOf(request, rebased)]} />}
      </StepDialog>
    );
  }
  // Values that were not read cannot be merged.
  if (change.restricted === true || theirs?.restricted === true) return <EditChange {...props} change={rebased} />;
  const save = (value: string, type: EntryType): void => {
    run(async (requests) => {
      try {
        const operation = await keepUndo(client, request, operationFor({ ...rebased, value, type }));
        const receipt = await requests.edit(request, { iteration, operations: [operation] });
        if (message.trim() === '') return receipt;
        const comment = requests.comment(request, { iteration: receipt.data.iteration, key, text: message });
        return await afterSteps(`The merged value is saved. Your comment “${message}”:`, comment);
      } catch (failure) {
        setMerged({ ...rebased, value, type });
        throw failure;
      }
    }, onClose);
  };
  return (
    <ConflictDialog
      title={`Resolve ${key}`}
      warning={editWarning(request)}
      namespace={namespace}
      draft={{ ...after, base: before, newer: null }}
      theirs={theirs}
      message={message}
      onMessage={setMessage}
      onClose={onClose}
      onSave={save}
      onEdit={(value, type) => setMerged({ ...rebased, value, type })}
      onTakeTheirs={onDrop}
    />
  );
}

/** Everything that an edit of this request would undo, also if it changes only a text. */
export function editWarning(request: ChangeRequest): string {
  const effects = [
    isActive(request.rollout?.state) ? 'Saving rolls back the rollout in progress.' : [],
    request.whenApproved === null ? [] : `It cancels the planned ${awaitsRollout(request) ? 'rollout' : 'publication'}.`,
    'An edit voids all reviews, and whoever edits a request can no longer approve it.',
    request.allowed.includes('review') && lacksApprovers(request, 1) ? 'Too few approvers would remain.' : [],
    'To suggest a change, comment instead.',
  ];
  return effects.flat().join(' ');
}

interface RevealedChangesProps {
  readonly request: ChangeRequest;
  readonly onClose: () => void;
}

/** Fetches the restricted values of a change request, and forgets them when it closes. */
function RevealedChanges({ request, onClose }: RevealedChangesProps): ReactElement {
  const { data, notice } = useSnapshot(async ({ client }) => (await client.changeRequests.get(request, LATEST)).data);
  const keys = new Set(request.changes.filter(({ restricted }) => restricted === true).map(({ key }) => key));
  const edits = data?.changes.filter(({ key }) => keys.has(key)).map((change) => editOf(data, change));
  return (
    <InfoDialog size="medium" title="Restricted values" onClose={onClose}>
      {edits === undefined ? notice : <EditList namespace={request.namespace} edits={edits} />}
    </InfoDialog>
  );
}
