'use client';

import { type QueryFunctionContext, type QueryKey, type UseQueryResult, useQueries } from '@tanstack/react-query';
import { type ReactElement, type ReactNode, createContext, useContext } from 'react';
import { editId } from '../../lib/changes/edit.ts';
import type { InheritedEntry } from '../../lib/contract/schemas/entries.ts';
import { usePolicies } from '../policies/environment.tsx';
import { useConsole } from '../shell/console-provider.tsx';
import { keys } from '../shell/queries/keys.ts';
import { failuresOf } from '../shell/queries/retry.ts';
import { ReadNotices } from '../shell/reads/read-notices.tsx';
import { type ReadState, readState } from '../shell/reads/read-state.ts';

/** A reader of a consumer may get no events of its sources. */
const POLL_MS = 5000;

export interface Inherited {
  /** The entries that sources offer, by the `editId` of the consumer's key. Their `namespace` is their origin. */
  readonly entries: ReadonlyMap<string, InheritedEntry>;
  /** Consumers whose entries are not loaded, so that a key without an own entry may exist or not. */
  readonly unknown: readonly string[];
  /** The first read that has failed. */
  readonly failed?: { readonly namespace: string; readonly failure: ReadState['failure'] } | undefined;
}

const NONE: Inherited = { entries: new Map(), unknown: [] };
const Context = createContext(NONE);

const keyOf = (namespace: string): QueryKey => [...keys.inherited(), namespace];

interface Combined extends Pick<Inherited, 'entries'> {
  readonly reads: readonly { readonly isLoaded: boolean; readonly failure: ReadState['failure'] }[];
}

function combine(results: readonly UseQueryResult<readonly (readonly [string, InheritedEntry])[]>[]): Combined {
  return {
    entries: new Map(results.flatMap(({ data = [] }) => data)),
    reads: results.map((result) => ({ isLoaded: result.data !== undefined, failure: readState(result, null).failure })),
  };
}

/** Reads what some namespaces inherit. Those without links cost no request. */
export function useInheritedIn(namespaces: readonly string[]): Inherited {
  const { reader } = useConsole();
  const policies = usePolicies();
  const linked = namespaces.filter((namespace) => policies.get(namespace)?.inherits !== undefined);
  const { entries, reads } = useQueries({
    queries: linked.map((namespace) => ({
      queryKey: keyOf(namespace),
      refetchInterval: POLL_MS,
      queryFn: async ({ client, queryKey, signal }: QueryFunctionContext) => {
        const { data } = await reader.client.inheritance.list(namespace, { ...reader.options(failuresOf(client, queryKey)), signal });
        return data.items.map((entry) => [editId({ namespace, key: entry.key }), entry] as const);
      },
    })),
    combine,
  });
  if (linked.length === 0) return NONE;
  const states = linked.map((namespace, at) => ({ namespace, isLoaded: false, failure: null, ...reads[at] }));
  const unknown = states.filter(({ isLoaded }) => !isLoaded).map(({ namespace }) => namespace);
  return { entries, unknown, failed: states.find(({ failure }) => failure !== null) };
}

export function InheritedProvider({ value, children }: { readonly value: Inherited; readonly children: ReactNode }): ReactElement {
  return <Context value={value}>{children}</Context>;
}

/** What the namespaces of the surrounding table inherit. */
export function useInherited(): Inherited {
  return useContext(Context);
}

/** Says that the inherited values of the surrounding table are absent or may be outdated. @param isRedundant whether the table has failed too */
export function InheritedFailure({ isRedundant }: { readonly isRedundant: boolean }): ReactElement | null {
  const { failed } = useInherited();
  if (failed === undefined || isRedundant) return null;
  const { namespace, failure } = failed;
  return (
    <section aria-label={`Inherited values of ${namespace}`} className="flex flex-col gap-2 px-4 py-3 text-sm">
      The inherited values of {namespace} could not be read.
      <ReadNotices state={{ waiting: null, failure }} queryKey={keyOf(namespace)} data={undefined} />
    </section>
  );
}
