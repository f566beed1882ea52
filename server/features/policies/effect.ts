/**
 * Reports what a change of a policy does to the entries, readers and requests that exist. A dry run and the change itself report the same.
 */
import { isDeepStrictEqual } from 'node:util';
import { keyPrefixBelow, policyPaths } from '../../../lib/contract/coverage.ts';
import { finding, findingsOf } from '../../../lib/contract/policy-findings.ts';
import { exposedText, unmatchedText } from '../../../lib/contract/policy-text.ts';
import { rolloutInForce } from '../../../lib/contract/rollouts.ts';
import type { PolicyChange, PolicyFinding, SchemaImpact } from '../../../lib/contract/schemas/policies.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import { hasRightIn } from '../../auth/principal.ts';
import type { RequestRow } from '../../state/types.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { asServiceError } from '../../services/errors.ts';
import { policiesAfter } from '../inheritance/link-rules.ts';
import { readersWithoutReveal, restrictedOnlyBy } from '../restricted/policy.ts';
import { schemaImpactOf } from '../schemas/stored-entries.ts';
import { missedKeys } from './missed-keys.ts';
import { type Matches, findMatches, subjectsOf } from './pattern-matches.ts';
import { missingKeyWarnings } from '../schemas/required-keys.ts';
import { type PolicyEdit, weakeningsOf } from './weakened.ts';

const NAMED_MAX = 50;

type Effect = Pick<PolicyChange, 'matches' | 'mismatches'> & { readonly findings: readonly PolicyFinding[] };

function patternWarnings({ patterns, complete }: Matches): readonly PolicyFinding[] {
  return patterns.flatMap(({ field, pattern, count, items, nearMiss }) => {
    if (count > 0) return [];
    const comma = pattern.includes(',') ? 'a comma is part of a pattern, and does not separate two' : undefined;
    return finding('pattern-unmatched', unmatchedText(field, pattern, complete, 'entry'), {
      advice: nearMiss === undefined ? comma : `${nearMiss.pattern} would match ${nearMiss.key}`,
      subjects: [`${field} ${pattern}`],
      field,
      pattern,
      entries: { count, items, complete },
    });
  });
}

/** The scan finds only current entries, so the warning about history depends on the patterns alone. */
function exposureWarnings({ before, after }: PolicyEdit, { complete, exposed }: Matches): readonly PolicyFinding[] {
  const lifted = restrictedOnlyBy(before, after);
  if (lifted.length === 0) return [];
  const history = finding(
    'history-exposed',
    `earlier revisions and deleted keys that match ${joinTruncated(lifted, NAMED_MAX)} become readable for every viewer, unless another pattern restricts them: rotate those secrets, or purge their revisions`,
  );
  if (exposed.count === 0) return [history];
  const fields = { entries: { ...exposed, complete }, subjects: subjectsOf(exposed) };
  return [finding('values-exposed', exposedText(exposed, complete, 'entry'), fields), history];
}

async function accessWarnings(
  services: Services,
  call: Call,
  { path, before, after }: PolicyEdit,
  { patterns }: Matches,
): Promise<readonly PolicyFinding[]> {
  const inherited = policyPaths(path)
    .slice(1)
    .flatMap((from) => services.rules.policyOf(from)?.restricted ?? []);
  const added = restrictedOnlyBy(after, { restricted: [...inherited, ...(before.restricted ?? [])] });
  const readers = added.length === 0 ? [] : await readersWithoutReveal(services, call, path);
  if (readers.length === 0) return [];
  const matching = added.filter((one) =>
    patterns.some(({ field, pattern, count }) => field === 'restricted' && pattern === one && count > 0),
  );
  const effect = matching.length === 0 ? 'cannot read keys that match later' : `lose access to ${matching.join(', ')}`;
  return [finding('access-lost', `these lack the reveal permission and ${effect}: ${joinTruncated(readers, NAMED_MAX)}`)];
}

