/** Publishing while calls fail, or race with the cluster. */
import { expect, onTestFinished, test } from 'vitest';
import { problem } from '../../../../lib/client/testing/scripted-server.ts';
import { EventReader } from '../../../http/testing/sse.ts';
import { apiKey } from '../../testing/test-node.ts';
import { pipelineFixture } from './testing/pipeline-fixture.ts';

const pipeline = pipelineFixture();
const FIRST = { 'prod.yaml': 'a: 0\n' };

async function connectInstance(id = 'instance-0123456789'): Promise<EventReader> {
  const headers = { authorization: `Bearer ${apiKey}`, 'x-confman-instance': id, 'x-confman-client': 'web' };
  const stream = await EventReader.open(`${pipeline.cli.api.url}/api/v1/watch?namespace=shop/prod&subtree=false&values=true`, headers);
  onTestFinished(() => stream.close());
  await stream.next(({ event }) => event === 'rollout');
  return stream;
}

const rollouts = async (): Promise<readonly unknown[]> => (await pipeline.open()).map(({ rollout }) => rollout?.state).toReversed();

test('--wait continues through an outage', async () => {
  await pipeline.start(FIRST);
  let output = '';
  const ended = pipeline.run('ci', 'put shop/prod a 1 --wait 1h --timeout 2s', { onOutput: (text) => void (output = text) });
  await expect.poll(() => output).toContain('waits for 1 approval');
  pipeline.cli.api.intercept = () => ({ handle: (response) => void response.destroy() });
  await expect.poll(() => output).toContain('waiting for the cluster');
  pipeline.cli.api.intercept = () => null;
  await pipeline.approveAll();
  expect(await ended).toMatchObject({ code: 0 });
});

test('--wait reads the token file again', async () => {
  await pipeline.start(FIRST);
  const { api } = pipeline.cli;
  let output = '';
  let lastToken: unknown;
  pipeline.cli.write({ token: 'first' });
  api.intercept = (request) => {
    const { authorization } = request.headers;
    if (authorization !== 'Bearer first' && authorization !== 'Bearer renewed') return null;
    lastToken = authorization;
    return api.pass({ ...request, headers: { ...request.headers, authorization: `Bearer ${apiKey}` } });
  };
  const line = `put shop/prod a 1 --wait 1h --token-file ${pipeline.cli.path('token')}`;
  const ended = pipeline.run('nobody', line, { onOutput: (text) => void (output = text) });
  await expect.poll(() => output).toContain('waits for 2 approvals');
  pipeline.cli.write({ token: 'renewed' });
  await expect.poll(() => lastToken).toBe('Bearer renewed');
  await pipeline.ok('root', 'requests close shop/prod 1');
  expect(await ended).toMatchObject({ code: 4, stderr: expect.stringContaining('closed by') as unknown });
});

test('a rollout that starts while it is being cancelled is rolled back', async () => {
  await pipeline.start(FIRST);
  await pipeline.ok('root', 'policy set shop review.except=shop/prod rollout.required=true --yes');
  const canary = await connectInstance();
  for (const key of ['a', 'b']) await pipeline.ok('ci', `put shop/prod ${key} 1 --when-approved`);
  // With the canary gone, no instance has to return before the next rollout.
  await canary.next(({ event }) => event === 'rollout');
  await connectInstance('instance-9876543210');
  canary.close();
  pipeline.before(
    ({ method }) => method !== 'GET',
    async () => {
      await pipeline.ok('root', 'rollout rollback shop/prod 1');
      await expect.poll(rollouts).toEqual(['rolled-back', 'running']);
    },
  );
  expect(await pipeline.ok('ci', 'rollout rollback shop/prod 2')).toContain('#2: rolled back');
  expect(await rollouts()).toEqual(['rolled-back', 'rolled-back']);
});

test('a request that cannot be opened stops no other namespace', async () => {
  await pipeline.start(FIRST);
  const refusal = problem('request-limit', { detail: 'too many requests are open' });
  pipeline.cli.api.intercept = ({ method, path }) =>
    method === 'POST' && path.endsWith('/change-requests?namespace=shop/dev') ? refusal : null;
  pipeline.commit({ 'dev.yaml': 'a: 1\n', 'prod.yaml': 'a: 1\n' });
  const { code, stderr } = await pipeline.run('ci', `apply ${pipeline.SOURCE} --when-approved --yes`);
  expect([code, stderr]).toEqual([4, expect.stringContaining('shop/dev: too many requests are open')]);
  expect(await pipeline.open()).toMatchObject([{ namespace: 'shop/prod' }]);
});

test.each([
  ['apply', `apply ${pipeline.SOURCE} --yes`],
  ['apply through a request', `apply ${pipeline.SOURCE} --yes --when-approved`],
])('the server refuses %s if a key is stopped after the plan', async (_, line) => {
  await pipeline.start({ 'dev.yaml': 'a: 0\nb: 1\n', ...FIRST }, 'review.approvals=1 review.except=shop/prod');
  await pipeline.ok('root', 'put shop/dev a 1 --emergency Setup');
  await pipeline.ok('root', 'rollout lift shop/dev a');
  pipeline.commit({ 'dev.yaml': 'a: 1\nb: 1\n', 'prod.yaml': 'a: 1\nb: 1\n' });
  pipeline.before(
    ({ method, path }) => method === 'POST' && !path.includes('dryRun'),
    // This stop changes no entry, so no precondition protects the key.
    async () => {
      await pipeline.post('bob', 'shop/prod', '', { title: 'Idle', operations: [{ op: 'put', key: 'a', value: '9' }] });
      await pipeline.send('bob', 'POST', '/namespaces/shop%2Fprod/stops', { values: [{ key: 'a', request: 1 }] });
    },
  );
  const { code, stdout, stderr } = await pipeline.run('ci', line);
  expect([code, stdout + stderr]).toEqual([7, expect.stringContaining('a is stopped, because bob has undone #1')]);
  expect([await pipeline.ok('ci', 'get shop/prod a'), (await pipeline.run('ci', 'get shop/prod b')).code]).toEqual(['0', 3]);
});
