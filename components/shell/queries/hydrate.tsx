'use client';

import { type DehydratedState, HydrationBoundary, useQueryClient } from '@tanstack/react-query';
import { type ReactElement, type ReactNode, useEffect, useEffectEvent, useMemo } from 'react';
import { onlyNewer } from './newest.ts';
import { type DroppedVersion, useConsole } from '../console-provider.tsx';

export interface HydrateProps {
  readonly state: DehydratedState;
  /** Versions that the server's render has dropped. */
  readonly dropped: readonly DroppedVersion[];
  readonly children: ReactNode;
}

/** Adds the data that the server has read to the cache of the page, except where the cache already has a later version. */
export function Hydrate({ state, dropped, children }: HydrateProps): ReactElement {
  const queries = useQueryClient();
  const { addDropped } = useConsole();
  const report = useEffectEvent(addDropped);
  useEffect(() => report(dropped), [dropped]);
  // Each state is compared with the cache only once, when it arrives.
  const newer = useMemo(() => onlyNewer(state, queries), [state, queries]);
  return <HydrationBoundary state={newer}>{children}</HydrationBoundary>;
}
