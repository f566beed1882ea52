'use client';

import { useInfiniteQuery, useQueries, useQuery } from '@tanstack/react-query';
import {
  Clock,
  Columns3,
  FileText,
  Folder,
  LogOut,
  Moon,
  Plus,
  Search,
  Server,
  SlidersHorizontal,
  Sun,
  SunMoon,
  TextSearch,
} from 'lucide-react';
import { useTheme } from 'next-themes';
import { usePathname, useRouter } from 'next/navigation';
import { type ReactElement, useDeferredValue } from 'react';
import { useSignOut } from './shell/sign-in/use-sign-out.ts';
import { MASK, SecretsProvider, useMasksOf } from './policies/secret-masking.tsx';
import { snippetOf } from './search/snippet.ts';
import { ANY_NODE, READ_MODE_LABELS, THEME_LABELS, ZONE_LABELS } from './shell/navigation/preference-labels.ts';
import { namespaceOfPath, paths } from './shell/paths.ts';
import { type Command, type CommandGroup, CommandPalette } from './shell/navigation/command-palette.tsx';
import { iconOf } from './shell/navigation/nav-icons.ts';
import { MAIN_PAGES } from './shell/navigation/nav.ts';
import { useZoneChoice } from './ui/time.tsx';
import { isSecretKey } from '../lib/contract/secrets.ts';
import { findQuery, matchesName, wordsOf } from './search/find-by-name.ts';
import { namespacesQuery } from './shell/queries/namespace-lists.ts';
import { searchQuery } from './entries/queries/search.ts';
import { useConsole } from './shell/console-provider.tsx';
import { focusValueAt } from './entries/editor/focus-value.ts';
import { useLive } from './shell/live/live-provider.tsx';
import { useRoleCheck } from './shell/permissions.ts';
import { environmentsOf, serviceOf } from '../lib/contract/stages.ts';
import { CLUSTER_TABS, morePages } from './shell/navigation/more-pages.ts';
import { lazyPart } from './ui/lazy-part.ts';
import { useMatchingNamespaces, useNamesAt } from './shell/queries/use-namespace-names.ts';
import { useOutOfDateSince } from './shell/reads/out-of-date-bar.tsx';

const NewKey = lazyPart(async () => (await import('./entries/actions/new-key-dialog.tsx')).NewKey);

/** Maximum number of results of each kind. */
const RESULTS_MAX = 8;
/** Minimum length of a text that is searched for. Shorter ones occur nearly everywhere. */
const SEARCH_CHARS_MIN = 2;

export interface PaletteProps {
  readonly query: string;
  readonly onQuery: (query: string) => void;
  /** The environments of a new key, once its dialog has replaced the palette. */
  readonly addingTo: readonly string[] | null;
  readonly onNewKey: (environments: readonly string[]) => void;
  readonly onClose: () => void;
}

/** Command palette, which finds all pages and actions of the console by their names. */
export function Palette({ query, onQuery, addingTo, onNewKey, onClose }: PaletteProps): ReactElement {
  const { api } = useConsole();
  const router = useRouter();
  const search = useDeferredValue(query.trim());
  const namespaces = useMatchingNamespaces(search);
  const searching = search.length >= SEARCH_CHARS_MIN;
  const words = [...new Set(wordsOf(search))];
  // One namespace per word tells which of several words is most likely part of a key.
  const samples = useQueries({ queries: (words.length > 1 ? words : []).map((word) => namespacesQuery(api, { search: word, count: 1 })) });
  const sampleNames = samples.flatMap(({ data }) => data?.data.items.map(({ namespace }) => namespace) ?? []);
  const isSampling = samples.some(({ isPending }) => isPending);
  const keyMatches = useQuery({ ...findQuery(api, search, sampleNames, RESULTS_MAX), enabled: searching && !isSampling, staleTime: 5000 });
  const valueMatches = useInfiniteQuery({ ...searchQuery(api, search, 'value', RESULTS_MAX), enabled: searching, staleTime: 5000 });
  const masksIn = useMasksOf((valueMatches.data?.pages[0]?.data.items ?? []).map(({ namespace }) => namespace));
  const actions = useActions(onNewKey);
  const pages = usePages();
  const isOutOfDate = useOutOfDateSince() !== null;
  if (addingTo !== null)
    return (
      <SecretsProvider>
        <NewKey environments={addingTo} onClose={onClose} />
      </SecretsProvider>
    );

  const openEntry = (namespace: string, key: string): void => {
    const address = paths.entry(namespace, key);
    focusValueAt(address);
    router.push(address);
  };

  const entries = searching ? (keyMatches.data ?? []) : [];
  const values = searching ? (valueMatches.data?.pages[0]?.data.items ?? []) : [];
  const groups: readonly CommandGroup[] = [
    { label: 'Pages', items: pages.filter(commandFilter(search)) },
    ...pathGroups(namespaces, words, (address) => router.push(address)),
    {
      label: 'Keys',
      items: entries.map(({ namespace, key }) => ({
        id: `entry ${namespace} ${key}`,
        label: key,
        hint: namespace,
        Icon: FileText,
        run: () => openEntry(namespace, key),
      })),
    },
    {
      label: isOutOfDate ? 'Found in values, may be out of date' : 'Found in values',
      items: values
        .filter((entry) => !entries.some(({ namespace, key }) => namespace === entry.namespace && key === entry.key))
        .map(({ namespace, key, value = '' }) => ({
          id: `value ${namespace} ${key}`,
          label: key,
          hint: namespace,
          line: isSecretKey(masksIn(namespace), key, value) ? MASK : lineOf(value, search),
          Icon: TextSearch,
          run: () => openEntry(namespace, key),
        })),
    },
    { label: 'Actions', items: actions.filter(commandFilter(search)) },
    {
      // Matches in values come last, because a matching name is more likely to be what the user wants.
      label: 'Search',
      items:
        search === ''
          ? []
          : [{ id: 'search', label: `Search keys and values for “${search}”`, Icon: Search, run: () => router.push(paths.search(search)) }],
    },
  ];
  // Pages and actions do not wait for names, so that they work during an outage.
  const needsNames = ![...pages, ...actions].some(commandFilter(search));
  return (
    <CommandPalette
      groups={groups.filter(({ items }) => items.length > 0)}
      query={query}
      onQuery={onQuery}
      isPending={search !== query.trim() || (needsNames && namespaces.isPending)}
      isSearching={namespaces.isPending || isSampling || keyMatches.isFetching || valueMatches.isFetching}
      onClose={onClose}
    />
  );
}

