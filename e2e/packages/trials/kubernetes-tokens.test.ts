/** Authenticates with service account tokens of a real Kubernetes API server: `npm run test:release -- kubernetes`. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { apiFixture, sendRequest } from '../../../server/features/testing/api-fixture.ts';
import { ControlPlane, hasKubernetes } from './control-plane.ts';

const [issuer, audience] = ['https://kubernetes.default.svc', 'https://config.example.com'];
const start = apiFixture();

test.runIf(hasKubernetes)('a service account token is verified with keys that an ordinary service account fetches', async () => {
  const plane = await ControlPlane.start();
  const folder = mkdtempSync(join(tmpdir(), 'confman-tokens-'));
  onTestFinished(async () => {
    await plane.stop();
    rmSync(folder, { recursive: true });
  });
  for (const name of ['confman', 'web']) plane.kubectl(['create', 'serviceaccount', name]);
  const tokenOf = (...args: string[]): string => plane.kubectl(['create', 'token', ...args]).trim();
  const configured = (field: string): string => plane.kubectl(['config', 'view', `--output=jsonpath={.clusters[0].cluster.${field}}`]);
  const [keysToken, trustedIssuersFile] = [join(folder, 'token'), join(folder, 'issuers.json')];
  writeFileSync(keysToken, tokenOf('confman'));
  const source = { keys: `${configured('server')}/openid/v1/jwks`, keysToken, ca: configured('certificate-authority') };
  writeFileSync(trustedIssuersFile, JSON.stringify([{ issuer, audience, ...source }]));

  const { app } = start({ settings: { trustedIssuersFile } });
  const when = [
    { claim: 'sub', is: 'system:serviceaccount:default:web' },
    { claim: '/kubernetes.io/namespace', is: 'default' },
  ];
  await sendRequest(app, 'PUT', '/api/v1/access-rules/web', { issuer, when, role: 'viewer', namespaces: ['shop'] });
  const sessionOf = async (...args: string[]): Promise<unknown> =>
    (await sendRequest(app, 'GET', '/api/v1/session', undefined, { authorization: `Bearer ${tokenOf(...args)}` })).json();
  expect(await sessionOf('web', '--audience', audience)).toMatchObject({ actor: { kind: 'workload' }, role: 'viewer', scope: ['shop'] });
  expect(await sessionOf('confman', '--audience', audience)).toMatchObject({ code: 'no-access' });
  expect(await sessionOf('web')).toMatchObject({ code: 'unauthenticated' });
});
