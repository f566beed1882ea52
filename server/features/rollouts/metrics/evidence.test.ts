/** The real driver in virtual time, against a model of Prometheus with scrapes, counters and windows. Times are in seconds. */
import { expect, test } from 'vitest';
import { must } from '../../../../lib/kernel/assert.ts';
import { modelSeeds } from '../../../../testing/harness/seeds.ts';
import { Random } from '../../../../testing/sim/random.ts';
import { Fleet } from '../testing/virtual-fleet.ts';
import { MetricMonitor } from './monitor.ts';
import type { Reader } from './reader.ts';
import { latestText } from './samples.ts';

interface Scenario {
  readonly scrape: number;
  readonly phase: number;
  readonly range: number;
  readonly offset: number;
  readonly bake: number | 'manual';
  readonly size: number;
  /** Whether the candidate has errors. */
  readonly isBad: boolean;
  /** For how long before the start the previous value has had errors. */
  readonly predecessor: number;
  /** How old the instances are at the start. */
  readonly age: number;
  /** Prometheus is down from the first time until the second. */
  readonly outage?: readonly [number, number] | undefined;
  /** Whether it still responds meanwhile, and only gets no samples. */
  readonly responds?: boolean;
  readonly election?: number | undefined;
  /** A user pauses the rollout then, for 30 s. */
  readonly pause?: number | undefined;
  /** Another instance connects this often. */
  readonly growth?: number;
}

const USUAL: Scenario = { scrape: 60, phase: 30, range: 180, offset: 0, bake: 120, size: 1, isBad: false, predecessor: 0, age: 900 };

/** @param switched when each instance has got the candidate */
function prometheusOf(scenario: Scenario, switched: ReadonlyMap<string, number>, now: () => number): Reader {
  const { scrape, phase, range, offset, isBad, predecessor, age, outage: [down, up] = [0, 0] } = scenario;
  const isDown = (time: number): boolean => time >= down && time < up;
  const overlap = (from: number, to: number, start: number, end: number): number => Math.max(0, Math.min(to, end) - Math.max(from, start));
  return async (_, { instances }, atMs) => {
    if (isDown(now()) && scenario.responds !== true) return { value: null, problem: 'down', kind: 'lost' };
    const end = (atMs === undefined ? now() : atMs / 1000) - offset;
    const latest = Math.floor((end - phase) / scrape) * scrape + phase;
    const times = Array.from({ length: Math.ceil(range / scrape) }, (_time, at) => latest - at * scrape);
    const samples = times.filter((time) => time > end - range && time >= -age && !isDown(time));
    const [names, to = 0, from = 0] = [instances ?? [], samples[0], samples.at(-1)];
    if (samples.length < 2 || names.length === 0) return { value: null, problem: 'empty', kind: 'empty' };
    const badSeconds = names.map((name) => {
      const since = switched.get(name) ?? Infinity;
      return (predecessor > 0 ? overlap(from, to, -predecessor, since) : 0) + (isBad ? overlap(from, to, since, Infinity) : 0);
    });
    return { value: (0.2 * badSeconds.reduce((a, b) => a + b)) / (names.length * (to - from)) };
  };
}

/** When the outage ends, if a round of queries must have met it by now; otherwise 0. */
function outageEnd({ outage: [down, up] = [0, 0], responds, range, offset }: Scenario, now: number): number {
  // An outage of the scrapes shows only once a result is empty.
  return down + (responds === true ? range + offset : 0) + 11 <= Math.min(now, up) ? up : 0;
}

