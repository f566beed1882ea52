import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { TestAuthority } from '../../server/peers/testing/certificates.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { expectAllWritten } from '../cluster/convergence.ts';
import { Load, TRICKLE_MS } from '../cluster/load.ts';

test('TLS is enabled by a rolling restart under load', async () => {
  const cluster = await RealCluster.start();
  onTestFinished(async () => cluster.stop());
  const { cert, key, ca } = new TestAuthority().issue('nodes');
  const [certFile, keyFile] = [join(cluster.folder, 'tls.crt'), join(cluster.folder, 'tls.key')];
  writeFileSync(certFile, cert);
  writeFileSync(keyFile, key, { mode: 0o600 });

  const load = Load.begin(cluster, 1);
  load.pauseMs = TRICKLE_MS;
  try {
    for (const node of cluster.nodes) {
      expect((await node.terminate()).code).toBe(0);
      await load.burst(2);
      const { url, flags } = node.spec;
      node.spec = {
        ...node.spec,
        ca,
        url: url.replace('http:', 'https:'),
        flags: [...flags, '--tls-cert', certFile, '--tls-key', keyFile],
      };
      node.start();
      await cluster.ready();
      const nodes = cluster.nodes.map((each) => ({ url: each.url }));
      const healthy = { cluster: { verdict: 'healthy', reasons: [], canLose: 1 }, nodes };
      for (const each of cluster.nodes) await expect.poll(async () => cluster.status(each), { interval: 250 }).toMatchObject(healthy);
      await load.burst(3);
    }
  } finally {
    await load.end();
  }
  await expectAllWritten(cluster, load);
});
