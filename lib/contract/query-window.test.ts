import { expect, test } from 'vitest';
import { newSeeds, seedsIn } from '../../testing/harness/seeds.ts';
import { Random } from '../../testing/sim/random.ts';
import { queryWindow } from './query-window.ts';
import { effectiveBake, windowLines } from './rollout-metrics.ts';

const BOUNDED = { hasRange: true, hasBaseline: false, isUnbounded: false };

test.each([
  ['rate(e{pod=~"$instances"}[15s] offset 1m)', 75, {}],
  ['max_over_time(rate(e[1m] offset 10s)[5m:30s] OFFSET 1m)', 430, {}],
  ['max_over_time(sum(rate(e[1m])) by (pod) [5m:])', 360, {}],
  ['rate(a[5m]) / on (pod) b offset 1m', 300, {}],
  ['rate(e[1h30m15s500ms]) + rate(e[1.5m])', 5415.5, {}],
  ['rate(e[90.5] offset 1_0) + rate(e[0x10] offset 1e+1)', 100.5, {}],
  ['rate(e[1m] offset -30s @ end())', 60, {}],
  ['rate(e[1m] offset + 30s)', 90, {}],
  ['sum by (offset) (rate(offset{offset="[1h]", a=`} offset 1h`}[1m])) # [2h] @ 1', 60, {}],
  ['e offset 1m', 60, { hasRange: false }],
  ['rate(e[5m]) / rate(e[5m] offset 1w)', 300, { hasBaseline: true }],
  ['rate(e[1d12h]) / rate(e[720h])', 0, { hasRange: false, hasBaseline: true }],
  ['rate(e[1m] @ 1609746000)', 60, { isUnbounded: true }],
  ['rate(e[1m] offset (1m * 2))', 60, { isUnbounded: true }],
  ['rate(e[5m * 2]) + rate(e[step()]) + rate(e[10i])', 0, { hasRange: false, isUnbounded: true }],
  ['increase(e[1m] anchored)', 60, { isUnbounded: true }],
  ['rate(e[1m] offset 1m SMOOTHED)', 120, { isUnbounded: true }],
  ['sum by (anchored) (rate(smoothed{anchored="a"}[1m]))', 60, {}],
  ['WITH (f(x) = rate(x[1m])) max_over_time(f(e)[5m:])', 300, { isUnbounded: true }],
])('%s looks back for %d s', (query, seconds, flags) => {
  expect(queryWindow(query)).toEqual({ ...BOUNDED, ms: seconds * 1000, ...flags });
});

test('a plan names its longer bake, and the windows that it cannot cover', () => {
  const metrics = ['rate(e[1h] offset 500ms)', 'e', 'rate(e[1m] @ 5)', 'rate(e[1m]) / rate(e[1d])'].map((query, at) => ({
    name: `m${at}`,
    query,
    max: 1,
  }));
  expect(windowLines({ bake: '2m', metrics })).toEqual([
    expect.stringMatching(/^the metric m1 has no range/),
    expect.stringMatching(/^the metric m2 has a window of unknown length/),
    expect.stringMatching(/^the metric m3 looks back for days/),
    'each stage bakes for 1h1s instead of 2m, to cover the window of its metrics',
  ]);
  expect(effectiveBake({ bake: 'manual', metrics })).toBe('manual');
});

/** A text, and how far it looks back in seconds. */
type Part = readonly [string, number];
const DURATIONS: readonly Part[] = [
  ['15s', 15],
  ['2m', 120],
  ['1h30m', 5400],
  ['1m500ms', 60.5],
  ['45', 45],
  ['2.5', 2.5],
  ['1e2', 100],
];

function drawQuery(random: Random, depth: number): Part {
  const space = (): string => random.pick([' ', '\n', '\t ', ' # [9h] offset 9h " ( @\n']);
  const modifiers = (): Part => {
    const [text, seconds] = random.pick(DURATIONS);
    const sign = random.pick(['', '', '-']);
    const offset = random.chance(0.5) ? `${space()}${random.pick(['offset', 'Offset'])}${space()}${sign}${text}` : '';
    const both = random.shuffle([offset, random.pick(['', '', ' @ end()', ' @start ( )'])]);
    return [both.join(''), offset === '' || sign === '-' ? 0 : seconds];
  };
  const matchers = random.pick(['', '{offset="[9h]"}', String.raw`{a='\'}) offset 9h',b="#"}`, '{a=`\\`}']);
  const selector = random.pick(['e', 'job:offset:rate5m', 'offset_9h']) + matchers;
  const [[range, rangeSeconds], [suffix, offsetSeconds]] = [random.pick(DURATIONS), modifiers()];
  if (depth === 0 || random.chance(0.15))
    return random.chance(0.3) ? [selector + suffix, offsetSeconds] : [`rate(${selector}[${range}]${suffix})`, rangeSeconds + offsetSeconds];
  const [[a, aSeconds], [b, bSeconds]] = [drawQuery(random, depth - 1), drawQuery(random, depth - 1)];
  const call = random.pick([`(${a})`, `sum(${a}) by (offset, pod)`, `sum without (offset) (${a})`, `label_join(${a}, "a", ")[9h]", "b")`]);
  const operator = random.pick(['/', '-', '> bool', 'or', 'AND on (offset)', '* on (pod) group_left (offset)']);
  return random.pick<Part>([
    [call, aSeconds],
    [`${a}${space()}${operator}${space()}${b}`, Math.max(aSeconds, bSeconds)],
    [`max_over_time(${call}${space()}[${range}:${random.pick(['', '9h'])}]${suffix})`, aSeconds + rangeSeconds + offsetSeconds],
  ]);
}

test('the window of a random query is the one that it was built with', () => {
  const fixed = { from: 1, count: 500 };
  for (const seed of [...seedsIn(fixed), ...newSeeds(fixed)]) {
    const [query, seconds] = drawQuery(new Random(seed), 3);
    expect(queryWindow(query), `seed ${seed}: ${query}`).toMatchObject({ ms: seconds * 1000, hasBaseline: false, isUnbounded: false });
  }
});

test('a bake of a day or more says how to write a baseline', () => {
  const metrics = [{ name: 'errors', query: 'rate(e[3m]) / rate(e[3m] offset 24h)', max: 2 }];
  expect(windowLines({ bake: '2m', metrics })).toEqual([expect.stringMatching(/bakes for 24h3m .* such as offset 1d/)]);
});
