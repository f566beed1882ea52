import { execFile, execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { expect, onTestFinished, test } from 'vitest';
import { TestAuthority } from '../../peers/testing/certificates.ts';

test('trusts the CAs that Node.js finds with --use-openssl-ca', async () => {
  const tls = new TestAuthority().issue('receiver');
  const folder = mkdtempSync(join(tmpdir(), 'confman-openssl-'));
  const server = createServer(tls, (_, response) => response.end());
  onTestFinished(() => {
    server.close();
    rmSync(folder, { recursive: true });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  await build({
    entryPoints: [join(import.meta.dirname, 'send.ts')],
    outdir: folder,
    bundle: true,
    platform: 'node',
    packages: 'external',
  });
  const script = `require('./send.js')
    .send({ url: '${url}', method: 'GET', timeoutMs: 60000, signal: new AbortController().signal, allow: ['127.0.0.1'] })
    .then((result) => console.log(JSON.stringify(result)));`;
  const options = { cwd: folder, env: { ...process.env, SSL_CERT_DIR: folder, NODE_EXTRA_CA_CERTS: '' } };
  const send = async (): Promise<unknown> =>
    JSON.parse((await promisify(execFile)(process.execPath, ['--use-openssl-ca', '--eval', script], options)).stdout);

  expect(await send()).toEqual({ error: expect.stringContaining('certificate') as unknown });
  const hash = execFileSync('openssl', ['x509', '-noout', '-subject_hash'], { input: tls.ca, encoding: 'utf8' }).trim();
  writeFileSync(join(folder, `${hash}.0`), tls.ca);
  expect(await send()).toEqual({ status: 200 });
});
