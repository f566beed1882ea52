/** Restrictions that come and go while a backup of several groups is made, and what a viewer reads after its restore. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { confman } from '../cluster/cli.ts';
import { type ApiRequest, RealCluster } from '../cluster/cluster.ts';
import type { RawResponse } from '../cluster/http.ts';
import { changeRegistry, movesEnd } from '../cluster/registry.ts';
import { until } from '../../testing/harness/until.ts';

/** Each is a group and the prefix routed to it. Their names sort before and after `default`. */
const GROUPS = ['cards', 'pay'];

const policyOf = (namespace: string): string => `/namespaces/${encodeURIComponent(namespace)}/policy`;
const passwordIn = (namespace: string): string => `/namespaces/${encodeURIComponent(namespace)}/config/password`;

test('a viewer reads no password that was restricted for as long as it was stored', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'confman-restore-policies-'));
  const source = await RealCluster.start();
  onTestFinished(async () => {
    await source.stop();
    rmSync(folder, { recursive: true, force: true });
  });
  const send = async (path: string, request: ApiRequest): Promise<RawResponse> => {
    const response = await until(path, async () => {
      const attempt = await source.api(source.node('n1'), path, request);
      // Changes of policies overtake each other, which asks for a retry.
      return attempt.code !== 'rules-changed' && attempt;
    });
    expect(response.status, response.text).toBeLessThan(300);
    return response;
  };
  for (const id of GROUPS) {
    await changeRegistry(source, '/groups', 'POST', { id });
    await changeRegistry(source, '/routes', 'PUT', { prefix: id, group: id });
    await movesEnd(source, source.node('n1'));
  }
  const viewer = String((await send('/keys', { method: 'POST', body: { name: 'viewer', role: 'viewer' } })).json['secret']);

  const namespaces: string[] = [];
  const backupEnded = new AbortController();
  // Each password is deleted, and its restriction lifted, only after the next one is stored. Every snapshot therefore has one.
  const changing = GROUPS.map(async (group) => {
    for (let at = 0; !backupEnded.signal.aborted; at += 1) {
      const [next, last] = [`${group}/n${at}`, `${group}/n${at - 1}`];
      await send(policyOf(next), { method: 'PUT', body: { restricted: ['password'] } });
      await send(passwordIn(next), { method: 'PUT', body: { value: 'secret' } });
      namespaces.push(next);
      if (at === 0) continue;
      await send(passwordIn(last), { method: 'DELETE' });
      await send(policyOf(last), { method: 'PUT', body: {} });
    }
  });
  const lifted = until('each group has lifted a restriction', () => GROUPS.every((group) => namespaces.includes(`${group}/n2`)));
  await Promise.race([lifted, ...changing]);
  const file = join(folder, 'backup');
  const saved = await confman(['backup', file, '--endpoint', source.node('n2').url], { CONFMAN_KEY: source.adminKey, HOME: folder });
  backupEnded.abort();
  await Promise.all(changing);
  expect([saved.code, saved.err]).toEqual([0, '']);

  const restored = await RealCluster.prepare({ nodes: 1, adminKey: source.adminKey });
  onTestFinished(async () => restored.stop());
  const node = restored.node('n1');
  const made = await confman(['restore-backup', file, ...node.spec.flags]);
  expect(made.code, made.err).toBe(0);
  node.start();
  await restored.ready();
  await until('every group has a leader', async () => (await restored.status(node)).groups.every(({ leader }) => leader !== null));
  const statuses = new Map<string, number>();
  for (const namespace of namespaces) statuses.set(namespace, (await restored.api(node, passwordIn(namespace), { key: viewer })).status);
  const withStatus = (expected: number): readonly string[] => namespaces.filter((namespace) => statuses.get(namespace) === expected);
  expect(withStatus(200)).toEqual([]);
  expect(new Set(withStatus(403).map((namespace) => namespace.split('/')[0]))).toEqual(new Set(GROUPS));
  // What was lifted before the backup stays lifted.
  expect((await restored.api(node, `${passwordIn('pay/n0')}/history`, { key: viewer })).status).toBe(200);
});
