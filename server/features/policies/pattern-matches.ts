/** Finds the stored entries that the patterns of a policy match, and those whose restriction it lifts. */
import { isDeepStrictEqual } from 'node:util';
import { isBelow, matchesEntry } from '../../../lib/contract/coverage.ts';
import type { EntryName } from '../../../lib/contract/paths.ts';
import { matchesPattern } from '../../../lib/contract/patterns.ts';
import { POLICY_SCAN_MS_MAX, type PolicyContent, type PolicyOf, isRestrictedKey } from '../../../lib/contract/policy.ts';
import { isRestricted, matchesRestricted } from '../../../lib/contract/restricted.ts';
import type { PatternMatch } from '../../../lib/contract/schemas/policies.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { policiesAfter } from '../inheritance/link-rules.ts';
import { restrictedOnlyBy } from '../restricted/policy.ts';
import { scanBelow } from '../entries/scan-below.ts';
import type { PolicyEdit } from './weakened.ts';

const LISTED_MAX = 10;
/** Each entry of a page is compared with hundreds of patterns at worst, while the event loop waits. */
export const PAGE_ENTRIES = 200;

const FIELDS: Readonly<Record<string, (policy: PolicyContent) => readonly string[] | undefined>> = {
  restricted: ({ restricted }) => restricted,
  schemas: ({ schemas }) => schemas?.map(({ keys }) => keys),
  secret: ({ secret }) => secret,
  own: ({ own }) => own,
  except: ({ except }) => except,
  'review.except': ({ review }) => review?.except,
};

export type Tally = Pick<PatternMatch, 'count' | 'items'>;

interface PatternTally extends PatternMatch {
  /** A wider pattern, and a key that it would match. */
  nearMiss?: { readonly pattern: string; readonly key: string };
}

export interface Matches {
  readonly patterns: readonly PatternTally[];
  /** Entries that no policy restricts any more. */
  readonly exposed: Tally;
  readonly complete: boolean;
}

export function addToTally(tally: Tally, name: EntryName): void {
  tally.count += 1;
  if (tally.items.length < LISTED_MAX) tally.items.push(name);
}

export function subjectsOf({ items }: Tally): string[] {
  return items.map(({ namespace, key }) => `${namespace} ${key}`);
}

/** Only the policies above the entry are asked, because there may be one for each service. */
export function isRestrictedBy(policyOf: PolicyOf, { namespace, key }: EntryName): boolean {
  return isRestrictedKey({ origin: { namespace, policyOf } }, key);
}

function tallyIfMatching({ path, after }: PolicyEdit, tally: PatternTally, name: EntryName): void {
  const { field } = tally;
  const { namespace, key } = name;
  if (field.endsWith('except')) {
    if (isBelow(tally.pattern, namespace, key)) addToTally(tally, name);
    return;
  }
  if (field === 'schemas' && after.except?.some((one) => isBelow(one, namespace, key)) === true) return;
  const sign = field === 'secret' && tally.pattern.startsWith('!') ? '!' : '';
  const pattern = tally.pattern.slice(sign.length);
  const matches = field === 'restricted' ? matchesRestricted : matchesPattern;
  if (matchesEntry(pattern, path, namespace, key, matches)) {
    addToTally(tally, name);
  } else if (tally.count === 0 && tally.nearMiss === undefined) {
    const wider = pattern.includes('*') ? pattern.replaceAll(/\*+/g, '**') : `**/${pattern}`;
    if (matches(wider, key)) tally.nearMiss = { pattern: sign + wider, key };
  }
}

/** Covers the fields that change. If none does, the caller asks about the policy as it is, and gets all. */
export async function findMatches(services: Services, call: Call, edit: PolicyEdit): Promise<Matches> {
  const { path, before, after } = edit;
  const isSame = JSON.stringify(before) === JSON.stringify(after);
  const patterns = Object.entries(FIELDS)
    .filter(([, patternsOf]) => isSame || !isDeepStrictEqual(patternsOf(before), patternsOf(after)))
    .flatMap(([field, patternsOf]) =>
      [...new Set(patternsOf(after))].map((pattern): PatternTally => ({ field, pattern, count: 0, items: [] })),
    );
  const liftedRestrictions = [{ path, patterns: restrictedOnlyBy(before, after) }];
  const policyOf = policiesAfter(services, edit);
  const exposed: Tally = { count: 0, items: [] };
  if (patterns.length === 0 && liftedRestrictions[0]?.patterns.length === 0) return { patterns, exposed, complete: true };
  const scan = { values: false, limit: PAGE_ENTRIES, deadlineMs: services.sources.monotonicMs() + POLICY_SCAN_MS_MAX };
  const complete = await scanBelow(services, call, path, scan, (namespace, rows) => {
    for (const { key } of rows) {
      for (const tally of patterns) tallyIfMatching(edit, tally, { namespace, key });
      if (isRestricted(liftedRestrictions, namespace, key) && !isRestrictedBy(policyOf, { namespace, key }))
        addToTally(exposed, { namespace, key });
    }
  });
  return { patterns, exposed, complete };
}
