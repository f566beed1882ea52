/** What happens in a run, as data that is drawn from its seed. */
import { type Plan, planMs } from '../../../lib/contract/rollouts.ts';
import { Random } from '../random.ts';

export const SOURCE = 'shared';
/** The keys of each namespace. The consumers inherit those of the source. */
export const KEYS: Readonly<Record<string, readonly string[]>> = { [SOURCE]: ['broker'], shop: ['mode', 'pool'], jobs: ['mode', 'pool'] };
export const FIRST_VALUE = 'v0';
/** A key of `shop` that is absent until a step writes it. */
export const OPTIONAL_KEY = 'flag';

export const keysOf = (namespace: string): readonly string[] => [
  ...(KEYS[namespace] ?? []),
  ...(namespace === 'shop' ? [OPTIONAL_KEY] : []),
];

export interface Service {
  readonly name: string;
  readonly namespace: string;
  readonly size: number;
  /** When its instances start. Before 0, the fleet is settling. */
  readonly fromMs: number;
  readonly driver: 'run' | 'render' | 'agent' | 'subscribe';
  /** Whether it has a health check. Without one, its programs fail only by exiting. */
  readonly checked: boolean;
  readonly fallback: boolean;
  /** A key that its programs do not get. */
  readonly ignores: string | null;
  readonly startMs: number;
  /** Whether new values restart the program. Otherwise it keeps serving through a reload. */
  readonly restarts: boolean;
  /** Behind an agent: the pause between two reads, or 0 for long polls; and the time from a read to the reload. */
  readonly pollMs: number;
  readonly reloadMs: number;
  /** Null leaves the default. */
  readonly startupTimeoutMs: number | null;
  /** How a liveness probe ends a program that has not served for `afterMs`. */
  readonly liveness: { readonly signal: 'SIGTERM' | 'SIGKILL'; readonly afterMs: number } | null;
  /** Each pod has a namespace of its host: as a further `-n`, or as its only one, which inherits the others. */
  readonly hosts?: 'listed' | 'inheriting' | undefined;
  /** Whether `run` or `render` names the source with `-n`, and does not inherit it. */
  readonly listsSource?: boolean;
  readonly splayMs?: number;
  /** Whether `run` has `--signal`, and a template for `mode`. */
  readonly signals?: boolean;
  /** Whether the application behind an agent requests each key by itself. That needs `pollMs`. */
  readonly readsKeys?: boolean;
  /** Whether an agent gets SIGUSR2 a while before its shutdown. */
  readonly drains?: boolean;
  /** By default, the shortest that covers its start. */
  readonly minUptimeMs?: number;
  /** The pause before its supervisor restarts a process. By default it grows. */
  readonly restartMs?: number | undefined;
  /** Whether a process that has ended is replaced under a new name, and with an empty disk. */
  readonly isRenamed?: boolean;
  /** Whether a crash of the program kills `run` too, as a container's memory limit does. */
  readonly diesWithProgram?: boolean;
  /** Whether its program stops responding to checks as soon as its shutdown begins. */
  readonly hangsAtShutdown?: boolean;
}

/** The namespace of a pod's host. There is one host more than the service has pods at first. */
export const hostOf = ({ name, size }: Service, pod: number): string => `hosts/${name}-${((pod - 1) % (size + 1)) + 1}`;

/** Whether a write to a key reaches the running programs of a service. */
export const follows = ({ ignores, signals }: Service, key: string): boolean => key !== ignores && (signals !== true || key === 'mode');

/** What a bad value does to the programs of a service. */
export interface Harm {
  readonly service: string;
  readonly effect: 'crash' | 'errors' | 'hang';
  /** Time for which the program serves first. */
  readonly afterMs: number;
  /** The only pod that it harms, by its number; null for all. */
  readonly pod: number | null;
}

export interface Change {
  readonly type: 'rollout' | 'write';
  readonly namespace: string;
  readonly key: string;
  /** No other change has it. */
  readonly value: string;
  readonly harm: Harm | null;
  /** A service whose programs pass their checks with it, and fail a fifth of their requests. */
  readonly raisesErrorsOf?: string | undefined;
}

/** A pod by its index among those of the service, or the next one that gets new values, `afterMs` later. */
export interface Target {
  readonly service: string;
  readonly pod: number | 'switching';
  readonly afterMs: number;
}

export type Disturbance =
  | { readonly type: 'election' | 'node-restart' | 'node-lag' | 'node-cut'; readonly node: number; readonly forMs: number }
  | { readonly type: 'loss'; readonly rate: number; readonly forMs: number };

