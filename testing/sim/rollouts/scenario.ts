/** What happens in a run, as data that is drawn from its seed. */
import type { Plan } from '../../../lib/contract/rollouts.ts';
import { Random } from '../random.ts';

export const SOURCE = 'shared';
/** The keys of each namespace. The consumers inherit those of the source. */
export const KEYS: Readonly<Record<string, readonly string[]>> = { [SOURCE]: ['broker'], shop: ['mode', 'pool'], jobs: ['mode', 'pool'] };
export const FIRST_VALUE = 'v0';

export interface Service {
  readonly name: string;
  readonly namespace: string;
  readonly size: number;
  /** When its instances start. Before 0, the fleet is settling. */
  readonly fromMs: number;
  /** `released` is a view that acts like one of version 0.2.0: it declares nothing, takes no permit and names no failure. */
  readonly driver: 'run' | 'agent' | 'subscribe' | 'released';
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
}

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

export type Action =
  | Change
  | Disturbance
  | { readonly type: 'rollback'; readonly namespace: string; readonly immediate: boolean }
  | { readonly type: 'release'; readonly namespace: string }
  | ({ readonly type: 'illness' | 'disconnect'; readonly forMs: number } & Target)
  | ({ readonly type: 'kill' | 'replace' | 'scale-down' } & Target)
  | { readonly type: 'scale-up' | 'rolling-restart'; readonly service: string };

export interface Scenario {
  readonly seed: number;
  readonly plan: Plan & { readonly maxUnavailable: number | string };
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
  const driver = random.pick(['run', 'run', 'run', 'run', 'agent', 'agent', 'agent', 'subscribe', 'subscribe', 'released'] as const);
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
    fallback: driver !== 'released' && random.chance(0.3),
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
const WEIGHTS: Readonly<Record<Action['type'], number>> = {
  rollout: 5,
  write: 4,
  rollback: 4,
  release: 1,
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

/** From this seed on, a run begins with a bad write, and operators act on top of its hold. Other seeds rarely get that far. */
export const HOLD_SEEDS_FROM = 10_000_000;
const HOLD_WEIGHTS: Partial<typeof WEIGHTS> = { rollout: 7, write: 4, rollback: 6, replace: 1, election: 1 };

export function namespacesOf({ inherits, services }: Pick<Scenario, 'inherits' | 'services'>): readonly string[] {
  return [...new Set([...(inherits ? [SOURCE] : []), ...services.map(({ namespace }) => namespace)])];
}

function drawAction(
  random: Random,
  type: Action['type'],
  id: string,
  fleet: Pick<Scenario, 'inherits' | 'services'>,
  last: string,
): Action {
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
    case 'release':
      return { type, namespace };
    case 'illness':
      return { type, ...target, pod: random.chance(0.7) ? random.int(8) : target.pod, forMs: random.pick([7000, 40_000, Infinity]) };
    case 'disconnect':
      return { type, ...target, forMs: random.pick([3000, 12_000, 45_000]) };
    case 'kill':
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
  const holds = seed >= HOLD_SEEDS_FROM;
  const used = Object.entries(holds ? HOLD_WEIGHTS : WEIGHTS).filter(([type]) => holds || type === 'rollout' || random.chance(0.6));
  const types = used.flatMap(([type, weight]) => Array.from({ length: weight }, () => type as Action['type']));
  const steps: Scenario['steps'][number][] = [];
  const count = 2 + random.int(7);
  const forcedChangeAt = random.int(2);
  let [atMs, last] = [0, 'shop'];
  if (holds) {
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
  return { seed, plan, inherits, paceWrites, services, steps };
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
    .filter(([, value]) => value !== null)
    .map(([name, value]: [string, unknown]) => `${name}=${typeof value === 'object' ? `(${describe(value ?? {})})` : (value as string)}`)
    .join(' ');
}
