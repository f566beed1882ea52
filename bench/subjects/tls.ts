import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RealCluster } from '../../e2e/cluster/cluster.ts';
import { TestAuthority } from '../../server/peers/testing/certificates.ts';

/** Starts a prepared cluster with TLS on the public ports and mTLS between the nodes. Returns the authority's certificate. */
export async function startWithTls(cluster: RealCluster): Promise<string> {
  const { nodes, folder } = cluster;
  const authority = new TestAuthority();
  const fileWith = (name: string, text: string): string => {
    writeFileSync(join(folder, name), text, { mode: 0o600 });
    return join(folder, name);
  };
  for (const node of nodes) {
    const issued = authority.issue(node.id);
    const [cert, key] = [fileWith(`${node.id}.crt`, issued.cert), fileWith(`${node.id}.key`, issued.key)];
    const peers = ['--peer-tls-cert', cert, '--peer-tls-key', key, '--peer-tls-ca', fileWith('ca.pem', authority.ca)];
    const flags = [...node.spec.flags, '--tls-cert', cert, '--tls-key', key, ...peers];
    node.spec = { ...node.spec, ca: authority.ca, url: node.url.replace('http:', 'https:'), flags };
  }
  for (const node of nodes) node.start();
  await cluster.ready();
  return authority.ca;
}