export interface PrometheusFault {
  readonly type: 'prometheus';
  /** `nan` and `spike` add one such series. */
  readonly effect: 'slow' | 'down' | 'error' | 'empty' | 'nan' | 'spike';
  /** Null for all. */
  readonly metric: string | null;
  readonly forMs: number;
}

/** What only scenarios with metrics have. A pause is of all rollouts. */
type MetricAction = PrometheusFault | { readonly type: 'pause'; readonly forMs: number };
type DrawnType = Exclude<Action, MetricAction>['type'];

export type Action =
  | MetricAction
  | Change
  | Disturbance
  | { readonly type: 'rollback'; readonly namespace: string; readonly immediate: boolean }
  | ({ readonly type: 'illness' | 'disconnect'; readonly forMs: number; readonly crashes?: boolean } & Target)
  | ({ readonly type: 'kill' | 'vanish' | 'replace' | 'scale-down' } & Target)
  | { readonly type: 'scale-up' | 'rolling-restart'; readonly service: string };

export interface Scenario {
  readonly seed: number;
  readonly plan: Plan & { readonly maxUnavailable: number | string };
  /** The names of the plan's metrics. */
  readonly metrics?: readonly string[];
  /** How often an operator advances all rollouts. */
  readonly advanceMs?: number | undefined;
  readonly inherits: boolean;
  /** Always set where steps write directly. */
  readonly paceWrites: boolean;
  /** A namespace whose own policy paces no writes. */
  readonly unpaced?: string;
  readonly services: readonly Service[];
  /** In the order of their times. */
  readonly steps: readonly { readonly id: string; readonly atMs: number; readonly action: Action }[];
}

/** Time in which the first instances start and prove their values. */
export const SETTLE_MS = 15_000;

function drawService(random: Random, name: string, namespace: string, isFirst: boolean): Service {
  const driver = random.pick(['run', 'run', 'run', 'run', 'agent', 'agent', 'agent', 'subscribe', 'subscribe', 'subscribe'] as const);
  const isCli = driver === 'run' || driver === 'agent';
  const checked = driver !== 'run' || random.chance(0.85);
  const liveness = { signal: random.pick(['SIGTERM', 'SIGTERM', 'SIGKILL'] as const), afterMs: random.pick([12_000, 30_000]) };
  return {
    name,
    namespace,
    size: random.pick(isFirst ? [2, 2, 2, 3, 3, 3, 4, 4, 8] : [1, 2, 2, 3]),
    fromMs: isFirst || random.chance(0.7) ? -SETTLE_MS : random.int(40_000),
    driver,
    checked,
    fallback: random.chance(0.3),
    ignores: isCli && !isFirst && random.chance(0.4) ? random.pick(['pool', 'broker']) : null,
    startMs: random.pick([300, 2000, 7000]),
    restarts: driver === 'run' || random.chance(0.7),
    pollMs: driver === 'agent' ? random.pick([0, 0, 3000, 12_000]) : 0,
    reloadMs: driver === 'agent' ? random.pick([0, 1000, 3000]) : 0,
    startupTimeoutMs: checked && random.chance(0.4) ? 20_000 : null,
    liveness: checked && random.chance(0.3) ? liveness : null,
  };
}

/** Relative frequencies. Each seed uses only some of the kinds, so that those meet more often. */
const WEIGHTS: Readonly<Record<DrawnType, number>> = {
  rollout: 5,
  write: 4,
  rollback: 4,
  vanish: 1,
  illness: 4,
  disconnect: 1,
  kill: 1,
  replace: 3,
  'scale-down': 1,
  'scale-up': 1,
  'rolling-restart': 1,
  election: 2,
  'node-restart': 1,
  'node-lag': 1,
  'node-cut': 1,
  loss: 2,
};

/** From this seed on, a run begins with a bad write, and operators act while instances fail with it. Other seeds rarely get that far. */
export const BAD_WRITE_SEEDS_FROM = 10_000_000;
const BAD_WRITE_WEIGHTS: Partial<typeof WEIGHTS> = { rollout: 7, write: 4, rollback: 6, replace: 1, election: 1 };

/** From this seed on, services vary in their namespaces and options, keys are created, and pods crash. Odd seeds begin with a bad write. */
export const VARIED_SEEDS_FROM = 20_000_000;

/** From this seed on, plans also have metrics, and only every eighth run begins with a bad write. */
export const METRIC_SEEDS_FROM = 30_000_000;

