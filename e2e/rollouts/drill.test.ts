/** An incident under required review and rollouts, without an administrator, while a pipeline keeps applying commits. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { must } from '../../lib/kernel/assert.ts';
import { until, untilSettled } from '../../testing/harness/until.ts';
import { type CliResult, confman } from '../cluster/cli.ts';
import { RealCluster } from '../cluster/cluster.ts';
import { signIn } from '../cluster/sign-in.ts';
import { Deployment, trigger } from './deployment.ts';
import { get } from './pod.ts';

type Cli = (...args: readonly string[]) => Promise<CliResult>;

function outputOf(result: CliResult): string {
  expect(result, result.err).toMatchObject({ code: 0 });
  return result.out;
}

test('an editor ends a crash loop and sets a kill switch, and later commits take back neither', async () => {
  const cluster = await RealCluster.start({ nodes: 1 });
  onTestFinished(async () => cluster.stop());
  const node = cluster.node('n1');
  const web = await Deployment.open(cluster, onTestFinished);
  const { fleet } = web;
  const { namespace } = fleet;
  const admin = async (...args: readonly string[]): Promise<string> => outputOf(await fleet.cli(...args));
  const keyOf = async (name: string): Promise<Cli> => {
    const { data } = await fleet.client.keys.create({ name, role: 'editor', scope: [namespace] });
    const env = { CONFMAN_ENDPOINT: node.url, CONFMAN_KEY: data.secret ?? '', HOME: mkdtempSync(join(fleet.folder, 'home-')) };
    return async (...args) => confman(args, env);
  };
  const [editor, pipeline] = [await keyOf('on-call'), await keyOf('pipeline')];
  const reviewer = await signIn(cluster, node, 'ben', await admin('users', 'add', 'ben', '--role', 'editor', '--scope', namespace));

  const file = join(fleet.folder, 'prod.yaml');
  const commit = async (v: string, payments: string, pool: number): Promise<CliResult> => {
    writeFileSync(file, `v: ${v}\npayments: ${payments}\npool: ${pool}\n`);
    return pipeline('apply', file, '-n', namespace, '--yes', '--when-approved');
  };
  const numberOf = (result: CliResult): number => Number(must(/#(\d+): change request is open/.exec(outputOf(result))?.[1], result.out));
  /** Approves the request that a command has opened, and waits until it is published. */
  const approve = async (result: CliResult) => {
    const number = numberOf(result);
    const review = { method: 'POST', key: null, headers: reviewer, body: { iteration: 1, verdict: 'approve' } } as const;
    expect(await cluster.api(node, `/namespaces/${namespace}/change-requests/${number}/reviews`, review)).toMatchObject({ status: 200 });
    return untilSettled(`request ${number} is published`, async () => {
      const { data } = await fleet.client.changeRequests.get({ namespace, number });
      expect(data.rollout?.state, data.status).not.toBe('rolled-back');
      expect(data.approved || data.state === 'published', data.status).toBe(true);
      if (data.state !== 'published') throw new Error(data.status);
      return data;
    });
  };
  const served = async (path: string) => Promise.all(web.pods.map(async ({ spec }) => get(`${spec.url}${path}`)));
  const leftAlone = (keys: RegExp) => ({ code: 7, err: expect.stringMatching(keys) as unknown });

  writeFileSync(file, 'v: good\npayments: enabled\npool: 1\n');
  outputOf(await pipeline('apply', file, '-n', namespace, '--yes'));
  await web.launch(2);
  await web.serve('good');
  await fleet.connected(2);
  const plan = ['rollout.required=true', 'rollout.stages=50,100', 'rollout.bake=1s'];
  await admin(
    'policy',
    'set',
    namespace,
    'review.approvals=1',
    'review.trustedProposers=pipeline,on-call',
    ...plan,
    'emergency=false',
    '--yes',
  );

  // A value passes its rollout, and later makes every instance exit at each start.
  const harmful = await approve(await commit('crash-later', 'enabled', 1));
  await web.serve('crash-later');
  for (const { spec } of web.pods) writeFileSync(join(spec.cwd, 'crashes'), '');
  await Promise.all(web.pods.map(trigger));
  await until('all are in a crash loop', () => web.pods.every(({ exits }) => exits >= 2));

  const undo = await approve(await editor('revert', namespace, '--request', String(harmful.number), '--yes', '--when-approved'));
  expect(undo.gaps?.join()).toContain('not tested');
  await web.serve('good');
  expect(await commit('crash-later', 'enabled', 2)).toMatchObject(leftAlone(/\bv is stopped/));

  await fleet.connected(2);
  await approve(await editor('put', namespace, 'payments', 'disabled', '--when-approved'));
  expect(await served('payments')).toEqual(['disabled', 'disabled']);
  expect(await commit('crash-later', 'enabled', 3)).toMatchObject(leftAlone(/was left alone/));
  expect(await commit('good', 'enabled', 3)).toMatchObject(leftAlone(/payments is stopped/));
  expect([await served(''), await served('payments')].flat()).toEqual(['good', 'good', 'disabled', 'disabled']);

  // Once the files agree, the colleague's change gets through.
  await approve(await commit('good', 'disabled', 4));
  expect(outputOf(await editor('get', namespace, 'pool')).trim()).toBe('4');
  expect([await served(''), await served('payments')].flat()).toEqual(['good', 'good', 'disabled', 'disabled']);
  expect((await cluster.api(node, `/stops?prefix=${namespace}`)).json['items']).toEqual([]);
});
