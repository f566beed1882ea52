'use client';

import { type ReactElement, useEffect, useRef, useState } from 'react';
import { Button } from '../ui/button.tsx';
import { Notice } from '../ui/notice.tsx';
import { toast } from '../ui/toast.ts';
import type { AuditFilter } from './filter.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { fullClient } from '../../lib/client/create-client.ts';

const PAGE_SIZE = 1000;

type Progress =
  | { readonly kind: 'idle' }
  | { readonly kind: 'running'; readonly bytes: number }
  | { readonly kind: 'failed'; readonly message: string };

export interface ExportState {
  readonly running: boolean;
  readonly start: () => void;
  /** Progress with a button that stops the export, or the reason why it failed; null if there is neither. */
  readonly notice: ReactElement | null;
}

/** Loads all events that match the filter page by page, and saves them as a file. An incomplete file is never saved. */
export function useExport(filter: AuditFilter): ExportState {
  const { api } = useConsole();
  const [progress, setProgress] = useState<Progress>({ kind: 'idle' });
  const activeController = useRef<AbortController | null>(null);
  useEffect(() => () => activeController.current?.abort(), []);

  const run = async (): Promise<void> => {
    const controller = new AbortController();
    activeController.current = controller;
    const pieces: Blob[] = [];
    let bytes = 0;
    setProgress({ kind: 'running', bytes });
    try {
      // Unlike the stream of an export, the pages of a list come from the leader while this node lags.
      const list = fullClient(api.client).audit({
        ...api.options(),
        ...filter,
        subtree: true,
        limit: PAGE_SIZE,
        signal: controller.signal,
      });
      for await (const { data } of list.pages()) {
        const piece = new Blob(data.items.map((event) => `${JSON.stringify(event)}\n`));
        pieces.push(piece);
        bytes += piece.size;
        setProgress({ kind: 'running', bytes });
      }
      save(new Blob(pieces, { type: 'application/x-ndjson' }), `audit-${new Date().toISOString().slice(0, 19).replaceAll(':', '')}.ndjson`);
      toast({ title: `Exported ${formatSize(bytes)}`, variant: 'ok' });
      setProgress({ kind: 'idle' });
    } catch (error) {
      setProgress(
        controller.signal.aborted ? { kind: 'idle' } : { kind: 'failed', message: error instanceof Error ? error.message : String(error) },
      );
    }
  };

  return {
    running: progress.kind === 'running',
    start: () => void run(),
    notice:
      progress.kind === 'idle' ? null : (
        <div className="border-b p-3">
          {progress.kind === 'running' ? (
            <Notice
              variant="info"
              live="polite"
              title={`Exporting, ${formatSize(progress.bytes)}`}
              actions={
                <Button size="sm" onClick={() => activeController.current?.abort()}>
                  Stop
                </Button>
              }
            />
          ) : (
            <Notice variant="bad" live="assertive" title="The export failed">
              {progress.message}
            </Notice>
          )}
        </div>
      ),
  };
}

function save(file: Blob, name: string): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(file);
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

function formatSize(n: number): string {
  return n < 1000 ? `${n} B` : n < 1_000_000 ? `${(n / 1000).toFixed(0)} kB` : `${(n / 1_000_000).toFixed(1)} MB`;
}
