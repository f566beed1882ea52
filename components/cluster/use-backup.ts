'use client';

import { useEffect, useRef, useState } from 'react';
import type { Problem as ProblemBody } from '../../lib/contract/schemas/problem.ts';

export type BackupState =
  | { readonly kind: 'idle' }
  | { readonly kind: 'running'; readonly bytes: number; readonly ofBytes: number | null }
  | {
      readonly kind: 'done';
      readonly name: string;
      readonly bytes: number;
      readonly version: string | null;
      readonly keysAtRisk: readonly string[];
    }
  | { readonly kind: 'failed'; readonly message: string }
  /** No majority of the nodes responds. One node can still back up what it has. */
  | { readonly kind: 'no-quorum' };

export interface BackupControls {
  readonly state: BackupState;
  /** @param mode `eventual` takes what the answering node has, without a quorum */
  readonly start: (mode: 'linearizable' | 'eventual') => void;
  readonly cancel: () => void;
}

/** Downloads a backup of the cluster. It is saved as a file only when it is complete, because a partial file would look like a backup. */
export function useBackup(): BackupControls {
  const [state, setState] = useState<BackupState>({ kind: 'idle' });
  const activeController = useRef<AbortController | null>(null);
  useEffect(() => () => activeController.current?.abort(), []);

  const downloadBackup = async (mode: string, signal: AbortSignal): Promise<BackupState> => {
    const headers = { accept: 'application/octet-stream', 'x-confman-consistency': mode };
    const response = await fetch('/api/v1/backup', { method: 'POST', headers, signal });
    if (!response.ok || response.body === null) return failureOf(response);
    const length = response.headers.get('content-length');
    const ofBytes = length === null ? null : Number(length);
    let bytes = 0;
    const countedBody = response.body.pipeThrough(
      new TransformStream<Uint8Array, Uint8Array>({
        transform(chunk, controller) {
          bytes += chunk.byteLength;
          setState({ kind: 'running', bytes, ofBytes });
          controller.enqueue(chunk);
        },
      }),
    );
    const blob = await new Response(countedBody).blob();
    if (ofBytes !== null && blob.size !== ofBytes) return { kind: 'failed', message: `${blob.size} of ${ofBytes} bytes came` };
    const name = /filename="([^"]+)"/.exec(response.headers.get('content-disposition') ?? '')?.[1] ?? 'cluster.confman-backup';
    save(blob, name);
    const keysAtRisk = response.headers.get('x-confman-keys-at-risk')?.split(',') ?? [];
    return { kind: 'done', name, bytes: blob.size, version: response.headers.get('x-confman-version'), keysAtRisk };
  };

  return {
    state,
    start: (mode) => {
      if (activeController.current !== null) return;
      const controller = new AbortController();
      activeController.current = controller;
      setState({ kind: 'running', bytes: 0, ofBytes: null });
      downloadBackup(mode, controller.signal)
        .then(setState, (error: unknown) =>
          setState(
            controller.signal.aborted
              ? { kind: 'idle' }
              : { kind: 'failed', message: error instanceof Error ? error.message : String(error) },
          ),
        )
        .finally(() => {
          activeController.current = null;
        });
    },
    cancel: () => activeController.current?.abort(),
  };
}

async function failureOf(response: Response): Promise<BackupState> {
  try {
    const { code, title, detail } = (await response.json()) as Partial<ProblemBody>;
    if (code === 'read-index-timeout') return { kind: 'no-quorum' };
    return { kind: 'failed', message: detail !== undefined && detail !== '' ? detail : (title ?? `HTTP ${response.status}`) };
  } catch {
    return { kind: 'failed', message: `HTTP ${response.status}` };
  }
}

function save(blob: Blob, name: string): void {
  const url = URL.createObjectURL(blob);
  const link = document.createElement('a');
  link.href = url;
  link.download = name;
  link.click();
  // The browser has started to save the file by then.
  setTimeout(() => URL.revokeObjectURL(url), 60_000);
}
