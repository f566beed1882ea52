'use client';

import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { type ReactElement, type RefObject, useState } from 'react';
import type { Mark } from './marks.ts';
import { PlanView } from './plan-view.tsx';
import { ErrorNotice, FormDialog, type FormDialogProps, type FormError } from '../shell/writes/form-dialog.tsx';
import { Notice } from '../ui/notice.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import { toast } from '../ui/toast.ts';
import { TypedName } from '../ui/typed-name.tsx';
import { ConfmanError, isConfmanError } from '../../lib/client/errors.ts';
import type { ShardOptions, ShardOutcome } from '../../lib/client/resources/shards.ts';
import { type ConfmanClient, fullClient } from '../../lib/client/create-client.ts';
import type { Answer } from '../../lib/client/types.ts';
import { UNKNOWN_OUTCOME } from '../../lib/contract/problem-types.ts';
import { keys } from '../shell/queries/keys.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { errorSentence } from '../shell/field-errors.ts';
import { conditionOf } from '../shell/writes/form-draft.ts';
import { showAcknowledged } from '../shell/writes/show-acknowledged.ts';
import { useIdempotent } from '../shell/writes/use-idempotent.ts';
import { outcomeOf } from '../entries/review/save-outcome.ts';
import { FOR_INPUT } from '../shell/queries/depends-on.ts';

/** Time limit for a change. It is longer than an election. */
const CHANGE_TIMEOUT_MS = 20_000;

const OVERTAKEN = 'The groups or routes have changed meanwhile. Check the new plan.';

/** A change of the registry. The same request is used for the plan and for the change itself. */
export interface ShardRequest {
  /** Id that is equal for equal requests, because a plan is valid only for its own request. */
  readonly id: string;
  readonly send: (shards: ConfmanClient['shards'], options: ShardOptions) => Promise<Answer<ShardOutcome>>;
}

export interface ChangeDialogProps extends Pick<FormDialogProps, 'title' | 'children' | 'submit' | 'submitting' | 'danger' | 'onClose'> {
  /** Request for the change; null if the fields are invalid. `onInvalid` then explains the problem. */
  readonly request: ShardRequest | null;
  /** Called when the user requests a plan while the fields are invalid; null if there are no fields, so that the plan is made at once. */
  readonly onInvalid: (() => void) | null;
  /** Whether there is no plan, because the change moves nothing. */
  readonly plain?: boolean | undefined;
  /** Text for a plan without moves, if it means that nothing would change. */
  readonly idle?: string | undefined;
  readonly done: string;
  /** Name that has to be typed as a confirmation. */
  readonly confirm?: { readonly label: string; readonly name: string } | undefined;
  /** Epoch of the registry that the page knows. If it increases, the plan is made again. */
  readonly epoch: number;
  readonly marks: ReadonlyMap<string, Mark>;
  readonly initialFocus?: RefObject<HTMLElement | null> | undefined;
}

/** Dialog for a change of where namespaces are stored. It first shows what would move, and then makes the change. */
export function ChangeDialog(props: ChangeDialogProps): ReactElement {
  const { title, children, request, onInvalid, plain = false, idle, done, danger = false, confirm, marks, onClose } = props;
  const [typedName, setTypedName] = useState('');
  const plan = usePlan(props);
  const change = useChange(request, done, onClose, plan.show);
  const isOvertaken = useOvertaken(request, plan);
  const isUnchanged = plan.error instanceof ConfmanError && plan.error.code === 'nothing-to-change';
  const isNoOp = idle !== undefined && (isUnchanged || plan.data?.moves.length === 0);
  const isReady = request !== null && (plain || (plan.data !== null && !isNoOp));
  const canSubmit = isReady && (confirm === undefined || typedName.trim() === confirm.name);
  const needsPlan = !isReady && !isNoOp && (onInvalid !== null || plan.error !== null);

  const submit = (): void => {
    if (isReady) change.mutate(plan.data?.epoch);
    else {
      change.reset();
      plan.show();
    }
  };

  return (
    <FormDialog
      title={title}
      initialFocus={props.initialFocus ?? 'cancel'}
      submit={needsPlan ? (plan.error === null ? 'Show the plan' : 'Try again') : props.submit}
      cancel={props.submit.startsWith('Cancel') ? 'Close' : undefined}
      submitting={props.submitting}
      danger={danger && !needsPlan}
      disabled={!canSubmit && !needsPlan}
      pending={change.isPending}
      error={changeErrorOf(change.error)}
      notices={isOvertaken ? <Notice variant="warn" live="assertive" title={OVERTAKEN} /> : null}
      onSubmit={submit}
      onClose={onClose}
    >
      {children}
      <div aria-live="polite" className="empty:hidden">
        {isNoOp ? <Notice variant="info" title={idle} /> : <PlanPart plan={plan} marks={marks} />}
      </div>
      {confirm === undefined || !isReady ? null : <TypedName label={confirm.label} value={typedName} onChange={setTypedName} />}
    </FormDialog>
  );
}

