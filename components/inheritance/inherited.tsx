'use client';

import { type QueryFunctionContext, type QueryKey, type UseQueryResult, useQueries } from '@tanstack/react-query';
import { type ReactElement, type ReactNode, createContext, useContext } from 'react';
import { editId } from '../../lib/changes/edit.ts';
import type { InheritedEntry } from '../../lib/contract/schemas/entries.ts';
import { withSourceSecrecy } from '../../lib/contract/secrets.ts';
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
  /** The first read that waits for a lagging node, or has failed. */
  readonly troubled?: (ReadState & { readonly namespace: string }) | undefined;
}

const NONE: Inherited = { entries: new Map(), unknown: [] };
const Context = createContext(NONE);

const keyOf = (namespace: string): QueryKey => [...keys.inherited(), namespace];

const isTroubled = ({ waiting, failure }: ReadState): boolean => waiting !== null || failure !== null;

interface Combined extends Pick<Inherited, 'entries'> {
  readonly reads: readonly (ReadState & { readonly isLoaded: boolean })[];
}

function combine(results: readonly UseQueryResult<readonly (readonly [string, InheritedEntry])[]>[]): Combined {
  return {
    entries: new Map(results.flatMap(({ data = [] }) => data)),
    reads: results.map((result) => ({ isLoaded: result.data !== undefined, ...readState(result, null) })),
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
        return withSourceSecrecy(data.items).map((entry) => [editId({ namespace, key: entry.key }), entry] as const);
      },
    })),
    combine,
  });
  if (linked.length === 0) return NONE;
  const states = linked.map((namespace, at) => ({ namespace, isLoaded: false, waiting: null, failure: null, ...reads[at] }));
  const unknown = states.filter(({ isLoaded }) => !isLoaded).map(({ namespace }) => namespace);
  return { entries, unknown, troubled: states.find(isTroubled) };
}

export function InheritedProvider({ value, children }: { readonly value: Inherited; readonly children: ReactNode }): ReactElement {
  return <Context value={value}>{children}</Context>;
}

/** What the namespaces of the surrounding table inherit. */
export function useInherited(): Inherited {
  return useContext(Context);
}

/** Says that the inherited values of the surrounding table are absent or may be outdated, unless that is so of the whole table. */
export function InheritedNotices({ table }: { readonly table: ReadState }): ReactElement | null {
  const { troubled, unknown } = useInherited();
  if (troubled === undefined || isTroubled(table)) return null;
  const { namespace } = troubled;
  const isLoaded = !unknown.includes(namespace);
  return (
    <section aria-label={`Inherited values of ${namespace}`} className="flex flex-col gap-2 px-4 py-3 text-sm">
      The inherited values of {namespace} {isLoaded ? 'may be outdated' : 'are not shown'}.
      <ReadNotices state={troubled} queryKey={keyOf(namespace)} data={isLoaded ? {} : undefined} />
    </section>
  );
}
