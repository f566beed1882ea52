'use client';

import { useQueryClient } from '@tanstack/react-query';
import { useMemo, useRef, useState } from 'react';
import { type Edit, type SavedBatch, editId, storedContentOf } from '../../../lib/changes/edit.ts';
import type { BatchLimits } from '../../../lib/changes/batches.ts';
import { countBatches } from '../../../lib/changes/edit-batches.ts';
import { type SaveOutcome, outcomeOf } from './save-outcome.ts';
import { isConfmanError } from '../../../lib/client/errors.ts';
import { failedOperationOf } from '../../../lib/changes/validate-batches.ts';
import { operationOf } from '../../../lib/changes/operation.ts';
import { currentEntries } from '../queries/change.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import type { Proposal } from './proposal.ts';
import { changedSinceText, DELETED_SINCE, existsText } from './edit-messages.ts';
import { type SaveChoices, refreshAfterWrite, useSubmit } from './submit.ts';
import { useCapabilities } from './use-capabilities.ts';
import type { WriteOrder } from '../../../lib/changes/write-order.ts';
import type { CoreClient } from '../../../lib/client/core-client.ts';
import type { ConsoleApi } from '../../shell/queries/console-api.ts';

type Base = Pick<Edit, 'before' | 'warning'>;

export interface ChangeRun {
  /** Edits that are not saved yet, based on the latest known versions. */
  readonly remaining: readonly Edit[];
  readonly saved: readonly SavedBatch[];
  /** What the review checks and lists. With more edits than a batch holds, it stays as it is until a save ends. */
  readonly reviewed: Pick<ChangeRun, 'remaining' | 'saved'>;
  /** What the proposal's `prepare` has done. */
  readonly prepared: readonly string[];
  readonly outcome: SaveOutcome;
  /** Edit because of which the last batch was refused, if the response names one. */
  readonly culprit: Edit | null;
  /** Saves the remaining edits batch by batch, and stops at the first failure. Returns all saved batches; null if it has stopped. */
  readonly save: (
    message: string,
    choices: SaveChoices,
    after: WriteOrder['after'],
    isValid: (edits: readonly Edit[]) => Promise<boolean>,
  ) => Promise<readonly SavedBatch[] | null>;
  readonly skip: (edit: Edit) => void;
  readonly stop: () => void;
}

/** The state that a review shows of its save: what is saved, what has failed, and what others have changed meanwhile. */
export function useChangeRun(proposal: Proposal): ChangeRun {
  const { api } = useConsole();
  const queries = useQueryClient();
  const [client] = useState(() => api.client.withChange());
  const targets = proposal.edits.map(({ namespace }) => namespace);
  const [submit, limits] = [useSubmit(client, targets), useCapabilities()];
  const [saved, setSaved] = useState<readonly SavedBatch[]>([]);
  const [prepared, setPrepared] = useState<readonly string[]>([]);
  const [outcome, setOutcome] = useState<SaveOutcome>({ kind: 'idle' });
  const [culprit, setCulprit] = useState<Edit | null>(null);
  const [skipped, setSkipped] = useState<readonly Edit[]>([]);
  const [rebased, setRebased] = useState<ReadonlyMap<string, Base>>(new Map());
  const [atStart, setAtStart] = useState<ChangeRun['reviewed'] | null>(null);
  const stopped = useRef(false);

  const remaining = useMemo(() => {
    const settled = new Set([...skipped, ...saved.flatMap(({ edits }) => edits)].map(editId));
    return proposal.edits
      .filter((edit) => !settled.has(editId(edit)))
      .map((edit) => ({ ...edit, ...rebased.get(editId(edit)) }))
      .filter(({ before, after }) => before !== null || after !== null);
  }, [proposal.edits, saved, skipped, rebased]);

  const fail = async (error: unknown, edits: readonly Edit[]): Promise<void> => {
    const { failure, refused } = failureOf(error, edits);
    setCulprit(refused);
    try {
      if (failure.kind === 'conflict' && proposal.indivisible !== true)
        setRebased(new Map([...rebased, ...(await newBasesOf(api, edits))]));
      setOutcome(failure);
    } catch (readError) {
      setOutcome({ kind: 'refused', code: 'unreachable', message: String(readError), problem: null });
    }
  };

  const halt = (): null => {
    setOutcome({ kind: 'idle' });
    return null;
  };

  const save: ChangeRun['save'] = async (message, choices, after, isValid) => {
    stopped.current = false;
    setOutcome({ kind: 'saving' });
    setAtStart(remaining.length > limits.batchOperationsMax ? { remaining, saved } : null);
    let done = saved;
    let editsInFlight: readonly Edit[] = [];
    try {
      const edits = await revealEdits(api.client, remaining);
      const isFirst = done.length === 0;
      const isStepwise = hasSeveralSteps(proposal, limits) || (choices.marks ?? []).length > 0;
      if (isFirst && isStepwise && outcome.kind !== 'unknown' && !(await isValid(edits))) return halt();
      if (isFirst)
        await proposal.prepare?.((step) => setPrepared((before) => [...new Set([...before, step])]), { ...api, client }, message);
      const isComplete = await submit({
        ...choices,
        edits,
        message,
        after,
        last: proposal.deletes,
        beforeBatch: (batch) => {
          editsInFlight = batch.edits;
          return !stopped.current;
        },
        onSaved: (batch) => {
          done = [...done, batch];
          setSaved(done);
          proposal.onSettled?.(batch.edits);
        },
      });
      if (!isComplete) return halt();
      editsInFlight = [];
      await proposal.finish?.({ ...api, client });
      proposal.onSettled?.(proposal.edits);
      return done;
    } catch (error) {
      await fail(error, editsInFlight);
      return null;
    } finally {
      const namespaces = proposal.edits.map(({ namespace }) => namespace);
      refreshAfterWrite(queries, namespaces);
    }
  };

  return {
    remaining,
    saved,
    reviewed: outcome.kind === 'saving' && atStart !== null ? atStart : { remaining, saved },
    prepared,
    outcome,
    culprit,
    save,
    skip: (edit) => {
      setSkipped([...skipped, edit]);
      setOutcome({ kind: 'idle' });
      proposal.onSettled?.([edit]);
    },
    stop: () => {
      stopped.current = true;
    },
  };
}

