/** Scenarios that tests write down. */
import { LINKED_OVERLAPS, loadFleet } from './bundle.ts';
import type { Director } from './director.ts';
import { type Action, SETTLE_MS, type Scenario, type Service } from './scenario.ts';

export const { simulate } = await loadFleet();

let overlapping: ReturnType<typeof loadFleet> | undefined;
/** Like `simulate`, but a source and its consumer can roll out at once. */
export const simulateOverlaps: typeof simulate = async (...input) =>
  (await (overlapping ??= loadFleet(LINKED_OVERLAPS))).simulate(...input);

/** A service without a health check. */
export const UNCHECKED = { checked: false, startupTimeoutMs: null } as const;

/** Three instances under `run`, of which one may be down. */
export function scenarioOf(steps: Readonly<Record<number, Action>>, ...services: readonly Partial<Service>[]): Scenario {
  const program = { checked: true, fallback: false, ignores: null, startMs: 300, restarts: true, pollMs: 0, reloadMs: 0 };
  const service = { name: 'web', namespace: 'shop', size: 3, fromMs: -SETTLE_MS, startupTimeoutMs: 20_000, liveness: null };
  return {
    seed: 1,
    plan: { stages: [1, 100], bake: '60s', timeout: '40s', maxSilent: 5, healthUrl: undefined, maxUnavailable: 1 },
    inherits: false,
    paceWrites: true,
    services: (services.length > 0 ? services : [{}]).map((overrides) => ({ ...service, ...program, driver: 'run', ...overrides })),
    steps: Object.entries(steps).map(([atMs, action]) => ({ id: atMs, atMs: Number(atMs), action })),
  };
}

export interface Setting extends Partial<Pick<Scenario, 'seed' | 'inherits' | 'paceWrites'>>, Partial<Service> {
  readonly plan?: Partial<Scenario['plan']>;
  /** See `simulateOverlaps`. */
  readonly overlaps?: boolean;
  /** A second service. */
  readonly beside?: Partial<Service>;
}

/** Runs a script once the fleet has settled. It fails at a broken guarantee, and shows the end of the trace. */
export async function scripted(setting: Setting, script: (sim: Director) => Promise<void>): Promise<void> {
  const { seed = 1, plan, beside, overlaps = false, inherits = false, paceWrites = true, ...web } = setting;
  const usual = scenarioOf({}, web, ...(beside === undefined ? [] : [beside]));
  const trace: string[] = [];
  const scenario = { ...usual, seed, inherits, paceWrites, plan: { ...usual.plan, ...plan } };
  const { alarm } = await (overlaps ? simulateOverlaps : simulate)(scenario, (line) => void trace.push(line), script);
  if (alarm !== null) throw new Error(`${alarm.message}. The trace ends with:\n${trace.slice(-60).join('\n')}`, { cause: alarm });
}
