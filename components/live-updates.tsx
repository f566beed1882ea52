'use client';

import { useQueryClient } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import { useState } from 'react';
import type { Answer } from '../lib/client/types.ts';
import type { AuditEvent } from '../lib/contract/model.ts';
import type { MovesEvent, Registry } from '../lib/contract/schemas/shards.ts';
import { keys } from './shell/queries/keys.ts';
import { useConsole } from './shell/console-provider.tsx';
import { loadQuietly } from './ui/lazy-part.ts';
import { useLiveEvents } from './shell/live/live-provider.tsx';
import { useSavesOfOtherTabs } from './entries/review/use-saves-of-other-tabs.ts';
import { changesOf } from './shell/live/live-changes.ts';
import { refresherOf } from './shell/live/refresher.ts';

/** Updates the query cache after the events of the live stream, for all features. */
export function LiveUpdates(): null {
  const { api } = useConsole();
  const queries = useQueryClient();
  const router = useRouter();
  const [handledPurges] = useState(() => new Set<string>());

  useSavesOfOtherTabs();
  useLiveEvents((event, data) => {
    const changes = changesOf(event, data);
    if (changes.length > 0) refresherOf(queries).report(changes);
    if (event === 'moves') applyMoves(data as MovesEvent);
    if (event === 'audit') dropErased(data as AuditEvent);
  });

  /** Updates the progress of moves in the cached registry. If the events belong to a newer registry, that is read instead. */
  function applyMoves({ epoch, moves }: MovesEvent): void {
    const cached = queries.getQueryData<Answer<Registry>>(keys.registry());
    if (cached === undefined || epoch < cached.data.epoch) return;
    if (epoch > cached.data.epoch) void queries.invalidateQueries({ queryKey: keys.registry() });
    else queries.setQueryData(keys.registry(), { ...cached, data: { ...cached.data, moves } });
  }

  /** Removes purged values and redacted messages, which any response may contain. */
  function dropErased({ action, version }: AuditEvent): void {
    // A purge has an event for each revision. The router keeps the data of visited pages too.
    if (action === 'config.purged' && !handledPurges.has(version)) {
      handledPurges.add(version);
      void loadQuietly(async () => import('./entries/queries/purge.ts'))
        .then(async ({ followPurge }) => followPurge(queries, api))
        .then(() => router.refresh());
    }
    if (action === 'message.redacted') void queries.invalidateQueries().then(() => router.refresh());
  }

  return null;
}
