/** Tests that sign-ins with API keys, and refused ones, are written to the audit a little later. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { SYSTEM_SOURCES } from '../../services/settings.ts';
import { apiFixture, sendRequest } from '../testing/api-fixture.ts';
import type { TestApis } from '../testing/test-api.ts';

const start = apiFixture();
const MINUTE_MS = 60_000;
/** Time by which the node's clocks are ahead. */
let laterMs = 0;

beforeEach(() => {
  laterMs = 0;
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
});
afterEach(() => {
  vi.useRealTimers();
});

async function advanceMinutes(minutes: number): Promise<void> {
  for (let at = 0; at < minutes; at += 1) {
    laterMs += MINUTE_MS;
    await vi.advanceTimersByTimeAsync(MINUTE_MS);
  }
}

async function auditedSignIns({ apps: [app] }: TestApis): Promise<unknown> {
  const { items } = (await sendRequest(app!, 'GET', '/api/v1/audit')).json<{ items: readonly Record<string, unknown>[] }>();
  const ofSigningIn = items.filter(({ action }) => /signed-in|sign-in/.test(String(action)));
  return ofSigningIn.map(({ action, actor, actorId, actorKind, message }) => [action, actor, actorId, actorKind, message]);
}

test('audits sign-ins by key within a minute, and aggregates refusals over ten minutes', async () => {
  const sources = { ...SYSTEM_SOURCES, monotonicMs: () => performance.now() + laterMs };
  const { app, apis } = start({ sources });
  const signIn = async (key: string): Promise<number> => (await sendRequest(app, 'POST', '/api/v1/session', { key })).statusCode;
  expect([await signIn(apis.adminKey), await signIn(apis.adminKey), await signIn('confman_wrong'), await signIn('a-password')]).toEqual([
    200, 200, 401, 401,
  ]);
  // The outcome of this command stays unknown, but it is still written only once.
  apis.cluster.fates.push('lose-answer', 'lose-answer');
  await advanceMinutes(1);
  const byKey = ['key.signed-in', 'admin', 'admin', 'key', 'twice at n1'];
  await advanceMinutes(3);
  expect(await auditedSignIns(apis)).toEqual([byKey]);
  await advanceMinutes(6);
  expect(await auditedSignIns(apis)).toEqual([['sign-in.refused', 'confman', '', 'system', 'twice at n1: by key, unauthenticated'], byKey]);
  await advanceMinutes(20);
  expect(await auditedSignIns(apis)).toHaveLength(2);
});
