/** Turns the readings of each service into the verdict of a metric, and says what the metrics do not cover. Pure. */
import { excessOf, isFailing, windowGap } from '../../../../lib/contract/rollout-metrics.ts';
import type { Metric } from '../../../../lib/contract/rollouts.ts';
import { joinTruncated } from '../../../../lib/kernel/truncate.ts';
import type { Judgement } from './evidence.ts';
import type { Summary } from './samples.ts';

const NAMED_MAX = 10;
export const PROVES_NOTHING = 'also passes when $instances matches nobody, so its pass proves nothing';
const EARLY_TEXTS = {
  failing: 'that does not count yet, because its window may reach back before the candidate',
  gap: 'data was missing, so the stage waits for a whole window',
};

export interface Finding extends Judgement {
  /** Undefined for a query that cannot tell several services apart. */
  readonly service: string | undefined;
  /** Whether the metric had no value for this service, neither at the start of the rollout nor since. */
  readonly isUnseen: boolean;
}

/** One round of queries for one metric. */
export interface Round {
  readonly metric: Metric;
  /** Empty if it leaves out every service that runs the candidate. */
  readonly findings: readonly Finding[];
  /** Whether the query passes without any instance. */
  readonly isVacuous: boolean;
  /** Whether it has no findings, or sees no affected service, but unaffected instances. */
  readonly isSkipped: boolean;
  /** Whether some service has less than a whole window. */
  readonly isInWindow: boolean;
}

const namesOf = (services: readonly string[]): string => joinTruncated(services.toSorted(), NAMED_MAX);

export function summaryOf({ metric, findings, isVacuous, isSkipped }: Round): Summary {
  if (findings.length === 0) return { value: null, problem: 'it leaves out the affected services, and is skipped', isSkipped };
  const rank = ({ reading: { value }, failures, isUnseen }: Finding): number => {
    if (value === null) return isUnseen ? 0 : 2;
    return isFailing(metric, value) ? 3 + failures : 1;
  };
  const excess = ({ reading }: Finding): number => excessOf(metric, reading.value ?? 0);
  const worst = findings.reduce((a, b) => ((rank(b) - rank(a) || excess(b) - excess(a)) > 0 ? b : a));
  const unseen = findings.flatMap(({ service = [], isUnseen }) => (isUnseen ? service : []));
  const gap = unseen.length === 0 ? undefined : `it does not cover ${namesOf(unseen)}`;
  if (isSkipped) return { value: null, problem: 'it sees only unaffected instances, and is skipped', isSkipped, warning: gap };
  if (worst.isUnseen) return worst.reading;
  const fails = isFailing(metric, worst.reading.value);
  const early = fails ? worst.early : findings.find((one) => one.early === 'gap' && worst.reading.value !== null)?.early;
  const warning = isVacuous && !fails ? `it ${PROVES_NOTHING}` : early === undefined ? gap : EARLY_TEXTS[early];
  return { ...worst.reading, service: findings.length > 1 ? worst.service : undefined, warning };
}

function coveredServices(rounds: readonly Round[]): ReadonlySet<string | undefined> {
  const evidence = rounds.filter(({ isVacuous, isInWindow }) => !isVacuous && !isInWindow).flatMap(({ findings }) => findings);
  return new Set(evidence.filter(({ reading }) => reading.value !== null).map(({ service }) => service));
}

export function uncoveredServices(services: readonly string[], rounds: readonly Round[]): readonly string[] {
  const covered = coveredServices(rounds);
  return services.filter((service) => !covered.has(service)).toSorted();
}

/**
 * What a publication after these rounds has to admit; undefined if every metric has measured every service.
 * @param mixed the services that share a host or an instance name with another
 */
export function coverageWarning(services: readonly string[], mixed: readonly string[], rounds: readonly Round[]): string | undefined {
  const [covered, uncovered] = [coveredServices(rounds), uncoveredServices(services, rounds)];
  const gaps = rounds.flatMap(({ metric: { name }, findings, isVacuous, isSkipped, isInWindow }) => {
    if (isSkipped) return [];
    if (isVacuous) return `${name} ${PROVES_NOTHING}`;
    if (isInWindow) return `the stage was advanced within the window of ${name}`;
    const missing = findings.filter(({ service, reading }) => reading.value === null && (service === undefined || covered.has(service)));
    return missing.length === 0 ? [] : `${name} had no data for ${namesOf(missing.map(({ service }) => service ?? 'any service'))}`;
  });
  gaps.push(...rounds.flatMap(({ metric, isSkipped }) => (isSkipped ? [] : (windowGap(metric) ?? []))));
  const doubtful = mixed.filter((service) => covered.has(service));
  if (doubtful.length > 0) gaps.push(`the metrics of ${namesOf(doubtful)} may include other services with the same host or instance name`);
  return [...(uncovered.length === 0 ? [] : [`not covered by any metric: ${namesOf(uncovered)}`]), ...gaps].join('; ') || undefined;
}