export function namespacesOf({ inherits, services }: Pick<Scenario, 'inherits' | 'services'>): readonly string[] {
  return [...new Set([...(inherits ? [SOURCE] : []), ...services.map(({ namespace }) => namespace)])];
}

function drawAction(random: Random, type: DrawnType, id: string, fleet: Pick<Scenario, 'inherits' | 'services'>, last: string): Action {
  const { name: service, size } = random.pick(fleet.services);
  const target: Target = { service, pod: random.chance(0.5) ? 'switching' : random.int(8), afterMs: random.pick([100, 1000, 6000]) };
  const namespace = random.pick(namespacesOf(fleet));
  switch (type) {
    case 'rollout':
    case 'write': {
      const effect = random.pick(['crash', 'errors', 'errors', 'hang'] as const);
      const harm = { service, effect, afterMs: random.pick([0, 0, 3000]), pod: random.chance(0.2) ? 1 + random.int(size) : null };
      return { type, namespace, key: random.pick(KEYS[namespace] ?? []), value: `v${id}`, harm: random.chance(0.45) ? harm : null };
    }
    case 'rollback':
      return { type, namespace: last, immediate: random.chance(0.1) };
    case 'illness':
      return { type, ...target, pod: random.chance(0.7) ? random.int(8) : target.pod, forMs: random.pick([7000, 40_000, Infinity]) };
    case 'disconnect':
      return { type, ...target, forMs: random.pick([3000, 12_000, 45_000]) };
    case 'kill':
    case 'vanish':
    case 'replace':
    case 'scale-down':
      return { type, ...target };
    case 'scale-up':
    case 'rolling-restart':
      return { type, service };
    case 'loss':
      return { type, rate: random.pick([0.1, 0.4]), forMs: random.pick([5000, 15_000]) };
    default:
      return { type, node: random.int(2), forMs: random.pick([300, 2000, 8000]) };
  }
}

export function drawScenario(seed: number): Scenario {
  const random = new Random(seed, 'scenario');
  const inherits = random.chance(0.5);
  const services = [drawService(random, 'web', 'shop', true)];
  if (random.chance(0.3)) services.push(drawService(random, 'mail', inherits && random.chance(0.6) ? 'jobs' : 'shop', false));
  const stages = random.pick([[1, 100], [1, 100], [1, 50, 100], [50, 100], [100]]);
  // The timeout covers the slowest program, and the bake time the latest failure with the check that finds it.
  const plan = { stages, bake: '15s', timeout: '40s', maxSilent: 5, maxUnavailable: random.pick(['25%', '25%', '50%', 1]) };
  const hasBadWrite = seed >= VARIED_SEEDS_FROM ? seed % (seed >= METRIC_SEEDS_FROM ? 8 : 2) === 1 : seed >= BAD_WRITE_SEEDS_FROM;
  const used = Object.entries(hasBadWrite ? BAD_WRITE_WEIGHTS : WEIGHTS).filter(
    ([type]) => hasBadWrite || type === 'rollout' || random.chance(0.6),
  );
  const types = used.flatMap(([type, weight]) => Array.from({ length: weight }, () => type as DrawnType));
  const steps: Scenario['steps'][number][] = [];
  const count = 2 + random.int(7);
  const forcedChangeAt = random.int(2);
  let [atMs, last] = [0, 'shop'];
  if (hasBadWrite) {
    const write = drawAction(random, 'write', 'bad', { inherits, services }, last) as Change;
    const harm: Harm = { service: 'web', effect: random.pick(['crash', 'errors']), afterMs: 0, pod: null };
    steps.push({ id: 'bad', atMs, action: { ...write, harm } });
    atMs += random.int(40_000);
  }
  for (let at = 0; at < count; at++) {
    const type = at === forcedChangeAt ? random.pick(['rollout', 'rollout', 'write'] as const) : random.pick(types);
    const action = drawAction(random, type, String(at + 1), { inherits, services }, last);
    if (action.type === 'rollout') last = action.namespace;
    steps.push({ id: String(at + 1), atMs, action });
    atMs += random.int(random.pick([500, 5000, 25_000, 40_000]));
  }
  const paceWrites = steps.some(({ action }) => action.type === 'write') || random.chance(0.3);
  const scenario = { seed, plan, inherits, paceWrites, services, steps };
  if (seed >= METRIC_SEEDS_FROM) return withMetrics(varied(scenario, random), new Random(seed, 'metrics'));
  return seed >= VARIED_SEEDS_FROM ? varied(scenario, random) : scenario;
}

