'use client';

import { useQueryClient } from '@tanstack/react-query';
import { type ReactElement, type ReactNode, createContext, useContext, useEffect, useMemo, useState } from 'react';
import { CoreClient } from '../../lib/client/core-client.ts';
import { Exchange } from '../../lib/client/transport/exchange.ts';
import type { Fetch } from '../../lib/client/transport/fetch.ts';
import { Session } from '../../lib/client/session.ts';
import type { Notice } from '../../lib/client/types.ts';
import type { Session as SignedIn } from '../../lib/contract/schemas/access.ts';
import { toast } from '../ui/toast.ts';
import { forwardingReads } from './reads/leader-reads.ts';
import { type ConsoleApi, allowsLeader, readOptions } from './queries/console-api.ts';
import { type ReadingChoice, encodeReadingCookie, readingCookieName } from './reads/token-cookie.ts';
import { SignInWhenEnded } from './sign-in/sign-in-when-ended.tsx';
import { browserSlots, cookieSlot, tokenStorage } from './reads/token-storage.ts';
import { DraftStore } from './draft-store.ts';
import { useOwnerLeft } from './sign-in/use-owner-left.ts';
import { watchSession } from './sign-in/watch-session.ts';

export type DroppedVersion = Extract<Notice, { type: 'version-dropped' }>;

export interface Console {
  readonly clusterId: string;
  readonly clusterName: string;
  /** Command that starts Confman: `./confman` in a checkout, and `confman` if it is installed. */
  readonly command: string;
  /** Who is signed in, and their present permissions. */
  readonly session: SignedIn;
  readonly setSession: (session: SignedIn) => void;
  /** Id of the user who loaded the page. If another one signs in, the page is loaded again. */
  readonly draftOwner: string;
  readonly drafts: DraftStore;
  readonly api: ConsoleApi;
  /** Whether the page asks for a new sign-in. */
  readonly hasSessionEnded: boolean;
  /** Spares reads their wait while the page's node is known to lag. */
  readonly setLagging: (isLagging: boolean) => void;
  readonly choice: ReadingChoice;
  readonly setChoice: (choice: ReadingChoice) => void;
  /** Versions that this cluster has refused. The user has not been notified yet. */
  readonly dropped: readonly DroppedVersion[];
  readonly dismissDropped: () => void;
  /** Adds versions that the server's render has dropped. */
  readonly addDropped: (dropped: readonly DroppedVersion[]) => void;
}

const Context = createContext<Console | null>(null);

/** Returns the client, the session and the settings that all pages of the console need. */
export function useConsole(): Console {
  const console = useContext(Context);
  if (console === null) throw new Error('useConsole is for pages below the console layout');
  return console;
}

export interface ConsoleProviderProps extends Pick<Console, 'clusterId' | 'clusterName' | 'command' | 'session' | 'choice'> {
  readonly children: ReactNode;
}

