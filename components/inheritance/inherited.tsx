'use client';

import { type QueryFunctionContext, useQueries } from '@tanstack/react-query';
import { type ReactElement, type ReactNode, createContext, useContext } from 'react';
import { editId } from '../../lib/changes/edit.ts';
import type { Entry } from '../../lib/contract/model.ts';
import { usePolicies } from '../policies/environment.tsx';
import { useConsole } from '../shell/console-provider.tsx';
import { keys } from '../shell/queries/keys.ts';
import { failuresOf } from '../shell/queries/retry.ts';

/** A reader of a consumer may get no events of its sources. */
const POLL_MS = 5000;

/** The entries that sources offer, by the `editId` of the consumer's key. Their `namespace` is their origin. */
export type Inherited = ReadonlyMap<string, Entry>;

const NONE: Inherited = new Map();
const Context = createContext(NONE);

function combine(results: readonly { readonly data: readonly (readonly [string, Entry])[] | undefined }[]): Inherited {
  return results.length === 0 ? NONE : new Map(results.flatMap(({ data = [] }) => data));
}

/** Reads what some namespaces inherit. Those without links cost no request. */
export function useInheritedIn(namespaces: readonly string[]): Inherited {
  const { reader } = useConsole();
  const policies = usePolicies();
  const linked = namespaces.filter((namespace) => policies.get(namespace)?.inherits !== undefined);
  return useQueries({
    queries: linked.map((namespace) => ({
      queryKey: [...keys.inherited(), namespace],
      refetchInterval: POLL_MS,
      queryFn: async ({ client, queryKey, signal }: QueryFunctionContext) => {
        const { data } = await reader.client.inheritance.list(namespace, { ...reader.options(failuresOf(client, queryKey)), signal });
        return data.items.map((entry) => [editId({ namespace, key: entry.key }), entry] as const);
      },
    })),
    combine,
  });
}

export function InheritedProvider({ value, children }: { readonly value: Inherited; readonly children: ReactNode }): ReactElement {
  return <Context value={value}>{children}</Context>;
}

/** What the namespaces of the surrounding table inherit. */
export function useInherited(): Inherited {
  return useContext(Context);
}
