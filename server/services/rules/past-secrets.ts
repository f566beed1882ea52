/** The secrets that only history knows of: replaced and deleted ones, and the values of keys that are no longer restricted. */
import type { Revision } from '../../../lib/contract/model.ts';
import { policyPaths } from '../../../lib/contract/policy.ts';
import { isPairMember, type Masks, masksAmong, mayContainSecret, secrecyOf } from '../../../lib/contract/secrets.ts';
import { parseToken } from '../../../lib/contract/token.ts';
import { hasRightIn } from '../../auth/principal.ts';
import type { Query, QueryResult } from '../../state/types.ts';
import type { Call } from '../call.ts';
import type { Services } from '../context.ts';
import { withRestricted } from '../reveal-permission.ts';
import { type Moment, type PastRestrictions, pastRestrictions } from './past-restrictions.ts';

type Names = Query<'shortValues'>['names'];

interface PastSecrets {
  /** The values that were asked for. */
  readonly rows: QueryResult<'shortValues'>['rows'];
  readonly masks: Masks;
  /** Whether the masks lack some of the secrets that a value may contain. */
  readonly isPartial: boolean;
}

export function momentOf({ version, time }: Pick<Revision, 'version' | 'time'>): Moment {
  const [position] = parseToken(version);
  return { group: position?.group ?? '', index: Number(position?.index), timeMs: Date.parse(time) };
}

/** The paths whose policies can cover keys of a namespace. */
function pathsOf(rules: Services['rules'], namespace: string): readonly string[] {
  return [...new Set(['', ...rules.folders(namespace)].flatMap((prefix) => policyPaths(namespace, prefix)))];
}

/** The `secret` patterns that can cover keys of a namespace. */
export function secretMarks(rules: Services['rules'], namespace: string): NonNullable<Query<'shortValues'>['marks']> {
  return pathsOf(rules, namespace).flatMap((path) => (rules.policyOf(path)?.secret ?? []).map((pattern) => ({ path, pattern })));
}

async function readLayer(services: Services, call: Call, past: PastRestrictions, namespace: string, names: Names): Promise<PastSecrets> {
  const { reads, rules } = services;
  const marks = [...secretMarks(rules, namespace)];
  for (const path of pathsOf(rules, namespace)) marks.push(...(await past.patternsOf(path)).map((pattern) => ({ path, pattern })));
  const { data, group } = await reads.scan(namespace, { type: 'shortValues', namespace, names, marks }, withRestricted(call, 'omit'));
  const known = [];
  for (const { key, value, written } of [...data.current, ...data.rows]) {
    const at = written && mayContainSecret(value ?? '') ? { ...written, group: written.origin ?? group } : undefined;
    known.push({ key, value, secret: at && (await past.wasRestricted(namespace, key, at, 'since')) ? true : undefined });
  }
  return { rows: data.rows, masks: masksAmong(rules.inForce(namespace), known), isPartial: data.isPartial === true };
}

/** Covers a namespace and the sources that the caller may read. */
export async function readPastSecrets(
  services: Services,
  call: Call,
  past: PastRestrictions,
  namespace: string,
  names: Names,
): Promise<PastSecrets> {
  const sources = services.rules.sources(namespace).filter((source) => hasRightIn(call.principal.grants, 'read', source));
  const own = await readLayer(services, call, past, namespace, names);
  const layers = [own, ...(await Promise.all(sources.map(async (source) => readLayer(services, call, past, source, []))))];
  return {
    rows: own.rows,
    masks: { ...own.masks, containsSecret: (value) => layers.some(({ masks }) => masks.containsSecret?.(value) === true) },
    isPartial: layers.some(({ isPartial }) => isPartial),
  };
}

/**
 * Sets `secret` of the revisions that the timeline masks although today's policies do not. Only a read that omits restricted values is for
 * display, so no other one pays for the search.
 */
export async function markSecrets(services: Services, call: Call, revisions: readonly Revision[]): Promise<readonly Revision[]> {
  if (call.restricted !== 'omit') return revisions;
  const past = pastRestrictions(services, call);
  let search: Promise<PastSecrets> | undefined;
  const isSecret = async (revision: Revision): Promise<boolean> => {
    const { namespace, key, value } = revision;
    if (value === null || secrecyOf(services.rules.inForce(namespace), key, value) === 'whole') return false;
    if (await past.wasRestricted(namespace, key, momentOf(revision), 'since')) return true;
    if (!mayContainSecret(value) && !isPairMember(key)) return false;
    const found = await (search ??= readPastSecrets(services, call, past, namespace, []));
    return secrecyOf(found.isPartial ? { ...found.masks, containsSecret: () => true } : found.masks, key, value) === 'whole';
  };
  return Promise.all(revisions.map(async (one) => ((await isSecret(one)) ? { ...one, secret: true } : one)));
}
