'use client';

import { useQueryClient } from '@tanstack/react-query';
import { useMemo, useRef, useState } from 'react';
import { type Edit, type SavedBatch, editId, storedContentOf } from '../../../lib/changes/edit.ts';
import { batchesOf } from '../../../lib/changes/edit-batches.ts';
import type { ReviewChoices } from './review-dialog.tsx';
import { type SaveOutcome, outcomeOf } from './save-outcome.ts';
import { systemEnvironment } from '../../../lib/client/environment.ts';
import { isConfmanError } from '../../../lib/client/errors.ts';
import { failedOperationOf } from '../../../lib/changes/validate-batches.ts';
import { operationOf } from '../../../lib/changes/operation.ts';
import { currentEntries } from '../queries/change.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import type { Proposal } from './proposal.ts';
import { changedSinceText, DELETED_SINCE } from './edit-messages.ts';
import { refreshAfterWrite, useSubmit } from './submit.ts';
import type { WriteOrder } from '../../../lib/changes/write-order.ts';
import { dependenciesAmong, inWriteOrder, partAmong } from './save-order.ts';
import type { CoreClient } from '../../../lib/client/core-client.ts';

export interface ChangeRun {
  /** Edits that are not saved yet, based on the latest known versions. */
  readonly remaining: readonly Edit[];
  readonly saved: readonly SavedBatch[];
  /** What the proposal's `prepare` has done. */
  readonly prepared: readonly string[];
  readonly outcome: SaveOutcome;
  /** Edit because of which the last batch was refused, if the response names one. */
  readonly culprit: Edit | null;
  /** Saves the remaining edits batch by batch, and stops at the first failure. Returns all saved batches; null if it has stopped. */
  readonly save: (message: string, choices: ReviewChoices, after: WriteOrder['after']) => Promise<readonly SavedBatch[] | null>;
  readonly skip: (edit: Edit) => void;
  readonly stop: () => void;
}

/** Saves a proposal, and tracks exactly which of its edits are saved. */
export function useChangeRun(proposal: Proposal): ChangeRun {
  const { api } = useConsole();
  const queries = useQueryClient();
  const submit = useSubmit();
  const [saved, setSaved] = useState<readonly SavedBatch[]>([]);
  const [prepared, setPrepared] = useState<readonly string[]>([]);
  const [outcome, setOutcome] = useState<SaveOutcome>({ kind: 'idle' });
  const [culprit, setCulprit] = useState<Edit | null>(null);
  const [skipped, setSkipped] = useState<readonly Edit[]>([]);
  const [rebased, setRebased] = useState<ReadonlyMap<string, Pick<Edit, 'before' | 'warning'>>>(new Map());
  const [requestId] = useState(() => `console-${systemEnvironment.uniqueId()}`);
  const stopped = useRef(false);

  const remaining = useMemo(() => {
    const settled = new Set([...skipped, ...saved.flatMap(({ edits }) => edits)].map(editId));
    return proposal.edits
      .filter((edit) => !settled.has(editId(edit)))
      .map((edit) => ({ ...edit, ...rebased.get(editId(edit)) }))
      .filter(({ before, after }) => before !== null || after !== null);
  }, [proposal.edits, saved, skipped, rebased]);

  /** Bases edits on the current entries, so that the user sees what a second save would overwrite. */
  const rebase = async (edits: readonly Edit[]): Promise<void> => {
    const entries = await currentEntries(api, edits);
    const next = new Map(rebased);
    for (const [at, edit] of edits.entries()) {
      const entry = entries[at] ?? null;
      if (entry?.version !== edit.before?.version)
        next.set(editId(edit), {
          before: entry && storedContentOf(entry),
          warning: entry === null ? DELETED_SINCE : changedSinceText(entry.updatedBy),
        });
    }
    setRebased(next);
  };

  const fail = async (error: unknown, edits: readonly Edit[]): Promise<void> => {
    const failedOperation = isConfmanError(error)
      ? (failedOperationOf(error, edits.map(operationOf)) ?? edits.find(({ key }) => key === error.problem?.errors?.[0]?.key))
      : undefined;
    const failure: SaveOutcome =
      isConfmanError(error, 'entry-not-found') || isConfmanError(error, 'out-of-date')
        ? { kind: 'conflict', current: null }
        : outcomeOf(error);
    setCulprit(
      edits.find(({ key }) => (failedOperation === undefined ? failure.kind === 'conflict' : key === failedOperation.key)) ?? null,
    );
    try {
      if (failure.kind === 'conflict' && proposal.indivisible !== true) await rebase(edits);
      setOutcome(failure);
    } catch (readError) {
      setOutcome({ kind: 'refused', code: 'unreachable', message: String(readError), problem: null });
    }
  };

  const save: ChangeRun['save'] = async (message, choices, after) => {
    stopped.current = false;
    setOutcome({ kind: 'saving' });
    let done = saved;
    let editsInFlight: readonly Edit[] = [];
    try {
      const edits = await revealEdits(api.client, remaining);
      if (done.length === 0) await proposal.prepare?.((step) => setPrepared((before) => [...new Set([...before, step])]));
      const batches = inWriteOrder(batchesOf(edits, proposal.deletes), after);
      for (const batch of batches) {
        if (stopped.current) {
          setOutcome({ kind: 'idle' });
          return null;
        }
        editsInFlight = batch.edits;
        const dependsOn = dependenciesAmong(done, after.get(batch.namespace));
        const part = partAmong([...saved, ...batches], done, batch.namespace);
        done = [...done, await submit({ ...batch, message, ...choices, requestId, dependsOn, part })];
        setSaved(done);
        proposal.onSettled?.(batch.edits);
      }
      editsInFlight = [];
      await proposal.finish?.();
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
