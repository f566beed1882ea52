'use client';

import { useEffect, useRef, useState } from 'react';
import { type Attempt, SHOWN_BYTES_MAX } from './response-panel.tsx';
import type { TriedRequest } from './request.ts';
import { useConsole } from '../shell/console-provider.tsx';

export interface TryRequestState {
  readonly attempt: Attempt;
  readonly running: boolean;
  readonly send: (request: TriedRequest) => void;
  readonly stop: () => void;
}

/**
 * Sends a request unchanged, with the cookie of the session, and shows its response while it arrives. This includes streams, up to a limit.
 * The request is not repeated and demands no version, so that the page shows exactly what the node has returned. The token of the response
 * counts as seen.
 */
export function useTryRequest(): TryRequestState {
  const { api } = useConsole();
  const [attempt, setAttempt] = useState<Attempt>({ kind: 'none' });
  const activeController = useRef<AbortController | null>(null);
  const unmounted = useRef(false);
  useEffect(() => {
    unmounted.current = false;
    return () => {
      unmounted.current = true;
      activeController.current?.abort();
    };
  }, []);

  const run = async ({ method, url, headers, body }: TriedRequest): Promise<void> => {
    activeController.current?.abort();
    const controller = new AbortController();
    activeController.current = controller;
    const show = (next: Attempt): void => {
      if (activeController.current === controller && !unmounted.current) setAttempt(next);
    };
    show({ kind: 'sent' });
    const startedAt = performance.now();
    try {
      const response = await fetch(url, {
        method,
        headers,
        signal: controller.signal,
        credentials: 'same-origin',
        cache: 'no-store',
        ...(body === null ? {} : { body }),
      });
      const token = response.headers.get('x-confman-token');
      if (token !== null) api.client.session.observe(token);
      const head = {
        kind: 'answered',
        status: response.status,
        statusText: response.statusText,
        ms: Math.round(performance.now() - startedAt),
        headers: [...response.headers],
      } as const;
      await readBody(response, controller, (shown, end) => show({ ...head, body: shown, end }));
    } catch (error) {
      if (!controller.signal.aborted) show({ kind: 'failed', message: error instanceof Error ? error.message : String(error) });
    }
  };

  return {
    attempt,
    running: attempt.kind === 'sent' || (attempt.kind === 'answered' && attempt.end === 'open'),
    send: (request) => void run(request),
    stop: () => {
      activeController.current?.abort();
      setAttempt((last) =>
        last.kind === 'answered' && last.end === 'open' ? { ...last, end: 'stopped' } : last.kind === 'sent' ? { kind: 'none' } : last,
      );
    },
  };
}

type Show = (body: string, end: 'open' | 'whole' | 'cut') => void;

async function readBody(response: Response, controller: AbortController, show: Show): Promise<void> {
  const reader = response.body?.getReader();
  const decoder = new TextDecoder();
  let body = '';
  let bytes = 0;
  show(body, 'open');
  for (;;) {
    const { done, value } = (await reader?.read()) ?? { done: true, value: undefined };
    if (done) {
      show(body + decoder.decode(), 'whole');
      return;
    }
    bytes += value.length;
    body += decoder.decode(value, { stream: true });
    if (bytes > SHOWN_BYTES_MAX) {
      show(body.slice(0, SHOWN_BYTES_MAX), 'cut');
      controller.abort();
      return;
    }
    show(body, 'open');
  }
}
