/** Reads the rows of a timeline, for the console and the CLI. */
import { joinTruncated } from '../kernel/truncate.ts';
import type { TimelineChange, TimelinePart, TimelinePreview } from './schemas/timeline.ts';

/** What a timeline has only on request, because clients up to 0.6.0 do not expect it. */
export const TIMELINE_EXTRAS = ['rollouts', 'restores', 'previews'] as const;
export type TimelineExtra = (typeof TIMELINE_EXTRAS)[number];

/** Maximum number of keys that the summary of a change names. */
export const PREVIEWS_MAX = 3;

export type RolloutPart = TimelinePart & { readonly [Field in 'request' | 'rollout']: NonNullable<TimelinePart[Field]> };

export function isRolloutPart(part: TimelinePart): part is RolloutPart {
  return part.rollout !== undefined && part.request !== null;
}

/** The rollouts of a change that are running or paused. Some instances have their values, which are not published. */
export function activeRolloutsOf({ parts }: Pick<TimelineChange, 'parts'>): readonly RolloutPart[] {
  return parts.filter(isRolloutPart).filter(({ rollout }) => rollout.state !== 'rolled-back');
}

/** Whether a change has published entries although one of its rollouts was rolled back. */
export function isPartlyRolledBack({ parts }: Pick<TimelineChange, 'parts'>): boolean {
  const published = parts.filter(({ kind }) => kind === 'entries');
  // A request can be published after its rollback.
  const isPublished = ({ namespace, request }: TimelinePart): boolean =>
    published.some((one) => one.namespace === namespace && one.request?.number === request?.number);
  return published.length > 0 && parts.some((part) => part.rollout?.state === 'rolled-back' && !isPublished(part));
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

function previewText({ key, before, after, withheld }: TimelinePreview): string {
  if (withheld !== null) return `${key} (${withheld})`;
  return `${key} ${before === null ? '(none)' : quoted(before)} → ${after === null ? '(deleted)' : quoted(after)}`;
}

/** What a change did, on one line: `pool 40 → 0, ttl 60 → 1`. A value is attributed to its namespace if the change has several. */
export function summaryOf(change: TimelineChange): string {
  const keys = keysOf(change);
  const texts = keys.slice(0, PREVIEWS_MAX).map((key) => {
    const preview = change.previews?.find((one) => one.key === key);
    if (preview === undefined) return key;
    const isElsewhere = change.parts.some((part) => part.namespace !== preview.namespace && part.keys.some((one) => one.key === key));
    return previewText(preview) + (isElsewhere && preview.withheld === null ? ` in ${preview.namespace.split('/').at(-1)}` : '');
  });
  return joinTruncated(texts, PREVIEWS_MAX, keys.length);
}
