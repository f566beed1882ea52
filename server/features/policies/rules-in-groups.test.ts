/** Rights and policies are stored in `default`. They apply to writes in every group, also through a node that has not applied a change. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { resumeWhenWaiting } from '../../engine/testing/resume-when-waiting.ts';
import { TestIssuer } from '../../auth/testing/test-issuer.ts';
import { entry, shardsFixture } from '../shards/testing/shards-fixture.ts';
import { type SuiteResponse, expectProblem } from '../../http/testing/suite-api.ts';

const AUDIENCE = 'https://confman.example.com';
/** Two namespaces, one of which is routed to its own group. */
const NAMESPACES = ['shop', 'other'] as const;

let folder = '';
let issuer: TestIssuer;
beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'confman-rules-'));
  issuer = await TestIssuer.start();
  writeFileSync(join(folder, 'issuers.json'), JSON.stringify([{ issuer: issuer.url, audience: AUDIENCE }]));
});
afterAll(async () => {
  await issuer.stop();
  rmSync(folder, { recursive: true, force: true });
});

const fixture = shardsFixture(() => ({ settings: { trustedIssuersFile: join(folder, 'issuers.json') } }));
const late = () => fixture().apis.cluster.engine('n3');
beforeEach(async () => {
  await fixture().group('g');
  await fixture().routed('shop', 'g');
});
afterEach(() => {
  late().pauseApply(false);
});

/** Sends requests through a node that has not applied `change` yet. */
async function whileBehind(
  change: () => Promise<SuiteResponse>,
  requests: () => readonly Promise<SuiteResponse>[],
): Promise<readonly SuiteResponse[]> {
  late().pauseApply(true);
  expect((await change()).status).toBeLessThan(300);
  const pending = requests();
  return resumeWhenWaiting(late(), pending.length, Promise.all(pending));
}

function writesBy(key: string, value: string): readonly Promise<SuiteResponse>[] {
  return NAMESPACES.map(async (namespace) => fixture().api.put(entry(namespace), { value }, { url: fixture().urls[2], key }));
}

async function expectValues(value: string): Promise<void> {
  for (const namespace of NAMESPACES) expect((await fixture().api.get(entry(namespace))).json['value']).toBe(value);
}

test('no write succeeds with a revoked key', async () => {
  const made = (await fixture().api.post('/api/v1/keys', { name: 'ci', role: 'editor' })).json;
  const key = String(made['secret']);
  for (const { status } of await Promise.all(writesBy(key, 'first'))) expect(status).toBe(201);
  const responses = await whileBehind(
    async () => fixture().api.delete(`/api/v1/keys/${String(made['id'])}`),
    () => writesBy(key, 'late'),
  );
  for (const response of responses) expectProblem(response, 'unauthenticated');
  await expectValues('first');
});

test('no write succeeds under a removed access rule', async () => {
  const rule = { issuer: issuer.url, when: [{ claim: 'sub', is: 'job' }], role: 'editor' };
  expect((await fixture().api.put('/api/v1/access-rules/jobs', rule)).status).toBe(201);
  const token = await issuer.token({ sub: 'job', aud: AUDIENCE, exp: Math.floor(Date.now() / 1000) + 300 });
  for (const { status } of await Promise.all(writesBy(token, 'first'))) expect(status).toBe(201);
  const responses = await whileBehind(
    async () => fixture().api.delete('/api/v1/access-rules/jobs'),
    () => writesBy(token, 'late'),
  );
  for (const response of responses) expectProblem(response, 'no-access');
  await expectValues('first');
});

test('no namespace is deleted without the confirmation that a new policy requires', async () => {
  for (const { status } of await Promise.all(writesBy(fixture().apis.adminKey, 'first'))) expect(status).toBe(201);
  const responses = await whileBehind(
    async () => fixture().api.put('/api/v1/policy', { protected: true }),
    () => NAMESPACES.map(async (namespace) => fixture().api.delete(`/api/v1/namespaces/${namespace}`, { url: fixture().urls[2] })),
  );
  for (const response of responses) expectProblem(response, 'confirmation-needed');
  await expectValues('first');
});

test('a second revocation of a key begins no epoch, for which other groups would wait', async () => {
  const { api, apis } = fixture();
  const { id } = (await api.post('/api/v1/keys', { name: 'old', role: 'viewer' })).json;
  for (const _ of [1, 2]) expect((await api.delete(`/api/v1/keys/${String(id)}`)).status).toBe(200);
  const epochOf = (group: string): number => apis.cluster.engine('n1').read(group, { type: 'guard' }).data;
  expect(epochOf('g')).toBe(epochOf('default'));
});
