import { expect, test } from 'vitest';
import type { RolloutCoverage, RolloutPreview } from '../contract/schemas/rollouts.ts';
import { finalCoverage, gapLines, planEffect, serviceLines } from './rollout-text.ts';

const plan = { stages: [100], bake: '1s', timeout: '5m', maxSilent: 5 };
const preview = (coverage: Partial<RolloutCoverage>, more: Partial<RolloutPreview> = {}): RolloutPreview => ({
  plan,
  required: false,
  instances: 1,
  otherReaders: 0,
  latest: null,
  coverage: { services: [], serviceCount: 0, withoutHealthCheck: 0, disconnected: 0, consulReaders: 0, missing: [], ...coverage },
  ...more,
});

test('names every kind of reader that is not covered, and nothing if all are', () => {
  expect(gapLines(preview({}))).toEqual([]);
  expect(gapLines(preview({ disconnected: 2, consulReaders: 5, missing: ['n3'], withoutHealthCheck: 1 }, { otherReaders: 6 }))).toEqual([
    expect.stringContaining('2 disconnected instances, 5 Consul readers, 1 other reader, any readers of n3 (no response)'),
    expect.stringContaining('no health check: 1 instance'),
  ]);
});

test('counts the services that it does not list', () => {
  const services = Array.from({ length: 100 }, (_, at) => ({ name: `s${at}`, instances: 3, withoutHealthCheck: 2, disconnected: 1 }));
  const lines = serviceLines(preview({ services, serviceCount: 250 }));
  expect([lines[0], lines.at(-1)]).toEqual(['s0: 3 instances, 2 without a health check, 1 disconnected', 'and 240 more']);
});

test.each([
  ['are forgotten meanwhile', 1, 0, 2],
  ['come back', 3, 0, 0],
  ['are joined by another', 0, 3, 3],
])('counts two disconnected instances that %s', (_, instances, disconnected, expected) => {
  expect(finalCoverage(preview({ disconnected: 2 }), preview({ disconnected }, { instances })).coverage.disconnected).toBe(expected);
});

test('gives a plan in instances and minutes, with a canary for each service', () => {
  const service = (instances: number) => ({ name: 'web', instances, withoutHealthCheck: 0, disconnected: 0 });
  const usual = { stages: [1, 10, 50, 100], bake: '2m' };
  expect(planEffect(usual, preview({ services: [service(3)] }, { instances: 3 }))).toBe(
    "Reaches 1, then 2, then all 3 instances. It takes at least 6 min, plus each stage's restarts and --min-uptime.",
  );
  expect(planEffect({ ...usual, bake: 'manual' }, preview({ services: [service(20), service(1)] }, { instances: 21 }))).toBe(
    'Reaches 2, then 3, then 11, then all 21 instances. You advance each stage by hand.',
  );
});
