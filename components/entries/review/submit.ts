'use client';

import { type QueryClient, useQueryClient } from '@tanstack/react-query';
import type { EditBatch, SavedBatch } from '../../../lib/changes/edit.ts';
import type { ReviewChoices } from './review-dialog.tsx';
import { useNeedsApproval, useNeedsRollout, usePolicyOf } from '../../policies/environment.tsx';
import type { CoreClient } from '../../../lib/client/core-client.ts';
import type { Answer, WriteOptions } from '../../../lib/client/types.ts';
import type { Entry } from '../../../lib/contract/model.ts';
import { isRestrictedKey } from '../../../lib/contract/policy.ts';
import type { BatchAnswer, WriteAnswer } from '../../../lib/contract/schemas/entries.ts';
import { operationOf } from '../../../lib/changes/operation.ts';
import { type RequestProposal, openChangeRequest } from '../../../lib/changes/proposal.ts';
import { keys } from '../../shell/queries/keys.ts';
import { invalidateMatrices } from '../queries/matrix.ts';
import { type SavedRevision, entryOf } from '../queries/own-writes.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { showAcknowledged } from '../../shell/writes/show-acknowledged.ts';
import { useIdempotent } from '../../shell/writes/use-idempotent.ts';
import { useOwnWrite } from './use-own-write.ts';
import { toast } from '../../ui/toast.ts';

/** Time limit for one batch. It is longer than an election. */
const TIMEOUT_MS = 15_000;

export interface Submission extends EditBatch, ReviewChoices, Pick<RequestProposal, 'dependsOn' | 'part'> {
  readonly message: string;
  /** The timeline shows writes with the same id as one change. */
  readonly requestId?: string;
}

/**
 * Returns the function through which the console saves every reviewed change, or proposes it where approval is required. Repeating a
 * failed submission reuses its idempotency key, so it is applied at most once.
 */
export function useSubmit(): (submission: Submission) => Promise<SavedBatch> {
  const {
    api: { client },
    session,
  } = useConsole();
  const queries = useQueryClient();
  const [needsApproval, needsRollout] = [useNeedsApproval(), useNeedsRollout()];
  const policyOf = usePolicyOf();
  const recordWrite = useOwnWrite();
  const idempotent = useIdempotent();
  return async (submission) => {
    const { namespace, edits, message, draft, confirmed, part, requestId, proposed = [], dependsOn = [] } = submission;
    const rollout = submission.gradualIn?.includes(namespace) === false ? undefined : submission.rollout;
    const operations = edits.map(operationOf);
    const isProposed = needsApproval(namespace, edits) || proposed.includes(namespace) || dependsOn.length > 0;
    const input = [namespace, operations, message, isProposed, draft];
    const send = async <T>(call: (options: WriteOptions) => Promise<T>): Promise<T> =>
      idempotent(input, async (options) => call({ ...options, requestId, timeoutMs: TIMEOUT_MS }));
    if (isProposed || rollout !== undefined) {
      const canAutoPublish = !needsApproval(namespace, edits) && !needsRollout(namespace, edits);
      const publication = rollout !== undefined || canAutoPublish ? { whenApproved: true, rollout } : undefined;
      const confirm = confirmed.find((name) => name === namespace);
      const proposal = { namespace, operations, message, draft, publication, dependsOn, part };
      const { receipt, replayed, failure } = await send(async (options) => openChangeRequest(client, proposal, { ...options, confirm }));
      void showAcknowledged(queries, keys.requestsOfKind('list'));
      // The request stays open, because its page offers the rollout again.
      if (failure !== undefined)
        toast({
          title:
            rollout === undefined
              ? `${namespace} #${receipt.number} has to be published by hand`
              : `The rollout in ${namespace} has not started`,
          detail: failure.cause instanceof Error ? failure.cause.message : String(failure.cause),
        });
      return { namespace, edits, request: receipt, version: receipt.version, revision: 0, replayed };
    }
    const { data, meta } = await send(async (options) => write(client, submission, options));
    const revisions = revisionsOf(submission, data, session.actor.name).map((revision) =>
      isRestrictedKey(policyOf(namespace), revision.key) ? { ...revision, value: null, restricted: true } : revision,
    );
    // The page of a new entry shows it at once too.
    const [single] = 'key' in data ? revisions : [];
    if (single !== undefined)
      queries.setQueryData<Answer<Entry>>(keys.entry(namespace, single.key), (cached) => ({ data: entryOf(single, cached?.data), meta }));
    recordWrite(meta, { namespace, revisions });
    return {
      namespace,
      edits,
      version: data.version,
      revision: ('key' in data ? data : data.changes[0])?.revision ?? 0,
      replayed: meta.replayed,
    };
  };
}

/** Returns the revisions that a write has made. The response to a batch has neither their time nor their author. */
function revisionsOf({ namespace, edits, message }: Submission, data: WriteAnswer | BatchAnswer, user: string): readonly SavedRevision[] {
  const common =
    'key' in data
      ? { author: data.updatedBy, time: data.updatedAt, message: data.message }
      : { author: user, time: new Date().toISOString(), message };
  const changes = 'key' in data ? [data] : data.changes.filter(({ op }) => op !== 'describe');
  return edits.flatMap(({ key, before, after, description }) => {
    const revision = changes.find((change) => change.key === key)?.revision;
    if (revision === undefined) return [];
    const content = { value: after?.value ?? null, type: (after ?? before)?.type ?? 'text', deleted: after === null };
    return [{ ...common, ...content, namespace, key, revision, description, version: data.version }];
  });
}

async function write(
  { config }: CoreClient,
  { namespace, edits, message, confirmed }: Submission,
  options: WriteOptions,
): Promise<Answer<WriteAnswer | BatchAnswer>> {
  const reason = message === '' ? {} : { message };
  const operations = edits.map(operationOf);
  const [first] = operations;
  if (operations.length > 1 || first?.op !== 'put')
    return config.batch(
      namespace,
      { operations, ...reason },
      { ...options, confirm: confirmed.includes(namespace) ? namespace : undefined },
    );
  const { op: _op, key, ifMatch, ifNoneMatch, ...content } = first;
  const conditional = { ...options, ifMatch, ifNoneMatch };
  const revision = edits[0]?.restores;
  return revision === undefined
    ? config.put(namespace, key, { ...content, ...reason }, conditional)
    : config.restore(namespace, key, { revision, ...reason }, conditional);
}

/** Refetches everything that a write to these namespaces may have changed. */
export function refreshAfterWrite(queries: QueryClient, namespaces: readonly string[]): void {
  for (const namespace of new Set(namespaces)) {
    for (const keyOf of [keys.everyEntry, keys.everyHistory, keys.namespace, keys.deleted, keys.whole, keys.readers])
      void queries.invalidateQueries({ queryKey: keyOf(namespace) });
    // A list that is not on the screen is refetched too, because the user probably returns to it.
    void queries.invalidateQueries({ queryKey: keys.entries(namespace), refetchType: 'all' });
    invalidateMatrices(queries, namespace);
  }
  for (const queryKey of [keys.namespaces(), keys.inherited(), keys.timelines()]) void queries.invalidateQueries({ queryKey });
  void queries.invalidateQueries({ queryKey: keys.requests() });
}
