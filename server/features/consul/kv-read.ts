/** What a read of `/v1/kv` asks for, and its response. Nodes and the agent share this. */
import { foldedPaths, readablePath } from '../../../lib/contract/paths.ts';
import { ConsulError, type ReadParameters, readParameters } from './parameters.ts';
import type { ConsulResponse } from './response.ts';
import { type PathEntry, entryJson } from './value.ts';

export interface KvRead {
  readonly path: string;
  readonly isPrefix: boolean;
  readonly parameters: ReadParameters;
}

/** The decoded path in a target such as `kv/shop/prod`. */
export function kvPath(target: string): string {
  try {
    return decodeURIComponent(target.slice('kv/'.length));
  } catch {
    throw new ConsulError(400, 'the path has a percent sign that is not followed by two hex digits of UTF-8');
  }
}

export function kvRead(target: string, query: URLSearchParams): KvRead {
  const path = readablePath(kvPath(target));
  const parameters = readParameters(query);
  const isPrefix = parameters.form === 'entries' || parameters.form === 'keys';
  if (!isPrefix && path === '') throw new ConsulError(400, 'Missing key name');
  return { path, isPrefix, parameters };
}

export function kvResponse({ path, parameters }: KvRead, entries: readonly PathEntry[]): Pick<ConsulResponse, 'status' | 'body'> {
  if (parameters.form === 'keys') {
    const keys = foldedPaths(
      entries.map((entry) => entry.path),
      path,
      parameters.separator,
    );
    return keys.length === 0 && path !== '' ? { status: 404, body: null } : { status: 200, body: { json: keys } };
  }
  const [first] = entries;
  if (first === undefined) return { status: 404, body: null };
  return { status: 200, body: parameters.form === 'raw' ? { text: first.value } : { json: entries.map((entry) => entryJson(entry)) } };
}
