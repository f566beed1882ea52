/** Only its author sees a draft and can close it, so a purge does that for an administrator. */
import type { RequestHead } from '../../state/types.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import type { Call, WriteCall } from '../../services/call.ts';
import { stepBody, submit } from '../change-requests/submit.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';

export async function draftsAmong({ reads }: Services, call: Call, namespace: string, numbers: readonly number[]): Promise<RequestHead[]> {
  const drafts: RequestHead[] = [];
  for (const number of numbers) {
    const { data } = await reads.scan(namespace, { type: 'changeRequest', namespace, number, detail: 'head' }, linearizable(call));
    if (data?.state === 'draft') drafts.push(data);
  }
  return drafts;
}

/** Closes drafts, except those that their authors have changed since they were read. */
export async function closeDrafts(services: Services, call: WriteCall, drafts: readonly RequestHead[], key: string): Promise<void> {
  // The caller's idempotency key belongs to the purge itself.
  const each = { ...call, write: { ...call.write, idempotencyKey: null } };
  for (const draft of drafts) {
    const body = stepBody(draft, draft.iteration, { kind: 'close', text: `Discarded to purge the values of ${key}` });
    await submit(services, each, { ...body, after: draft.stepCount }, 'admin').catch((error: unknown) => {
      if (!(error instanceof ServiceError) || !['request-state', 'iteration-changed'].includes(error.code)) throw error;
    });
  }
}
