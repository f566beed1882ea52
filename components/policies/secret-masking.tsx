'use client';

import { type UseQueryResult, useQueries } from '@tanstack/react-query';
import { Eye, EyeOff } from 'lucide-react';
import { usePathname } from 'next/navigation';
import { type ReactElement, type ReactNode, createContext, useContext, useMemo, useState } from 'react';
import type { Answer } from '../../lib/client/types.ts';
import { isNamespace } from '../../lib/contract/names.ts';
import { policyInForce } from '../../lib/contract/policy.ts';
import type { FingerprintList } from '../../lib/contract/schemas/entries.ts';
import { isPairMember, isSecretKey, type Masks, masksAmong, masksOf, secretsOf } from '../../lib/contract/secrets.ts';
import { groupBy } from '../../lib/kernel/group-by.ts';
import { incrementalFilter } from '../../lib/kernel/incremental-filter.ts';
import { buttonStyle } from '../ui/button.tsx';
import { cx } from '../ui/cx.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { usePolicies, usePolicyOf } from './environment.tsx';
import { fingerprintsQuery } from './fingerprints-query.ts';

/** Text that is shown instead of a secret value. */
export const MASK = '••••••••';

interface RevealedSecrets {
  readonly names: ReadonlySet<string>;
  readonly show: (name: string) => void;
}

const noNames: ReadonlySet<string> = new Set();
const Context = createContext<RevealedSecrets>({ names: noNames, show: () => undefined });

/** Remembers which secrets the user has revealed, until another page is opened. */
export function SecretsProvider({ children }: { readonly children: ReactNode }): ReactElement {
  const page = usePathname();
  const [shown, setShown] = useState({ page, names: noNames });
  const names = shown.page === page ? shown.names : noNames;
  const value = useMemo(() => ({ names, show: (name: string) => setShown({ page, names: new Set([...names, name]) }) }), [page, names]);
  return <Context value={value}>{children}</Context>;
}

export interface ListedValue {
  readonly namespace: string;
  readonly key: string;
  readonly value?: string | undefined;
}

export interface LoadedMasks extends Masks {
  /** Until then, nearly every value is masked. */
  readonly isLoaded: boolean;
}

type MasksByNamespace = ReadonlyMap<string, LoadedMasks>;

/** The masks that a table has read for all its cells. */
const MasksContext = createContext<MasksByNamespace>(new Map());
const UNKNOWN: LoadedMasks = { ...masksOf({ secret: [] }, undefined), isLoaded: false };

const itemsOf = (results: readonly UseQueryResult<Answer<FingerprintList>>[]) => results.map(({ data }) => data?.data.items);

function useStoredMasks(namespaces: readonly string[]): MasksByNamespace {
  const { api } = useConsole();
  const joined = [...new Set(namespaces)].filter(isNamespace).join();
  const names = useMemo(() => (joined === '' ? [] : joined.split(',')), [joined]);
  const policies = usePolicies(names);
  const layers = useMemo(
    () =>
      names.map((name) => new Map([name, ...(policies.get(name)?.inherits ?? [])].map((one) => [one, policyInForce(one, policies.get)]))),
    [names, policies],
  );
  const stored = useQueries({ queries: names.map((name, at) => fingerprintsQuery(api, name, layers[at])), combine: itemsOf });
  return useMemo(() => {
    const masks = names.map((name, at): [string, LoadedMasks] => {
      const isLoaded = policies.isLoaded && stored[at] !== undefined;
      return [name, { ...masksOf(policyInForce(name, policies.get), stored[at]), isLoaded }];
    });
    return new Map(masks);
  }, [names, policies, stored]);
}

/** Makes its children mask also those values that contain a secret among `entries`, which the node may not have yet. */
export function SecretsAmong({
  entries,
  children,
}: {
  readonly entries: readonly ListedValue[];
  readonly children: ReactNode;
}): ReactElement {
  const namespaces = useMemo(() => [...new Set(entries.map(({ namespace }) => namespace))], [entries]);
  const [policyOf, stored] = [usePolicyOf(namespaces), useStoredMasks(namespaces)];
  const scan = useMemo(
    () => incrementalFilter((one: ListedValue) => isPairMember(one.key) || secretsOf(policyOf(one.namespace), one).length > 0),
    [policyOf],
  );
  const secrets = useMemo(() => scan(entries), [scan, entries]);
  const masks = useMemo(() => {
    const listed = groupBy(secrets, ({ namespace }) => namespace);
    return new Map(Array.from(stored, ([name, own]) => [name, { ...own, ...masksAmong(own, listed.get(name) ?? []) }]));
  }, [stored, secrets]);
  return <MasksContext value={masks}>{children}</MasksContext>;
}

/** Returns what decides which values of some namespaces are masked. Every page asks here. */
export function useMasksOf(namespaces: readonly string[]): (namespace: string) => LoadedMasks {
  const provided = useContext(MasksContext);
  const stored = useStoredMasks(namespaces.filter((namespace) => !provided.has(namespace)));
  return (namespace) => provided.get(namespace) ?? stored.get(namespace) ?? UNKNOWN;
}

export function useMasks(namespace: string): LoadedMasks {
  return useMasksOf([namespace])(namespace);
}

export interface Masking {
  /** Whether the value is a secret that the user has not revealed. */
  readonly masked: boolean;
  readonly reveal: () => void;
}

/**
 * Returns whether the values of a key are hidden on this page. This only protects against people who look at the screen. Everybody who may
 * read the key can show its value.
 */
export function useMasking(namespace: string, key: string, values: readonly (string | null | undefined)[], always = false): Masking {
  const masks = useMasks(namespace);
  const { names, show } = useContext(Context);
  const name = JSON.stringify([namespace, key]);
  return { masked: (always || isSecretKey(masks, key, ...values)) && !names.has(name), reveal: () => show(name) };
}

export interface SecretLineProps {
  readonly entryKey: string;
  readonly tabIndex?: number | undefined;
  readonly mask?: ReactNode;
  readonly children: ReactNode;
}

/** A secret on one line, with a button that shows and hides it. */
export function SecretLine({ entryKey, tabIndex, mask = MASK, children }: SecretLineProps): ReactElement {
  const [shown, setShown] = useState(false);
  const Icon = shown ? EyeOff : Eye;
  return (
    <span className="flex min-w-0 items-center">
      {shown ? (
        <span className="min-w-0 truncate [&>button]:max-w-[calc(100%+0.75rem)]">{children}</span>
      ) : (
        <span className="w-12 min-w-0 overflow-x-clip text-xs text-ink-faint">{mask}</span>
      )}
      <button
        type="button"
        tabIndex={tabIndex}
        aria-label={shown ? `Hide the value of ${entryKey}` : `Show the value of ${entryKey}`}
        onClick={() => setShown(!shown)}
        className={cx(buttonStyle({ variant: 'quiet', size: 'icon-xs' }), 'relative z-1')}
      >
        <Icon aria-hidden />
      </button>
    </span>
  );
}
