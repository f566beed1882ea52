/** Queries the metrics of one rollout, once for each service that runs its candidate. */
import { UNNAMED_SERVICE } from '../../../../lib/contract/instances.ts';
import { isFailing, leavesOut } from '../../../../lib/contract/rollout-metrics.ts';
import { METRIC_INTERVAL_MS, type Metric } from '../../../../lib/contract/rollouts.ts';
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import type { PrometheusSettings } from '../../../services/settings.ts';
import type { Observation, Timers } from '../observation.ts';
import { type Evidence, judge, settledMembers, windowsOf } from './evidence.ts';
import { type Finding, type Round, coverageWarning, summaryOf, uncoveredServices } from './findings.ts';
import { type Reading, isAbsent, isPassing } from './prometheus.ts';
import { NOBODY, usesInstances, withHosts } from './query.ts';
import { type Reader, roundReader } from './reader.ts';
import { type MetricState, withSample } from './samples.ts';

type View = Pick<Observation, 'head' | 'instances' | 'connected' | 'nowMs' | 'wallMs'>;
type Member = Readonly<{ name: string; service?: string | undefined }>;
/** `sinceMs`: when this driver first saw that it runs the candidate. */
type Accepted = Member & { readonly sinceMs: number };

/** Those for whom a query runs. */
interface Target extends Pick<Finding, 'service'> {
  readonly members: readonly Accepted[];
  readonly others: readonly string[];
}

const namesOf = (members: readonly Member[] = []): readonly string[] => members.map(({ name }) => name);
const serviceOf = ({ service = UNNAMED_SERVICE }: Member): string => service;
const hasSeries = (reading: Reading): boolean => reading.value !== null || reading.kind === 'nan';

function targetsOf(metric: Metric, accepted: readonly Accepted[], { instances, connected }: View): readonly Target[] {
  const unselected = connected.filter(({ instance }) => !instances.has(instance));
  const measured = accepted.filter((one) => !leavesOut(metric, serviceOf(one)));
  const [services, others] = [groupBy(measured, serviceOf), groupBy(unselected, serviceOf)];
  // A query that names no instances can fail for any service, also for those that it does not vouch for.
  if (services.size !== 1 && !usesInstances(metric.query)) return [{ service: undefined, members: accepted, others: namesOf(unselected) }];
  return [...services].map(([service, members]) => ({ service, members, others: namesOf(others.get(service)) }));
}

/** Includes services whose selected instances have all left, because the publication reaches their successors. */
function affectedServices(accepted: readonly Member[], { instances }: View): readonly string[] {
  const rows = [...instances.values()];
  const unaffected = new Set(rows.filter(({ status }) => status === 'unaffected').map(serviceOf));
  return [...new Set([...accepted, ...rows.filter((row) => !unaffected.has(serviceOf(row)))].map(serviceOf))];
}

/** The services for which `$instances` also matches a process of another service. */
function mixedServices(accepted: readonly Member[], { connected }: View): readonly string[] {
  const processes = new Map(connected.map((one) => [one.process ?? one.instance, one]));
  const servicesByName = new Map<string, Set<string>>();
  for (const one of processes.values())
    for (const name of withHosts([one.name])) servicesByName.set(name, (servicesByName.get(name) ?? new Set<string>()).add(serviceOf(one)));
  const isShared = (name: string): boolean => (servicesByName.get(name)?.size ?? 0) > 1;
  return [...new Set(accepted.filter(({ name }) => [...withHosts([name])].some(isShared)).map(serviceOf))];
}

/** Whether a metric has series of the instances that the change does not affect. */
async function seesUnaffected(read: Reader, metric: Metric, { instances }: View): Promise<boolean> {
  const unaffected = [...instances.values()].filter(({ status }) => status === 'unaffected');
  if (!usesInstances(metric.query)) return false;
  const services = [...groupBy(unaffected, serviceOf).values()];
  const readings = await Promise.all(services.map(async (members) => read(metric, { instances: namesOf(members), others: null })));
  return readings.some(hasSeries);
}

export class MetricMonitor {
  states: readonly MetricState[];
  /** What `states` do not prove. */
  warning: string | undefined;
  /** The services with the candidate that no metric covers, unless every metric leaves them out. */
  uncovered: readonly string[] = [];
  readonly #newReader: () => Reader;
  #dueMs = -Infinity;
  #polledMs = -Infinity;
  /** Since when this driver has observed the rollout without a break. */
  #watchedMs = 0;
  /** By instance. */
  #accepted: ReadonlyMap<string, Accepted> = new Map();
  /** By metric and service. */
  readonly #evidence = new Map<string, Evidence>();

