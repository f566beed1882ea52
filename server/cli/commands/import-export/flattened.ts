/** With `--flatten`, a schema for `db` no longer matches the keys `db/…`. This validates the document that they make up. */
import {
  type InForce,
  type PolicyOf,
  type SchemaRule,
  isRestrictedKey,
  policyInForce,
  schemasOfKey,
} from '../../../../lib/contract/policy.ts';
import { instancesOf } from '../../../../lib/values/schema/instances.ts';
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import { mismatchText } from './plan-errors.ts';
import { originOf } from '../../plan/source.ts';
import { validateValue } from './validate-locally.ts';
import type { EntryType } from '../../../../lib/contract/model.ts';
import type { Change, Plan, PlannedNamespace } from '../../plan/plan.ts';

export interface FlattenedNamespace {
  readonly namespace: string;
  readonly planned: PlannedNamespace;
  readonly changes: readonly Change[];
  readonly separator: string;
}

interface Member {
  readonly steps: readonly string[];
  readonly type: EntryType;
  readonly value: string | undefined;
  readonly change?: Change;
}

const stepsOf = (key: string, separator: string): readonly string[] =>
  key.replaceAll(/\[(\d+)\]/g, (_, at: string) => separator + at).split(separator);

/** Builds a document from its members. Those that are numbered from 0 become a list. */
function documentOf(members: readonly Member[], depth: number): unknown {
  const inner = members.filter(({ steps }) => steps.length > depth);
  const [{ type, value = '' } = { type: 'text' as const }] = members;
  if (inner.length === 0) return instancesOf(type, value)[0]?.data;
  const children = new Map(
    Array.from(
      groupBy(inner, ({ steps }) => steps[depth] ?? ''),
      ([name, childMembers]) => [name, documentOf(childMembers, depth + 1)],
    ),
  );
  const items = Array.from({ length: children.size }, (_, at) => children.get(String(at)));
  return items.includes(undefined) ? Object.fromEntries(children) : items;
}

/** Returns the entries that a namespace has after the changes, by each of the documents that they are part of. */
function membersByParent({
  planned,
  changes,
  separator,
}: FlattenedNamespace): ReadonlyMap<string, readonly (Member & { readonly key: string })[]> {
  const entries = new Map<string, Omit<Member, 'steps'>>(Array.from(planned.current, ([key, { type, value }]) => [key, { type, value }]));
  for (const change of changes) {
    const { operation } = change;
    if (operation.op === 'delete') entries.delete(operation.key);
    if (operation.op === 'put') entries.set(operation.key, { type: operation.type ?? 'text', value: operation.value, change });
  }
  const members = [...entries].flatMap(([key, entry]) => {
    const steps = stepsOf(key, separator);
    return steps.slice(1).map((_, at) => ({ ...entry, key, parent: steps.slice(0, at + 1).join(separator), steps: steps.slice(at + 1) }));
  });
  return groupBy(members, ({ parent }) => parent);
}

const pointerOf = ({ steps }: Member): string => steps.map((step) => `/${step.replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');

/** Adds errors and notes to a plan. Returns the changes that are refused. */
export function checkFlattened(plan: Plan, flattened: FlattenedNamespace, policyOf: PolicyOf): readonly Change[] {
  const { namespace, planned, separator } = flattened;
  const policy = policyInForce(namespace, policyOf);
  const refused: Change[] = [];
  for (const [parent, members] of membersByParent(flattened)) {
    const sample = members.find(({ key }) => planned.desired.has(key));
    if (sample === undefined) continue;
    const missesFlattenedKeys = ({ value }: InForce<SchemaRule>): boolean =>
      !schemasOfKey(namespace, policyOf, sample.key).some((one) => one.value === value);
    const rules = schemasOfKey(namespace, policyOf, parent).filter(missesFlattenedKeys);
    if (rules.length === 0) continue;
    const path = `${namespace} ${parent}`;
    // Errors describe values, so stored restricted ones stay out.
    const isReadable = members.every(({ key, change }) =>
      change === undefined ? !isRestrictedKey(policy, key) : change.isEncrypted !== true,
    );
    const entry = { key: parent, type: 'json', isSecret: members.some(({ key }) => isRestrictedKey(policy, key)) } as const;
    const errors = isReadable ? validateValue({ ...entry, value: JSON.stringify(documentOf(members, 0)) }, rules) : null;
    // A pattern such as `*` with a schema for plain values is not meant for the document.
    if (
      errors?.some(({ valuePointer, keyword }) => valuePointer === '' && keyword === 'type') === true &&
      rules.every(({ value }) => value.keys.includes('*'))
    )
      continue;
    const caveat = errors === null ? 'they were not validated against it' : 'only commands with --flatten validate them against it';
    plan.notes.push({
      path,
      text: `its schema does not cover the flattened keys ${parent}${separator}…, and ${caveat}: give them schemas of their own`,
    });
    for (const error of errors ?? []) {
      const change = members.find((member) => `${error.valuePointer}/`.startsWith(`${pointerOf(member)}/`))?.change;
      const text = `in ${parent}, ${mismatchText(error)}`;
      if (change !== undefined) refused.push(change);
      if (change === undefined && !planned.demands(parent)) plan.notes.push({ path, text });
      else plan.refused.push({ ...(change === undefined ? { path } : originOf(change)), reason: text });
    }
  }
  return refused;
}
