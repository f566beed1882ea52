/** Checks a change of the sources of a namespace against the values that exist, and finds what it alters. */
import { type LayerEntry, type ResolvedChange, resolveIn } from '../../../lib/contract/resolution.ts';
import { DELETIONS_MAX, isProtectedKey, type PolicyContent, reviewInForce, schemasOfKey } from '../../../lib/contract/policy.ts';
import { countOf } from '../../../lib/kernel/count-of.ts';
import { requiredBy } from '../../../lib/contract/required.ts';
import { isRestricted } from '../../../lib/contract/restricted.ts';
import { rolloutInForce } from '../../../lib/contract/rollouts.ts';
import type { LinkChange } from '../../../lib/contract/schemas/policies.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import { hasRightIn } from '../../auth/principal.ts';
import type { Call, WriteCall } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { type Layer, readLayer } from '../../services/lists/read-layer.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { previewChanges } from '../../services/rules/preview-changes.ts';
import { putNamespace } from '../entries/namespaces.ts';
import type { RolloutServices } from '../rollouts/runtime.ts';
import { schemaErrors } from '../schemas/match.ts';
import { type LinkEdit, policiesAfter } from './link-rules.ts';

const LISTED_MAX = 100;
const NAMED_MAX = 10;
/** As many entries as a batch has, so that the same time limit fits. */
const VALIDATION_BATCH_SIZE = 128;

export type RelinkEdit = LinkEdit & { readonly before: PolicyContent };

export interface RelinkResult {
  readonly links?: LinkChange;
  readonly warnings: readonly string[];
  /** Namespaces of new links that do not exist yet, and have to be created. */
  readonly absent?: readonly string[];
}

/** Describes the first value of a source that the consumer's schemas would not accept; null if there is none. */
export async function mismatchOf(services: Services, edit: LinkEdit, { namespace, rows }: Layer): Promise<string | null> {
  const policyOf = policiesAfter(services, edit);
  const restrictions = [{ path: edit.path, patterns: edit.after.restricted ?? [] }];
  const entries = rows().flatMap(({ key, type, value }) =>
    value === undefined || isRestricted(restrictions, edit.path, key) ? [] : { key, type, value },
  );
  for (let at = 0; at < entries.length; at += VALIDATION_BATCH_SIZE) {
    const found = await schemaErrors(services, namespace, entries.slice(at, at + VALIDATION_BATCH_SIZE), (key) =>
      schemasOfKey(edit.path, policyOf, key),
    );
    const [first] = [...found.values()].flat();
    if (first !== undefined)
      return `${first.key} in ${namespace} does not match its schema in ${edit.path}: ${first.valuePointer || 'the value'} ${first.detail}`;
  }
  return null;
}

/** Whether changing keys without a request is an emergency change, by the policies before or after the edit. */
export function emergencyStatus(
  services: Services,
  edit: LinkEdit,
  namespace: string,
  keys: readonly string[],
): 'no' | 'needed' | 'banned' {
  const states = keys.length === 0 ? [] : [services.rules.policyOf, policiesAfter(services, edit)];
  const statesNeedingRequest = states.filter(
    (policyOf) =>
      reviewInForce(namespace, policyOf, keys).review.length > 0 || rolloutInForce(namespace, policyOf, keys).requiredBy !== null,
  );
  if (statesNeedingRequest.length === 0) return 'no';
  return statesNeedingRequest.every((policyOf) => reviewInForce(namespace, policyOf, keys).emergency) ? 'needed' : 'banned';
}

/** @throws ServiceError if no emergency is allowed */
function isEmergency(services: Services, edit: LinkEdit, keys: readonly string[]): boolean {
  const { path } = edit;
  const emergency = emergencyStatus(services, edit, path, keys);
  if (emergency === 'banned')
    throw new ServiceError(
      'link-conflict',
      `this alters ${joinTruncated(keys, NAMED_MAX)} without review, and ${path} allows no emergency changes: first give it own entries with the values that it is to have, by a change request`,
    );
  return emergency === 'needed';
}

async function clientWarnings({ instances }: RolloutServices, call: Call, namespace: string): Promise<readonly string[]> {
  const { ownOnly } = await instances.census(call, { namespace, id: null });
  if (ownOnly.length === 0) return [];
  return [`these connected clients read own entries only, and do not see inherited values: ${joinTruncated(ownOnly, LISTED_MAX)}`];
}

/** Whether an edit changes links, or the schemas that inherited values have to match. */
export function needsValidation({ before, after }: RelinkEdit): boolean {
  const [oldSources = [], newSources = []] = [before.inherits, after.inherits];
  return (
    oldSources.join() !== newSources.join() || (newSources.length > 0 && JSON.stringify(before.schemas) !== JSON.stringify(after.schemas))
  );
}

export async function readLinkedLayer(services: Services, caller: Call, { path, after }: LinkEdit, namespace: string): Promise<Layer> {
  const call = withRestricted({ ...linearizable(caller), via: [path, ...(after.inherits ?? [])] }, 'omit');
  return (await readLayer(services, call, namespace, { prefix: '', values: true })).data;
}

