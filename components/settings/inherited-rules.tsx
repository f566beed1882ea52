import { Fragment, type ReactElement } from 'react';
import { policyPaths } from '../../lib/contract/coverage.ts';
import { type InForce, type PolicyContent, type PolicyOf, bindingPolicies, reviewInForce } from '../../lib/contract/policy.ts';
import { completePlan } from '../../lib/contract/rollouts.ts';
import { paths } from '../shell/paths.ts';
import { pluralize } from '../ui/format.ts';
import { Link } from '../ui/link.tsx';
import { Button } from '../ui/button.tsx';
import { type FieldName, ON } from './policy-fields.ts';
import type { PolicyDrafts } from './use-policy-drafts.ts';
import { planText } from '../policies/plan-input.ts';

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

interface RuleProps {
  readonly path: string;
  readonly name: FieldName;
  readonly drafts: PolicyDrafts;
}

/** Returns the paths above that require approval or a rollout. */
export function ancestorsRequiring({ path, name, drafts }: RuleProps): readonly string[] {
  const requires = ({ review, rollout }: PolicyContent): boolean => (name === 'review' ? review !== undefined : rollout?.required === true);
  return inheritedRules(path, drafts.storedOf).flatMap(({ from, value }) => (requires(value) ? from : []));
}

/** An inherited rule cannot be switched off, but a path can have its own as well. */
export function OwnRuleButton({ path, name, drafts }: RuleProps): ReactElement {
  const isOn = drafts.textOf(path, name) === ON;
  return (
    <Button size="sm" className="mt-1" onClick={() => drafts.set(path, name, isOn ? '' : ON)}>
      {isOn ? 'Remove own rule' : 'Add own rule'}
    </Button>
  );
}

function rowsOf(policy: PolicyContent): readonly (readonly [term: string, lines: readonly string[]])[] {
  const { review, rollout, schemas = [], restricted = [], secret = [], own = [] } = policy;
  const shorten = (json: string): string => (json.length > SCHEMA_CHARS_MAX ? `${json.slice(0, SCHEMA_CHARS_MAX)}…` : json);
  const rows: readonly (readonly [string, readonly string[]])[] = [
    [
      'Approval',
      review === undefined
        ? []
        : [`${pluralize(review.approvals, 'approval', 'approvals')} from ${review.approvers?.join(' or ') ?? 'editors or administrators'}`],
    ],
    ['Emergencies', policy.emergency === false ? ['Nobody may publish without review'] : []],
    ['Rollout', rollout === undefined ? [] : [rollout.required === true ? 'Required' : 'Default plan', planText(completePlan(rollout))]],
    ['Direct writes', rollout?.paceWrites === true ? ['Restart instances in batches'] : []],
    ['Deletions', policy.protected === true ? ['Have to be confirmed'] : []],
    ['Schemas', schemas.map(({ keys, schema }) => `${keys}: ${shorten(JSON.stringify(schema))}`)],
    ['Required keys', policy.required ?? []],
    ['Restricted keys', restricted],
    ['Secret keys', secret],
    ['Environment-specific keys', own],
  ];
  return rows.filter(([, lines]) => lines.length > 0);
}

/** The rules that policies above set for a path. They can be changed only there. */
export function InheritedRules({ rules }: { readonly rules: readonly InForce<PolicyContent>[] }): readonly ReactElement[] {
  return rules.flatMap(({ from, value }) => {
    const rows = rowsOf(value);
    if (rows.length === 0) return [];
    return (
      <section key={from} aria-label={inheritedFromText(from)} className="rounded-md border bg-sunken px-3 py-2 text-sm">
        <div className="flex flex-wrap justify-between gap-x-4">
          <h2 className="min-w-0 font-medium break-words">{inheritedFromText(from)}</h2>
          {from === '' ? (
            <span className="text-ink-soft">Change with confman policy set /</span>
          ) : (
            <Link href={paths.settings(from)} className="min-w-0 break-words text-accent underline">
              Settings of {from}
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

function inheritedFromText(path: string): string {
  return `Inherited from ${path || 'the cluster'}`;
}
