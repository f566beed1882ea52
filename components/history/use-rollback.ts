import { useMutation, useQueryClient } from '@tanstack/react-query';
import { use } from 'react';
import { readUndoPlan, undoesMoreThan } from '../../lib/changes/undo.ts';
import type { UndoTarget } from '../../lib/contract/schemas/undo.ts';
import type { RolloutPart } from '../../lib/contract/timeline.ts';
import { STOP_EFFECT, applyAdvice } from '../change-requests/apply-advice.ts';
import { openReview } from '../entries/review/proposal.ts';
import { refreshAfterWrite } from '../entries/review/submit.ts';
import { nextText } from '../rollouts/queues.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { useRoleCheck } from '../shell/permissions.ts';
import { LATEST } from '../shell/queries/console-api.ts';
import { toast } from '../ui/toast.ts';
import { RollbackGuardContext } from './rollback-guard.ts';

interface Rollback {
  readonly label: string;
  readonly isDisabled: boolean;
  readonly run: () => void;
}

const isWaiting = ({ rollout }: RolloutPart): boolean => rollout.state === 'waiting';

/**
 * Ends the rollouts that the user may control; null if there are none. A failure of one does not stop the others. Waiting ones are
 * cancelled first, because a rollback would start them.
 *
 * @param change if it has published entries or other open requests, their revert is offered afterwards
 * @param isSelected whether the address names the change, so that no other can take its place
 */
export function useRollback(parts: readonly RolloutPart[], change?: UndoTarget, isSelected = false): Rollback | null {
  const { api } = useConsole();
  const queries = useQueryClient();
  const may = useRoleCheck();
  const { hasEnded, isSettled, onEnd, open } = use(RollbackGuardContext);
  const allowed = parts.filter(({ namespace }) => may('editor', namespace));
  const end = async (part: RolloutPart): Promise<void> => {
    const {
      namespace,
      request: { number },
      rollout,
    } = part;
    const { changeRequests } = api.client;
    const done = isWaiting(part) ? 'cancelled and closed' : 'rolled back';
    try {
      await (isWaiting(part)
        ? changeRequests.close({ namespace, number }, { iteration: rollout.iteration ?? undefined })
        : changeRequests.controlRollout({ namespace, number }, { id: rollout.id ?? '', action: 'rollback' }));
      // The request is closed, so a failure of this read must not be reported as that of the step.
      const closed = isWaiting(part) ? await changeRequests.get({ namespace, number }, { restricted: 'omit' }).catch(() => null) : null;
      // Cancelling an undo records no stop.
      const isStopped = !isWaiting(part) || (closed !== null && closed.data.isUndo !== true);
      const others = open.filter(
        (one) => !allowed.some((ended) => ended.namespace === one.namespace && ended.request.number === one.number),
      );
      const next = isWaiting(part) ? undefined : nextText(others, { namespace, number });
      const detail = [isStopped ? STOP_EFFECT : [], (closed && applyAdvice(closed.data, isStopped)) ?? [], next ?? []].flat().join(' ');
      toast({ title: `${namespace} #${number} was ${done}`, detail: detail || undefined });
    } catch (error) {
      toast({ variant: 'bad', title: `${namespace} #${number} could not be ${done}`, detail: (error as Error).message });
    }
    refreshAfterWrite(queries, [namespace]);
  };
  const offerRest = async (undo: UndoTarget): Promise<void> => {
    const { fullClient } = await import('../../lib/client/create-client.ts');
    const plan = await readUndoPlan(fullClient(api.client), undo, LATEST);
    const handled = allowed.map(({ namespace, request: { number } }) => ({ namespace, number }));
    if (undoesMoreThan(plan, handled)) openReview({ undo, edits: [], title: 'Revert the rest of the change' });
  };
  const { isPending, mutate } = useMutation({
    mutationFn: async () => {
      await Promise.all(allowed.filter(isWaiting).map(end));
      await Promise.all(allowed.filter((part) => !isWaiting(part)).map(end));
      if (change !== undefined) await offerRest(change);
    },
    onError: (error) => toast({ variant: 'bad', title: 'The rest of the change could not be checked', detail: error.message }),
  });
  const label = allowed.every(isWaiting) ? 'Cancel rollout' : 'Roll back';
  if (allowed.length === 0 || (hasEnded && !isSelected && !isPending)) return null;
  const isDisabled = isPending || !isSettled;
  const run = (): void => {
    if (isDisabled) return;
    mutate();
    onEnd(allowed);
  };
  return { label, isDisabled, run };
}