function variedService(service: Service, { inherits, services }: Scenario, random: Random): Service {
  const { driver, checked, pollMs } = service;
  // A namespace that hosts inherit cannot inherit the source for another service.
  const inheriting = inherits && services.length > 1 ? undefined : 'inheriting';
  if (driver === 'subscribe') return { ...service, hosts: random.pick([undefined, inheriting] as const) };
  const hosts = random.pick([undefined, undefined, 'listed', inheriting] as const);
  const cli = { ...service, hosts, splayMs: random.pick([0, 0, 5000, 20_000]) };
  if (driver === 'agent') return { ...cli, readsKeys: pollMs > 0 && random.chance(0.6), drains: random.chance(0.5) };
  const listsSource = inherits && hosts !== 'inheriting' && random.chance(0.5);
  if (checked && random.chance(0.35)) return { ...cli, listsSource, driver: 'render', restarts: random.chance(0.5) };
  return { ...cli, listsSource, signals: random.chance(0.4) };
}

function variedAction(action: Action, random: Random): Action {
  if (action.type === 'illness') return { ...action, crashes: random.chance(0.5) };
  return 'key' in action && action.namespace === 'shop' && random.chance(0.3) ? { ...action, key: OPTIONAL_KEY } : action;
}

function varied(scenario: Scenario, random: Random): Scenario {
  const services = scenario.services.map((service) => variedService(service, scenario, random));
  const steps = scenario.steps.map((step) => ({ ...step, action: variedAction(step.action, random) }));
  const timeoutMs = planMs(scenario.plan.timeout) + Math.max(...services.map(({ splayMs = 0 }) => splayMs));
  return { ...scenario, plan: { ...scenario.plan, timeout: `${timeoutMs / 1000}s` }, services, steps };
}

function drawMetricStep(random: Random, metrics: readonly string[]): Action {
  if (random.chance(0.15)) return { type: 'pause', forMs: random.pick([2000, 25_000]) };
  if (random.chance(0.2)) return { type: 'election', node: random.int(2), forMs: 2000 };
  const effect = random.pick(['slow', 'down', 'error', 'empty', 'nan', 'spike'] as const);
  const forMs = random.pick(effect === 'spike' ? [10_000, 20_000] : [12_000, 40_000, 100_000]);
  return { type: 'prometheus', effect, metric: random.pick([null, ...metrics]), forMs };
}

function withMetrics(scenario: Scenario, random: Random): Scenario {
  const metrics = random.pick([['errors'], ['latency', 'errors']]);
  const advanceMs = random.chance(0.4) ? random.pick([12_000, 35_000, 90_000]) : undefined;
  const bake = advanceMs !== undefined && random.chance(0.4) ? 'manual' : scenario.plan.bake;
  const hasRollout = scenario.steps.some(({ action }) => action.type === 'rollout');
  const steps = scenario.steps.map(({ action: drawn, ...step }) => {
    const action: Action = drawn.type === 'write' && step.id !== 'bad' && !hasRollout ? { ...drawn, type: 'rollout' } : drawn;
    // An advance cuts short the bake in which a health check would find the harm.
    const keepsHarm = advanceMs === undefined && random.chance(0.3);
    if (action.type !== 'rollout' || keepsHarm) return { ...step, action };
    return { ...step, action: { ...action, harm: null, raisesErrorsOf: action.harm?.service } };
  });
  const startMs = steps.find(({ action }) => action.type === 'rollout')?.atMs ?? 0;
  const added = Array.from({ length: 1 + random.int(4) }, (_, at) => ({
    id: `m${at + 1}`,
    atMs: startMs + random.int(60_000),
    action: drawMetricStep(random, metrics),
  }));
  return {
    ...scenario,
    plan: { ...scenario.plan, bake },
    metrics,
    advanceMs,
    steps: [...steps, ...added].toSorted((a, b) => a.atMs - b.atMs),
  };
}

/** @param without ids of steps, and names of services */
export function reduced(scenario: Scenario, without: readonly string[]): Scenario {
  return {
    ...scenario,
    services: scenario.services.filter(({ name }) => !without.includes(name)),
    steps: scenario.steps.filter(({ id }) => !without.includes(id)),
  };
}

/** Such as `type=kill service=web`. */
export function describe(data: object): string {
  return Object.entries(data)
    .filter(([, value]) => value !== null && value !== undefined)
    .map(([name, value]: [string, unknown]) => `${name}=${typeof value === 'object' ? `(${describe(value ?? {})})` : (value as string)}`)
    .join(' ');
}
