/** Rights and policies are stored in `default`. They apply to writes in every group, also through a node that has not applied a change. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { TestIssuer } from '../../auth/testing/test-issuer.ts';
import { entry, shardsFixture } from '../shards/testing/shards-fixture.ts';
import { type SuiteAnswer, expectProblem } from '../../http/testing/suite-api.ts';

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

const bed = shardsFixture(() => ({ settings: { trustedIssuersFile: join(folder, 'issuers.json') } }));
const late = () => bed().apis.cluster.engine('n3');
beforeEach(async () => {
  bed().apis.cluster.raiseLevel();
  await bed().group('g');
  await bed().routed('shop', 'g');
});
afterEach(() => {
  late().holdApply(false);
});

/** Sends requests through a node that has not applied `change` yet. */
async function whileBehind(
  change: () => Promise<SuiteAnswer>,
  requests: () => readonly Promise<SuiteAnswer>[],
): Promise<readonly SuiteAnswer[]> {
  late().holdApply(true);
  expect((await change()).status).toBeLessThan(300);
  const asked = requests();
  await expect.poll(() => late().waiters()).toBe(asked.length);
  late().holdApply(false);
  return Promise.all(asked);
}

function writesBy(key: string, value: string): readonly Promise<SuiteAnswer>[] {
  return NAMESPACES.map(async (namespace) => bed().api.put(entry(namespace), { value }, { url: bed().urls[2], key }));
}

async function expectValues(value: string): Promise<void> {
  for (const namespace of NAMESPACES) expect((await bed().api.get(entry(namespace))).json['value']).toBe(value);
}

test('no write succeeds with a revoked key', async () => {
  const made = (await bed().api.post('/api/v1/keys', { name: 'ci', role: 'editor' })).json;
  const key = String(made['secret']);
  for (const { status } of await Promise.all(writesBy(key, 'first'))) expect(status).toBe(201);
  const answers = await whileBehind(
    async () => bed().api.delete(`/api/v1/keys/${String(made['id'])}`),
    () => writesBy(key, 'late'),
  );
  for (const answer of answers) expectProblem(answer, 'unauthenticated');
  await expectValues('first');
});

test('no write succeeds under a removed access rule', async () => {
  const rule = { issuer: issuer.url, when: [{ claim: 'sub', is: 'job' }], role: 'editor' };
  expect((await bed().api.put('/api/v1/access-rules/jobs', rule)).status).toBe(201);
  const token = await issuer.token({ sub: 'job', aud: AUDIENCE, exp: Math.floor(Date.now() / 1000) + 300 });
  for (const { status } of await Promise.all(writesBy(token, 'first'))) expect(status).toBe(201);
  const answers = await whileBehind(
    async () => bed().api.delete('/api/v1/access-rules/jobs'),
    () => writesBy(token, 'late'),
  );
  for (const answer of answers) expectProblem(answer, 'no-access');
  await expectValues('first');
});

test('no namespace is deleted without the confirmation that a new policy requires', async () => {
  for (const { status } of await Promise.all(writesBy(bed().apis.adminKey, 'first'))) expect(status).toBe(201);
  const answers = await whileBehind(
    async () => bed().api.put('/api/v1/policy', { protected: true }),
    () => NAMESPACES.map(async (namespace) => bed().api.delete(`/api/v1/namespaces/${namespace}`, { url: bed().urls[2] })),
  );
  for (const answer of answers) expectProblem(answer, 'confirmation-needed');
  await expectValues('first');
});
