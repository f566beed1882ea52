'use client';

import { type ReactElement, type ReactNode, type RefObject, type SyntheticEvent, useEffect, useMemo, useRef, useState } from 'react';
import type { RolloutPlan } from '../../../lib/contract/schemas/rollouts.ts';
import { formatNumber } from '../../ui/format.ts';
import { MessageField } from '../../ui/message-field.tsx';
import { Button } from '../../ui/button.tsx';
import { cx } from '../../ui/cx.ts';
import { Dialog, DialogFooter, DialogNotices } from '../../ui/dialog.tsx';
import { CheckField } from '../../ui/form-fields.tsx';
import { Kbd } from '../../ui/kbd.tsx';
import { Notice } from '../../ui/notice.tsx';
import { TypedName } from '../../ui/typed-name.tsx';
import { EditList, Effects, confirmDeletionLabel } from './edit-list.tsx';
import { type Edit, type EditBatch, changesNothing, editId } from '../../../lib/changes/edit.ts';
import type { ReviewChoices } from '../../../lib/changes/delivery.ts';
import { countBatches } from '../../../lib/changes/edit-batches.ts';
import type { RolloutPreviews } from '../../rollouts/rollout-notice.tsx';
import { useKeyPreviews } from '../../rollouts/use-key-previews.ts';
import { OtherRollouts, OverlapNotice } from './other-requests.tsx';
import { OutageNotice } from '../../shell/writes/outage-notice.tsx';
import { ReachNotice } from '../../inheritance/reach.tsx';
import { type Resolution, guardsDeletions } from '../../inheritance/use-resolution.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import { SkeletonLines } from '../../ui/skeleton.tsx';
import { readinessOf } from './readiness.ts';
import { type SaveOrder, useSaveOrder } from './use-save-order.ts';
import { useCapabilities } from './use-capabilities.ts';
import { useMinWidth } from '../../ui/use-min-width.ts';
import { useSettled } from '../../ui/use-settled.ts';
import { whiteSpaceHints } from '../../../lib/values/masked-hints.ts';
import { useRolloutChoice } from './use-rollout-choice.tsx';
import { usePoliciesWithConsumers } from '../../policies/environment.tsx';

const NAMED_MAX = 5;
const PANE = 'scroll-thin relative flex min-h-0 flex-1 flex-col overflow-auto p-4 -outline-offset-2 *:shrink-0';

