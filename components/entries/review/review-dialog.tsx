'use client';

import { type ReactElement, type ReactNode, type RefObject, type SyntheticEvent, useEffect, useMemo, useRef, useState } from 'react';
import { formatNumber } from '../../ui/format.ts';
import { MessageField } from '../../ui/message-field.tsx';
import { Button } from '../../ui/button.tsx';
import { cx } from '../../ui/cx.ts';
import { Dialog, DialogFooter, DialogNotices } from '../../ui/dialog.tsx';
import { Kbd } from '../../ui/kbd.tsx';
import { Notice } from '../../ui/notice.tsx';
import { TypedName } from '../../ui/typed-name.tsx';
import { EditList, Effects, confirmDeletionLabel } from './edit-list.tsx';
import { type Edit, type EditBatch, editId } from '../../../lib/changes/edit.ts';
import type { ReviewChoices } from '../../../lib/changes/delivery.ts';
import { byNamespace, countBatches } from '../../../lib/changes/edit-batches.ts';
import type { ReviewedChange } from './delivery.ts';
import { OverlapNotice, StopsNotice } from './other-requests.tsx';
import { OutageNotice } from '../../shell/writes/outage-notice.tsx';
import type { ShownEdit } from '../../inheritance/resolve-edits.ts';
import { ReachNotice } from '../../inheritance/reach.tsx';
import { guardsDeletions } from '../../inheritance/use-resolution.ts';
import { SkeletonLines } from '../../ui/skeleton.tsx';
import { readinessOf } from './readiness.ts';
import { useSaveOrder } from './use-save-order.ts';
import { useCapabilities } from './use-capabilities.ts';
import { useMinWidth } from '../../ui/use-min-width.ts';
import { useSettled } from '../../ui/use-settled.ts';
import { whiteSpaceHints } from '../../../lib/values/masked-hints.ts';
import { useUsualDelivery } from './use-usual-delivery.tsx';
import { useEmergencyChoice } from './use-emergency-choice.tsx';
import { usePoliciesWithConsumers } from '../../policies/environment.tsx';

const PANE = 'scroll-thin relative flex min-h-0 flex-1 flex-col overflow-auto p-4 -outline-offset-2 *:shrink-0';

export interface ReviewDialogProps extends ReviewedChange {
  readonly title: string;
  readonly lead?: string | undefined;
  /** Fields that produce the edits, such as the source of an import. The one with `data-autofocus` gets the focus. */
  readonly children?: ReactNode;
  /** Whether the fields are tall, so that the diff is beside them, or a second step on a narrow screen. */
  readonly split?: boolean | undefined;
  /** A table of the edits in place of the diff, which then has only those with a note. null while it has no rows. */
  readonly table?: ReactNode;
  readonly notices: ReactNode;
  readonly message: string;
  readonly submit: string;
  readonly ready: boolean;
  /** Whether a read may still change `ready`. An early Enter waits for it. */
  readonly isChecking?: boolean | undefined;
  readonly saving: boolean;
  readonly onMessage: (message: string) => void;
  readonly onSkip?: ((edit: Edit) => void) | undefined;
  readonly onTrim: (edit: Edit) => void;
  readonly onStop?: (() => void) | undefined;
  readonly onSubmit: (choices: ReviewChoices) => void;
  readonly onClose: () => void;
}

