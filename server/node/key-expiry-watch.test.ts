import { expect, onTestFinished, test, vi } from 'vitest';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import { formed, nodeFixture } from '../replica/testing/one-node.ts';
import { Harness, START_MS } from '../state/testing/harness.ts';
import { KeyExpiryWatch } from './key-expiry-watch.ts';

const DAY_MS = 86_400_000;
const day = (days: number): number => START_MS + days * DAY_MS;

function create(h: Harness, id: string, lifeDays: number | null, usedDay: number | null): void {
  const expiresAtMs = lifeDays === null ? null : day(lifeDays);
  expect(h.outcome({ type: 'create-key', id, name: `name-${id}`, role: 'viewer', scope: null, expiresAtMs, secretHash: id })).toBe('key');
  if (usedDay !== null) h.run({ type: 'touch-keys', uses: [{ id, atMs: day(usedDay) }] });
}

test.each<[string, number | null, number | null, number, boolean]>([
  ['for a year, 13 days before its end', 365, 351, 352, true],
  ['for a year, 15 days before its end', 365, 349, 350, false],
  ['for a month, 4 days before its end', 30, 25, 26, true],
  ['for a month, 6 days before its end', 30, 23, 24, false],
  ['that a weekly job uses', 365, 353, 360, true],
  ['that is no longer used', 365, 350, 360, false],
  ['that was never used', 365, null, 360, false],
  ['that has expired', 365, 364, 366, false],
  ['for a week, just before its end', 7, 6.9, 6.99, false],
  ['without expiry', null, 359, 360, false],
])('a key %s', (_what, lifeDays, usedDay, today, warns) => {
  const h = new Harness();
  create(h, 'k2', lifeDays, usedDay);
  expect(new KeyExpiryWatch({ monotonicMs: () => 0, wallMs: () => day(today) }).reasons(h.machine)).toHaveLength(Number(warns));
});

test('one warning counts the keys, names none, scans rarely, and clears when they are revoked', () => {
  const h = new Harness();
  create(h, 'k2', 365, 359);
  create(h, 'k3', 362, 359);
  const scans = vi.spyOn(h.machine, 'expiringKeys');
  let nowMs = 0;
  const watch = new KeyExpiryWatch({ monotonicMs: () => nowMs, wallMs: () => day(360) });
  const textsAfter = (ms: number): readonly string[] => {
    nowMs += ms;
    return watch.reasons(h.machine).map(({ text }) => text);
  };
  expect(textsAfter(0)).toEqual([`2 API keys that are in use expire soon, the first on ${new Date(day(362)).toISOString()}.`]);
  h.run({ type: 'revoke-key', id: 'k3' });
  expect(textsAfter(5_000)).toEqual([`An API key that is in use expires on ${new Date(day(365)).toISOString()}.`]);
  h.run({ type: 'revoke-key', id: 'k2' });
  expect(textsAfter(5_000)).toEqual([]);
  for (let second = 1; second < 60; second += 1) textsAfter(1_000);
  expect(scans).toHaveBeenCalledTimes(3);
});

test('the warning is in the status of a node, which stays healthy', async () => {
  const h = new Harness();
  h.log.ms = 1e12 - 360 * DAY_MS;
  const expiresAtMs = 1e12 + DAY_MS;
  h.run({ type: 'create-key', id: 'k2', name: 'billing', role: 'viewer', scope: null, expiresAtMs, secretHash: 'k2' });
  h.run({ type: 'touch-keys', uses: [{ id: 'k2', atMs: 1e12 }] });
  const one = nodeFixture(formed, {
    electionTicks: 2,
    patchMachine: (machine) => (machine.expiringKeys = (nowMs) => h.machine.expiringKeys(nowMs)),
  });
  await one.node.start();
  onTestFinished(async () => {
    await one.node.stop(0);
    one.log.close();
  });
  await vi.waitFor(async () => {
    expect(one.node.view(DEFAULT_GROUP).role).toBe('leader');
    expect((await one.node.status()).cluster).toMatchObject({ verdict: 'healthy', reasons: [{ code: 'api-key-expiring' }] });
  }, 20_000);
});