export interface ReviewDialogProps {
  readonly title: string;
  readonly lead?: string | undefined;
  /** Edits that are not saved yet. */
  readonly edits: readonly Edit[];
  /** The same edits with the inherited values that they replace or uncover. */
  readonly resolution: Resolution;
  /** Fields that produce the edits, such as the source of an import. The one with `data-autofocus` gets the focus. */
  readonly children?: ReactNode;
  /** Whether the fields are tall, so that the diff is beside them, or a second step on a narrow screen. */
  readonly split?: boolean | undefined;
  /** Fields above the diff, which stay in view beside tall ones. */
  readonly aboveDiff?: ReactNode;
  readonly notices: ReactNode;
  readonly rollouts: RolloutPreviews;
  readonly message: string;
  readonly submit: string;
  readonly ready: boolean;
  /** Whether a read may still change `ready`. An early Enter waits for it. */
  readonly isChecking?: boolean | undefined;
  readonly saving: boolean;
  /** Whether the change can no longer be altered, because some of it may be saved. */
  readonly locked: boolean;
  /** Namespace that the change deletes as a whole. */
  readonly deletes?: string | undefined;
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
  const { groups, namespaces: proposed, requiredIn, waiting, obstacle } = order;
  const capabilities = useCapabilities();
  const batches = useMemo(() => countBatches(edits, capabilities), [edits, capabilities]);
  const { guarded, unconfirmed, fields } = useConfirmation(props);
  const [draft, setDraft] = useState(false);
  const [sentPlan, setSentPlan] = useState<RolloutPlan>();
  const mayDraft = waiting.size === 0;
  const isDraft = draft && mayDraft && proposed.length > 0;
  const namespaces = [...new Set(edits.map(({ namespace }) => namespace))];
  const fits = batches === namespaces.length && resolution.order.after.size === 0 && props.deletes === undefined && !isDraft;
  const rollouts = useKeyPreviews(props.rollouts, groups);
  const { plan, gradualIn, isLoading, skipsRollout, control, effect } = useRolloutChoice(rollouts, {
    namespaces,
    fits,
    isSame: edits.length > 0 && resolution.edits.every(changesNothing),
    proposed,
    requiredIn,
    sent: locked ? { plan: sentPlan } : null,
  });
  const rolledOut = rolledOutIn(requiredIn, plan, gradualIn);
  const label = submitLabel(rolledOut.length === 0 ? props.submit : 'Roll out gradually', proposed.length, groups.length);
  const reads = { isChecking: props.isChecking === true, isResolving: resolution.isLoading, isLoadingInstances: isLoading === true };
  const input = { areFieldsReady: props.ready, isConfirmed: unconfirmed === -1, isPlanValid: plan !== null };
  const { onEnter, isWaiting } = readinessOf({ ...reads, ...input, hasObstacle: obstacle !== null, isSaving: saving });
  const ready = onEnter === 'save';
  // The label's count follows the user's typing, and changes no meaning.
  const isSettled = useSettled(submitLabel(rolledOut.length === 0 ? 'Save' : 'Roll out', proposed.length, groups.length));
  const steps = useSteps(props, form);
  const setQueued = useQueuedSubmit(form, isWaiting, rolledOut.length === 0 && skipsRollout !== true);
  const trim = (edit: Edit): void => {
    props.onTrim(edit);
    message.current?.focus();
  };
  const submit = (event: SyntheticEvent): void => {
    event.preventDefault();
    if (steps.needsReview) return edits.length === 0 ? undefined : steps.show('diff');
    setQueued(onEnter === 'queue');
    if (!ready) return form.current?.querySelectorAll<HTMLElement>('[data-confirms]')[unconfirmed]?.focus();
    setSentPlan(plan ?? undefined);
    props.onSubmit({ confirmed: guarded, proposed, draft: isDraft, rollout: plan ?? undefined, gradualIn });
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
        onKeyDown={(event) => (event.key === 'Enter' && (event.ctrlKey || event.metaKey) && !event.repeat ? submit(event) : undefined)}
      >
        <ReviewBody {...props} onTrim={trim} groups={groups} source={children}>
          {fields}
          {locked ? null : <OverlapNotice edits={edits} />}
          {groups.map((group) => (
            <ReachNotice key={group.namespace} namespace={group.namespace} changes={group.edits} outcomes={resolution.outcomes} />
          ))}
          <ProposalNote {...order} draft={mayDraft ? draft : null} onDraft={locked ? () => undefined : setDraft} />
          {effect}
        </ReviewBody>
        <DialogNotices>
          {props.notices}
          <OutageNotice namespaces={namespaces} />
          {obstacle === null ? null : <Notice variant="bad" live="polite" title={obstacle} />}
          <OtherRollouts previews={rollouts} order={order} rolledOut={rolledOut} startsNone={locked || isDraft} />
        </DialogNotices>
        {/* The message is outside the scrolling part, so that focusing it never hides the first changes. */}
        <div className="border-t px-4 py-3 group-data-[step=fields]/review:hidden">
          {control}
          <MessageField value={props.message} onChange={locked ? () => undefined : props.onMessage} field={message} />
        </div>
        <DialogFooter>
          <p className="mr-auto text-xs text-ink-soft group-data-[step=fields]/review:hidden empty:hidden max-lg:basis-full">
            {unconfirmed === -1
              ? atomicityText(edits.length, batches, groups.length, label === props.submit || batches > groups.length)
              : `To confirm, type ${guarded[unconfirmed]} below the changes.`}
          </p>
          <ReviewButtons {...props} steps={steps} submit={label} ready={ready} isSettled={isSettled} batches={batches} />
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
        variant={edits.length > 0 && props.resolution.edits.every((edit) => edit.after === null) ? 'danger' : 'primary'}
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

interface ProposalNoteProps extends Pick<SaveOrder, 'namespaces' | 'waiting'> {
  /**
   * null if the request cannot be a draft. A draft stores no rollout plan, and opening it starts a new iteration, which is not the one that
   * dependent requests wait for.
   */
  readonly draft: boolean | null;
  readonly onDraft: (draft: boolean) => void;
}

function ProposalNote({ namespaces, waiting, draft, onDraft }: ProposalNoteProps): ReactElement | null {
  if (namespaces.length === 0) return null;
  const [first, later] = [new Set([...waiting.values()].flat()), waiting.keys()].map((some) => joinTruncated([...some], NAMED_MAX));
  return (
    <div className="flex flex-col gap-1 text-sm break-words text-ink-soft">
      {waiting.size > 0
        ? `This becomes ${namespaces.length} change requests, titled with your message. The changes to ${later} wait for those to ${first}.`
        : `Changes to ${namespaces.join(', ')} need approval. Your message is the title of the request.`}
      {draft === null ? null : (
        <CheckField checked={draft} onChange={onDraft}>
          Keep it as a draft that only I can see
        </CheckField>
      )}
    </div>
  );
}

function rolledOutIn(
  requiredIn: readonly string[],
  plan: RolloutPlan | null | undefined,
  gradualIn: readonly string[] = [],
): readonly string[] {
  return plan === undefined ? requiredIn : [...requiredIn, ...gradualIn];
}

function submitLabel(direct: string, proposed: number, namespaces: number): string {
  return proposed === 0 ? direct : proposed === namespaces ? 'Propose' : 'Save and propose';
}

function atomicityText(edits: number, batches: number, namespaces: number, isDirect: boolean): string | null {
  if (edits < 2 || !isDirect) return null;
  if (batches > namespaces)
    return `Saved in ${formatNumber(batches)} batches, so not atomic: in between, programs get a mixture of old and new values.`;
  return batches > 1 ? 'Each environment is saved atomically, in this order.' : 'Saved together, or not at all.';
}

/** The scrolling part: the fields that produce the edits (`source`), the diff, and then everything else. */
function ReviewBody(props: ReviewDialogProps & { readonly groups: readonly EditBatch[]; readonly source: ReactNode }): ReactElement {
  const { groups, resolution, split, locked, onSkip, source, children } = props;
  const padded = new Set(props.edits.filter(({ after }) => after !== null && whiteSpaceHints(after).length > 0).map(editId));
  const renderTrim = (edit: Edit): ReactNode =>
    locked || !padded.has(editId(edit)) ? null : (
      <Button size="sm" className="-my-1" aria-label={`Trim ${edit.key}`} onClick={() => props.onTrim(edit)}>
        Trim
      </Button>
    );
  // A long diff must scroll by keyboard too.
  const scrollProps = (className: string) => ({ tabIndex: 0, className: cx(PANE, className) });
  return (
    <div {...(split ? { className: 'flex min-h-0 flex-1' } : scrollProps('gap-4'))}>
      {source === undefined ? null : (
        <div className={cx(split && PANE, 'group-data-[step=diff]/review:hidden')}>
          <fieldset disabled={locked} className="flex min-w-0 flex-col gap-3">
            {source}
          </fieldset>
        </div>
      )}
      <div {...(split ? scrollProps('gap-3 group-data-[step=fields]/review:hidden') : { className: 'flex flex-col gap-3 empty:hidden' })}>
        {props.aboveDiff ? (
          <fieldset disabled={locked} className="min-w-0">
            {props.aboveDiff}
          </fieldset>
        ) : null}
        {resolution.isLoading ? (
          <SkeletonLines lines={3} />
        ) : (
          groups.map((group) => <EditList key={group.namespace} {...group} onSkip={onSkip} renderActions={renderTrim} />)
        )}
        <Effects resolution={resolution} />
        {split && groups.length === 0 ? (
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
