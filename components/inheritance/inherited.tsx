'use client';

import { type QueryKey, type UseQueryResult, useQueries } from '@tanstack/react-query';
import { type ReactElement, type ReactNode, Suspense, createContext, useContext } from 'react';
import { editId } from '../../lib/changes/edit.ts';
import type { InheritedEntry } from '../../lib/contract/schemas/entries.ts';
import { withSourceSecrecy } from '../../lib/contract/secrets.ts';
import { usePolicies } from '../policies/environment.tsx';
import { useConsole } from '../shell/console-provider.tsx';
import { type ReadState, readState } from '../shell/reads/read-state.ts';
import { lazyPart } from '../ui/lazy-part.ts';
import { type InheritedRead, POLL_MS, inheritedQuery } from './queries.ts';
import { covers } from '../../lib/contract/scope.ts';

const InheritedWarning = lazyPart(async () => (await import('./origin.tsx')).InheritedWarning);

export interface Inherited {
  /** The entries that sources offer, by the `editId` of the consumer's key. Their `namespace` is their origin. */
  readonly entries: ReadonlyMap<string, InheritedEntry>;
  /** The sources of each consumer. */
  readonly links: ReadonlyMap<string, readonly string[]>;
  /** Namespaces whose links or inherited entries are not loaded, so that a key without an own entry may exist or not. */
  readonly unknown: readonly string[];
  /** Whether the user may not read a source, whose changes then cause no events. */
  readonly hasHiddenSource?: boolean;
  /** The first read that waits for a lagging node, or has failed. */
  readonly degraded?: (ReadState & { readonly namespace: string; readonly queryKey: QueryKey }) | undefined;
}

const NOTHING_INHERITED: Inherited = { entries: new Map(), links: new Map(), unknown: [] };
const Context = createContext(NOTHING_INHERITED);

const isDegraded = ({ waiting, failure }: ReadState): boolean => waiting !== null || failure !== null;

type EntriesById = readonly (readonly [string, InheritedEntry])[];

function select({ namespace, data }: InheritedRead): EntriesById {
  return withSourceSecrecy(data.items).map((entry) => [editId({ namespace, key: entry.key }), entry]);
}

interface CombinedReads extends Pick<Inherited, 'entries'> {
  readonly reads: readonly (ReadState & { readonly isLoaded: boolean })[];
}

function combine(results: readonly UseQueryResult<EntriesById>[]): CombinedReads {
  return {
    entries: new Map(results.flatMap(({ data = [] }) => data)),
    reads: results.map((result) => ({ isLoaded: result.data !== undefined, ...readState(result, null) })),
  };
}

/** Reads what some namespaces inherit. Those without links cost no request. */
export function useInheritedIn(namespaces: readonly string[]): Inherited {
  const { api, session } = useConsole();
  const policies = usePolicies(namespaces);
  const mayRead = (source: string): boolean => session.grants.some(({ scope }) => covers(scope, source));
  const linked = namespaces.flatMap((namespace) => {
    const sources = policies.get(namespace)?.inherits;
    return sources === undefined ? [] : { namespace, sources, ...inheritedQuery(api, namespace, sources, 'offered') };
  });
  const { entries, reads } = useQueries({
    queries: linked.map((one) => ({
      ...one,
      refetchInterval: ({ state }: { readonly state: { readonly error: Error | null } }) =>
        state.error === null && one.sources.every(mayRead) ? false : POLL_MS,
      select,
    })),
    combine,
  });
  if (linked.length === 0 && policies.isLoaded) return NOTHING_INHERITED;
  const states = linked.map((one, at) => ({ ...one, isLoaded: false, waiting: null, failure: null, ...reads[at] }));
  const unknown = states.filter(({ isLoaded }) => !isLoaded).map(({ namespace }) => namespace);
  const links = new Map(linked.map(({ namespace, sources }) => [namespace, sources]));
  const hasHiddenSource = linked.some(({ sources }) => !sources.every(mayRead));
  return { entries, links, hasHiddenSource, unknown: policies.isLoaded ? unknown : namespaces, degraded: states.find(isDegraded) };
}

export function InheritedProvider({ value, children }: { readonly value: Inherited; readonly children: ReactNode }): ReactElement {
  return <Context value={value}>{children}</Context>;
}

/** What the namespaces of the surrounding page inherit. */
export function useInherited(): Inherited {
  return useContext(Context);
}

/** Says that the inherited values of the surrounding page are absent or may be outdated, unless that is so of all its values. */
export function InheritedNotices({ table }: { readonly table: ReadState | null }): ReactElement | null {
  const { degraded, unknown } = useInherited();
  if (degraded === undefined || (table !== null && isDegraded(table))) return null;
  return (
    <Suspense>
      <InheritedWarning {...degraded} isLoaded={!unknown.includes(degraded.namespace)} />
    </Suspense>
  );
}
