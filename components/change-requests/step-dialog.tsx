'use client';

import { type ReactElement, type ReactNode, useState } from 'react';
import { isConfmanError } from '../../lib/client/errors.ts';
import { EditList, Effects, confirmDeletionLabel } from '../entries/review/edit-list.tsx';
import { Button } from '../ui/button.tsx';
import { useRelated } from './use-related.tsx';
import { withProgress } from '../shell/writes/after-steps.ts';
import { errorText } from '../shell/field-errors.ts';
import { FormDialog, type FormDialogProps } from '../shell/writes/form-dialog.tsx';
import { Notice } from '../ui/notice.tsx';
import { type RequestProps, type StepCall, type StepState, useRequestStep } from './use-request-step.ts';
import { SkeletonLines } from '../ui/skeleton.tsx';
import { useLive } from '../shell/live/live-provider.tsx';
import { lacksLeader } from '../shell/writes/write-failure.ts';
import type { Resolution } from '../inheritance/use-resolution.ts';
import { TextField } from '../ui/form-fields.tsx';
import { ChangesIn } from '../policies/changes-in.tsx';

export interface StepDialogProps extends RequestProps {
  readonly title: string;
  readonly lead?: string | undefined;
  readonly submit?: string;
  /** Whether the step sends the changes to clients, so that the dialog shows them. */
  readonly publishes?: boolean;
  /** Returns the step for the fields of the form. */
  readonly call: (requests: Parameters<StepCall>[0], form: FormData) => ReturnType<StepCall>;
  readonly onClose: () => void;
  readonly children: ReactNode;
}

function messageOf(error: Error): string {
  if (lacksLeader(error)) return withProgress(error, 'Not done: the cluster has no leader');
  const isEdited = isConfmanError(error) && error.code === 'iteration-changed';
  return isEdited ? withProgress(error, 'This request was edited. Read its changes, then try again.') : errorText(error);
}

/** A form that runs one step of a change request. It stays open if the step fails. */
export function StepDialog({ call, ...props }: StepDialogProps): ReactElement {
  const { pending, error, run } = useRequestStep(props);
  const onSubmit = (form: FormData): void => run(async (requests) => call(requests, form), props.onClose);
  return <RequestDialog {...props} state={{ pending, error: error && messageOf(error), onSubmit }} />;
}

interface RequestDialogProps extends Omit<StepDialogProps, 'call'> {
  readonly state: Pick<FormDialogProps, 'pending' | 'error' | 'conflict' | 'disabled' | 'onSubmit'>;
}

/** A form about a change request. It shows an edit that the user has not read. */
export function RequestDialog({
  title,
  lead,
  submit = title,
  publishes,
  state,
  onClose,
  children,
  ...props
}: RequestDialogProps): ReactElement {
  const hasDiff = publishes === true || props.iteration !== props.request.iteration;
  const { resolution } = useRelated(props.request);
  return (
    <FormDialog
      size="medium"
      where={hasDiff ? null : <ChangesIn namespace={props.request.namespace} />}
      diff={hasDiff ? <ResolvedChanges request={props.request} resolution={resolution} /> : null}
      {...state}
      disabled={state.disabled === true || (hasDiff && resolution.isLoading)}
      title={title}
      description={lead}
      layout="flex flex-col gap-3"
      submit={submit}
      writesTo={[props.request.namespace]}
      onClose={onClose}
    >
      <EditedMeanwhile {...props} withTitle />
      {children}
    </FormDialog>
  );
}

/** Asks the user to read somebody else's edit. A dialog shows the title itself, because it covers the page. */
export function EditedMeanwhile({
  request,
  iteration,
  onRead,
  withTitle,
}: RequestProps & { readonly withTitle?: boolean }): ReactElement | null {
  if (iteration === request.iteration) return null;
  const button = (
    <Button size="sm" onClick={onRead}>
      I have read them
    </Button>
  );
  return (
    <Notice variant="warn" live="assertive" title="This request was edited after you opened it. Read its changes again." actions={button}>
      {withTitle === true ? (
        <span className="break-words whitespace-pre-wrap">{`${request.title}\n${request.description}`.trim()}</span>
      ) : null}
    </Notice>
  );
}

function ResolvedChanges({ request, resolution }: Pick<RequestProps, 'request'> & { readonly resolution: Resolution }): ReactElement {
  if (resolution.isLoading)
    return (
      <>
        <ChangesIn namespace={request.namespace} />
        <SkeletonLines lines={2} />
      </>
    );
  return (
    <>
      {resolution.edits.length < 2 ? null : <p className="text-xs text-ink-soft">{resolution.edits.length} changes</p>}
      <EditList namespace={request.namespace} edits={resolution.edits} />
      <Effects resolution={resolution} />
    </>
  );
}

/** Shows the error of a step. An error about a missing leader disappears when the outage ends. */
export function StepError({ error }: Pick<StepState, 'error'>): ReactElement | null {
  const isDown = useLive().status?.cluster.verdict === 'unavailable';
  const [outageError, setOutageError] = useState<Error | null>(null);
  if (isDown && error !== outageError) setOutageError(error);
  if (error === null || (!isDown && error === outageError && lacksLeader(error))) return null;
  return <Notice variant="bad" live="assertive" title={messageOf(error)} />;
}

export function ConfirmName({ request: { namespace } }: Pick<RequestProps, 'request'>): ReactElement {
  return <TextField required label={confirmDeletionLabel(namespace)} name="name" pattern={namespace.replaceAll('.', '\\.')} />;
}