/** The dialog in which every change of entries is reviewed before it is saved. */
export function ReviewDialog(props: ReviewDialogProps): ReactElement {
  const { edits, resolution, children, split = false, saving, locked, onClose } = props;
  const form = useRef<HTMLFormElement>(null);
  const message = useRef<HTMLInputElement>(null);
  const order = useSaveOrder(resolution, props.deletes);
  const { groups, obstacle } = order;
  const capabilities = useCapabilities();
  const batches = useMemo(() => countBatches(edits, capabilities), [edits, capabilities]);
  const { guarded, unconfirmed, fields } = useConfirmation(props);
  const namespaces = [...new Set(edits.map(({ namespace }) => namespace))];
  const usual = useUsualDelivery(props, order, batches);
  const emergency = useEmergencyChoice(props, groups);
  const [delivery, isEmergency] = [emergency.delivery ?? usual, emergency.delivery !== null];
  const label = delivery.label(props.submit);
  const reads = { isChecking: props.isChecking === true, isResolving: resolution.isLoading, isLoadingInstances: delivery.isLoading };
  const input = { areFieldsReady: props.ready, isConfirmed: unconfirmed === -1, isPlanValid: delivery.choices !== null };
  const { onEnter, isWaiting } = readinessOf({ ...reads, ...input, hasObstacle: obstacle !== null, isSaving: saving });
  const ready = onEnter === 'save';
  // The label's count follows the user's typing, and changes no meaning.
  const isSettled = useSettled(delivery.label('Save'));
  const atomicity = atomicityText(edits.length, batches, groups.length, isEmergency || label === props.submit || batches > groups.length);
  const steps = useSteps(props, form);
  const setQueued = useQueuedSubmit(form, isWaiting, delivery.isRoutine);
  const trim = (edit: Edit): void => {
    props.onTrim(edit);
    (message.current ?? emergency.field.current)?.focus();
  };
  const submit = (event: SyntheticEvent): void => {
    event.preventDefault();
    if (steps.needsReview) return edits.length === 0 ? undefined : steps.show('diff');
    setQueued(onEnter === 'queue');
    if (!ready || delivery.choices === null)
      return (form.current?.querySelectorAll<HTMLElement>('[data-confirms]')[unconfirmed] ?? emergency.field.current)?.focus();
    delivery.onSent();
    props.onSubmit({ confirmed: guarded, ...delivery.choices });
  };
  return (
    <Dialog
      open
      onOpenChange={(open) => (open || saving ? undefined : onClose())}
      initialFocus={() => form.current?.querySelector<HTMLElement>('[data-autofocus]') ?? message.current}
      size={split ? 'wide' : 'medium'}
      title={props.title}
      losesInput={!saving && !locked}
      description={props.lead}
    >
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-element-interactions -- it handles the keys that are pressed in the fields inside */}
      <form
        ref={form}
        tabIndex={-1}
        data-step={steps.step}
        className="group/review flex min-h-0 flex-1 flex-col outline-none"
        // The browser cannot point to an invalid field of the hidden step.
        noValidate={steps.needsReview}
        onSubmit={submit}
        onInput={() => setQueued(false)}
        onKeyDown={(event) => (event.key === 'Enter' && (event.ctrlKey || event.metaKey) ? submit(event) : undefined)}
      >
        <ReviewBody {...props} onTrim={trim} groups={groups} source={children}>
          {fields}
          {locked ? null : <OverlapNotice edits={edits} named={delivery.named} />}
          {locked ? null : <StopsNotice edits={edits} />}
          {groups.map((group) => (
            <ReachNotice key={group.namespace} namespace={group.namespace} changes={group.edits} outcomes={resolution.outcomes} />
          ))}
          {delivery.effect}
        </ReviewBody>
        <DialogNotices>
          {props.notices}
          <OutageNotice namespaces={namespaces} />
          {obstacle === null ? null : <Notice variant="bad" live="polite" title={obstacle} />}
          {delivery.notices}
        </DialogNotices>
        {/* The message is outside the scrolling part, so that focusing it never hides the first changes. */}
        <div className="border-t px-4 py-3 group-data-[step=fields]/review:hidden">
          {emergency.control}
          {delivery.control}
          {isEmergency ? null : (
            <MessageField value={props.message} onChange={locked ? () => undefined : props.onMessage} field={message} />
          )}
        </div>
        <DialogFooter>
          <p className="mr-auto text-xs text-ink-soft group-data-[step=fields]/review:hidden empty:hidden max-lg:basis-full">
            {unconfirmed === -1 ? atomicity : `To confirm, type ${guarded[unconfirmed]} below the changes.`}
          </p>
          <ReviewButtons {...props} {...{ steps, isEmergency, ready, isSettled, batches }} submit={label} />
        </DialogFooter>
      </form>
    </Dialog>
  );
}

/** An early Enter takes effect once the instances are known, unless the review then says something new. */
function useQueuedSubmit(form: RefObject<HTMLFormElement | null>, isLoading: boolean, isUnchanged: boolean): (isQueued: boolean) => void {
  const isQueued = useRef(false);
  useEffect(() => {
    if (isLoading || !isQueued.current) return;
    isQueued.current = false;
    if (isUnchanged) form.current?.requestSubmit();
  }, [form, isLoading, isUnchanged]);
  return (next) => {
    isQueued.current = next;
  };
}

interface ReviewButtonsProps extends ReviewDialogProps {
  readonly steps: ReturnType<typeof useSteps>;
  readonly batches: number;
  readonly isSettled: boolean;
  readonly isEmergency: boolean;
}

function ReviewButtons({ steps, edits, saving, ready, isSettled, ...props }: ReviewButtonsProps): ReactElement {
  return (
    <>
      {saving && props.batches > 1 ? (
        <Button onClick={props.onStop}>Stop</Button>
      ) : steps.step === 'diff' && !props.locked ? (
        <Button className="mr-auto" onClick={() => steps.show('fields')}>
          Back
        </Button>
      ) : (
        <Button disabled={saving} onClick={props.onClose}>
          Cancel
        </Button>
      )}
      <Button
        type="submit"
        variant={
          props.isEmergency || (edits.length > 0 && props.resolution.edits.every((edit) => edit.after === null)) ? 'danger' : 'primary'
        }
        aria-disabled={steps.needsReview ? edits.length === 0 : !ready || !isSettled}
        // Enter causes a click without a count, and is not aimed at a label.
        onClick={(event) => (isSettled || steps.needsReview || event.detail === 0 ? undefined : event.preventDefault())}
        aria-keyshortcuts="Control+Enter"
      >
        {saving ? 'Saving' : steps.needsReview ? 'Review' : props.submit}
        <span aria-hidden className="contents">
          <Kbd>Ctrl ⏎</Kbd>
        </span>
      </Button>
    </>
  );
}