/** Warns about inherited keys, which the scans do not cover. */
function linkWarnings({ rules }: Services, { path, before, after }: PolicyEdit): readonly string[] {
  const added = restrictedOnlyBy(after, before).join(', ');
  const links = added === '' ? [] : rules.links();
  const sources = [...new Set(links.map(({ source }) => source))].filter((source) => keyPrefixBelow(path, source) !== null);
  const consumers = [...new Set(links.map(({ consumer }) => consumer))].filter((consumer) => keyPrefixBelow(path, consumer) !== null);
  return [
    ...(sources.length === 0
      ? []
      : [
          `subscribers that inherit from ${joinTruncated(sources, NAMED_MAX)} get no more updates from there once ${added} matches a key, unless they have the reveal permission there`,
        ]),
    ...(consumers.length === 0
      ? []
      : [`${added} also applies to the keys that ${joinTruncated(consumers, NAMED_MAX)} inherits, which are not counted here`]),
  ];
}

function requestWarnings({ principal }: Call, rows: readonly RequestRow[]): readonly string[] {
  if (rows.length === 0) return [];
  const names = rows.map(({ namespace, number }) =>
    hasRightIn(principal.grants, 'read', namespace) ? `${namespace} #${number}` : 'a request in another namespace',
  );
  return [`automatic publication is turned off for requests that lack approvals: ${joinTruncated(names, NAMED_MAX)}`];
}

function pacingWarnings(services: Services, edit: PolicyEdit): readonly string[] {
  const { path, before, after } = edit;
  const wasOnlyPaced = before.rollout?.paceWrites === true && before.rollout.required !== true;
  if (after.rollout?.paceWrites !== true || wasOnlyPaced) return [];
  if (rolloutInForce(path, policiesAfter(services, edit)).requiredBy !== null) return [];
  return ['pacing only spreads restarts: a bad value is published at once, and can reach every instance. To contain it, require rollouts'];
}

/** @param stoppedRequests requests whose automatic publication the change turns off */
export async function effectOf(
  services: Services,
  call: Call,
  edit: PolicyEdit,
  stoppedRequests: readonly RequestRow[],
  isDryRun: boolean,
): Promise<Effect> {
  const { path, before, after } = edit;
  // A saved change must not look as if it had failed.
  const onListError = (error: unknown): readonly PolicyFinding[] => {
    if (isDryRun || asServiceError(error) === null) throw error;
    return [finding('check-incomplete', 'the readers who lose access could not be listed')];
  };
  const matches = await findMatches(services, call, edit);
  const shouldCheckValues =
    isDryRun || (after.schemas !== undefined && !isDeepStrictEqual([before.schemas, before.except], [after.schemas, after.except]));
  const timeoutWarnings: PolicyFinding[] = [];
  // The CLI and the console preview every change, so a slow value must not fail a dry run either.
  const onTooSlow = (error: unknown): SchemaImpact => {
    const problem = asServiceError(error);
    if (problem?.code !== 'schema-too-slow') throw error;
    timeoutWarnings.push(finding('check-incomplete', problem.message, { subjects: ['schemas'] }));
    return { items: [], count: 0, checked: 0, complete: false };
  };
  const mismatches = shouldCheckValues ? await schemaImpactOf(services, call, path, after).catch(onTooSlow) : undefined;
  const patterns = matches.patterns.map(({ field, pattern, count, items }) => ({ field, pattern, count, items }));
  return {
    findings: [
      ...weakeningsOf(path, before, after),
      ...findingsOf('auto-publish-cancelled', requestWarnings(call, stoppedRequests)),
      ...exposureWarnings(edit, matches),
      ...patternWarnings(matches),
      ...(await missedKeys(services, call, [path], policiesAfter(services, edit))),
      ...(await accessWarnings(services, call, edit, matches).catch(onListError)),
      ...(await missingKeyWarnings(services, call, edit.path, edit.after)),
      ...findingsOf('link-affected', linkWarnings(services, edit)),
      ...findingsOf('pacing-only', pacingWarnings(services, edit)),
      ...timeoutWarnings,
    ],
    matches: patterns.length === 0 ? undefined : { patterns, complete: matches.complete },
    mismatches,
  };
}
