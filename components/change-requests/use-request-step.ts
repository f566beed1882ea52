'use client';

import { useIsMutating, useMutation, useQueryClient } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import { refreshAfterWrite } from '../entries/review/submit.ts';
import { useOwnWrite } from '../entries/review/use-own-write.ts';
import { toastEnded } from '../rollouts/ended-toast.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { paths } from '../shell/paths.ts';
import { afterSteps } from '../shell/writes/after-steps.ts';
import { showAcknowledged } from '../shell/writes/show-acknowledged.ts';
import type { ChangeRequests } from '../../lib/client/resources/change-requests.ts';
import type { Answer } from '../../lib/client/types.ts';
import type { ChangeRequest, RequestReceipt } from '../../lib/contract/schemas/change-requests.ts';
import { keys } from '../shell/queries/keys.ts';

/** Resolves to null if it has left the step to a dialog. */
export type StepCall = (requests: ChangeRequests) => Promise<Answer<RequestReceipt> | null>;

export interface RequestProps {
  readonly request: ChangeRequest;
  /** Iteration that the user has read. Every step names it, so that nobody approves or overwrites an unseen edit. */
  readonly iteration: number;
  /** Records that the user has read the current iteration. */
  readonly onRead: () => void;
}

/** Closing alone would roll back too, but the record would not name a rollback as the cause. */
export function rollbackAndClose({ request, iteration }: Pick<RequestProps, 'request' | 'iteration'>): StepCall {
  return async (requests) => {
    await requests.controlRollout(request, { id: request.rollout?.id ?? '', action: 'rollback' });
    return afterSteps('It is rolled back. Closing it:', requests.close(request, { iteration }));
  };
}

export interface StepState {
  readonly pending: boolean;
  readonly error: Error | null;
  readonly run: (call: StepCall, onDone?: () => void) => void;
  /** The same for a form, which handles the error. */
  readonly send: (call: StepCall) => Promise<void>;
}

/**
 * Runs a step of a change request. All steps on the page are pending until it shows the new state. A step that creates another request
 * leads to it.
 */
export function useRequestStep({ request }: RequestProps): StepState {
  const { api } = useConsole();
  const recordWrite = useOwnWrite();
  const queries = useQueryClient();
  const router = useRouter();
  const { namespace, number } = request;
  const mutationKey = ['request-step', namespace, number];
  const pending = useIsMutating({ mutationKey }) > 0;
  const { error, mutate, mutateAsync } = useMutation({
    mutationKey,
    mutationFn: async ({ call, onDone }: { readonly call: StepCall; readonly onDone: (() => void) | undefined }) => {
      const response = await call(api.client.changeRequests).finally(() => refreshAfterWrite(queries, [namespace]));
      if (response === null) return;
      const { data, meta } = response;
      onDone?.();
      toastEnded(data);
      if (data.number !== number) router.push(paths.request(data));
      if (data.state === 'published' && request.state === 'open') recordWrite(meta, { namespace, revisions: null });
      // Previews ask every node, so the actions do not wait for them.
      const refreshes = ['one', 'rollout', 'list', 'revert', 'stops'].map(async (kind) =>
        showAcknowledged(queries, keys.requestsOfKind(kind)),
      );
      await Promise.all(refreshes);
    },
  });
  return {
    pending,
    error,
    run: (call, onDone) => (pending ? undefined : mutate({ call, onDone })),
    send: async (call) => mutateAsync({ call, onDone: undefined }),
  };
}
