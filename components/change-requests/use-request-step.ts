'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import { refreshAfterWrite } from '../entries/review/submit.ts';
import { useOwnWrite } from '../entries/review/use-own-write.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { paths } from '../shell/paths.ts';
import type { ChangeRequests } from '../../lib/client/resources/change-requests.ts';
import type { Answer } from '../../lib/client/types.ts';
import type { ChangeRequest, RequestReceipt } from '../../lib/contract/schemas/change-requests.ts';

export type StepCall = (api: ChangeRequests) => Promise<Answer<RequestReceipt>>;

export interface RequestProps {
  readonly request: ChangeRequest;
  /** Iteration that the user has read. Every step names it, so that nobody approves or overwrites an unseen edit. */
  readonly iteration: number;
  /** Records that the user has read the current iteration. */
  readonly onRead: () => void;
}

export interface Stepping {
  readonly pending: boolean;
  readonly error: Error | null;
  readonly run: (call: StepCall, onDone?: () => void) => void;
}

/** Runs a step of a change request, and refreshes the page. A step that creates another request leads to it. */
export function useRequestStep({ request }: RequestProps): Stepping {
  const { reader } = useConsole();
  const wrote = useOwnWrite();
  const queries = useQueryClient();
  const router = useRouter();
  const { isPending, error, mutate } = useMutation({
    mutationFn: async (call: StepCall) => call(reader.client.changeRequests),
    onSuccess: ({ data, meta }) => {
      if (data.number !== request.number) router.push(paths.request(data));
      if (data.state === 'published' && request.state === 'open') wrote(meta, { namespace: data.namespace, revisions: null });
    },
    onSettled: () => refreshAfterWrite(queries, [request.namespace]),
  });
  return { pending: isPending, error, run: (call, onDone) => (isPending ? undefined : mutate(call, { onSuccess: () => onDone?.() })) };
}
