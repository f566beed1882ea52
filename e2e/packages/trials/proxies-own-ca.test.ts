/** The configurations in docs/operating/proxies.md before nodes with certificates of intermediate CAs: `npm run test:release -- proxies`. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { issueCertificate, type KeyPair } from '../../../server/cli/commands/cluster/init/certificates.ts';
import { SHARED_NAME } from '../../../server/cli/commands/cluster/init/further-names.ts';
import { PROXIES, proxyFixture } from './proxy-fixture.ts';

const { cluster, folder, root, startProxy, send } = await proxyFixture();

/** @param parent name of an earlier authority, which makes this one an intermediate */
function authorityOf(name: string, parent?: string): KeyPair {
  const key = `-newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -keyout ${name}.key`;
  const issuer = parent === undefined ? '' : ` -CA ${parent}.pem -CAkey ${parent}.key`;
  const extensions = '-addext basicConstraints=critical,CA:TRUE -addext keyUsage=keyCertSign';
  const command = `req -x509 -config /dev/null -days 3650 -subj /CN=${name} -out ${name}.pem ${key} ${extensions}${issuer}`;
  execFileSync('openssl', command.split(' '), { cwd: root, stdio: 'pipe' });
  return { cert: readFileSync(join(root, `${name}.pem`), 'utf8'), key: readFileSync(join(root, `${name}.key`), 'utf8') };
}

const [top, upper, lower] = [authorityOf('top'), authorityOf('upper', 'top'), authorityOf('lower', 'upper')];

/** Follows "Use your own CA" in tls.md. @param chain the intermediates, beginning with the issuer */
async function restartWith(chain: readonly KeyPair[], trusted: KeyPair): Promise<void> {
  await Promise.all(cluster.nodes.map(async (node) => node.kill()));
  for (const node of cluster.nodes) {
    const pair = await issueCertificate(chain[0]!, 'prod', { id: node.id, names: ['127.0.0.1', SHARED_NAME] }, Date.now());
    const files = { 'node.pem': [pair, ...chain].map(({ cert }) => cert.trim()).join('\n'), 'node.key': pair.key, 'ca.pem': trusted.cert };
    for (const [name, content] of Object.entries(files)) writeFileSync(join(folder, 'nodes', node.id, name), content);
    node.spec = { ...node.spec, ca: top.cert };
    node.start();
  }
  await cluster.ready();
}

async function statusBehind(proxy: (typeof PROXIES)[number], trusted: KeyPair): Promise<number> {
  writeFileSync(join(root, 'confman-ca.pem'), trusted.cert);
  return (await send(`${(await startProxy(proxy)).url}/api/v1/cluster`)).status;
}

describe.each([
  { setup: 'one intermediate', chain: [upper], trusted: top },
  { setup: 'two intermediates', chain: [lower, upper], trusted: top },
  { setup: 'only the intermediate in ca.pem', chain: [upper], trusted: upper },
])('with $setup', ({ chain, trusted }) => {
  beforeAll(async () => restartWith(chain, trusted));

  test.for(PROXIES)('$title needs the root, and nothing else', async (proxy) => {
    expect(await statusBehind(proxy, top)).toBe(200);
    expect(await statusBehind(proxy, chain[0]!)).toBe(proxy.name === 'nginx' ? 502 : 503);
  });
});
