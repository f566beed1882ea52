/** The GitHub Actions recipe of the manual, through a week of commits. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { RequestSummary } from '../../lib/contract/schemas/change-requests.ts';
import { TestIssuer } from '../../server/auth/testing/test-issuer.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { until } from '../../testing/harness/until.ts';
import { type Event, Workflow, recipeBlocks, shell } from '../cluster/workflow.ts';
import { signIn } from '../cluster/sign-in.ts';

const GITHUB = 'https://token.actions.githubusercontent.com';
const LATEST = { 'x-confman-consistency': 'linearizable' };

test('the cluster ends up with the last commit, directly and under review', async () => {
  const [issuer, folder] = [await TestIssuer.start('ES256'), mkdtempSync(join(tmpdir(), 'confman-recipe-'))];
  const issuers = join(folder, 'issuers.json');
  const cluster = await RealCluster.prepare({ nodes: 1, flags: ['--trusted-issuers', issuers] });
  onTestFinished(async () => {
    await Promise.all([cluster.stop(), issuer.stop()]);
    rmSync(folder, { recursive: true, force: true });
  });
  const node = cluster.node('n1');
  const endpoint = node.url;
  const local = (text = ''): string => text.replaceAll(GITHUB, issuer.url).replace('https://config.example.com', endpoint);
  writeFileSync(issuers, local(recipeBlocks('json')[0]));
  node.start();
  await cluster.ready();
  const admin = async (script: string): Promise<string> =>
    shell(script, folder, { CONFMAN_ENDPOINT: endpoint, CONFMAN_KEY: cluster.adminKey });
  const items = async <T>(path: string): Promise<readonly T[]> => (await cluster.api(node, path, { headers: LATEST })).json['items'] as T[];
  const open = async (): Promise<readonly RequestSummary[]> => items('/change-requests?state=open');
  const stored = async (name = 'prod'): Promise<readonly string[]> =>
    (await items<{ key: string; value: string }>(`/namespaces/shop%2F${name}/config`)).map(({ key, value }) => `${key}=${value}`);
  const [rules, policy] = recipeBlocks('sh');
  await admin(local(rules));
  const addUser = async (name: string) => signIn(cluster, node, name, await admin(`confman users add ${name} --role editor --scope shop`));
  const [session] = [await addUser('reviewer'), await addUser('deputy')];
  const approve = async (namespace: string, number: number): Promise<number> => {
    const path = `/namespaces/${encodeURIComponent(namespace)}/change-requests/${number}/reviews`;
    return (await cluster.api(node, path, { method: 'POST', key: null, headers: session, body: { iteration: 1, verdict: 'approve' } }))
      .status;
  };
  const approveAll = async (): Promise<void> => {
    for (const { namespace, number } of await open()) expect(await approve(namespace, number)).toBe(200);
    await until('all requests are published', async () => (await open()).length === 0);
  };
  const workflow = new Workflow(folder, issuer, endpoint);
  /** Runs a job whose time ends before the approval, and returns its output. */
  const runUnapproved = async (event: Event): Promise<unknown> => {
    const failure = (await workflow.run(event).catch((error: unknown) => error)) as { code: number; stdout: string };
    expect(failure).toMatchObject({ code: 9 });
    return failure.stdout;
  };
  const merge = async (files: Readonly<Record<string, string>>): Promise<unknown> => runUnapproved(await workflow.push(files));

  // Monday: a pull request can plan but not apply, one from a fork is skipped, and a merge applies.
  const first = await workflow.push({ 'prod.yaml': 'pool: 10\n' });
  const pull = { ...first, name: 'pull_request', ref: 'refs/pull/1/merge' } as const;
  expect(await workflow.run(pull)).toContain('1 to add');
  expect(await workflow.run({ ...pull, isFork: true })).toBeNull();
  await expect(workflow.run(pull, 'push')).rejects.toMatchObject({ code: 6 });
  await workflow.run(first);
  expect(await items('/namespaces/shop%2Fprod/config')).toMatchObject([{ key: 'pool', value: '10', message: `Commit ${first.sha} (#1)` }]);

  // Tuesday: review begins, and a commit is reverted before its approval.
  await admin(policy ?? '');
  workflow.wait = '0';
  await merge({ 'prod.yaml': 'pool: 99\n', 'dev.yaml': 'pool: 99\n' });
  expect([await stored(), await stored('dev')]).toEqual([['pool=10'], ['pool=99']]);
  await workflow.run(await workflow.push({ 'prod.yaml': 'pool: 10\n' }));
  expect([await approve('shop/prod', 2), await stored(), await stored('dev')]).toEqual([409, ['pool=10'], []]);

  // Wednesday: the node crashes before a commit replaces another, whose job is then rerun.
  const older = await workflow.push({ 'prod.yaml': 'pool: 20\n' });
  await runUnapproved(older);
  await node.kill();
  node.start();
  await cluster.ready();
  await merge({ 'prod.yaml': 'pool: 30\n' });
  expect(await runUnapproved(older)).toContain('#4: change request is still open');
  expect(await approve('shop/prod', 3)).toBe(409);
  await approveAll();
  expect(await stored()).toEqual(['pool=30']);

  // Thursday: the repository is renamed, which changes the subject of its tokens.
  await merge({ 'prod.yaml': 'pool: 40\n' });
  workflow.repository = 'acme/store';
  const last = await workflow.push({ 'prod.yaml': 'size: 40\n' });
  await runUnapproved(last);
  expect(await open()).toMatchObject([{ number: 6 }]);

  // Friday: an emergency change stops a key of the request. After a lift, a rerun replaces it, and renews its token while it waits.
  await admin('confman put shop/prod pool 1 --emergency outage');
  await expect(workflow.run(last)).rejects.toMatchObject({ code: 7 });
  await admin('confman rollout lift shop/prod pool');
  workflow.wait = '30m';
  const waiting = workflow.run(last);
  await until('the request is replaced', async () => (await open()).some(({ number }) => number === 8));
  await until('the token is renewed, after one failure', () => workflow.tokenCount > 2);
  await approveAll();
  expect(await waiting).toMatch(/^(?=.*::warning::No new token)(?=.*published, version)/s);
  expect(await stored()).toEqual(['size=40']);
  const history = await cluster.history(node, 'shop/prod', 'pool', LATEST);
  expect(history.items.map(({ value }) => value)).toEqual([null, '1', '30', '10']);
  expect(await workflow.run(pull)).toContain('No changes');
});
