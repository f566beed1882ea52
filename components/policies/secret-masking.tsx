'use client';

import { type UseQueryResult, useQueries } from '@tanstack/react-query';
import { Eye, EyeOff } from 'lucide-react';
import { usePathname } from 'next/navigation';
import { type ReactElement, type ReactNode, createContext, useCallback, useContext, useMemo, useState } from 'react';
import type { Answer } from '../../lib/client/types.ts';
import { isNamespace } from '../../lib/contract/names.ts';
import type { FingerprintList } from '../../lib/contract/schemas/entries.ts';
import { isSecretKey, type Masks, masksAmong, masksOf, secretsOf } from '../../lib/contract/secrets.ts';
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

/** By namespace, the secrets that a node may not have: unsaved, proposed or just saved ones. */
const ListedSecrets = createContext<ReadonlyMap<string, readonly ListedValue[]>>(new Map());

/** Makes its children mask also those values that contain a secret among `entries`. */
export function SecretsAmong({
  entries,
  children,
}: {
  readonly entries: readonly ListedValue[];
  readonly children: ReactNode;
}): ReactElement {
  const policyOf = usePolicyOf(useMemo(() => [...new Set(entries.map(({ namespace }) => namespace))], [entries]));
  const scan = useMemo(() => incrementalFilter((one: ListedValue) => secretsOf(policyOf(one.namespace), one).length > 0), [policyOf]);
  const secrets = useMemo(() => groupBy(scan(entries), ({ namespace }) => namespace), [scan, entries]);
  return <ListedSecrets value={secrets}>{children}</ListedSecrets>;
}

type Finder = Masks['containsSecret'];

/** Every cell of a table asks for the masks, so the test for one list of secrets is built once. */
const finders = new WeakMap<object, Finder>();
const NOT_LOADED = {};

function finderFor(list: object, create: () => Masks): Finder {
  const finder = finders.get(list) ?? create().containsSecret;
  finders.set(list, finder);
  return finder;
}

const itemsOf = (results: readonly UseQueryResult<Answer<FingerprintList>>[]) => results.map(({ data }) => data?.data.items);

export interface LoadedMasks extends Masks {
  /** Until then, nearly every value is masked. */
  readonly isLoaded: boolean;
}

/** Returns what decides which values of some namespaces are masked. Every page asks here. */
export function useMasksOf(namespaces: readonly string[]): (namespace: string) => LoadedMasks {
  const { api } = useConsole();
  const names = [...new Set(namespaces)].filter(isNamespace);
  const policies = usePolicies(names);
  const policyOf = usePolicyOf(names);
  const layersOf = (namespace: string): ReadonlyMap<string, Masks> =>
    new Map([namespace, ...(policies.get(namespace)?.inherits ?? [])].map((layer) => [layer, policyOf(layer)]));
  const stored = useQueries({ queries: names.map((name) => fingerprintsQuery(api, name, layersOf(name))), combine: itemsOf });
  const listed = useContext(ListedSecrets);
  const order = names.join();
  return useCallback(
    (namespace) => {
      const [policy, fingerprints, secrets] = [policyOf(namespace), stored[order.split(',').indexOf(namespace)], listed.get(namespace)];
      const isStored = finderFor(fingerprints ?? NOT_LOADED, () => masksOf(policy, fingerprints));
      const isListed = secrets && finderFor(secrets, () => masksAmong(policy, secrets));
      const containsSecret = (value: string): boolean => isStored?.(value) === true || isListed?.(value) === true;
      return { ...policy, containsSecret, isLoaded: policies.isLoaded && fingerprints !== undefined };
    },
    [policies, policyOf, stored, order, listed],
  );
}

export function useMasks(namespace: string): LoadedMasks {
  const masksIn = useMasksOf([namespace]);
  return useMemo(() => masksIn(namespace), [masksIn, namespace]);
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
