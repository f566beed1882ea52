/** All values of a namespace as one document. Nodes and the agent share this. */
import { hash } from 'node:crypto';
import type { Resolution } from '../../../lib/contract/inheritance.ts';
import type { Entry } from '../../../lib/contract/model.ts';
import type { Resolved } from '../../../lib/contract/schemas/entries.ts';
import type { ResolvedQuery } from '../../../lib/contract/schemas/queries.ts';
import { writeDocument, writePlainDocument } from '../../../lib/values/documents.ts';
import type { ParsedEntry } from '../../../lib/values/entry.ts';
import { withVariablePrecedence } from '../../../lib/values/env.ts';
import { withKeptKeys } from '../../../lib/values/kept-keys.ts';
import { VALUE_CONTENT_TYPE } from '../../http/negotiation.ts';
import { JSON_TYPE } from '../../http/response.ts';

export interface ResolvedDocument {
  readonly body: Buffer;
  readonly contentType: string;
  /** A digest of the body, so it stays valid across nodes, moves, restores and restarts. */
  readonly etag: string;
}

type Item = Resolution<Pick<Entry, 'namespace' | 'key' | 'type' | 'revision' | 'value' | 'description' | 'restricted'>> &
  Pick<ParsedEntry, 'isSecret' | 'isMasked'>;

function textOf(namespace: string, items: readonly Item[], { format, plain }: ResolvedQuery): string {
  if (format === 'entries') {
    const entries = items.map(({ namespace: from, key, type, revision, value, restricted, overrides }) => {
      return { key, type, revision, value, restricted, origin: from === namespace ? undefined : from, overrides };
    });
    return JSON.stringify({ namespace, entries } satisfies Resolved);
  }
  const entries = items.flatMap((item) => (item.restricted === true ? [] : { ...item, value: item.value ?? '' }));
  const omitted = items.flatMap(({ key, restricted }) => (restricted === true ? key : []));
  const text =
    plain && (format === 'json' || format === 'yaml') ? writePlainDocument(format, entries) : writeDocument(format, namespace, entries);
  return withKeptKeys(format, text, omitted) ?? text;
}

export function documentOf(text: string, contentType: string): ResolvedDocument {
  const body = Buffer.from(text);
  return { body, contentType, etag: `"${hash('sha256', body, 'base64url').slice(0, 27)}"` };
}

export function resolvedDocument(
  namespace: string,
  items: readonly Item[],
  query: ResolvedQuery,
  layers: readonly string[],
): ResolvedDocument {
  const { format } = query;
  const contentType = format === 'entries' || format === 'json' ? JSON_TYPE : VALUE_CONTENT_TYPE[format === 'yaml' ? 'yaml' : 'text'];
  return documentOf(textOf(namespace, format === 'env' ? withVariablePrecedence(items, layers) : items, query), contentType);
}
