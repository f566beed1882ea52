/** Sums up the instances of an environment in a few words. */
import { type ClientStatus, FAILING_STATUSES, countIn } from '../../../lib/contract/client-status.ts';
import type { Verdict } from '../../rollouts/listed-health.tsx';
import type { Tone } from '../../ui/badge.tsx';
import { formatNumber, pluralize } from '../../ui/format.ts';
import type { ReaderTotal } from '../../watch/queries.ts';

export interface HealthFacts {
  /** Undefined if it has not been read. */
  readonly total: ReaderTotal | undefined;
  /** Whether it should have instances. */
  readonly isProduction: boolean;
  /** Whether every read has succeeded, is complete, and comes from a node that is current. */
  readonly reads: 'complete' | 'loading' | 'incomplete';
}

export interface Health {
  readonly text: string;
  readonly tone: Tone;
  /** What it means for the summary of a page. */
  readonly verdict: Verdict;
}

/** The statuses that a tile sums up in one word, the worst first. */
const UNWELL: readonly (readonly [word: string, tone: Tone, verdict: Verdict, statuses: readonly ClientStatus[]])[] = [
  ['failing', 'bad', 'failing', FAILING_STATUSES],
  ['stuck', 'bad', 'stuck', ['locked-out', 'rejected', 'stalled']],
  ['restarting', 'accent', 'doubtful', ['waiting', 'unready', 'switching']],
  ['behind', 'warn', 'doubtful', ['behind']],
  ['disconnected', 'neutral', 'doubtful', ['disconnected']],
  ['unconfirmed', 'neutral', 'doubtful', ['unconfirmed']],
];

const UNKNOWN: Health = { text: 'Health unknown', tone: 'neutral', verdict: 'doubtful' };

/** Names the worst status. An instance is healthy if it is up to date, or runs a candidate without a failure. */
export function healthOf({ total, reads, isProduction }: HealthFacts): Health {
  const statuses = total?.statuses ?? {};
  const all = countIn(statuses);
  const isKnown = reads === 'complete' && total?.isPartial === false;
  const worst = UNWELL.find((one) => countIn(statuses, one[3]) > 0);
  // Only the worst statuses need no complete picture: with any other, the instances that were missed might be worse off.
  if (worst !== undefined && (worst[1] === 'bad' || isKnown)) {
    const [word, tone, verdict, members] = worst;
    const count = countIn(statuses, members);
    return { text: `${formatNumber(count)}${isKnown && all > count ? ` of ${formatNumber(all)}` : ''} ${word}`, tone, verdict };
  }
  if (!isKnown) return reads === 'loading' ? { text: 'Checking', tone: 'neutral', verdict: 'loading' } : UNKNOWN;
  if (total.count === 0)
    return { text: 'No instances', ...(isProduction ? { tone: 'warn', verdict: 'doubtful' } : { tone: 'neutral', verdict: 'well' }) };
  if (countIn(statuses, ['current', 'candidate']) < total.count)
    return { ...UNKNOWN, text: pluralize(total.count, 'instance', 'instances') };
  return { text: `${formatNumber(all)} healthy`, tone: 'ok', verdict: 'well' };
}
