/** Converts the changes of a request to diffs and to operations. */
import type { Content, Edit } from '../../lib/changes/edit.ts';
import type { ChangeRequest, ProposedOperation } from '../../lib/contract/schemas/change-requests.ts';
import type { ShownEdit } from '../inheritance/resolve-edits.ts';

export type Change = ChangeRequest['changes'][number];

const laterDescriptionText = (text: string): string =>
  text === '' ? 'Somebody has removed its description.' : `Somebody has changed its description to: ${text}`;

export function editOf(
  { namespace, outOfDate, allowed }: ChangeRequest,
  { op, key, base, value, type, description, revision, restricted, purged, basePurged, laterDescription }: Change,
): Edit {
  // A base that is no longer available must not look like a new key.
  const before = revision === 0 ? null : { version: '', ...(base ?? { restricted, purged: basePurged, value: '…', type: type ?? 'text' }) };
  const warning =
    allowed.includes('edit') && outOfDate.includes(key)
      ? 'This entry has changed since it was proposed.'
      : revision > 0 && base === null && restricted !== true && basePurged !== true
        ? 'This replaces an existing value, which cannot be shown.'
        : undefined;
  return {
    namespace,
    key,
    before,
    after: op === 'delete' ? null : op === 'describe' ? before : { restricted, purged, value: value ?? '', type: type ?? 'text' },
    description: description ?? undefined,
    warning: laterDescription === undefined ? warning : `${warning ?? ''} ${laterDescriptionText(laterDescription)}`.trimStart(),
  };
}

export function operationFor({ op, key, revision, value, type, description }: Change): ProposedOperation {
  if (op === 'put') return { op, key, revision, value: value ?? '', type: type ?? undefined, description: description ?? undefined };
  return op === 'delete' ? { op, key, revision } : { op, key, revision, description: description ?? '' };
}

/** The operation for a copy of a request. An edit keeps these fields by itself. */
export function copyOf(change: Change): ProposedOperation {
  const operation = operationFor(change);
  const { typeOrigin, ifRestricted, ifChanged } = change;
  if (operation.op === 'put') return { ...operation, typeOrigin, ifRestricted, ifChanged };
  return operation.op === 'delete' ? { ...operation, keepResolvedAt: change.keepResolvedAt } : operation;
}

/** Returns what differs between the proposals of two iterations. Restricted values cannot be compared, so they are always listed. */
export function editsBetween(earlier: ChangeRequest, latest: ChangeRequest): readonly ShownEdit[] {
  const byKey = (request: ChangeRequest): ReadonlyMap<string, Edit> =>
    new Map(request.changes.map((one) => [one.key, editOf(request, one)]));
  const [old, current] = [byKey(earlier), byKey(latest)];
  const fingerprint = (side: Content | null): string => JSON.stringify([side?.value, side?.type]);
  return [...new Map([...old, ...current]).values()].flatMap(({ namespace, key, before: stored }) => {
    const [oldEdit, newEdit] = [old.get(key), current.get(key)];
    const [before, after] = [oldEdit === undefined ? stored : oldEdit.after, newEdit === undefined ? stored : newEdit.after];
    const isWithheld = before?.restricted === true || after?.restricted === true;
    const isRebased = oldEdit !== undefined && newEdit !== undefined && fingerprint(oldEdit.before) !== fingerprint(newEdit.before);
    const isDescribedAnew = oldEdit?.description !== newEdit?.description;
    if (fingerprint(before) === fingerprint(after) && !isDescribedAnew && !isWithheld && !isRebased) return [];
    const notes = [
      oldEdit === undefined ? 'Added to the request.' : newEdit === undefined ? 'Removed from the request.' : [],
      isRebased ? 'It now replaces another value.' : [],
      isWithheld ? 'Restricted values are not compared.' : [],
      isDescribedAnew && newEdit !== undefined && newEdit.description === undefined ? 'It no longer changes the description.' : [],
    ];
    const description = isDescribedAnew ? newEdit?.description : undefined;
    return [
      { namespace, key, before: before && { version: '', ...before }, after, description, origin: notes.flat().join(' ') || undefined },
    ];
  });
}
