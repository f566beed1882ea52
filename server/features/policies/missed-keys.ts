/** Finds the keys that a shallow `restricted` pattern misses only because they are nested, and that every viewer can therefore read. */
import type { EntryName } from '../../../lib/contract/paths.ts';
import { POLICY_SCAN_MS_MAX, type PolicyOf } from '../../../lib/contract/policy.ts';
import { finding } from '../../../lib/contract/policy-findings.ts';
import { namesText } from '../../../lib/contract/policy-text.ts';
import { isRestricted } from '../../../lib/contract/restricted.ts';
import type { PolicyFinding } from '../../../lib/contract/schemas/policies.ts';
import { isShallow, nestedForms } from '../../../lib/contract/shallow-patterns.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { policyName } from '../../services/rules/policy-names.ts';
import { scanBelow } from '../entries/scan-below.ts';
import { PAGE_ENTRIES, type Tally, addToTally, isRestrictedBy, subjectsOf } from './pattern-matches.ts';

async function checkPolicy(
  services: Services,
  call: Call,
  path: string,
  policyOf: PolicyOf,
  deadlineMs: number,
): Promise<readonly PolicyFinding[]> {
  const shallow = [...new Set(policyOf(path)?.restricted)].filter(isShallow);
  if (shallow.length === 0) return [];
  const checks = shallow.map((pattern) => ({ pattern, forms: nestedForms(pattern), missed: { count: 0, items: [] } as Tally }));
  const visit = (name: EntryName): void => {
    const matching = checks.filter(({ forms }) => isRestricted([{ path, patterns: forms }], name.namespace, name.key));
    if (matching.length > 0 && !isRestrictedBy(policyOf, name)) for (const { missed } of matching) addToTally(missed, name);
  };
  const complete = await scanBelow(services, call, path, { values: false, limit: PAGE_ENTRIES, deadlineMs }, (namespace, rows) => {
    for (const { key } of rows) if (key.includes('/')) visit({ namespace, key });
  });
  return checks.flatMap(({ pattern, forms, missed }) => {
    const subject = `restricted ${pattern} in ${policyName(path)}`;
    const fields = { path, field: 'restricted', pattern, advice: `use ${forms.join(' and ')}` };
    if (missed.count === 0)
      return complete ? [] : finding('check-incomplete', `${subject} may miss nested keys, but not all could be scanned`, fields);
    const text = `${subject} misses nested keys, which every viewer can read: ${namesText(missed)}`;
    return finding('nested-keys-missed', text, { ...fields, entries: { ...missed, complete }, subjects: subjectsOf(missed) });
  });
}

/** Checks the policies of some paths, within one time limit. */
export async function missedKeys(
  services: Services,
  call: Call,
  paths: readonly string[],
  policyOf: PolicyOf,
): Promise<readonly PolicyFinding[]> {
  const deadlineMs = services.sources.monotonicMs() + POLICY_SCAN_MS_MAX;
  const findings: PolicyFinding[] = [];
  for (const path of paths) findings.push(...(await checkPolicy(services, call, path, policyOf, deadlineMs)));
  return findings;
}
