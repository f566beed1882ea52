'use client';

import { type KeyboardEvent, type ReactElement, type SubmitEvent, useRef } from 'react';
import type { Entry, EntryType } from '../../../lib/contract/model.ts';
import { formatNumber, pluralize } from '../../ui/format.ts';
import { Ago } from '../../ui/time.tsx';
import { Secret } from '../../policies/secret.tsx';
import { Button } from '../../ui/button.tsx';
import { Dialog, DialogBody, DialogFooter } from '../../ui/dialog.tsx';
import { Kbd } from '../../ui/kbd.tsx';
import { ConflictParts } from './conflict-parts.tsx';
import type { Draft } from './draft.ts';
import { MergeViews } from './merge-views.tsx';
import { MessageField } from '../../ui/message-field.tsx';
import { useMerge } from './use-merge.ts';
import { ChangesIn } from '../../policies/changes-in.tsx';

export interface ConflictDialogProps {
  /** Replaces the title of the merge, where the page behind it does not name the key. */
  readonly title?: string | undefined;
  /** What else saving does. */
  readonly warning?: string | undefined;
  readonly submit?: string;
  readonly namespace: string;
  readonly draft: Draft;
  /** Current entry; null if it was deleted. */
  readonly theirs: Entry | null;
  readonly message: string;
  readonly onMessage: (message: string) => void;
  readonly onClose: () => void;
  /** Submits a text as the next version after the current one. */
  readonly onSave: (value: string, type: EntryType) => void;
  /** Continues to edit a text that is based on the current version. */
  readonly onEdit: (value: string, type: EntryType) => void;
  /** Shows their version, or that the entry is deleted, and discards my changes. */
  readonly onTakeTheirs: () => void;
}

/**
 * Dialog for a conflict, if somebody else has saved the entry in the meantime. Changes that do not overlap are merged. For all others, the
 * user selects a version for each conflict, and can edit the result. Nothing is saved before it was reviewed. Each version of theirs needs
 * a new instance.
 */
export function ConflictDialog(props: ConflictDialogProps): ReactElement {
  return props.theirs === null ? <DeletedDialog {...props} /> : <MergeDialog {...props} theirs={props.theirs} />;
}

function MergeDialog({ draft, theirs, ...props }: ConflictDialogProps & { readonly theirs: Entry }): ReactElement {
  const merge = useMerge(draft, theirs);
  const form = useRef<HTMLFormElement>(null);
  const statusOutput = useRef<HTMLOutputElement>(null);
  const isSame = theirs.value === draft.value && theirs.type === draft.type;

  const submit = (event: SubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    if (merge.open === 0 && !isSame) props.onSave(merge.result, merge.type);
  };

  return (
    <Dialog
      open
      onOpenChange={() => {
        // A text that was merged by hand exists only in this dialog.
        if (merge.byHand) props.onEdit(merge.result, merge.type);
        else props.onClose();
      }}
      where={<ChangesIn namespace={props.namespace} />}
      initialFocus={statusOutput}
      size="wide"
      losesInput={!merge.byHand && merge.choices.some((choice) => choice !== null)}
      keepsInput
      title={props.title ?? (draft.base === null ? 'This key already exists' : 'Somebody else has saved this key')}
      description={
        <>
          {theirs.updatedBy} saved this key <Ago time={theirs.updatedAt} />
          {theirs.message === '' ? null : `: “${theirs.message}”`}. Nothing was overwritten, and your text is safe. {props.warning}
        </>
      }
    >
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-element-interactions -- it handles the keys that are pressed in the fields inside */}
      <form
        ref={form}
        className="flex min-h-0 flex-1 flex-col"
        onSubmit={submit}
        onKeyDown={(event) => saveOnShortcut(event, form.current)}
      >
        <DialogBody className="flex flex-col gap-4">
          <output ref={statusOutput} tabIndex={-1} className="text-sm font-medium outline-none">
            {isSame ? 'They saved exactly what you typed. There is nothing left to do.' : progressText(merge.conflicts.length, merge.open)}
          </output>
          {isSame ? null : (
            <>
              <Secret namespace={props.namespace} entryKey={theirs.key} values={[theirs.value, draft.base?.value]}>
                <ConflictParts merge={merge} />
                <MergeViews draft={draft} theirs={theirs} merge={merge} onSave={() => form.current?.requestSubmit()} />
              </Secret>
              <MessageField value={props.message} onChange={props.onMessage} />
            </>
          )}
        </DialogBody>
        <DialogFooter>
          <Button onClick={props.onTakeTheirs}>Take theirs</Button>
          {isSame ? null : (
            <>
              <Button onClick={() => props.onEdit(merge.result, merge.type)}>Keep editing</Button>
              <Button type="submit" variant="primary" disabled={merge.open > 0} aria-keyshortcuts="Control+Enter">
                {props.submit ?? 'Save result'}
                <Kbd>Ctrl ⏎</Kbd>
              </Button>
            </>
          )}
        </DialogFooter>
      </form>
    </Dialog>
  );
}

/** Saves on Ctrl+Enter, wherever the caret is. */
function saveOnShortcut(event: KeyboardEvent, form: HTMLFormElement | null): void {
  if (event.key !== 'Enter' || !(event.ctrlKey || event.metaKey)) return;
  event.preventDefault();
  form?.requestSubmit();
}

function progressText(conflicts: number, openCount: number): string {
  if (conflicts === 0) return 'The changes do not overlap, so both have been merged. Check the result, then save it.';
  const places = conflicts === 1 ? 'place' : `${formatNumber(conflicts)} places`;
  return `You both changed the same ${places}. The rest is merged.${openCount === 0 ? '' : ` ${pluralize(openCount, 'choice', 'choices')} left.`}`;
}

function DeletedDialog({ namespace, draft, message, onMessage, onClose, onSave, onTakeTheirs }: ConflictDialogProps): ReactElement {
  const recreateButton = useRef<HTMLButtonElement>(null);
  return (
    <Dialog
      open
      onOpenChange={onClose}
      where={<ChangesIn namespace={namespace} />}
      initialFocus={recreateButton}
      title="This key was deleted before you saved"
      description="Nothing was saved, and your text is safe. Close this dialog to keep editing."
    >
      <DialogBody className="flex flex-col gap-4">
        <MessageField value={message} onChange={onMessage} />
      </DialogBody>
      <DialogFooter>
        <Button onClick={onTakeTheirs}>Discard my text</Button>
        <Button ref={recreateButton} variant="primary" onClick={() => onSave(draft.value, draft.type)}>
          Recreate with my text
        </Button>
      </DialogFooter>
    </Dialog>
  );
}
