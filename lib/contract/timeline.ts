/** Reads the rows of a timeline, for the console and the CLI. */
import { joinTruncated } from '../kernel/truncate.ts';
import type { TimelineChange, TimelinePart, TimelinePreview } from './schemas/timeline.ts';

/** What a timeline has only on request. */
export const TIMELINE_EXTRAS = ['rollouts', 'restores', 'previews', 'waiting'] as const;
export type TimelineExtra = (typeof TIMELINE_EXTRAS)[number];

/** Maximum number of keys that the summary of a change names. */
export const PREVIEWS_MAX = 3;
/** Number of namespaces whose latest write has previews in a page of audit events. */
export const PREVIEWED_NAMESPACES_MAX = 8;

export type RolloutPart = TimelinePart & { readonly [Field in 'request' | 'rollout']: NonNullable<TimelinePart[Field]> };

export function isRolloutPart(part: TimelinePart): part is RolloutPart {
  return part.rollout !== undefined && part.request !== null;
}

export function isRolledBack({ rollout }: TimelinePart): boolean {
  return rollout?.state === 'rolled-back';
}

/** Whether a part is a rollout that is waiting, running or paused. */
export function isUnfinished({ rollout }: TimelinePart): boolean {
  return rollout !== undefined && rollout.state !== 'rolled-back';
}

export function unfinishedRolloutsOf({ parts }: Pick<TimelineChange, 'parts'>): readonly RolloutPart[] {
  return parts.filter(isRolloutPart).filter(isUnfinished);
}

/** The rollouts of a change that are running or paused. Some instances have their values, which are not published. */
export function activeRolloutsOf(change: Pick<TimelineChange, 'parts'>): readonly RolloutPart[] {
  return unfinishedRolloutsOf(change).filter(({ rollout }) => rollout.state !== 'waiting');
}

/** Completes "the rollout is". */
export function rolloutStateText({ state, waitsFor, publishedVersion }: RolloutPart['rollout']): string {
  if (publishedVersion !== undefined) return `rolled back, but its request was published later as ${publishedVersion}`;
  return waitsFor === undefined ? state.replace('-', ' ') : `waiting for ${waitsFor}`;
}

/** The parts of a change, without the rolled-back rollouts of requests that it has published after all. */
export function standingParts({ parts }: Pick<TimelineChange, 'parts'>): readonly TimelinePart[] {
  const isPublished = ({ namespace, request }: TimelinePart): boolean =>
    parts.some((one) => one.kind === 'entries' && one.namespace === namespace && one.request?.number === request?.number);
  return parts.filter((part) => !isRolledBack(part) || !isPublished(part));
}

/** Whether a change has published entries although one of its requests remains rolled back. */
export function isPartlyRolledBack(change: Pick<TimelineChange, 'parts'>): boolean {
  const parts = standingParts(change);
  return (
    parts.some(({ kind }) => kind === 'entries') && parts.some((part) => isRolledBack(part) && part.rollout?.publishedVersion === undefined)
  );
}

/** Whether a version names a change. A restored backup has no version of its own, but that of the last command in it. */
export function hasVersion({ parts }: TimelineChange, version: string): boolean {
  return parts.some((part) => part.version === version && part.kind !== 'backup-restored');
}

/** The names of the keys in a change, oldest part first. */
export function keysOf({ parts }: Pick<TimelineChange, 'parts'>): readonly string[] {
  return [...new Set(parts.toReversed().flatMap(({ keys }) => keys.map(({ key }) => key)))];
}

/** A value on one line, with its line breaks marked. Quotes show where it ends, unless it is one word or has its own brackets. */
function quoted(value: string): string {
  const hasBrackets = /^(?:\{.*\}|\[.*\])\n?$/s.test(value);
  const line = (hasBrackets ? value.trimEnd().replaceAll(/\s*\n\s*/g, ' ') : value.replaceAll(/\r?\n/g, '↵')).replaceAll(
    /[\p{Cc}\p{Bidi_Control}]/gu,
    '•',
  );
  return hasBrackets || /^[^\s,("][^\s,]*$/.test(value) ? line : `"${line}"`;
}

export function previewText({ key, before, after, withheld }: TimelinePreview): string {
  if (withheld !== null) return `${key} (${withheld})`;
  return `${key} ${before === null ? '(none)' : quoted(before)} → ${after === null ? '(deleted)' : quoted(after)}`;
}

/** What a change did to a key. The values of a rollback are shown only if the change has nothing else. */
function keyText({ parts: all, previews }: TimelineChange, key: string): string {
  const parts = all.filter(({ keys }) => keys.length > 0);
  const having = parts.filter(({ keys }) => keys.some((one) => one.key === key));
  const standing = having.filter((part) => !isRolledBack(part));
  const preview = previews?.find((one) => one.key === key);
  const isDropped = standing.length === 0 && !parts.every(isRolledBack);
  const text = isDropped ? `${key} (rolled back)` : preview === undefined ? key : previewText(preview);
  const namespaces = (standing.length > 0 ? standing : having).map(({ namespace }) => namespace);
  const place = preview?.namespace ?? namespaces[0] ?? '';
  if (parts.every(({ namespace }) => namespace === place)) return text;
  const others = new Set([place, ...namespaces]).size - 1;
  return `${text} in ${place.split('/').at(-1)}${others === 0 ? '' : ` and ${others} more`}`;
}

/** What a change did, on one line: `pool 40 → 0 in us and 2 more, ttl 60 → 1 in eu`. */
export function summaryOf(change: TimelineChange): string {
  const keys = keysOf(change);
  const texts = keys.slice(0, PREVIEWS_MAX).map((key) => keyText(change, key));
  return joinTruncated(texts, PREVIEWS_MAX, keys.length);
}
