/** Resolved values before and after a change, as far as the caller may see them. */
import type { EntryType } from '../../../lib/contract/model.ts';
import type { PolicyOf } from '../../../lib/contract/policy.ts';
import { previewOf } from '../../../lib/contract/preview.ts';
import { type LayerChange, type ResolvedChange, resolveIn } from '../../../lib/contract/resolution.ts';
import { type LinkedEntry, ResolvedMasking } from '../../../lib/contract/resolved-masking.ts';
import { isRestricted } from '../../../lib/contract/restricted.ts';
import { LIST_LIMIT_MAX } from '../../../lib/contract/schemas/common.ts';
import type { OriginChange } from '../../../lib/contract/schemas/inheritance.ts';
import { hasRightIn } from '../../auth/principal.ts';
import type { Call } from '../call.ts';
import type { Services } from '../context.ts';
import { withRestricted } from '../reveal-permission.ts';
import { linearizable } from '../routing/linearizable.ts';
import { toEntry } from '../rows.ts';

/** A large import has a dry run for each batch, so other secrets are looked for in the first page of a layer only. */
const FIRST_PAGE = { prefix: '', values: true, after: null, asOf: null, rowsMax: LIST_LIMIT_MAX, bytesMax: 1024 * 1024 } as const;

interface PreviewInput {
  readonly consumer: string;
  readonly policyOf: PolicyOf;
  /** Of all layers, read without restricted values. */
  readonly entries: readonly LinkedEntry[];
  readonly changes: readonly ResolvedChange<LinkedEntry>[];
}

export function previewChanges({ rules }: Pick<Services, 'rules'>, { principal }: Call, input: PreviewInput): OriginChange[] {
  const { consumer, policyOf, entries, changes } = input;
  const sources = rules.sources(consumer);
  // A link that is only previewed gives no access yet.
  const isReadable = ({ namespace }: LinkedEntry): boolean =>
    hasRightIn(principal.grants, 'read', sources.includes(namespace) ? consumer : namespace);
  // A source that is being unlinked still restricts the keys of earlier ones.
  const isWithheld = ({ namespace, key }: LinkedEntry): boolean =>
    sources.includes(namespace) && sources.slice(sources.indexOf(namespace)).some((one) => isRestricted(rules.restrictions, one, key));
  const masking = new ResolvedMasking(policyOf, entries);
  const ifReadable = (entry: LinkedEntry | null): LinkedEntry | null => (entry !== null && isReadable(entry) ? entry : null);
  return changes.map(({ key, before, after }) => {
    const isSecret = masking.secrecyIn(consumer, { key, before: ifReadable(before), after: ifReadable(after) }) !== 'none';
    const sideOf = (entry: LinkedEntry): OriginChange['before'] => {
      const { namespace: origin, type, value } = entry;
      if (!isReadable(entry)) return { origin };
      if (value === undefined || isWithheld(entry)) return { origin, type, restricted: true };
      if (isSecret) return { origin, type, secret: true };
      const preview = previewOf(value);
      return { origin, type, preview, truncated: preview !== value || undefined };
    };
    return { key, before: before && sideOf(before), after: after && sideOf(after) };
  });
}

type Operation =
  | { readonly op: 'put'; readonly key: string; readonly value: string; readonly type: EntryType | null }
  | { readonly op: 'delete' | 'check' | 'describe'; readonly key: string };

/** Previews a write; undefined unless the namespace has sources. */
export async function previewWrite(
  services: Pick<Services, 'reads' | 'rules'>,
  caller: Call,
  namespace: string,
  operations: readonly Operation[],
): Promise<OriginChange[] | undefined> {
  const { reads, rules } = services;
  const sources = rules.sources(namespace);
  if (sources.length === 0) return undefined;
  const layerNames = [...sources, namespace];
  const read = async (layer: string): Promise<readonly LinkedEntry[]> => {
    const call = withRestricted({ ...linearizable(caller), via: layerNames.slice(layerNames.indexOf(layer) + 1) }, 'omit');
    const { group, data } = await reads.scan(layer, { type: 'entries', namespace: layer, ...FIRST_PAGE }, call);
    const rest = await Promise.all(
      (data.more ? operations : []).map(async ({ key }) => reads.read(layer, { type: 'entry', namespace: layer, key }, call)),
    );
    return [...data.rows, ...rest.flatMap((one) => one.data ?? [])].map((row) => toEntry(group, row));
  };
  const ownEntries = await read(namespace);
  const ownKeys = new Set(ownEntries.map(({ key }) => key));
  // Replacing an own entry must not depend on the groups of the sources.
  const needsSources = operations.some(({ op, key }) => op === 'delete' || (op === 'put' && !ownKeys.has(key)));
  const layers = { sources, entries: [...(needsSources ? await Promise.all(sources.map(read)) : []).flat(), ...ownEntries] };
  const current = resolveIn<LinkedEntry>(namespace, layers);
  const planned = operations.flatMap((operation): LayerChange<LinkedEntry>[] => {
    const { key } = operation;
    if (operation.op !== 'put') return operation.op === 'delete' ? [{ op: 'delete', namespace, key }] : [];
    return [
      { op: 'put', entry: { namespace, key, value: operation.value, type: operation.type ?? current.at(key).before?.type ?? 'text' } },
    ];
  });
  const entries = [...layers.entries, ...planned.flatMap((change) => (change.op === 'put' ? change.entry : []))];
  const changes = resolveIn(namespace, layers, planned).changes();
  return previewChanges(services, caller, { consumer: namespace, policyOf: rules.policyOf, entries, changes });
}
