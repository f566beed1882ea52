'use client';

import { useQuery } from '@tanstack/react-query';
import { type ReactElement, useId } from 'react';
import { Notice } from '../../ui/notice.tsx';
import { SkeletonLines } from '../../ui/skeleton.tsx';
import type { ConsoleApi } from './console-api.ts';
import { useConsole } from '../console-provider.tsx';
import { keys } from './keys.ts';
import { untilOutageEnds } from './retry.ts';
import { FOR_INPUT } from './depends-on.ts';

export interface Snapshot<T> {
  readonly data: T | undefined;
  /** Placeholder or error to show until the data is there. */
  readonly notice: ReactElement | null;
}

/** Reads the data of a dialog once. It is never refetched, because edits must not change while the user reviews them. */
export function useSnapshot<T>(read: (api: ConsoleApi) => Promise<T>): Snapshot<T> {
  const { api } = useConsole();
  const queryKey = keys.snapshot(useId());
  const { data, error } = useQuery({
    queryKey,
    meta: FOR_INPUT,
    queryFn: async () => read(api),
    staleTime: 'static',
    gcTime: 0,
    refetchInterval: untilOutageEnds,
  });
  if (data !== undefined) return { data, notice: null };
  return { data, notice: error === null ? <SkeletonLines lines={3} /> : <Notice variant="bad" live="assertive" title={error.message} /> };
}
