'use client';

import { type QueryClient, useQueryClient } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import { useRef, useState } from 'react';
import { type ReviewChoices, namespaceChangeOf } from '../../../lib/changes/delivery.ts';
import { type Edit, type EditBatch, type SavedBatch, editId } from '../../../lib/changes/edit.ts';
import { byNamespace } from '../../../lib/changes/edit-batches.ts';
import { ChangeExecutor, type DoneStep } from '../../../lib/changes/executor.ts';
import type { Step } from '../../../lib/changes/steps.ts';
import type { WriteOrder } from '../../../lib/changes/write-order.ts';
import { usePolicies } from '../../policies/environment.tsx';
import type { CoreClient } from '../../../lib/client/core-client.ts';
import type { Answer } from '../../../lib/client/types.ts';
import type { Entry } from '../../../lib/contract/model.ts';
import type { PolicyOf } from '../../../lib/contract/policy.ts';
import type { BatchAnswer, WriteAnswer } from '../../../lib/contract/schemas/entries.ts';
import { keys } from '../../shell/queries/keys.ts';
import { invalidateMatrices } from '../queries/matrix.ts';
import { type SavedRevision, entryOf } from '../queries/own-writes.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { showAcknowledged } from '../../shell/writes/show-acknowledged.ts';
import {
  type KeyMark,
  createRestrictionGuard,
  isRestrictedEntry,
  lacksPrecondition,
  markKeys,
  requireNewKeys,
  withRestrictions,
} from './restrictions.ts';
import { useCapabilities } from './use-capabilities.ts';
import { useOwnWrite } from './use-own-write.ts';
import { isConfmanError } from '../../../lib/client/errors.ts';
import { toastEnded } from '../../rollouts/ended-toast.ts';
import { rivalsOf } from '../../rollouts/rivals.ts';
import { paths } from '../../shell/paths.ts';
import { useOpenRequests } from '../../shell/queries/use-open-requests.ts';
import { toast } from '../../ui/toast.ts';
import { POLICIES_FAILED } from '../../policies/policies-notice.tsx';

/** Time limit for one batch. It is longer than an election. */
const TIMEOUT_MS = 15_000;

export interface SaveChoices extends ReviewChoices {
  /** New keys that are restricted before their values are written. */
  readonly marks?: readonly KeyMark[] | undefined;
}

interface Submission extends SaveChoices {
  readonly edits: readonly Edit[];
  readonly message: string;
  readonly after?: WriteOrder['after'];
  /** Namespace that is saved after all others. */
  readonly last?: string | undefined;
  /** Called before each batch. `false` stops the save. */
  readonly beforeBatch?: (batch: EditBatch) => boolean;
  readonly onSaved: (batch: SavedBatch) => void;
}

/**
 * Returns the function through which the console hands every reviewed change to the executor. It resolves to false if it was stopped.
 * After a failure or a stop, the next call continues the same change.
 *
 * @param targets the namespaces of the edits
 */
export function useSubmit(client: CoreClient, targets: readonly string[]): (submission: Submission) => Promise<boolean> {
  const [policies, capabilities, showStep] = [usePolicies(targets), useCapabilities(), useShowStep()];
  const unfinished = useRef<ChangeExecutor | null>(null);
  const [ifRestricted] = useState(createRestrictionGuard);
  const api = { ...useConsole().api, client };
  const queries = useQueryClient();
  const policyOf: PolicyOf = (path) => policies.get(path);
  return async ({ edits: reviewed, marks = [], message, after, last, beforeBatch, onSaved, ...choices }) => {
    if (!policies.isLoaded && unfinished.current === null) throw new Error(POLICIES_FAILED);
    // An earlier attempt may have marked some.
    const unmarked = marks.filter((mark) => !isRestrictedEntry(mark, policyOf));
    if (unmarked.length > 0) {
      await requireNewKeys(api, unmarked);
      await markKeys(api, unmarked);
      await showAcknowledged(queries, keys.policies());
    }
    const edits = withRestrictions(reviewed, marks, policyOf);
    const unguarded = new Set(edits.filter(lacksPrecondition));
    const sent = edits.map((edit) => (unguarded.has(edit) ? { ...edit, ifRestricted: undefined } : edit));
    const editsById = new Map(edits.map((edit) => [editId(edit), edit]));
    const batchOf = ({ namespace, operations }: Step): EditBatch => ({
      namespace,
      edits: operations.flatMap(({ key }) => editsById.get(editId({ namespace, key })) ?? []),
    });
    const namespaces = byNamespace(sent, last).map((group) => namespaceChangeOf(group, choices, policyOf));
    const executor = unfinished.current ?? new ChangeExecutor(client, 'console', async () => capabilities);
    unfinished.current = executor;
    const { isComplete } = await ifRestricted(api, [...unguarded], async () =>
      executor.run(
        { namespaces, after, message: message || undefined },
        {
          write: { timeoutMs: TIMEOUT_MS },
          beforeStep: (step) => beforeBatch?.(batchOf(step)) ?? true,
          afterStep: (step) => onSaved(showStep(step, batchOf(step), message)),
        },
      ),
    );
    if (isComplete) unfinished.current = null;
    return isComplete;
  };
}

