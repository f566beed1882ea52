import type { ReactElement } from 'react';
import { Fragment } from 'react';
import { policyPaths } from '../../lib/contract/coverage.ts';
import { type InForce, type PolicyContent, type PolicyOf, bindingPolicies, reviewInForce } from '../../lib/contract/policy.ts';
import { completePlan } from '../../lib/contract/rollouts.ts';
import { workText } from '../catalogue/config-work.ts';
import { restrictedText } from '../catalogue/restricted.ts';
import { rolloutsText } from '../catalogue/rollouts.ts';
import { settingsText } from '../catalogue/settings.ts';
import { paths } from '../shell/paths.ts';
import { Link } from '../ui/link.tsx';

const words = settingsText.inherited;
const SCHEMA_CHARS_MAX = 200;

/** Returns the policies above a path, the nearest first, each without the rules from which it exempts the path. */
export function inheritedRules(path: string, policyOf: PolicyOf): readonly InForce<PolicyContent>[] {
  const binding = bindingPolicies(path, policyOf);
  const { review } = reviewInForce(path, policyOf);
  return policyPaths(path)
    .slice(1)
    .map((from) => {
      const { own, secret, restricted } = policyOf(from) ?? {};
      const isFrom = (one: InForce<unknown>): boolean => one.from === from;
      return { from, value: { ...binding.find(isFrom)?.value, review: review.find(isFrom)?.value, own, secret, restricted } };
    });
}

function rowsOf(policy: PolicyContent): readonly (readonly [term: string, lines: readonly string[]])[] {
  const { review, rollout, schemas = [], restricted = [], secret = [], own = [] } = policy;
  const { stages, bake } = completePlan(rollout ?? {});
  const shortened = (json: string): string => (json.length > SCHEMA_CHARS_MAX ? `${json.slice(0, SCHEMA_CHARS_MAX)}…` : json);
  const rows: readonly (readonly [string, readonly string[]])[] = [
    [words.review, review === undefined ? [] : [words.approvals(review.approvals, review.approvers)]],
    [words.emergency, policy.emergency === false ? [words.forbidden] : []],
    [
      words.rollout,
      rollout === undefined ? [] : [rollout.required === true ? words.required : words.byDefault, rolloutsText.plan(stages, bake)],
    ],
    [words.protected, policy.protected === true ? [words.confirmed] : []],
    [settingsText.schemas, schemas.map(({ keys, schema }) => `${keys}: ${shortened(JSON.stringify(schema))}`)],
    [words.requiredKeys, policy.required ?? []],
    [restrictedText.patterns, restricted],
    [workText.policy.secret, secret],
    [workText.policy.own, own],
  ];
  return rows.filter(([, lines]) => lines.length > 0);
}

/** The rules that policies above set for a path. They can be changed only there. */
export function InheritedRules({ rules }: { readonly rules: readonly InForce<PolicyContent>[] }): readonly ReactElement[] {
  return rules.flatMap(({ from, value }) => {
    const rows = rowsOf(value);
    if (rows.length === 0) return [];
    return (
      <section key={from} aria-label={words.from(from)} className="rounded-md border bg-sunken px-3 py-2 text-sm sm:col-span-2">
        <div className="flex flex-wrap justify-between gap-x-4">
          <h3 className="min-w-0 font-medium break-words">{words.from(from)}</h3>
          {from === '' ? (
            <span className="text-ink-soft">{words.cluster}</span>
          ) : (
            <Link href={paths.settings(from)} className="min-w-0 break-words text-accent underline">
              {words.open(from)}
            </Link>
          )}
        </div>
        <dl className="mt-1 grid grid-cols-[auto_minmax(0,1fr)] gap-x-4 gap-y-0.5">
          {rows.map(([term, lines]) => (
            <Fragment key={term}>
              <dt className="text-ink-soft">{term}</dt>
              <dd className="break-words whitespace-pre-line">{lines.join('\n')}</dd>
            </Fragment>
          ))}
        </dl>
      </section>
    );
  });
}
