/** Finds stored entries that do not match the schemas in force, or those of a policy that is not saved yet. */
import { isWithin } from '../../../lib/contract/names.ts';
import { type PolicyContent, schemasInForce } from '../../../lib/contract/policy.ts';
import type { SchemaCheck, SchemaImpact } from '../../../lib/contract/schemas/policies.ts';
import type { Call, ReadResult } from '../call.ts';
import type { Services } from '../context.ts';
import { listEntries } from '../entries/list-entries.ts';
import { listNamespaces } from '../lists/namespaces.ts';
import { readDocument } from '../rules/documents.ts';
import { requireNamespace } from '../guards.ts';
import { rulesOfKey, schemaErrors, type SchemaRules } from './match.ts';
import { withRestricted } from '../restricted/permission.ts';

/** As many entries as a batch has, so that the same time limit fits. */
const PAGE_ENTRIES_MAX = 128;
const LISTED_MAX = 100;
const IMPACT_MS_MAX = 5000;

interface Page {
  readonly namespace: string;
  readonly limit: number;
  readonly cursor: string | null;
}

async function checkPage(
  services: Services,
  call: Call,
  { namespace, limit, cursor }: Page,
  rules: SchemaRules,
): Promise<ReadResult<SchemaCheck>> {
  const read = await listEntries(services, withRestricted(call, 'compare'), {
    namespace,
    cursor,
    prefix: '',
    values: true,
    limit: Math.min(limit, PAGE_ENTRIES_MAX),
  });
  const entries = read.data.rows.flatMap(({ key, type, value }) =>
    value === undefined || rulesOfKey(rules, key).length === 0 ? [] : [{ key, type, value }],
  );
  const items = [...(await schemaErrors(services, namespace, entries, rules))].map(([key, errors]) => ({ namespace, key, errors }));
  const skipped = read.data.rows.filter(({ key, restricted }) => restricted === true && rulesOfKey(rules, key).length > 0).length;
  return {
    ...read,
    data: {
      items,
      checked: entries.length,
      ...(skipped > 0 ? { skipped } : {}),
      nextCursor: rules.length === 0 ? null : read.data.nextCursor,
    },
  };
}

export async function checkNamespace(services: Services, call: Call, page: Page): Promise<ReadResult<SchemaCheck>> {
  requireNamespace(call.principal, 'read', page.namespace);
  // The policies have to be as fresh as the call requires, too.
  await readDocument(services, call, 'policy', page.namespace);
  return checkPage(services, call, page, services.rules.schemas(page.namespace));
}

async function* pagesOf<T extends { readonly nextCursor: string | null }>(
  read: (cursor: string | null) => Promise<ReadResult<T>>,
): AsyncIterable<T> {
  let cursor: string | null = null;
  do {
    const { data }: ReadResult<T> = await read(cursor);
    yield data;
    cursor = data.nextCursor;
  } while (cursor !== null);
}

/** Validates the entries at and below a path against the schemas of one policy, for a bounded time. */
export async function impactOf(services: Services, call: Call, path: string, policy: PolicyContent): Promise<SchemaImpact> {
  const impact: SchemaImpact = { items: [], count: 0, checked: 0, complete: true };
  if ((policy.schemas ?? []).length === 0) return impact;
  const deadlineMs = services.sources.tickMs() + IMPACT_MS_MAX;
  for await (const { items } of pagesOf(async (cursor) => listNamespaces(services, call, { prefix: path, limit: 1000, cursor }))) {
    for (const { namespace } of items.filter((one) => path === '' || isWithin(one.namespace, path))) {
      const rules = schemasInForce(namespace, (from) => (from === path ? policy : undefined));
      for await (const page of pagesOf(async (cursor) =>
        checkPage(services, call, { namespace, limit: PAGE_ENTRIES_MAX, cursor }, rules),
      )) {
        impact.items.push(...page.items.slice(0, LISTED_MAX - impact.items.length));
        impact.count += page.items.length;
        impact.checked += page.checked;
        if (page.skipped !== undefined) impact.skipped = (impact.skipped ?? 0) + page.skipped;
        if (services.sources.tickMs() > deadlineMs) return { ...impact, complete: false };
      }
    }
  }
  return impact;
}
