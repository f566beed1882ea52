'use client';

import { useQueryClient } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import { useEffect, useEffectEvent, useRef } from 'react';
import { exchangeOf } from '../../../lib/client/core-client.ts';
import type { AccessEvent, Session } from '../../../lib/contract/schemas/access.ts';
import { useConsole } from '../console-provider.tsx';
import type { LiveStream } from './live-stream.ts';
import { refresherOf } from './refresher.ts';

/** What of a session every response depends on. */
const accessOf = ({ actor, grants }: Session): string => JSON.stringify([actor.id, grants]);

/** Keeps the console's session current, and has everything read again when the user's permissions change. */
export function useLiveSession(stream: LiveStream): void {
  const { api, session, setSession } = useConsole();
  const queries = useQueryClient();
  const router = useRouter();
  // Several events may arrive before the next render.
  const latest = useRef(session);
  const adopt = useEffectEvent((next: Session) => {
    const before = latest.current;
    if (JSON.stringify(next) === JSON.stringify(before)) return;
    latest.current = next;
    setSession(next);
    if (accessOf(next) === accessOf(before)) return;
    refresherOf(queries).reportAccessChange();
    // The router keeps the data of visited pages, and the server decides whether to render those of administrators.
    router.refresh();
  });

  useEffect(() => {
    let read = new AbortController();
    const unlisten = stream.listen((event, data) => {
      if (event !== 'access' && event !== 'resumed') return;
      read.abort();
      if (event === 'access') return adopt((data as AccessEvent).session);
      // This tab may have missed an `access` event in the gap.
      read = new AbortController();
      const { signal } = read;
      exchangeOf(api.client)
        .call<Session>({ kind: 'read', method: 'GET', path: '/api/v1/session', options: { session: false, signal }, expects: 'role' })
        .then((response) => signal.aborted || adopt(response.data))
        .catch(() => undefined);
    });
    return () => {
      read.abort();
      unlisten();
    };
  }, [stream, api.client]);
}
