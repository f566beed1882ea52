/** Entries of several namespaces, in the form in which programs get them. */
import type { EntryType } from '../../../../../lib/contract/model.ts';
import { groupBy } from '../../../../../lib/kernel/group-by.ts';

export interface Setting {
  readonly key: string;
  readonly type: EntryType;
  readonly value: string;
  /** Its origin, which is a source if it is inherited. */
  readonly namespace?: string | undefined;
}

export interface NamespaceSettings {
  readonly namespace: string;
  /** Version token of the state that was read; null if no response had one. */
  readonly token: string | null;
  readonly entries: ReadonlyMap<string, Setting>;
}

/** Settings of all namespaces, in the order in which they were requested. */
export type Settings = readonly NamespaceSettings[];

/** Merges the settings of all namespaces. If several have the same key, the last namespace wins. */
export function mergeSettings(settings: Settings): ReadonlyMap<string, Setting & { readonly namespace: string }> {
  return new Map(
    settings.flatMap(({ namespace, entries }) => [...entries.values()].map((setting) => [setting.key, { ...setting, namespace }] as const)),
  );
}

/** Divides the settings by their origin, in the order in which they override each other: for each namespace, its sources and then itself. */
export function layersOf(settings: Settings): readonly (readonly Setting[])[] {
  // A snapshot has its entries in the order of their layers.
  return settings.flatMap(({ namespace, entries }) => {
    const withOrigin = Array.from(entries.values(), (setting) => ({ ...setting, namespace: setting.namespace ?? namespace }));
    return [...groupBy(withOrigin, (setting) => setting.namespace).values()];
  });
}
