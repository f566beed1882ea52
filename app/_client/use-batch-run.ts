'use client';

import { useQueryClient } from '@tanstack/react-query';
import { useRef, useState } from 'react';
import { useEnvironment } from '@/components/config/environment.tsx';
import type { RunState } from '@/components/config/transfer/run-state.ts';
import { inBatches } from '@/lib/values/import/batches.ts';
import { systemEnvironment } from '@/lib/client/environment.ts';
import { ConfmanError } from '@/lib/client/errors.ts';
import type { BatchOperation } from '@/lib/contract/schemas/entries.ts';
import { keys } from '@/lib/queries/keys.ts';
import { useConsole } from './console.tsx';

/** Time limit for one batch. It is longer than an election. */
const BATCH_MS = 15_000;

export interface BatchRun {
  readonly state: RunState;
  /** Carries operations out in batches that are as large as the API allows. Each batch is carried out completely or not at all. */
  readonly start: (operations: readonly BatchOperation[], message: string) => Promise<RunState>;
  /**
   * Continues with the batch that failed. If it is unknown whether the batch was carried out, it is sent again, and never carried out
   * twice.
   */
  readonly resume: () => Promise<RunState>;
  /** Continues without the entry for which the batch was refused. */
  readonly skip: () => Promise<RunState>;
  /** Stops before the next batch. */
  readonly cancel: () => void;
  readonly reset: () => void;
}

interface Work {
  batches: readonly (readonly BatchOperation[])[];
  readonly message: string;
  /** Key of the next batch. It stays the same until the batch is known to be done. */
  idempotencyKey: string;
  next: number;
  cancelled: boolean;
}

/** Carries out long work on the entries of one namespace. It reports the progress, and exactly where the work has stopped. */
export function useBatchRun(namespace: string): BatchRun {
  const { reader } = useConsole();
  const queries = useQueryClient();
  // If the namespace is protected, the dialogs have already asked the reader to type its name.
  const guarded = useEnvironment(namespace).protectedBy.length > 0;
  const [state, setState] = useState<RunState>({ kind: 'idle' });
  const work = useRef<Work | null>(null);

  const end = (how: RunState): RunState => {
    setState(how);
    return how;
  };

  const go = async (job: Work): Promise<RunState> => {
    const total = job.batches.reduce((sum, batch) => sum + batch.length, 0);
    const done = (): number => job.batches.slice(0, job.next).reduce((sum, batch) => sum + batch.length, 0);
    try {
      for (let batch = job.batches[job.next]; batch !== undefined; batch = job.batches[job.next]) {
        if (job.cancelled) {
          return end({ kind: 'cancelled', done: done(), total });
        }
        setState({ kind: 'running', done: done(), total });
        const { message, idempotencyKey } = job;
        await reader.client.config.batch(
          namespace,
          { operations: [...batch], ...(message === '' ? {} : { message }) },
          { idempotencyKey, timeoutMs: BATCH_MS, ...(guarded ? { confirm: namespace } : {}) },
        );
        job.next += 1;
        job.idempotencyKey = systemEnvironment.uniqueId();
      }
      work.current = null;
      return end({ kind: 'done', done: total, total });
    } catch (error) {
      return end({ ...failureOf(error, job.batches[job.next] ?? []), done: done(), total });
    } finally {
      void queries.invalidateQueries({ queryKey: keys.whole(namespace) });
      void queries.invalidateQueries({ queryKey: keys.entries(namespace) });
      void queries.invalidateQueries({ queryKey: keys.namespace(namespace) });
      void queries.invalidateQueries({ queryKey: keys.namespaces() });
      void queries.invalidateQueries({ queryKey: ['entry', namespace] });
    }
  };

  return {
    state,
    start: (operations, message) => {
      const job = { batches: inBatches(operations), message, idempotencyKey: systemEnvironment.uniqueId(), next: 0, cancelled: false };
      work.current = job;
      return go(job);
    },
    resume: async () => {
      const job = work.current;
      if (job === null) return state;
      job.cancelled = false;
      return go(job);
    },
    skip: async () => {
      const job = work.current;
      if (job === null || state.kind !== 'failed' || state.key === null) return state;
      const { next } = job;
      const rest = job.batches[next]?.filter(({ key }) => key !== state.key) ?? [];
      job.batches = [...job.batches.slice(0, next), ...(rest.length === 0 ? [] : [rest]), ...job.batches.slice(next + 1)];
      // The changed batch needs a new key, because it is not the one that was refused.
      job.idempotencyKey = systemEnvironment.uniqueId();
      return go(job);
    },
    cancel: () => {
      if (work.current !== null) work.current.cancelled = true;
    },
    reset: () => {
      work.current = null;
      setState({ kind: 'idle' });
    },
  };
}

/** Codes of answers after which it is unknown whether the batch was carried out. */
const UNKNOWN: readonly string[] = ['write-outcome-unknown', 'unreachable', 'deadline', 'invalid-answer', 'aborted', 'internal-error'];

function failureOf(
  error: unknown,
  batch: readonly BatchOperation[],
): {
  readonly kind: 'failed';
  readonly message: string;
  readonly code: string;
  readonly unknown: boolean;
  readonly key: string | null;
  readonly retryable: boolean;
} {
  if (!(error instanceof ConfmanError)) throw error;
  const { code, message, problem, retryable } = error;
  const at = problem?.operation;
  const unknown = UNKNOWN.includes(code);
  return {
    kind: 'failed',
    message,
    code,
    unknown,
    key: at === undefined ? null : (batch[at]?.key ?? null),
    retryable: unknown || retryable || code === 'unauthenticated',
  };
}
