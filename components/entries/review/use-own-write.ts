'use client';

import { useQueryClient } from '@tanstack/react-query';
import type { AnswerMeta } from '../../../lib/client/types.ts';
import { type OwnWrite, showWrite } from '../queries/own-writes.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { rememberSave } from './last-saves.ts';

/** Returns the function to call after every acknowledged write, so that no page shows what the write has replaced. */
export function useOwnWrite(): (meta: AnswerMeta, write: Omit<OwnWrite, 'token'>) => void {
  const { clusterId } = useConsole();
  const queries = useQueryClient();
  return ({ token }, write) => {
    if (token === null) return;
    rememberSave(clusterId, write.namespace, token);
    showWrite(queries, { ...write, token });
  };
}