interface PlanState {
  /** The plan; null if it was not requested, is still loading, or cannot be made. */
  readonly data: Extract<ShardOutcome, { readonly plan: true }> | null;
  readonly loading: boolean;
  readonly error: Error | null;
  readonly show: () => void;
}

/** Returns the plan of the current request. */
function usePlan({ request, onInvalid, plain = false, epoch }: ChangeDialogProps): PlanState {
  const { api } = useConsole();
  const [requestedId, setRequestedId] = useState<string | null>(onInvalid === null && !plain ? (request?.id ?? null) : null);
  const isRequested = request !== null && requestedId === request.id;
  const { data, error, isFetching, refetch } = useQuery({
    queryKey: keys.shardPlan(request?.id ?? '', epoch),
    meta: FOR_INPUT,
    queryFn: async ({ signal }) => {
      if (request === null) return null;
      return (
        await request.send(fullClient(api.client).shards, { dryRun: true, idempotencyKey: null, timeoutMs: CHANGE_TIMEOUT_MS, signal })
      ).data;
    },
    enabled: isRequested,
    staleTime: 0,
    gcTime: 0,
    retry: false,
    refetchOnWindowFocus: false,
  });
  return {
    data: isRequested && !isFetching && data?.plan === true ? data : null,
    loading: isRequested && isFetching,
    error: isRequested && !isFetching ? error : null,
    show: () => {
      if (request === null) onInvalid?.();
      else if (isRequested) void refetch();
      else setRequestedId(request.id);
    },
  };
}

/** Whether the registry has changed since the first plan of a request. */
function useOvertaken(request: ShardRequest | null, { data }: PlanState): boolean {
  const [first, setFirst] = useState<{ readonly id: string; readonly epoch: number } | null>(null);
  if (request === null || data === null) return false;
  if (first?.id !== request.id) setFirst({ id: request.id, epoch: data.epoch });
  return first?.id === request.id && first.epoch !== data.epoch;
}

function PlanPart({ plan, marks }: { readonly plan: PlanState; readonly marks: ReadonlyMap<string, Mark> }): ReactElement | null {
  if (plan.data !== null) return <PlanView plan={plan.data} marks={marks} />;
  if (plan.error !== null) return <ErrorNotice error={formErrorOf(plan.error, true)} />;
  if (!plan.loading) return null;
  return (
    <output aria-label="Calculating what would move" className="block">
      <SkeletonLines lines={3} />
    </output>
  );
}

/**
 * Makes the change on condition of its plan's epoch. A repeated request keeps its idempotency key, so it never makes the change twice, even
 * if a response was lost.
 */
function useChange(request: ShardRequest | null, done: string, onDone: () => void, onConflict: () => void) {
  const { api } = useConsole();
  const queries = useQueryClient();
  const idempotent = useIdempotent();
  return useMutation({
    mutationFn: async (epoch: number | undefined) => {
      if (request === null) throw new TypeError('there is nothing to ask for');
      const condition = epoch === undefined ? {} : conditionOf(epoch);
      return idempotent(request.id, async (options) =>
        request.send(fullClient(api.client).shards, { ...options, ...condition, timeoutMs: CHANGE_TIMEOUT_MS }),
      );
    },
    onError: (error) => (isConfmanError(error, 'version-conflict') ? onConflict() : undefined),
    onSuccess: () => {
      for (const queryKey of [keys.registry(), keys.placements()]) void showAcknowledged(queries, queryKey);
      toast({ title: done, variant: 'ok' });
      onDone();
    },
  });
}

/** A conflict is no error: it leads to a new plan. */
function changeErrorOf(error: Error | null): FormError | null {
  return error === null || isConfmanError(error, 'version-conflict') ? null : formErrorOf(error, false);
}

function formErrorOf(error: Error, isPlanning: boolean): FormError {
  if (!isPlanning && outcomeOf(error).kind === 'unknown')
    return {
      variant: 'warn',
      title: 'No response in time',
      body: `The change ${UNKNOWN_OUTCOME}. It is safe to try again: it is never made twice.`,
    };
  const problem = error instanceof ConfmanError ? error.problem : null;
  return {
    title: problem?.title ?? (isPlanning ? 'The plan could not be made' : 'Nothing was changed'),
    body: errorSentence(error),
  };
}
