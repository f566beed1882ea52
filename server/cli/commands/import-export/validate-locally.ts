/** Validates a plan against the policies without the server's dry runs, which need write permission. It needs no stored value. */
import {
  DELETIONS_MAX,
  type InForce,
  type PolicyOf,
  type SchemaRule,
  isProtectedKey,
  isRestrictedKey,
  policyInForce,
  reviewInForce,
  schemasOfKey,
} from '../../../../lib/contract/policy.ts';
import { requiredBy, requiredInConsumerText, requiredText } from '../../../../lib/contract/required.ts';
import { rolloutInForce } from '../../../../lib/contract/rollouts.ts';
import { isSecretKey } from '../../../../lib/contract/secrets.ts';
import { matchValues } from '../../../libraries/schema-match/match-job.ts';
import { schemaJson, toSchemaErrors } from '../../../libraries/schema-match/schema-errors.ts';
import { confirmOption } from '../../arguments.ts';
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import { type Mismatch, mismatchRefusals } from './plan-errors.ts';
import { type Note, type Refused, originOf } from '../../plan/source.ts';
import { type LineOf, lineFinderIn } from './value-line.ts';
import type { EntryType } from '../../../../lib/contract/model.ts';
import type { LayerEntry, Outcome } from '../../../../lib/contract/resolution.ts';
import type { LinkedNamespaces } from '../../plan/linked.ts';
import type { Run } from '../../declaration.ts';
import type { Change, Plan } from '../../plan/plan.ts';

export const REQUIREMENT_NOTES = {
  review: 'changes need review: apply them with --when-approved or --wait',
  rollout: 'a policy requires rollouts, so changes need a change request: apply them with --when-approved or --wait',
};
const UNCHECKED_NOTE = 'not validated against the schemas and required keys of the consumers that you cannot read';
const TOO_SLOW_REASON = 'validation takes more than 1 s: simplify the patterns and references of its schema (schema-too-slow)';

/** Returns the errors of a value; null if its validation takes too long. */
export function validateValue(
  entry: { readonly key: string; readonly type: EntryType; readonly value: string; readonly isSecret: boolean },
  rules: readonly InForce<SchemaRule>[],
): readonly Mismatch[] | null {
  if (rules.length === 0) return [];
  const values = [{ type: entry.type, value: entry.value, schemas: [...rules.keys()] }];
  const [found] = matchValues({ kind: 'match', schemas: rules.map(({ value }) => schemaJson(value)), values });
  return found === undefined ? null : toSchemaErrors(entry, found, rules);
}

type Outcomes = ReadonlyMap<string, Outcome<LayerEntry>>;

/** @param consumers those of the namespace that the caller may read */
function errorsOf(
  change: Change,
  policyOf: PolicyOf,
  outcomes: Outcomes,
  consumers: readonly string[],
  lineOf: LineOf,
): readonly Refused[] {
  const { namespace, operation, now } = change;
  const { key } = operation;
  const requiredKeyError = (reason: string): readonly Refused[] => [{ ...originOf(change), reason: `${reason} (required-key)` }];
  if (operation.op === 'delete') {
    const path = requiredBy(namespace, policyOf, key);
    if (path !== null && (outcomes.get(namespace)?.at(key).after ?? null) === null)
      return requiredKeyError(requiredText(path, namespace, key));
    const consumer = consumers.find((one) => requiredBy(one, policyOf, key) !== null);
    return consumer === undefined ? [] : requiredKeyError(requiredInConsumerText(consumer, namespace, key));
  }
  if (operation.op !== 'put' || change.isEncrypted === true) return [];
  const { value, type = now?.type ?? 'text' } = operation;
  const isSecret = isSecretKey(policyInForce(namespace, policyOf), key, value);
  const isUnrestrictedIn = (one: string): boolean => !isRestrictedKey(policyInForce(one, policyOf), key);
  const schemaNamespaces = [namespace, ...(consumers.length > 0 && isUnrestrictedIn(namespace) ? consumers.filter(isUnrestrictedIn) : [])];
  const rules = new Map(schemaNamespaces.flatMap((one) => schemasOfKey(one, policyOf, key)).map((rule) => [rule.value, rule]));
  const errors = validateValue({ key, type, value, isSecret }, [...rules.values()]);
  return errors === null ? [{ ...originOf(change), reason: TOO_SLOW_REASON }] : mismatchRefusals(change, errors, lineOf);
}

/** Names the options without which `apply` would be refused. */
function requirementNotesOf(
  run: Run,
  namespace: string,
  operations: readonly { readonly op: string; readonly key: string }[],
  policyOf: PolicyOf,
): readonly Note[] {
  const keys = operations.map(({ key }) => key);
  const protectedDeletions = operations.filter(({ op, key }) => op === 'delete' && isProtectedKey(namespace, policyOf, key));
  const texts = [
    ...(reviewInForce(namespace, policyOf, keys).review.length > 0 ? [REQUIREMENT_NOTES.review] : []),
    ...(rolloutInForce(namespace, policyOf, keys).requiredBy === null ? [] : [REQUIREMENT_NOTES.rollout]),
    ...(protectedDeletions.length > DELETIONS_MAX && confirmOption(run, namespace) === undefined
      ? [`it is protected, and ${protectedDeletions.length} deletions need --confirm ${namespace}`]
      : []),
  ];
  return texts.map((text) => ({ path: namespace, text }));
}

/** Returns the plan without the changes that the policies refuse. */
export function validateLocally(run: Run, plan: Plan, { policyOf, reach }: LinkedNamespaces, outcomes: Outcomes): Plan {
  const lineOf = lineFinderIn(run.io.cwd);
  const consumers = new Map(Array.from(reach, ([source, one]) => [source, one.consumers.map(({ namespace }) => namespace)]));
  const errors = plan.changes.map((change) => errorsOf(change, policyOf, outcomes, consumers.get(change.namespace) ?? [], lineOf));
  const unchecked = [...reach].filter(([, { hidden }]) => hidden.namespaces > 0).map(([path]) => ({ path, text: UNCHECKED_NOTE }));
  const changes = plan.changes.filter((_, at) => errors[at]?.length === 0);
  const operations = [
    ...changes.map(({ namespace, operation: { op, key } }) => ({ namespace, op, key })),
    ...(plan.mayDelete ?? []).map(({ namespace, key }) => ({ namespace, op: 'delete', key })),
  ];
  const needs = [...groupBy(operations, ({ namespace }) => namespace)].flatMap(([namespace, own]) =>
    requirementNotesOf(run, namespace, own, policyOf),
  );
  return { ...plan, changes, refused: [...plan.refused, ...errors.flat()], notes: [...plan.notes, ...unchecked, ...needs] };
}
