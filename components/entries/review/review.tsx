'use client';

import { useRouter } from 'next/navigation';
import { type ReactElement, type ReactNode, useMemo, useState } from 'react';
import { type Edit, type SavedBatch, editId, isProposed } from '../../../lib/changes/edit.ts';
import { byNamespace, countBatches } from '../../../lib/changes/edit-batches.ts';
import { formatNumber, pluralize } from '../../ui/format.ts';
import type { SaveChoices } from './submit.ts';
import type { ReviewDialogProps } from './review-dialog.tsx';
import { LostRulesNotice } from './lost-rules-notice.tsx';
import { SaveFailure } from './save-failure.tsx';
import { paths } from '../../shell/paths.ts';
import { Button } from '../../ui/button.tsx';
import { Notice } from '../../ui/notice.tsx';
import { toast } from '../../ui/toast.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import type { Proposal } from './proposal.ts';
import { toastSaved } from './saved-toast.ts';
import { type ChangeRun, useChangeRun } from './use-change-run.ts';
import { CheckedReviewDialog } from './checked-review-dialog.tsx';
import { useCapabilities } from './use-capabilities.ts';
import { useValidation } from './use-validation.ts';
import { useResolution } from '../../inheritance/use-resolution.ts';
import { useRolloutPreviews } from '../../rollouts/use-rollout-previews.ts';

const CONFLICT_HINT = 'Their change was not overwritten. The list shows the latest values: check them, then save again.';

const EXISTS_HINT = 'Its value was not replaced. Choose another name, or check the list and save again.';

const trim = ({ after, ...edit }: Edit): Edit => ({
  ...edit,
  after: after && { ...after, value: after.value.trim() },
  restores: undefined,
  revertsTo: undefined,
});

export interface ReviewProps extends Proposal, Pick<ReviewDialogProps, 'children' | 'split' | 'table'> {
  /** Errors of the fields that have to stay in view, beside the button. */
  readonly problems?: ReactNode;
  readonly onClose: () => void;
}

/** Reviews and saves a proposal. */
export function Review({ children, split, table, problems, onClose, ...proposal }: ReviewProps): ReactElement {
  const [trimmedIds, setTrimmedIds] = useState<readonly string[]>([]);
  const allEdits = useMemo(
    () => proposal.edits.map((one) => (trimmedIds.includes(editId(one)) ? trim(one) : one)),
    [proposal.edits, trimmedIds],
  );
  const run = useChangeRun({ ...proposal, edits: allEdits });
  const [{ outcome }, { remaining, saved }] = [run, run.reviewed];
  const [typedMessage, setTypedMessage] = useState<string | null>(null);
  const [choices, setChoices] = useState<SaveChoices>({ confirmed: [], draft: false });
  const capabilities = useCapabilities();
  const router = useRouter();
  const rollouts = useRolloutPreviews(
    remaining.map(({ namespace }) => namespace),
    true,
  );
  const message = typedMessage ?? proposal.message ?? '';
  const inFlight = outcome.kind === 'saving' || outcome.kind === 'unknown';
  // A table would still show a skipped value. The user clears its cell instead, for as long as that is possible.
  const canSkip = proposal.indivisible !== true && (table === undefined || saved.length > 0);
  const savedEdits = useMemo(() => saved.flatMap(({ edits }) => edits), [saved]);
  const resolution = useResolution(remaining, savedEdits, proposal.deletes === undefined);
  const { refusals, isValid } = useValidation(allEdits, !inFlight, resolution);
  const shownEdits = useMemo(
    () => resolution.edits.map((edit) => ({ ...edit, warning: refusals.get(editId(edit)) ?? edit.warning })),
    [resolution.edits, refusals],
  );
  const invalidCount = remaining.filter((edit) => refusals.has(editId(edit))).length;
  const undeletable = remaining.filter((edit) => edit.after === null && refusals.has(editId(edit))).length;
  const save = async (chosen: SaveChoices): Promise<void> => {
    setChoices(chosen);
    // The requests of one change share a title.
    const needsTitle =
      ((chosen.proposed ?? []).length > 0 || (chosen.rollout ?? chosen.emergency) !== undefined) &&
      countBatches(proposal.edits, capabilities) > 1;
    const keys = [...new Set(proposal.edits.map(({ key }) => key))];
    const title = needsTitle ? `Change ${keys.length === 1 ? keys[0] : `${keys.length} keys`}` : '';
    const batches = await run.save(message.trim() || title, chosen, resolution.order.after, isValid);
    if (batches === null) return;
    onClose();
    toastSaved(batches, proposal.done, proposal.undoable);
    proposal.onDone?.();
    const address = addressAfter(batches, chosen.draft);
    if (address !== null) router.push(address);
  };
  const close = (): void => {
    onClose();
    if (saved.length > 0) toastSaved(saved, undefined, proposal.undoable);
    if (run.prepared.length > 0) toast({ variant: 'bad', title: 'Stopped before the end', detail: run.prepared.join(' ') });
  };
  return (
    <CheckedReviewDialog
      title={proposal.title ?? `Review ${pluralize(remaining.length, 'change', 'changes')}`}
      lead={proposal.lead}
      edits={remaining}
      resolution={{ ...resolution, edits: shownEdits }}
      rollouts={rollouts}
      split={split}
      table={table}
      hasVisibility={proposal.hasVisibility}
      changesSecrets={proposal.changesSecrets}
      deletes={proposal.deletes}
      notices={
        <>
          {problems}
          <RunFailure run={run} indivisible={proposal.indivisible === true} canSkip={canSkip} onRetry={() => void save(choices)} />
          <Refusals values={invalidCount - undeletable} deletions={undeletable} />
          {run.prepared.length === 0 || outcome.kind === 'saving' ? null : (
            <Notice variant="info" live="polite" title="Partly done. Trying again continues from here">
              {run.prepared.join(' ')}
              {proposal.deletes === undefined ? null : ` ${proposal.deletes} is deleted last.`}
            </Notice>
          )}
          {proposal.relocation === undefined ? null : <LostRulesNotice relocation={proposal.relocation} />}
          <RunProgress run={run} />
        </>
      }
      message={message}
      submit={proposal.submit ?? (remaining.length === 0 ? 'Save' : `Save ${pluralize(remaining.length, 'change', 'changes')}`)}
      ready={invalidCount === 0 && (proposal.ready ?? remaining.length + saved.length > 0)}
      isChecking={proposal.isChecking}
      saving={outcome.kind === 'saving'}
      locked={inFlight || saved.length > 0}
      onMessage={setTypedMessage}
      onSkip={inFlight || !canSkip ? undefined : run.skip}
      onTrim={(edit) => setTrimmedIds([...trimmedIds, editId(edit)])}
      onStop={run.stop}
      onSubmit={(chosen) => void save(chosen)}
      onClose={close}
    >
      {children}
    </CheckedReviewDialog>
  );
}

