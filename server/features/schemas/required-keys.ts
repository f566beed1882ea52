/** Enforces the required keys of policies, and reports where they are missing. */
import type { PolicyOf, PolicyContent } from '../../../lib/contract/policy.ts';
import { finding } from '../../../lib/contract/policy-findings.ts';
import { missingKeys, requiredBy, requiredInConsumerText, requiredText } from '../../../lib/contract/required.ts';
import type { PolicyFinding } from '../../../lib/contract/schemas/policies.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { hasRightIn } from '../../auth/principal.ts';
import { keysIn } from '../../services/lists/read-layer.ts';
import { resolveWrite } from '../../services/rules/resolve-write.ts';
import { scanBelow } from '../entries/scan-below.ts';
import { type KeyRefusal, refuseKeys } from '../../services/write/check-runner.ts';

const SCAN_MS_MAX = 2000;
const NAMED_MAX = 10;

type Operations = readonly { readonly op: string; readonly key: string }[];

/**
 * An inherited key may lose its own entry. A source keeps what a consumer requires even while that overrides it, because the two deletions
 * could otherwise pass at the same time.
 *
 * @throws ServiceError `required-key` if an operation deletes a required key
 */
export async function checkRequiredKeys(services: Services, call: Call, namespace: string, operations: Operations): Promise<void> {
  const { rules } = services;
  const isRequiredIn = (one: string, { op, key }: Operations[number]): boolean =>
    op === 'delete' && requiredBy(one, rules.policyOf, key) !== null;
  const requiredDeletions =
    rules.sources(namespace).length === 0 ? [] : operations.filter((operation) => isRequiredIn(namespace, operation));
  const outcome =
    requiredDeletions.length === 0 ? null : await resolveWrite(services, call, namespace, { namespace, operations: requiredDeletions });
  const refusals: KeyRefusal[] = [];
  for (const [at, { op, key }] of operations.entries()) {
    const path = op === 'delete' ? requiredBy(namespace, rules.policyOf, key) : null;
    if (path !== null && (outcome?.at(key).after ?? null) === null)
      refusals.push([key, new ServiceError('required-key', requiredText(path, namespace, key), { operation: at, policy: path })]);
  }
  const unrefused = new Map([...operations.entries()].filter(([, { op }]) => op === 'delete'));
  for (const consumer of rules.consumers(namespace)) {
    const who = hasRightIn(call.principal.grants, 'read', consumer) ? consumer : 'a namespace';
    for (const [at, operation] of unrefused) {
      if (!isRequiredIn(consumer, operation)) continue;
      const { key } = operation;
      refusals.push([key, new ServiceError('required-key', requiredInConsumerText(who, namespace, key), { operation: at })]);
      unrefused.delete(at);
    }
  }
  refuseKeys(refusals);
}

/** Names the namespaces that lack a required key of a policy. */
export async function missingKeyWarnings(
  services: Services,
  call: Call,
  path: string,
  after: PolicyContent,
): Promise<readonly PolicyFinding[]> {
  if ((after.required ?? []).length === 0) return [];
  const policyOf: PolicyOf = (from) => (from === path ? after : undefined);
  const namespacesByKey = new Map<string, string[]>();
  let current = { namespace: '', keys: [] as string[] };
  const finishNamespace = (): void => {
    for (const { value } of current.namespace === '' ? [] : missingKeys(current.namespace, policyOf, current.keys)) {
      const namespaces = namespacesByKey.get(value) ?? [];
      namespaces.push(current.namespace);
      namespacesByKey.set(value, namespaces);
    }
  };
  const scan = { values: false, limit: 1000, deadlineMs: services.sources.monotonicMs() + SCAN_MS_MAX };
  const complete = await scanBelow(services, call, path, scan, async (namespace, rows) => {
    if (namespace !== current.namespace) {
      finishNamespace();
      current = { namespace, keys: [...(await keysIn(services, call, services.rules.sources(namespace)))] };
    }
    current.keys.push(...rows.map(({ key }) => key));
  });
  if (complete) finishNamespace();
  const warnings = Array.from(namespacesByKey, ([key, all]) =>
    finding('required-missing', `the required key ${key} is missing in ${joinTruncated(all, NAMED_MAX)}`, {
      subjects: all.slice(0, NAMED_MAX).map((namespace) => `${namespace} ${key}`),
    }),
  );
  return complete ? warnings : [...warnings, finding('check-incomplete', 'not all namespaces could be scanned for missing required keys')];
}
