/** Validates a plan against the policies without the server's dry runs, which need write permission. It needs no stored value. */
import { bindingPolicies, DELETIONS_MAX, policyInForce, reviewInForce, schemasOfKey } from '../../../../lib/contract/policy.ts';
import { requiredBy, requiredText } from '../../../../lib/contract/required.ts';
import { rolloutInForce } from '../../../../lib/contract/rollouts.ts';
import { isSecretKey } from '../../../../lib/contract/secrets.ts';
import { matchValues } from '../../../schema-match/match-job.ts';
import { textOf, toSchemaErrors } from '../../../schema-match/schema-errors.ts';
import { confirmOption } from '../../arguments.ts';
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import { mismatchRefusals } from './plan-errors.ts';
import { originOf } from '../../plan/source.ts';
import { lineFinderIn } from './value-line.ts';
import type { EntryType } from '../../../../lib/contract/model.ts';
import type { InForce, PolicyOf, SchemaRule } from '../../../../lib/contract/policy.ts';
import type { Run } from '../../declaration.ts';
import type { Change, Plan } from '../../plan/plan.ts';
import type { Mismatch } from './plan-errors.ts';
import type { Note, Refused } from '../../plan/source.ts';
import type { LineOf } from './value-line.ts';

export const NEEDS = {
  review: 'changes need review: apply them with --propose',
  rollout: 'changes need a rollout: apply them with --rollout',
};
const TOO_SLOW = 'validation takes more than 1 s: simplify the patterns and references of its schema (schema-too-slow)';

/** Returns the errors of a value; null if its validation takes too long. */
export function validateValue(
  entry: { readonly key: string; readonly type: EntryType; readonly value: string; readonly isSecret: boolean },
  rules: readonly InForce<SchemaRule>[],
): readonly Mismatch[] | null {
  if (rules.length === 0) return [];
  const values = [{ type: entry.type, value: entry.value, schemas: [...rules.keys()] }];
  const [found] = matchValues({ kind: 'match', schemas: rules.map(({ value }) => textOf(value)), values });
  return found === undefined ? null : toSchemaErrors(entry, found, rules);
}

function errorsOf(change: Change, policyOf: PolicyOf, isInherited: boolean, lineOf: LineOf): readonly Refused[] {
  const { namespace, operation, now } = change;
  const { key } = operation;
  const path = operation.op === 'delete' && !isInherited ? requiredBy(namespace, policyOf, key) : null;
  if (path !== null) return [{ ...originOf(change), reason: `${requiredText(path, namespace, key)} (required-key)` }];
  if (operation.op !== 'put') return [];
  const { value, type = now?.type ?? 'text' } = operation;
  const isSecret = isSecretKey(policyInForce(namespace, policyOf), key, value);
  const errors = validateValue({ key, type, value, isSecret }, schemasOfKey(namespace, policyOf, key));
  return errors === null ? [{ ...originOf(change), reason: TOO_SLOW }] : mismatchRefusals(change, errors, lineOf);
}

/** Names the options without which `apply` would be refused. */
function needsOf(run: Run, namespace: string, changes: readonly Change[], policyOf: PolicyOf): readonly Note[] {
  const keys = changes.map(({ operation }) => operation.key);
  const guarded = changes.filter(
    ({ operation: { op, key } }) =>
      op === 'delete' && bindingPolicies(namespace, policyOf, key).some(({ value }) => value.protected === true),
  );
  const texts = [
    ...(reviewInForce(namespace, policyOf, keys).review.length > 0 ? [NEEDS.review] : []),
    ...(rolloutInForce(namespace, policyOf, keys).requiredBy === null ? [] : [NEEDS.rollout]),
    ...(guarded.length > DELETIONS_MAX && confirmOption(run, namespace) === undefined
      ? [`it is protected, and ${guarded.length} deletions need --confirm ${namespace}`]
      : []),
  ];
  return texts.map((text) => ({ path: namespace, text }));
}

/** Returns the plan without the changes that the policies refuse. @param inherited the keys that each consumer inherits */
export function validateLocally(run: Run, plan: Plan, policyOf: PolicyOf, inherited: ReadonlyMap<string, readonly string[]>): Plan {
  const offered = new Map([...inherited].map(([namespace, keys]) => [namespace, new Set(keys)]));
  const lineOf = lineFinderIn(run.io.cwd);
  const errors = plan.changes.map((change) =>
    errorsOf(change, policyOf, offered.get(change.namespace)?.has(change.operation.key) === true, lineOf),
  );
  const changes = plan.changes.filter((_, at) => errors[at]?.length === 0);
  const needs = [...groupBy(changes, ({ namespace }) => namespace)].flatMap(([namespace, own]) => needsOf(run, namespace, own, policyOf));
  return { ...plan, changes, refused: [...plan.refused, ...errors.flat()], notes: [...plan.notes, ...needs] };
}