/** Returns the services and the namespaces. Enter opens the first result, so the group with the best match comes first. */
function pathGroups(
  { items, rankOf }: ReturnType<typeof useMatchingNamespaces>,
  words: readonly string[],
  open: (address: string) => void,
): readonly CommandGroup[] {
  const services = [...new Set(items.map(({ namespace }) => serviceOf(namespace)))]
    .filter((service) => service !== '' && matchesName({ namespace: service, key: '' }, words))
    .toSorted((a, b) => rankOf(a) - rankOf(b));
  const groups: readonly CommandGroup[] = [
    {
      label: 'Services',
      items: services
        .slice(0, RESULTS_MAX)
        .map((service) => ({ id: `service ${service}`, label: service, Icon: Columns3, run: () => open(paths.service(service)) })),
    },
    {
      label: 'Namespaces',
      items: items.slice(0, RESULTS_MAX).map(({ namespace, description }) => ({
        id: `namespace ${namespace}`,
        label: namespace,
        hint: description || undefined,
        Icon: Folder,
        run: () => open(paths.namespace(namespace)),
      })),
    },
  ];
  return rankOf(items[0]?.namespace ?? '') < rankOf(services[0] ?? '') ? groups.toReversed() : groups;
}

/** Returns the line of a value that contains a text. */
function lineOf(value: string, search: string): string {
  const { before, found, after } = snippetOf(value, search);
  return `${before}${found}${after}`;
}

/** Returns a filter for commands that contain every word of a text. */
function commandFilter(search: string): (command: Command) => boolean {
  const words = search.toLowerCase().split(/\s+/);
  return ({ label }) => words.every((word) => label.toLowerCase().includes(word));
}

function usePages(): readonly Command[] {
  const router = useRouter();
  const { session } = useConsole();
  return [...MAIN_PAGES, ...CLUSTER_TABS.slice(1), ...morePages(session)].map((page) => ({
    id: `page ${page.href}`,
    label: page.label,
    Icon: iconOf(page),
    run: () => router.push(page.href),
  }));
}

function useActions(onNewKey: (environments: readonly string[]) => void): readonly Command[] {
  const { choice, setChoice } = useConsole();
  const signOut = useSignOut();
  const { setTheme } = useTheme();
  const { choose } = useZoneChoice();
  const { status } = useLive();
  const namespace = namespaceOfPath(usePathname());
  const [may, names] = [useRoleCheck(), useNamesAt(namespace)];
  const children = namespace === null || names === undefined || names.includes(namespace) ? [] : environmentsOf(namespace, names);
  // Only the names tell a service from a namespace.
  const writable = (children.length > 0 || namespace === null || names === undefined ? children : [namespace]).filter((one) =>
    may('editor', one),
  );
  const themes = { light: Sun, dark: Moon, system: SunMoon } as const;
  return [
    ...(writable.length === 0
      ? []
      : [{ id: 'new', label: `New key in ${namespace}`, Icon: Plus, continues: true, run: () => onNewKey(writable) }]),
    ...(['light', 'dark', 'system'] as const).map((theme) => ({
      id: `theme ${theme}`,
      label: `Theme: ${THEME_LABELS[theme]}`,
      Icon: themes[theme],
      run: () => setTheme(theme),
    })),
    ...(['local', 'utc'] as const).map((zone) => ({
      id: `time ${zone}`,
      label: `Times: ${ZONE_LABELS[zone]}`,
      Icon: Clock,
      run: () => choose(zone),
    })),
    ...(['session', 'eventual', 'linearizable'] as const).map((mode) => ({
      id: `mode ${mode}`,
      label: `Read mode: ${READ_MODE_LABELS[mode]}`,
      Icon: SlidersHorizontal,
      run: () => setChoice({ ...choice, mode }),
    })),
    ...[null, ...(status?.nodes.map(({ id }) => id) ?? [])].map((node) => ({
      id: `node ${node ?? ''}`,
      label: `Read from: ${node ?? ANY_NODE}`,
      Icon: Server,
      run: () => setChoice({ ...choice, node }),
    })),
    { id: 'sign-out', label: 'Sign out', Icon: LogOut, run: () => void signOut() },
  ];
}