export function mayCreate({ settings }: Services, { principal }: Call, namespace: string): boolean {
  return !settings.strictNamespaces && hasRightIn(principal.grants, 'admin', namespace);
}

export async function createEmptyLayer(services: Services, call: WriteCall, namespace: string): Promise<void> {
  await putNamespace(services, { ...call, write: { ...call.write, idempotencyKey: null } }, { namespace, body: {} });
}

/** @throws ServiceError `link-conflict`, `schema-mismatch`, `required-key` */
export async function planRelink(services: RolloutServices, caller: Call, edit: RelinkEdit): Promise<RelinkResult> {
  const { path, before, after } = edit;
  const [oldSources = [], newSources = []] = [before.inherits, after.inherits];
  if (!needsValidation(edit)) return { warnings: [] };
  const addedSources = newSources.filter((source) => !oldSources.includes(source));
  // Listing the clients may take seconds, in which the values could change.
  const oldClientWarnings = addedSources.length === 0 ? [] : await clientWarnings(services, caller, path);
  const layers = new Map<string, Layer>();
  for (const namespace of new Set([path, ...oldSources, ...newSources]))
    layers.set(namespace, await readLinkedLayer(services, caller, edit, namespace));
  const absent = addedSources.length === 0 ? [] : [path, ...addedSources].filter((namespace) => layers.get(namespace)?.exists !== true);
  const refused = absent.find((namespace) => !mayCreate(services, caller, namespace));
  if (refused !== undefined)
    throw new ServiceError('link-conflict', `there is no namespace ${refused}: create it first`, {
      link: { reason: 'missing-namespace', namespace: refused },
    });
  const warnings = absent.map(
    (namespace) => `linking creates the empty namespace ${namespace}${namespace === path ? '; namespaces below it inherit nothing' : ''}`,
  );
  for (const layer of newSources.flatMap((source) => layers.get(source) ?? [])) {
    const isNew = addedSources.includes(layer.namespace);
    const mismatch = await mismatchOf(services, edit, layer);
    if (mismatch !== null && isNew) throw new ServiceError('schema-mismatch', mismatch);
    if (mismatch !== null) warnings.push(mismatch);
    const restrictedCount = layer.rows().filter((row) => row.restricted === true).length;
    if (isNew && restrictedCount > 0)
      warnings.push(
        `${layer.namespace} has ${countOf(restrictedCount, 'restricted key')}: subscribers need the reveal permission, or have to skip them`,
      );
  }
  if (oldSources.join() === newSources.join()) return { warnings };
  const entries = [...layers.values()].flatMap((layer) => layer.rows());
  const changes = resolveIn(path, { sources: oldSources, entries }, [{ op: 'link', namespace: path, sources: newSources }])
    .changes()
    .filter(({ effect }) => effect !== 'same');
  const previewInput = { consumer: path, policyOf: policiesAfter(services, edit), entries, changes: changes.slice(0, LISTED_MAX) };
  const links = { ...linkChangeOf(services, edit, changes), changes: previewChanges(services, caller, previewInput) };
  return { links, warnings: [...warnings, ...oldClientWarnings], absent };
}

/** @throws ServiceError `required-key`, `link-conflict` */
function linkChangeOf(services: Services, edit: LinkEdit, changes: readonly ResolvedChange<LayerEntry>[]): Omit<LinkChange, 'changes'> {
  const { path } = edit;
  const policyOf = policiesAfter(services, edit);
  const altered = changes.map(({ key }) => key);
  const removed = changes.filter(({ effect }) => effect === 'removed').map(({ key }) => key);
  const required = removed.find((key) => requiredBy(path, policyOf, key) !== null);
  if (required !== undefined)
    throw new ServiceError('required-key', `${path} would lose the required key ${required}: first give it an own entry`);
  const protectedKeys = removed.filter((key) => [services.rules.policyOf, policyOf].some((state) => isProtectedKey(path, state, key)));
  return {
    altered: altered.slice(0, LISTED_MAX),
    count: altered.length,
    lost: changes.filter(({ before }) => before !== null).length,
    protected: protectedKeys.length > DELETIONS_MAX || undefined,
    emergency: isEmergency(services, edit, altered),
  };
}

/** @throws ServiceError `confirmation-needed`, `emergency-required` */
export function requireConsent(call: WriteCall, path: string, { links }: RelinkResult, reason: string | null): void {
  if (links?.protected === true && call.write.confirmed !== path) {
    const removed = (links.changes ?? []).filter(({ after }) => after === null).map(({ key }) => key);
    throw new ServiceError(
      'confirmation-needed',
      `${path} is protected, and would lose ${joinTruncated(removed, NAMED_MAX)}: that needs ?confirm=${encodeURIComponent(path)}; nothing was saved`,
      { confirm: path, deletions: removed.length },
    );
  }
  if (links?.emergency !== true || reason !== null) return;
  throw new ServiceError(
    'emergency-required',
    `this alters ${joinTruncated(links.altered, NAMED_MAX)} in ${path}, where changes need a request: give a reason for an emergency change, or first give it own entries with the values that it is to have`,
  );
}
