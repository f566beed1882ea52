/** Finds what the policies expect of files, and the server cannot tell from single changes. */
import { type PolicyOf, schemasOfKey } from '../../../../lib/contract/policy.ts';
import { missingKeys } from '../../../../lib/contract/required.ts';
import { ambiguousScalar } from '../../../../lib/values/ambiguous-yaml.ts';
import { checkFlattened } from './flattened.ts';
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import { importShape } from './shape-options.ts';
import { type Note, originOf } from '../../plan/source.ts';
import type { LayerEntry, Outcome } from '../../../../lib/contract/resolution.ts';
import type { Run } from '../../declaration.ts';
import type { Change, Plan } from '../../plan/plan.ts';

function ambiguityNotes(change: Change, policyOf: PolicyOf): readonly Note[] {
  const { namespace, operation, wholeFile } = change;
  if (operation.op !== 'put' || operation.type !== 'yaml' || schemasOfKey(namespace, policyOf, operation.key).length === 0) return [];
  const ambiguity = ambiguousScalar(operation.value);
  if (ambiguity === null) return [];
  return [
    {
      ...originOf(change),
      ...(wholeFile === true
        ? { line: ambiguity.line, text: ambiguity.detail }
        : { text: `line ${ambiguity.line} of the value: ${ambiguity.detail}` }),
    },
  ];
}

/** Adds missing required keys, documents that flattening takes out of their schemas, and ambiguous YAML to a plan. */
export function checkFiles(run: Run, original: Plan, policyOf: PolicyOf, outcomes: ReadonlyMap<string, Outcome<LayerEntry>>): Plan {
  const ambiguous = original.changes.flatMap((change) => ambiguityNotes(change, policyOf));
  const plan: Plan = { ...original, refused: [...original.refused], notes: [...original.notes, ...ambiguous] };
  const changesOf = groupBy(plan.changes, ({ namespace }) => namespace);
  const refused = new Set<Change>();
  const { separator } = importShape(run, null);
  for (const [namespace, planned] of [...plan.namespaces].toSorted(([a], [b]) => (a < b ? -1 : 1))) {
    if (!planned.hasSource) continue;
    for (const { value: key, from } of missingKeys(namespace, policyOf, [
      ...planned.current.keys(),
      ...planned.desired.keys(),
      ...(outcomes.get(namespace)?.all() ?? []).filter(({ after }) => after !== null).map((one) => one.key),
    ])) {
      const [path, text] = [`${namespace} ${key}`, `it is missing, and the policy of ${from || 'the cluster'} requires it`];
      if (planned.demands(key)) plan.refused.push({ path, reason: `${text} (required-key)` });
      else plan.notes.push({ path, text });
    }
    if (typeof separator !== 'string') continue;
    const flattened = { namespace, planned, changes: changesOf.get(namespace) ?? [], separator };
    for (const change of checkFlattened(plan, flattened, policyOf)) refused.add(change);
  }
  return { ...plan, changes: plan.changes.filter((change) => !refused.has(change)) };
}
