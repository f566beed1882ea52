import { redirect } from 'next/navigation';
import { namespaceOfSegments, paths } from '../shell/paths.ts';

/** Parameters that Next gives to a page about a namespace, or one of its entries. */
export interface EntryAddress {
  readonly params: Promise<{ readonly namespace: readonly string[] }>;
  readonly searchParams: Promise<Record<string, string | string[] | undefined>>;
}

/** Returns the entry that an address names. An address without a key redirects to the namespace. */
export async function entryOfAddress({
  params,
  searchParams,
}: EntryAddress): Promise<{ readonly namespace: string; readonly key: string }> {
  const [{ namespace: segments }, { key }] = await Promise.all([params, searchParams]);
  const namespace = namespaceOfSegments(segments);
  if (typeof key !== 'string' || key === '') redirect(paths.namespace(namespace));
  return { namespace, key };
}
