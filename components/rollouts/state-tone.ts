/** The label and colour of each state of a request or rollout. Every page takes them from here. */
import { gapsOf, notTestedGap } from '../../lib/changes/gaps.ts';
import { phaseOf } from '../../lib/contract/life-cycle.ts';
import type { RequestSummary } from '../../lib/contract/schemas/change-requests.ts';
import type { Tone } from '../ui/badge.tsx';
import type { NoticeProps } from '../ui/notice.tsx';

export interface StateLook {
  readonly label: string;
  readonly tone: Tone;
}

/** Blue moves, amber needs a user, red has failed, green has succeeded, and grey rests. The states of a rollout are keys too. */
export const STATE_LOOKS = {
  draft: { label: 'Draft', tone: 'neutral' },
  open: { label: 'Open', tone: 'neutral' },
  unapproved: { label: 'Needs approval', tone: 'warn' },
  'changes-requested': { label: 'Changes requested', tone: 'warn' },
  'out-of-date': { label: 'Out of date', tone: 'warn' },
  approved: { label: 'Approved', tone: 'ok' },
  waiting: { label: 'Waiting', tone: 'neutral' },
  running: { label: 'Rolling out', tone: 'accent' },
  paused: { label: 'Rollout paused', tone: 'warn' },
  'rolled-back': { label: 'Rolled back', tone: 'bad' },
  'partly-rolled-back': { label: 'Partly rolled back', tone: 'bad' },
  cancelled: { label: 'Publication cancelled', tone: 'warn' },
  published: { label: 'Published', tone: 'ok' },
  'published-later': { label: 'Published later', tone: 'ok' },
  untested: { label: 'Published, partly untested', tone: 'warn' },
  'not-tested': { label: 'Published, not tested', tone: 'warn' },
  emergency: { label: 'Published in an emergency', tone: 'warn' },
  acknowledged: { label: 'Published in an emergency', tone: 'neutral' },
  closed: { label: 'Closed', tone: 'neutral' },
} as const satisfies Record<string, StateLook>;

export type ShownState = keyof typeof STATE_LOOKS;

/** Background classes for a bar or dot in a tone. */
export const TONE_FILLS: Readonly<Record<Tone, string>> = {
  neutral: 'bg-line-strong',
  accent: 'bg-accent',
  ok: 'bg-ok-mark',
  warn: 'bg-warn-mark',
  bad: 'bg-bad-mark',
};

export const TONE_NOTICES: Readonly<Record<Tone, NoticeProps['variant']>> = {
  neutral: 'plain',
  accent: 'info',
  ok: 'ok',
  warn: 'warn',
  bad: 'bad',
};

function publishedState(gaps: readonly string[] | undefined): ShownState {
  if (gaps === undefined) return 'published';
  return notTestedGap(gaps) === undefined ? 'untested' : 'not-tested';
}

/** The one state of a change request that matters most. */
export function stateOf(request: RequestSummary): ShownState {
  const { approved, reviews, outOfDate, emergency } = request;
  const phase = phaseOf(request);
  if (phase === 'draft' || phase === 'closed') return phase;
  if (emergency !== null) return emergency.acknowledgedBy === null ? 'emergency' : 'acknowledged';
  if (phase === 'published') return publishedState(gapsOf(request));
  if (phase === 'running' || phase === 'paused' || phase === 'waiting') return phase;
  if (outOfDate.length > 0) return 'out-of-date';
  if (reviews.some(({ verdict }) => verdict === 'request-changes')) return 'changes-requested';
  if (phase === 'rolled-back') return phase;
  if (!approved) return 'unapproved';
  if (phase === 'cancelled') return phase;
  return reviews.length > 0 ? 'approved' : 'open';
}