/** A refusal of the only step changes nothing, so such a save need not wait for its dry run. */
function hasSeveralSteps({ edits, prepare, finish }: Proposal, limits: BatchLimits): boolean {
  return (prepare ?? finish) !== undefined || countBatches(edits, limits) > 1;
}

function failureOf(error: unknown, edits: readonly Edit[]): { readonly failure: SaveOutcome; readonly refused: Edit | null } {
  const failedOperation = isConfmanError(error)
    ? (failedOperationOf(error, edits.map(operationOf)) ?? edits.find(({ key }) => key === error.problem?.errors?.[0]?.key))
    : undefined;
  const failure: SaveOutcome =
    isConfmanError(error, 'entry-not-found') || isConfmanError(error, 'out-of-date')
      ? { kind: 'conflict', current: null }
      : outcomeOf(error);
  const refused =
    edits.find(({ key }) => (failedOperation === undefined ? failure.kind === 'conflict' : key === failedOperation.key)) ?? null;
  return { failure, refused };
}

/** Bases edits on the current entries, so that the user sees what a second save would overwrite. */
async function newBasesOf(api: ConsoleApi, edits: readonly Edit[]): Promise<ReadonlyMap<string, Base>> {
  const entries = await currentEntries(api, edits);
  const bases = new Map<string, Base>();
  for (const [at, edit] of edits.entries()) {
    const entry = entries[at] ?? null;
    if (entry?.version !== edit.before?.version)
      bases.set(editId(edit), {
        before: entry && storedContentOf(entry),
        warning: entry === null ? DELETED_SINCE : (edit.before === null ? existsText : changedSinceText)(entry.updatedBy),
      });
  }
  return bases;
}

/** Fetches the restricted values that edits copy. It runs before the first write, so that nothing is saved without the permission. */
async function revealEdits({ config }: CoreClient, edits: readonly Edit[]): Promise<readonly Edit[]> {
  const revealed: Edit[] = [];
  for (const edit of edits) {
    if (edit.after?.restricted !== true) {
      revealed.push(edit);
      continue;
    }
    const { source, type } = edit.after;
    const value = source === undefined ? null : (await config.getRevision(source.namespace, source.key, source.revision)).data.value;
    if (value === null) throw new Error(`The value of ${edit.key} is restricted: replace it on its own page.`);
    revealed.push({ ...edit, secret: true, after: { value, type } });
  }
  return revealed;
}