/** Returns the function that shows an acknowledged step on all pages. */
function useShowStep(): (step: DoneStep, batch: EditBatch, message: string) => SavedBatch {
  const { session } = useConsole();
  const queries = useQueryClient();
  const recordWrite = useOwnWrite();
  const openRequests = useOpenRequests();
  const router = useRouter();
  return (step, batch, message) => {
    const { namespace, edits } = batch;
    if (step.request !== undefined) {
      const { receipt, replayed, failure, meta } = step.request;
      const isPublished = receipt.state === 'published';
      if (isPublished && meta !== undefined) recordWrite(meta, { namespace, revisions: null });
      void showAcknowledged(queries, keys.requestsOfKind('list'));
      toastEnded(receipt);
      const [first] = isConfmanError(failure?.cause, 'key-queued') ? rivalsOf(openRequests, [batch]) : [];
      // The request stays open, because its page offers the rollout again.
      if (failure !== undefined)
        toast({
          title: failureTitle(step, receipt.number, failure.cause),
          detail: failure.cause instanceof Error ? failure.cause.message : String(failure.cause),
          variant: 'bad',
          action: first && { label: `Open #${first.number}`, run: () => router.push(paths.request(first)) },
        });
      const isEmergency = isPublished && step.proposal?.publication?.emergency !== undefined;
      const skippedRollout = isPublished && step.proposal?.publication?.rollout !== undefined;
      return { namespace, edits, request: receipt, isEmergency, skippedRollout, version: receipt.version, revision: 0, replayed };
    }
    const { data, meta } = step.response;
    const restricted = new Set(edits.flatMap((edit) => (edit.ifRestricted === true ? edit.key : [])));
    const revisions = revisionsOf(batch, message, data, session.actor.name).map((revision) =>
      restricted.has(revision.key) ? { ...revision, value: null, restricted: true } : revision,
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

function failureTitle({ namespace, proposal }: Step, number: number, cause: unknown): string {
  const { emergency, rollout } = proposal?.publication ?? {};
  if (emergency === undefined)
    return rollout === undefined ? `${namespace} #${number} has to be published by hand` : `The rollout in ${namespace} has not started`;
  return isConfmanError(cause) && cause.outcomeUnknown
    ? `Check whether ${namespace} #${number} was published`
    : `${namespace} #${number} was not published`;
}

/** Returns the revisions that a write has made. The response to a batch has neither their time nor their author. */
function revisionsOf(
  { namespace, edits }: EditBatch,
  message: string,
  data: WriteAnswer | BatchAnswer,
  user: string,
): readonly SavedRevision[] {
  const common =
    'key' in data
      ? { author: data.updatedBy, time: data.updatedAt, message: data.message }
      : { author: user, time: new Date().toISOString(), message };
  const changes = 'key' in data ? [data] : data.changes.filter(({ op }) => op !== 'describe');
  const revisionByKey = new Map(changes.map(({ key, revision }) => [key, revision]));
  return edits.flatMap(({ key, before, after, description }) => {
    const revision = revisionByKey.get(key);
    if (revision === undefined) return [];
    const content = { value: after?.value ?? null, type: (after ?? before)?.type ?? 'text', deleted: after === null };
    return [{ ...common, ...content, namespace, key, revision, description, version: data.version }];
  });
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
