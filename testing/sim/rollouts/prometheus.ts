/** A model of Prometheus. It evaluates the matcher of a query against what the programs really run. */
import type { Metric } from '../../../lib/contract/rollouts.ts';
import { Random } from '../random.ts';
import type { Fleet } from './guarantees.ts';
import type { Rollout } from './history.ts';
import type { Program } from './program.ts';
import type { PrometheusFault } from './scenario.ts';
import { kernel } from './system/kernel.ts';
import type { PostQuery } from './system/modules.ts';

const MAX = 0.01;
const HIGH = 0.2;
/** The range of every query. The model still responds with the values of the moment. */
export const WINDOW_MS = 5000;

/** The namespace tells the model which rollout is asking. */
export function metricOf(name: string, namespace: string): Metric {
  return { name, max: MAX, query: `rate(${name}{namespace="${namespace}",pod=~"$instances"}[${WINDOW_MS / 1000}s])` };
}

export interface Query {
  readonly rollout: Rollout | undefined;
  readonly metric: string;
  readonly requestedMs: number;
  readonly respondedMs: number;
  /** Empty for the control query. */
  readonly matched: readonly Program[];
  readonly result: 'passing' | 'high' | 'no-data';
}

export class Prometheus {
  /** In the order of their requests. */
  readonly queries: Query[] = [];
  readonly #fleet: Fleet;
  readonly #random: Random;
  readonly #faults: (PrometheusFault & { readonly untilMs: number })[] = [];

  constructor(fleet: Fleet) {
    this.#fleet = fleet;
    this.#random = new Random(fleet.scenario.seed, 'prometheus');
  }

  disturb(fault: PrometheusFault): void {
    this.#faults.push({ ...fault, untilMs: kernel().nowMs + fault.forMs });
  }

  /** Before a rollout, every program had passing values. Faults of the data do not change that past. */
  async query(text: string, timeoutMs: number, isPast: boolean): ReturnType<PostQuery> {
    const { nowMs } = kernel();
    const [, metric = '', namespace, literal = ''] = /^rate\((\w+)\{namespace="(\w+)",pod=~(".*")\}\[\w+\]\)$/.exec(text) ?? [];
    const pattern = new RegExp(`^(?:${JSON.parse(literal) as string})$`);
    const matched = this.#fleet.deployments.flatMap(({ programs }) => programs).filter(({ pod }) => pattern.test(pod.name));
    const fault = this.#faults.findLast((one) => nowMs < one.untilMs && (one.metric ?? metric) === metric)?.effect;
    const effect = isPast && (fault === 'empty' || fault === 'nan' || fault === 'spike') ? undefined : fault;
    const values = effect === 'empty' ? [] : matched.map((program) => (isPast ? 0 : this.#valueOf(metric, program)));
    if (effect === 'nan') values.push(Number.NaN);
    if (effect === 'spike' && matched.length > 0) values.push(HIGH);
    const delayMs = Math.min(timeoutMs, this.#random.int(effect === 'slow' ? 12_000 : 300));
    const isLost = effect === 'down' || delayMs === timeoutMs;
    const hasFailed = isLost || effect === 'error';
    const result = resultOf(hasFailed ? [] : values);
    const rollout = this.#fleet.history.active.find((one) => one.namespace === namespace);
    // An empty response to the control query is the expected one, and no missing data.
    if (!isPast && (matched.length > 0 || hasFailed))
      this.queries.push({ rollout, metric, requestedMs: nowMs, respondedMs: nowMs + delayMs, matched, result });
    kernel().log('prometheus', `${text} is ${result}, after ${delayMs} ms`);
    await kernel().sleep(delayMs);
    if (isLost) return { error: 'ECONNRESET' };
    if (effect === 'error') return { status: 503, body: null };
    return { status: 200, body: { data: { result: values.map((value) => ({ value: [nowMs / 1000, String(value)] })) } } };
  }

  #valueOf(metric: string, { isServing, pod, values }: Program): number {
    if (!isServing) return Number.NaN;
    const hasErrors = this.#fleet.scenario.steps.some(
      ({ action }) => 'value' in action && action.raisesErrorsOf === pod.service.name && values?.[action.key] === action.value,
    );
    return metric === 'errors' && hasErrors ? HIGH : this.#random.pick([0, MAX]);
  }
}

function resultOf(values: readonly number[]): Query['result'] {
  if (values.includes(HIGH)) return 'high';
  return values.length === 0 || values.includes(Number.NaN) ? 'no-data' : 'passing';
}