/** Runs a rollout to its end, and checks that each stage ends on a whole window. A manual bake is advanced at once. */
async function run(scenario: Scenario, label = ''): Promise<{ outcome: string; seconds: number; texts: ReadonlySet<string> }> {
  const { range, offset, bake, size, election, pause, growth } = scenario;
  const metrics = [{ name: 'errors', max: 0.01, query: `rate(e{pod=~"$instances"}[${range}s] offset ${offset}s)` }];
  const plan = { stages: growth === undefined ? [1, 100] : [100], bake: bake === 'manual' ? bake : `${bake}s`, timeout: '1m', metrics };
  const fleet = new Fleet(0, { ...plan, maxUnavailable: '100%' }).add('web', size);
  const [switched, texts] = [new Map<string, number>(), new Set<string>()];
  const read = prometheusOf(scenario, switched, () => fleet.nowMs / 1000);
  const elect = (): MetricMonitor => new MetricMonitor(null, metrics, () => read);
  let monitor = elect();
  for (let now = 1; now < 5000; now++) {
    if (now === election) [monitor, fleet.timers] = [elect(), null];
    if (now === pause) fleet.head = { ...fleet.head, state: 'paused', cause: null };
    // The user also ends a pause for missing data, once the driver has stopped doing so.
    if (fleet.head.state === 'paused' && (now === (pause ?? 0) + 30 || now % 600 === 0)) {
      const sequence = fleet.head.sequence + 1;
      fleet.head = { ...fleet.head, state: 'running', cause: null, quota: null, sequence, stageSequence: sequence };
    }
    if (bake === 'manual') fleet.head = { ...fleet.head, advanced: true };
    if (growth !== undefined && now % growth === 0) fleet.add('web', 1, {}, now).head = { ...fleet.head, quota: null };
    const { stage } = fleet.head;
    const outcome = fleet.run(1, { metrics: monitor.states });
    if (outcome === 'publish' || fleet.head.stage > stage) {
      const start = Math.max(...switched.values(), outageEnd(scenario, now));
      expect(now - start, `${label}: stage ${stage} ends at ${now} s`).toBeGreaterThanOrEqual(range + offset);
    }
    if (outcome === 'publish' || outcome?.startsWith('rollback') === true) return { outcome, seconds: now, texts };
    for (const name of fleet.instances.keys()) if (!switched.has(name)) switched.set(name, now);
    const { head, instances, connected, nowMs } = fleet;
    await monitor.poll(must(fleet.timers, 'it has run'), { head, instances, connected, nowMs, wallMs: nowMs });
    if (now % 10 === 0) for (const state of monitor.states) texts.add(latestText(state));
  }
  return { outcome: 'none', seconds: Infinity, texts };
}

test.each<[string, Partial<Scenario>]>([
  ['errors that are scraped only after its start', { predecessor: 20 }],
  ['a failing service whose canary has no past', { predecessor: 900, age: 50 }],
])('a fix is published after %s', async (_, more) => {
  const { outcome, texts } = await run({ ...USUAL, ...more });
  expect(outcome).toBe('publish');
  expect([...texts].join('\n')).toContain('above its limit of 0.01; that does not count yet');
});

test('an offset does not let a bad value pass on older samples', async () => {
  const scenario = { ...USUAL, scrape: 5, range: 15, offset: 60, bake: 15, isBad: true };
  expect(await run(scenario)).toMatchObject({ outcome: 'rollback metric' });
});

test('a bad value is rolled back three values after its window, however long the bake, and although instances keep joining', async () => {
  for (const more of [{ bake: 3600 }, { growth: 40 }])
    expect(await run({ ...USUAL, isBad: true, ...more })).toMatchObject({ outcome: 'rollback metric', seconds: 203 });
});

test('after an outage, a stage waits for a whole window, and says so', async () => {
  const { outcome, seconds, texts } = await run({ ...USUAL, scrape: 5, outage: [20, 170] });
  expect([outcome, seconds > 170 + 180]).toEqual(['publish', true]);
  expect(texts).toContain('errors is 0, within its limit of 0.01; data was missing, so the stage waits for a whole window');
});

function draw(random: Random): Scenario {
  const scrape = random.pick([5, 15, 60]);
  const down = random.int(400);
  return {
    scrape,
    phase: random.int(scrape),
    range: scrape * random.pick([2, 3, 5]) + random.pick([0, 7]),
    offset: random.pick([0, 0, 60]),
    bake: random.pick([1, 120, 300, 'manual'] as const),
    size: random.pick([1, 3]),
    isBad: random.chance(0.4),
    predecessor: random.pick([0, 20, 900]),
    age: random.pick([0, 50, 900]),
    outage: random.chance(0.6) ? [down, down + random.pick([12, 100, 500])] : undefined,
    responds: random.chance(0.3),
    election: random.chance(0.4) ? random.int(500) : undefined,
    pause: random.chance(0.3) ? random.int(500) : undefined,
  };
}

test.for(modelSeeds(25, 300))('whatever came before, only a good value is published, on whole windows: seed %d', async (seed) => {
  const scenario = draw(new Random(seed));
  const label = JSON.stringify(scenario);
  expect((await run(scenario, label)).outcome, label).toBe(scenario.isBad ? 'rollback metric' : 'publish');
});
