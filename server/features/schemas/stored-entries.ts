/** Finds stored entries that do not match the schemas in force, or those of a policy that is not saved yet. */
import { type PolicyContent, schemasOfKey } from '../../../lib/contract/policy.ts';
import type { SchemaCheck, SchemaImpact } from '../../../lib/contract/schemas/policies.ts';
import type { EntryRow } from '../../state/types.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { listEntries } from '../entries/list-entries.ts';
import { readDocument } from '../../services/rules/documents.ts';
import { scanBelow } from '../entries/scan-below.ts';
import { readLayer } from '../../services/lists/read-layer.ts';
import { throughLink } from '../../services/rules/links.ts';
import { requireNamespace } from '../../services/guards.ts';
import { schemaErrors, type SchemasOf } from './match.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import type { PageQuery } from '../../../lib/contract/schemas/queries.ts';

/** As many entries as a batch has, so that the same time limit fits. */
const PAGE_ENTRIES_MAX = 128;
const LISTED_MAX = 100;
const IMPACT_MS_MAX = 5000;

type Page = PageQuery & { readonly namespace: string };

async function checkRows(
  services: Services,
  namespace: string,
  rows: readonly EntryRow[],
  schemasOf: SchemasOf,
): Promise<Omit<SchemaCheck, 'nextCursor'>> {
  const covered = rows.filter(({ key }) => schemasOf(key).length > 0);
  const entries = covered.flatMap(({ key, type, value }) => (value === undefined ? [] : [{ key, type, value }]));
  const items = [...(await schemaErrors(services, namespace, entries, schemasOf))].map(([key, errors]) => ({ namespace, key, errors }));
  const skipped = covered.filter(({ restricted }) => restricted === true).length;
  return { items, checked: entries.length, ...(skipped > 0 ? { skipped } : {}) };
}

export async function checkNamespace(services: Services, call: Call, { namespace, limit, cursor }: Page): Promise<ReadResult<SchemaCheck>> {
  const { rules } = services;
  requireNamespace(call.principal, 'read', namespace);
  // The policies have to be as fresh as the call requires, too.
  await readDocument(services, call, 'policy', namespace);
  const page = { namespace, cursor, prefix: '', values: true, limit: Math.min(limit, PAGE_ENTRIES_MAX) };
  const read = await listEntries(services, withRestricted(call, 'compare'), page);
  const result = await checkRows(services, namespace, read.data.rows, (key) => rules.schemas(namespace, key));
  const hasSchemas = rules.schemas(namespace).length > 0 || rules.folders(namespace).length > 0;
  // The last page also has the values of the sources, under their names.
  for (const source of hasSchemas && read.data.nextCursor === null ? rules.sources(namespace) : []) {
    const linkedCall = throughLink(services, withRestricted(call, 'omit'), namespace, source);
    const rows = (await readLayer(services, linkedCall, source, { prefix: '', values: true })).data
      .rows()
      .filter(({ restricted }) => restricted !== true);
    for (let at = 0; at < rows.length; at += PAGE_ENTRIES_MAX) {
      const sourceResult = await checkRows(services, source, rows.slice(at, at + PAGE_ENTRIES_MAX), (key) => rules.schemas(namespace, key));
      result.items.push(...sourceResult.items);
      result.checked += sourceResult.checked;
    }
  }
  return { ...read, data: { ...result, nextCursor: hasSchemas ? read.data.nextCursor : null } };
}

/** Validates the entries below a path against the schemas of one policy, for a bounded time. */
export async function schemaImpactOf(services: Services, call: Call, path: string, policy: PolicyContent): Promise<SchemaImpact> {
  const impact: SchemaImpact = { items: [], count: 0, checked: 0, complete: true };
  if ((policy.schemas ?? []).length === 0) return impact;
  const deadlineMs = services.sources.monotonicMs() + IMPACT_MS_MAX;
  const scope = { values: true, limit: PAGE_ENTRIES_MAX, deadlineMs };
  impact.complete = await scanBelow(services, withRestricted(call, 'compare'), path, scope, async (namespace, rows) => {
    const page = await checkRows(services, namespace, rows, (key) =>
      schemasOfKey(namespace, (from) => (from === path ? policy : undefined), key),
    );
    impact.items.push(...page.items.slice(0, LISTED_MAX - impact.items.length));
    impact.count += page.items.length;
    impact.checked += page.checked;
    if (page.skipped !== undefined) impact.skipped = (impact.skipped ?? 0) + page.skipped;
  });
  return impact;
}