export function ConsoleProvider({
  clusterId,
  clusterName,
  command,
  session: renderedSession,
  choice: initialChoice,
  children,
}: ConsoleProviderProps): ReactElement | null {
  const queries = useQueryClient();
  const [session, setSession] = useState(renderedSession);
  const [draftOwner] = useState(renderedSession.actor.id);
  const [drafts] = useState(() => new DraftStore(clusterId, draftOwner));
  const hasOwnerLeft = useOwnerLeft(drafts, session.actor.id !== draftOwner);
  const [dropped, setDropped] = useState<readonly DroppedVersion[]>([]);
  const [choice, setChoice] = useState(initialChoice);
  const [reads] = useState(() => browserReads(initialChoice));
  const [hasEnded, setEnded] = useState(false);

  // The server renders these components too, but reads nothing through them. It has no place to store a token.
  const client = useMemo(
    () =>
      new CoreClient(
        new Exchange({
          endpoints: [''],
          source: 'console',
          session: typeof document === 'undefined' ? new Session() : Session.over(tokenStorage(browserSlots(clusterId))),
          retry: { attemptsMax: 4 },
          // A page cannot choose its connection, and has its own rule for a lagging node.
          timeouts: { totalMs: 12_000, hedgeMs: Infinity },
          fetch: watchSession(reads.send, () => setEnded(true)),
          onNotice: (notice) => {
            if (notice.type === 'version-dropped') setDropped((before) => [...before, notice]);
            if (notice.type === 'warning') toast({ title: 'Saved, with a warning', detail: notice.message, variant: 'bad' });
          },
        }),
      ),
    [clusterId, reads],
  );

  useEffect(() => shareToken(client.session, clusterId), [client, clusterId]);

  // Responses from the server's render count as seen. Each token is observed only once. Otherwise every event of a query could bring back
  // versions that the session has dropped after a restore, because they are still in the cache.
  useEffect(() => {
    const seen = new WeakMap<object, string>();
    return queries.getQueryCache().subscribe(({ query }) => {
      const token = (query.state.data as { readonly meta?: { readonly token?: string | null } } | undefined)?.meta?.token;
      if (typeof token !== 'string' || seen.get(query) === token) return;
      seen.set(query, token);
      client.session.observe(token);
    });
  }, [queries, client]);

  const value = useMemo((): Console => {
    return {
      clusterId,
      clusterName,
      command,
      session,
      setSession,
      draftOwner,
      drafts,
      choice,
      api: { client, options: reads.options },
      hasSessionEnded: hasEnded,
      setLagging: reads.setLagging,
      setChoice: (next) => {
        cookieSlot(readingCookieName(clusterId)).write(encodeReadingCookie(next));
        reads.setChoice(next);
        setChoice(next);
        void queries.invalidateQueries();
      },
      dropped,
      dismissDropped: () => setDropped([]),
      addDropped: (more) => {
        // `drop` returns null if the session no longer contains the history, so the user is notified only once.
        const added = more.filter(({ history }) => client.session.drop(history) !== null);
        if (added.length > 0) setDropped((before) => [...before, ...added]);
      },
    };
  }, [clusterId, clusterName, command, session, draftOwner, drafts, choice, client, reads, queries, dropped, hasEnded]);

  const onSignedIn = (next?: SignedIn): void => {
    // The event stream reports a new session too, but only after it has reconnected.
    if (next !== undefined && next.actor.id !== draftOwner) setSession(next);
    setEnded(false);
  };

  if (hasOwnerLeft) return null;
  return (
    <Context value={value}>
      <SignInWhenEnded client={client} issuer={session.issuer} hasEnded={hasEnded} onDone={onSignedIn}>
        {children}
      </SignInWhenEnded>
    </Context>
  );
}

/** Keeps what reads depend on outside React, so that a change applies at once, also to retries. */
function browserReads(
  initialChoice: ReadingChoice,
): Pick<Console & ConsoleApi, 'setLagging' | 'setChoice' | 'options'> & { readonly send: Fetch } {
  let choice = initialChoice;
  let isLagging = false;
  return {
    send: forwardingReads(
      async (url, init) => fetch(url, init),
      () => isLagging,
      () => allowsLeader(choice),
    ),
    options: () => readOptions(choice),
    setChoice: (next) => void (choice = next),
    setLagging: (next) => void (isLagging = next),
  };
}

/**
 * Merges the versions that other tabs have seen into the session: at once if the tabs can communicate, and whenever this tab becomes
 * visible.
 */
function shareToken(session: Session, clusterId: string): () => void {
  const slots = browserSlots(clusterId);
  const mergeStored = (): void => {
    const state = tokenStorage(slots).load();
    if (state !== null) session.observe(state.token);
  };
  const onStorage = (event: StorageEvent): void => {
    if (event.key === null || event.key.endsWith(clusterId)) mergeStored();
  };
  const onVisible = (): void => {
    if (document.visibilityState === 'visible') mergeStored();
  };
  window.addEventListener('storage', onStorage);
  document.addEventListener('visibilitychange', onVisible);
  return () => {
    window.removeEventListener('storage', onStorage);
    document.removeEventListener('visibilitychange', onVisible);
  };
}