/** The page of the requests that a save has opened; null if none needs attention. Open ones come before emergencies. */
function addressAfter(batches: readonly SavedBatch[], isDraft: boolean): string | null {
  const open = batches.filter(isProposed);
  const shown = open.length > 0 ? open : batches.filter(({ isEmergency }) => isEmergency === true);
  const [first, second] = shown.flatMap(({ request }) => request ?? []);
  if (first === undefined) return null;
  return second === undefined
    ? paths.request(first)
    : `${paths.requests}?show=${open.length === 0 ? 'published' : isDraft ? 'draft' : 'open'}`;
}

/** Counts the edits that the dry run has refused. */
function Refusals({ values, deletions }: Readonly<Record<'values' | 'deletions', number>>): ReactElement {
  return (
    <>
      {values === 0 ? null : (
        <Notice
          variant="bad"
          live="polite"
          title={`${pluralize(values, 'value is', 'values are')} invalid. The reasons are in the list.`}
        />
      )}
      {deletions === 0 ? null : (
        <Notice variant="bad" live="polite" title={`${pluralize(deletions, 'required key', 'required keys')} cannot be deleted.`} />
      )}
    </>
  );
}

function RunFailure({
  run: { outcome, culprit, skip },
  indivisible,
  canSkip,
  onRetry,
}: {
  readonly run: ChangeRun;
  readonly indivisible: boolean;
  readonly canSkip: boolean;
  readonly onRetry: () => void;
}): ReactElement | null {
  const { session } = useConsole();
  if (outcome.kind === 'conflict') {
    if (culprit?.before === null)
      return (
        <Notice variant="warn" live="assertive" title={`The key ${culprit.key} already exists`}>
          {indivisible ? null : EXISTS_HINT}
        </Notice>
      );
    return (
      <Notice variant="warn" live="assertive" title={`Somebody else has just changed ${culprit?.key ?? 'Settings'}`}>
        {indivisible ? 'Their change was not overwritten. Close this dialog and start again.' : CONFLICT_HINT}
      </Notice>
    );
  }
  if (outcome.kind !== 'refused' && outcome.kind !== 'unknown') return null;
  return (
    <>
      <SaveFailure outcome={outcome} type={culprit?.after?.type ?? 'text'} role={session.role} onRetry={onRetry} />
      {culprit === null || !canSkip ? null : (
        <Button size="sm" className="self-start" onClick={() => skip(culprit)}>
          Skip this key: {culprit.key}
        </Button>
      )}
    </>
  );
}

/** Says which namespaces are saved and which are not. */
function RunProgress({ run: { saved, remaining, outcome } }: { readonly run: ChangeRun }): ReactElement | null {
  if (saved.length === 0) return null;
  const savedEdits = saved.flatMap(({ edits }) => edits);
  const listText = (all: readonly Edit[]): string =>
    byNamespace(all)
      .map(({ namespace, edits }) => `${namespace} (${pluralize(edits.length, 'change', 'changes')})`)
      .join(', ');
  const remainingLabel = outcome.kind === 'unknown' ? 'Not confirmed' : 'Not saved';
  const parts = [
    ['Saved', saved.flatMap((batch) => (isProposed(batch) ? [] : batch.edits))],
    ['Proposed', saved.flatMap((batch) => (isProposed(batch) ? batch.edits : []))],
    [remainingLabel, remaining],
  ] as const;
  return (
    <Notice
      variant="info"
      live="polite"
      title={`${formatNumber(savedEdits.length)} of ${pluralize(savedEdits.length + remaining.length, 'change', 'changes')} saved`}
    >
      {outcome.kind === 'saving'
        ? null
        : parts
            .filter(([, edits]) => edits.length > 0)
            .map(([label, edits]) => `${label}: ${listText(edits)}.`)
            .join(' ')}
    </Notice>
  );
}