  constructor(server: PrometheusSettings | null, metrics: readonly Metric[] = [], readerOf: typeof roundReader = roundReader) {
    this.#newReader = () => readerOf(server);
    this.states = metrics.map((metric) => ({ ...metric, samples: [], failures: 0 }));
  }

  /** Runs the queries if they are due. Never rejects. */
  async poll({ active }: Timers, view: View): Promise<void> {
    const { head, instances, nowMs, wallMs } = view;
    if (this.states.length === 0) return;
    if (nowMs - this.#polledMs > METRIC_INTERVAL_MS) this.#watchedMs = nowMs;
    this.#polledMs = nowMs;
    const rows = [...active.values()].flatMap(({ instance, hasAccepted }) => (hasAccepted ? (instances.get(instance) ?? []) : []));
    this.#accepted = new Map(
      rows.map(({ instance, name, service }) => [instance, this.#accepted.get(instance) ?? { name, service, sinceMs: nowMs }]),
    );
    const accepted = [...this.#accepted.values()];
    if (accepted.length === 0 || nowMs < this.#dueMs) return;
    this.#dueMs = Infinity;
    const affected = affectedServices(accepted, view);
    const mixed = this.states.some(({ query }) => usesInstances(query)) ? mixedServices(accepted, view) : [];
    const read = this.#newReader();
    const rounds = await Promise.all(this.states.map(async (state) => ({ state, ...(await this.#query(read, state, accepted, view)) })));
    this.states = rounds.map((round) => {
      const isEarly = round.isInWindow && !(head.advanced && head.waived === true);
      const failures = Math.max(0, ...round.findings.map((one) => one.failures));
      return withSample(round.state, { ...summaryOf(round), requestedMs: nowMs, wallMs, isEarly }, failures);
    });
    this.warning = coverageWarning(affected, mixed, rounds);
    const expected = [...new Set(accepted.map(serviceOf))].filter((service) => !this.states.every((one) => leavesOut(one, service)));
    this.uncovered = uncoveredServices(expected, rounds);
    this.#dueMs = nowMs + METRIC_INTERVAL_MS;
  }

  async #query(read: Reader, metric: Metric, accepted: readonly Accepted[], view: View): Promise<Round> {
    const [control, measured] = await Promise.all([
      usesInstances(metric.query) ? read(metric, NOBODY) : null,
      Promise.all(targetsOf(metric, accepted, view).map(async (target) => this.#measure(read, metric, target, view))),
    ]);
    // Without a response to the control query, nobody knows what a pass is worth.
    const isUntested = control?.value === null && !isAbsent(control);
    const untested = isUntested ? { ...control, problem: `when $instances matches nobody, ${control.problem}` } : null;
    const findings = measured.map((one) => (untested !== null && isPassing(metric, one.reading) ? { ...one, reading: untested } : one));
    const isSkipped =
      findings.length === 0 ||
      (findings.every(({ isUnseen, reading }) => isUnseen && !hasSeries(reading)) && (await seesUnaffected(read, metric, view)));
    const isInWindow = findings.some(({ isWhole }) => !isWhole);
    return { metric, findings, isVacuous: control !== null && isPassing(metric, control), isSkipped, isInWindow };
  }

  async #measure(read: Reader, metric: Metric, { service, members, others }: Target, { head, nowMs }: View): Promise<Finding> {
    const key = `${metric.name} ${service}`;
    const [before, watchedMs] = [this.#evidence.get(key), this.#watchedMs];
    const { windowMs, settleMs } = windowsOf(metric, head.plan);
    const instances = namesOf(members);
    const all = await read(metric, { instances, others });
    // If the service had data before, the candidate may be the reason why it has none now. Prometheus knows that past, also for a new leader.
    const whole = { instances: [...instances, ...others], others: null };
    const isUnseen = before?.hasHadValue !== true && isAbsent(all) && isAbsent(await read(metric, whole, head.startedMs));
    const old = namesOf(settledMembers(members, nowMs - settleMs));
    // Otherwise a stage that keeps gaining instances could never fail.
    const asksAgain = old.length > 0 && isFailing(metric, all.value) && usesInstances(metric.query);
    const settled = old.length === members.length ? all : asksAgain ? await read(metric, { instances: old, others }) : null;
    const startMs = members.reduce((latest, { sinceMs }) => Math.max(latest, sinceMs), watchedMs);
    const [evidence, judgement] = judge(metric, before, { all, settled, isUnseen, nowMs, startMs, windowMs });
    this.#evidence.set(key, evidence);
    return { ...judgement, service, isUnseen };
  }
}