/** Where tall fields and their diff do not fit side by side, they are two steps. `step` is undefined if both are shown. */
function useSteps({ split, locked, edits, ready }: ReviewDialogProps, form: RefObject<HTMLElement | null>) {
  const [chosenStep, setChosenStep] = useState<'fields' | 'diff'>('fields');
  const step = useMinWidth('64rem') || split !== true ? undefined : locked ? 'diff' : chosenStep;
  const show = (next: typeof chosenStep): void => {
    setChosenStep(next);
    form.current?.focus();
  };
  // An empty service is ready without edits, and has nothing to review.
  return { step, show, needsReview: step === 'fields' && (edits.length > 0 || !ready) };
}

function atomicityText(edits: number, batches: number, namespaces: number, isDirect: boolean): string | null {
  if (edits < 2 || !isDirect) return null;
  if (batches > namespaces)
    return `Saved in ${formatNumber(batches)} batches, so not atomic: in between, programs get a mixture of old and new values.`;
  return batches > 1 ? 'Each environment is saved atomically, in this order.' : 'Saved together, or not at all.';
}

/** The scrolling part: the fields that produce the edits (`source`), the diff, and then everything else. */
function ReviewBody(props: ReviewDialogProps & { readonly groups: readonly EditBatch[]; readonly source: ReactNode }): ReactElement {
  const { groups, resolution, split, locked, onSkip, source, table, children } = props;
  const padded = new Set(props.edits.filter(({ after }) => after !== null && whiteSpaceHints(after).length > 0).map(editId));
  const renderTrim = (edit: Edit): ReactNode =>
    locked || !padded.has(editId(edit)) ? null : (
      <Button size="sm" className="-my-1" aria-label={`Trim ${edit.key}`} onClick={() => props.onTrim(edit)}>
        Trim
      </Button>
    );
  const hasNote = (edit: ShownEdit): boolean =>
    (edit.warning ?? edit.origin) !== undefined ||
    padded.has(editId(edit)) ||
    (edit.after?.restricted === true && edit.isRestricted === false);
  const listed = table === undefined ? groups : byNamespace(groups.flatMap(({ edits }) => edits.filter(hasNote)));
  const related = table === undefined ? undefined : props.edits;
  // A long diff must scroll by keyboard too.
  const scrollProps = (className: string) => ({ tabIndex: 0, className: cx(PANE, className) });
  return (
    <div {...(split ? { className: 'flex min-h-0 flex-1' } : scrollProps('gap-4'))}>
      {source === undefined ? null : (
        <div className={cx(split && PANE, table !== undefined && 'lg:max-w-sm', 'group-data-[step=diff]/review:hidden')}>
          <fieldset disabled={locked} className="flex min-w-0 flex-col gap-3">
            {source}
          </fieldset>
        </div>
      )}
      <div {...(split ? scrollProps('gap-3 group-data-[step=fields]/review:hidden') : { className: 'flex flex-col gap-3 empty:hidden' })}>
        {table ? (
          <fieldset disabled={locked} className="min-w-0">
            {table}
          </fieldset>
        ) : null}
        {resolution.isLoading && table === undefined ? (
          <SkeletonLines lines={3} />
        ) : (
          listed.map((group) => <EditList key={group.namespace} {...group} related={related} onSkip={onSkip} renderActions={renderTrim} />)
        )}
        <Effects resolution={resolution} />
        {split && groups.length === 0 && !table ? (
          <p className="grid flex-1 place-items-center rounded-md bg-sunken p-4 text-sm text-ink-soft">New and changed keys appear here.</p>
        ) : null}
        {children}
      </div>
    </div>
  );
}

/** Asks for the names of the namespaces in which the deletions have to be confirmed. */
function useConfirmation({ edits, deletes, resolution }: ReviewDialogProps): {
  readonly guarded: readonly string[];
  /** Index of the first name that is still to be typed, or -1. */
  readonly unconfirmed: number;
  readonly fields: ReactNode;
} {
  const policies = usePoliciesWithConsumers([...new Set([deletes ?? [], edits.map(({ namespace }) => namespace)].flat())]);
  const [typedNames, setTypedNames] = useState<ReadonlyMap<string, string>>(new Map());
  const deletions = edits.filter(({ after }) => after === null);
  const deleting = new Set([deletes ?? [], deletions.map(({ namespace }) => namespace)].flat());
  const deletionsIn = (namespace: string): typeof edits => deletions.filter((edit) => edit.namespace === namespace);
  const guarded = resolution.isLoading
    ? []
    : [...deleting].filter((namespace) => guardsDeletions({ ...resolution, policies }, namespace, deletionsIn(namespace)));
  const fields = guarded.map((namespace) => (
    <TypedName
      key={namespace}
      label={confirmDeletionLabel(namespace)}
      value={typedNames.get(namespace) ?? ''}
      onChange={(name) => setTypedNames(new Map(typedNames).set(namespace, name.trim()))}
    />
  ));
  return { guarded, unconfirmed: guarded.findIndex((namespace) => typedNames.get(namespace) !== namespace), fields };
}
