'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { type NewNamespace, NewNamespaceDialog } from './new-namespace-dialog.tsx';
import { isNotFound } from '../../../lib/client/errors.ts';
import { refreshAfterWrite } from '../review/submit.ts';
import { useOwnWrite } from '../review/use-own-write.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { LATEST } from '../../shell/queries/console-api.ts';
import { NAMESPACE_EXISTS } from './action-messages.ts';

export interface CreateNamespaceProps {
  /** Path below which the namespace is created, unless the user changes that. */
  readonly parent?: string | undefined;
  readonly noun?: 'namespace' | 'environment';
  readonly onClose: () => void;
  readonly onCreated: (namespace: string) => void;
}

/** Dialog that creates a namespace. It does not change an existing one. Afterwards the tree and the namespace are read again. */
export function CreateNamespace({ parent, noun = 'namespace', onClose, onCreated }: CreateNamespaceProps): ReactElement {
  const { api } = useConsole();
  const queries = useQueryClient();
  const recordWrite = useOwnWrite();
  const mutation = useMutation({
    mutationFn: async ({ namespace, description, owner }: NewNamespace) => {
      if (await exists(namespace)) throw new NamespaceExistsError();
      return api.client.namespaces.put(namespace, {
        ...(description === '' ? {} : { description }),
        ...(owner === '' ? {} : { owner }),
      });
    },
    onSuccess: ({ data, meta }, { namespace }) => {
      recordWrite(meta, { namespace, revisions: [], record: data });
      refreshAfterWrite(queries, [namespace]);
      onCreated(namespace);
    },
  });

  async function exists(namespace: string): Promise<boolean> {
    try {
      await api.client.namespaces.get(namespace, LATEST);
      return true;
    } catch (error) {
      if (isNotFound(error)) return false;
      throw error;
    }
  }

  const { error } = mutation;
  return (
    <NewNamespaceDialog
      noun={noun}
      parent={parent}
      pending={mutation.isPending}
      error={error === null ? null : error instanceof NamespaceExistsError ? NAMESPACE_EXISTS : error.message}
      onSubmit={(namespace) => mutation.mutate(namespace)}
      onClose={onClose}
    />
  );
}

class NamespaceExistsError extends Error {
  override readonly name = 'NamespaceExistsError';
}
