/** Open pages after an administrator has changed roles, rules or groups. */
import { expect } from 'vitest';
import type { Role } from '../../lib/contract/model.ts';
import { LOCAL_ISSUER } from '../../lib/contract/users.ts';
import { clientAs } from '../testing/actors.ts';
import type { Backend } from '../testing/backend.ts';
import { consoleTest } from '../testing/console-test.ts';
import { respond } from '../testing/faults.ts';
import { currentRouter } from '../testing/next/router.tsx';
import { body, editCell, eventually, expectNo, expectText, find, main, the } from '../testing/page.ts';
import { paths } from './paths.ts';

const test = consoleTest();

async function setRole({ client }: Backend, username: string, role: Role, namespaces?: string[]): Promise<void> {
  await client.accessRules.put(`user-${username}`, { issuer: LOCAL_ISSUER, when: [{ claim: 'sub', is: username }], role, namespaces });
}

async function expectLive(): Promise<void> {
  await expectText(the('region', 'Cluster status'), /live$/);
}

/** Opens a request of `author` that a member of the group needs to approve. */
async function propose(api: Backend, namespace: string, group: string) {
  await api.fill(namespace, { pool: 5 });
  await api.client.accessRules.put(group, { issuer: LOCAL_ISSUER, when: [{ claim: 'groups', is: group }], role: 'viewer' });
  await api.client.policies.put(namespace, { review: { approvals: 1, approvers: [group] } }, { confirm: true });
  const author = await clientAs(api, { username: 'author', role: 'editor' });
  const operations = [{ op: 'put', key: 'pool', value: '6' } as const];
  return (await author.changeRequests.create(namespace, { title: 'Raise the pool', operations })).data;
}

test('columns follow a promotion and a demotion, and the draft survives', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}/prod`, { pool: 5 });
  await as({ username: 'vic', role: 'viewer' }, paths.service(namespace));
  await find(the('button', /^Read-only/));
  await setRole(api, 'vic', 'editor');
  await editCell('pool in prod', '77');
  await expectText(the('table'), '77');
  await setRole(api, 'vic', 'viewer');
  await find(the('button', /^Read-only/));
  await setRole(api, 'vic', 'editor');
  await expectNo('button', /^Read-only/);
  await expectText(the('table'), '77');
});

test('a demotion arrives also from a node that sends no sessions', async ({ as, api, namespace }) => {
  await api.fill(`${namespace}/prod`, { pool: 5 });
  const tab = await as({ username: 'old', role: 'editor' });
  respond(/^GET .*\/events/, async (send) => {
    const response = await send();
    const rename = new TransformStream<string, string>({
      transform: (text, next) => next.enqueue(text.replaceAll('event: access', 'event: other')),
    });
    const events = response.body?.pipeThrough(new TextDecoderStream()).pipeThrough(rename).pipeThrough(new TextEncoderStream());
    return new Response(events, response);
  });
  await tab.visit(paths.service(namespace));
  await find(the('button', /^Change pool in prod/));
  await expectLive();
  await setRole(api, 'old', 'viewer');
  await find(the('button', /^Read-only/));
});

test('a page for administrators appears with the role, and goes with it', async ({ as, api }) => {
  await as({ username: 'eve', role: 'editor' }, paths.webhooks);
  await expectText(main, 'Only cluster administrators');
  await setRole(api, 'eve', 'admin');
  await eventually(() => expect(main().textContent).not.toContain('Only cluster administrators'));
  await setRole(api, 'eve', 'editor');
  await expectText(main, 'Only cluster administrators');
});

test('neither the open page nor one that was visited keeps values that the user may no longer read', async ({ as, api, namespace }) => {
  const [visited, open] = [`${namespace}-visited`, `${namespace}-open`];
  await api.fill(visited, { broker: 'amqp' });
  await api.fill(open, { broker: 'kafka' });
  const tab = await as({ username: 'max', role: 'viewer' }, paths.namespace(visited));
  await expectText(the('table'), 'amqp');
  currentRouter().push(paths.namespace(open));
  await expectText(the('table'), 'kafka');
  await expectLive();
  await setRole(api, 'max', 'viewer', [namespace]);
  await expectText(main, 'You do not have access to this');
  expect(main()).not.toHaveTextContent('kafka');
  // The router shows this again when the user goes back.
  await eventually(() => expect(tab.serverData).not.toContain('kafka'));
  const release = tab.hold(/-visited/);
  currentRouter().push(paths.namespace(visited));
  await expectText(the('heading', /-visited$/), 'visited');
  expect(main()).not.toHaveTextContent('amqp');
  release();
});

test('an inherited value is polled once its source is unreadable', async ({ as, api, namespace }) => {
  const [source, prod] = [`${namespace}-shared`, `${namespace}/prod`];
  await api.fill(source, { broker: 'amqp' });
  await api.fill(prod, { pool: 5 });
  await api.client.policies.put(source, { sharedWith: [namespace] });
  await api.client.policies.put(prod, { inherits: [source] });
  await as({ username: 'ivy', role: 'viewer', namespaces: [namespace, source] }, paths.namespace(prod));
  await expectText(the('table'), 'amqp');
  await setRole(api, 'ivy', 'viewer', [namespace]);
  // The reads after the change of access may still find the first value.
  for (const value of ['kafka', 'nats']) {
    await api.client.config.put(source, 'broker', { value });
    await expectText(the('table'), value);
  }
});

test('the home page shows a waiting review while the user is in the group of approvers', async ({ as, api, namespace }) => {
  await propose(api, namespace, 'leads');
  await as({ username: 'joe', role: 'viewer' }, paths.home);
  await expectLive();
  await api.client.users.update('joe', { groups: ['leads'] });
  await expectText(main, 'Waits for your review');
  await api.client.users.update('joe', { groups: [] });
  await eventually(() => expect(main().textContent).not.toContain('Waits for your review'));
});

test('a request loses the approval of a user who leaves the group', async ({ as, api, namespace }) => {
  const request = await propose(api, namespace, 'owners');
  const lea = await clientAs(api, { username: 'lea', role: 'viewer', groups: ['owners'] });
  await lea.changeRequests.review(request, { verdict: 'approve', iteration: 1 });
  await as({ username: 'ed', role: 'editor', namespaces: [namespace] }, paths.request(request));
  await expectText(body, 'Ready to publish');
  await expectLive();
  await api.client.users.update('lea', { groups: [] });
  await expectText(main, 'Needs 1 approval from owners');
});
