/** The content of frozen data. A feature that stores something new adds it here. */
import { encodeName } from '../../lib/contract/api-paths.ts';
import type { Half } from './archive.ts';
import type { Author } from './author.ts';
import { startReceiver } from './receiver.ts';

export type Step = (author: Author, half: Half) => Promise<void>;

const pathOf = (namespace: string): string => `/namespaces/${encodeName(namespace)}`;
const put = (key: string, value: string): object => ({ op: 'put', key, value });

const entries: Step = async (author, half) => {
  const app = pathOf(`${half}/app`);
  await author.send('PUT', app, { description: 'The shop’s settings', owner: 'team-shop' });
  const typed = { text: 'größe 𝄞\r\nline 2', number: '1.50', boolean: 'true', json: '{"big": 12345678901234567890}' };
  for (const [type, value] of Object.entries(typed))
    await author.send('PUT', `${app}/config/${type}`, { type, value, description: `A ${type}`, message: `Add a ${type}` });
  await author.send('PUT', `${app}/config/number`, { value: '2', description: 'Size of the pool' });
  await author.send('POST', `${app}/config/number/restore`, { revision: 1, message: 'Too many' });
  await author.send('POST', `${app}/batch`, { operations: [put('db/url', 'db1'), put('empty', ''), put('gone', '1')], message: 'Import' });
  await author.send('DELETE', `${app}/config/gone`);
  const removed = pathOf(`${half}/removed`);
  await author.send('PUT', `${removed}/config/k`, { value: '1' });
  await author.send('DELETE', removed);
  author.show('/namespaces', '/audit?limit=1000', app, `${app}/config`, `${app}/deleted`, `${removed}/deleted`);
  author.show(`${app}/config/number/history`, `${app}/config/gone/history`, `${app}/config/number?revision=2`, '/configs?search=db1');
};

/** A purge cuts the log, so the tail has none. */
const purge: Step = async (author, half) => {
  if (half === 'tail') return;
  const entry = `${pathOf('state/app')}/config/leaked`;
  for (const value of ['first', 'second']) await author.send('PUT', entry, { value });
  await author.send('POST', `${entry}/purge?confirm=state/app`, { revisions: [1] });
  await author.until<{ phase: string }>('/cluster/encryption', ({ phase }) => phase === 'idle');
  author.show(`${entry}/history`);
};

const policies: Step = async (author, half) => {
  const guarded = pathOf(`${half}/guarded`);
  await author.send('POST', `${guarded}/batch`, { operations: [put('password', 'hunter2'), put('region', 'eu')] });
  await author.send('PUT', `${guarded}/policy`, { label: 'staging' });
  const schemas = [{ keys: 'region', schema: { enum: ['eu', 'us'] } }];
  await author.send('PUT', `${guarded}/policy`, {
    label: 'production',
    protected: true,
    restricted: ['password'],
    schemas,
    message: 'Live',
  });
  author.show('/policies', `${guarded}/policy`, `${guarded}/policy/history`, `${guarded}/config`);
};

const access: Step = async (author, half) => {
  const create = async (name: string, fields: object): Promise<string> => {
    const { id, secret } = await author.send<{ id: string; secret: string }>('POST', '/keys', { name, ...fields });
    author.secrets[name] = secret;
    return id;
  };
  await create(`${half}-reader`, { role: 'viewer', scope: [half], expiresAt: new Date(Date.now() + 365 * 86_400_000).toISOString() });
  await author.send('DELETE', `/keys/${await create(`${half}-revoked`, { role: 'editor' })}`);
  await author.addUser(`${half}-former`);
  await author.send('DELETE', `/users/${half}-former`);
  author.show('/keys', '/users', '/people', '/access-rules');
};

/** Request 1 is published, 2 is closed, and 3 is open and approved. */
const requests: Step = async (author, half) => {
  const [ann, bob] = [await author.addUser(`${half}-ann`), await author.addUser(`${half}-bob`)];
  const token = await author.send<{ secret: string }>('POST', '/session/keys', { name: `${half}-token` }, ann);
  author.secrets[`${half}-token`] = token.secret;
  const reviewed = pathOf(`${half}/reviewed`);
  const list = `${reviewed}/change-requests`;
  await author.send('POST', `${reviewed}/batch`, { operations: [put('pool', '10'), put('old', '1')] });
  await author.send('PUT', `${reviewed}/policy`, { review: { approvals: 1 } });
  await author.send('POST', list, { title: 'More load', operations: [put('pool', '20')] }, bob);
  await author.send('POST', `${list}/1/reviews`, { iteration: 1, verdict: 'approve' }, ann);
  await author.send('POST', `${list}/1/publish`, { iteration: 1 }, bob);
  await author.send('POST', list, { title: 'Too much', operations: [put('pool', '999')] }, bob);
  await author.send('POST', `${list}/2/close`, {}, bob);
  await author.send('POST', list, { title: 'Sale', description: 'See the ticket', operations: [put('pool', '25')] }, bob);
  await author.send('POST', `${list}/3/comments`, { iteration: 1, key: 'pool', text: 'Not enough' }, ann);
  await author.send('POST', `${list}/3/edits`, { iteration: 1, operations: [put('pool', '30'), { op: 'delete', key: 'old' }] }, bob);
  await author.send('POST', `${list}/3/reviews`, { iteration: 2, verdict: 'approve', text: 'Fine' }, ann);
  author.show(list, `${list}/1`, `${list}/2`, `${list}/3`, `${reviewed}/config/pool/history`);
};

/** It is paused after a delivery, so that nothing is sent to the recorded address. */
const webhook: Step = async (author, half) => {
  const receiver = await startReceiver();
  try {
    const hook = `/webhooks/${half}-hook`;
    const { secret } = await author.send<{ secret: string }>('PUT', hook, { url: receiver.url, namespaces: [`${half}/app`] });
    author.secrets[`${half}-hook`] = secret;
    await author.send('PUT', `${pathOf(`${half}/app`)}/config/announced`, { value: '1' });
    await author.until<{ deliveries: unknown[] }>(hook, ({ deliveries }) => deliveries.length > 0);
    await author.send('PUT', hook, { paused: true });
    author.show(hook);
  } finally {
    receiver.close();
  }
};

/** Its only instance has left, so it waits for another. */
const rollout: Step = async (author, half) => {
  const rolled = pathOf(`${half}/rolled`);
  const request = `${rolled}/change-requests/1`;
  await author.send('PUT', `${rolled}/config/v`, { value: 'good' });
  await author.startInstances(`${half}/rolled`, 1);
  await author.send('POST', `${rolled}/change-requests`, { title: 'Try it', operations: [put('v', 'better')] });
  await author.send('POST', `${request}/publish`, { iteration: 1, rollout: { stages: [50, 100], bake: 'manual', timeout: '1h' } });
  await author.until<{ counts: { accepted: number } }>(`${request}/rollout`, ({ counts }) => counts.accepted === 1);
  await author.stopInstances();
  await author.until<{ counts: { left: number } }>(`${request}/rollout`, ({ counts }) => counts.left === 1);
  author.show(request, `${request}/rollout`, `${rolled}/config`);
};

const inheritance: Step = async (author, half) => {
  const [base, heir] = [pathOf(`${half}/base`), pathOf(`${half}/heir`)];
  await author.send('POST', `${base}/batch`, { operations: [put('region', 'eu'), put('host', 'db1')] });
  await author.send('PUT', `${heir}/config/host`, { value: 'db2' });
  await author.send('PUT', `${base}/policy`, { sharedWith: [`${half}/heir`] });
  await author.send('PUT', `${heir}/policy`, { inherits: [`${half}/base`], required: ['host'] });
  const sources = { scope: [`${half}/heir`], reveal: true, revealSources: [`${half}/base`] };
  await author.send('POST', '/keys', { name: `${half}-heir`, role: 'viewer', ...sources });
  author.show(`${heir}/resolved`, `${heir}/inherited`);
};

const stops: Step = async (author, half) => {
  const undone = pathOf(`${half}/undone`);
  for (const value of ['good', 'bad', 'good']) await author.send('PUT', `${undone}/config/v`, { value });
  await author.send('POST', `${undone}/stops`, { values: [{ key: 'v', revision: 2 }] });
  author.show('/stops');
};

/** Request 1 is blocked and superseded, 2 has taken the block over, and 3 is an emergency. */
const pipeline: Step = async (author, half) => {
  const reviewer = await author.addUser(`${half}-cy`);
  const applied = pathOf(`${half}/applied`);
  const list = `${applied}/change-requests`;
  await author.send('PUT', `${applied}/config/pool`, { value: '10', description: 'Connections' });
  await author.send('PUT', `${applied}/policy`, { review: { approvals: 1 } });
  await author.send('POST', list, { title: 'Commit 1', origin: 'apply', operations: [put('pool', '999')] });
  await author.send('POST', `${list}/1/reviews`, { iteration: 1, verdict: 'request-changes', text: 'Too many' }, reviewer);
  await author.send('POST', `${list}/1/supersede`, { iteration: 1, reason: 'A later commit' });
  const described = { ...put('pool', '998'), description: 'Connections per instance' };
  await author.send('POST', list, { title: 'Commit 2', origin: 'apply', operations: [described] });
  await author.send('POST', list, { title: 'Outage', operations: [put('checkout', 'off')] });
  await author.send('POST', `${list}/3/publish`, { iteration: 1, emergency: 'Payments fail' });
  author.show(list, `${list}/1`, `${list}/2`, `${list}/3`, '/stops');
};

const timeline: Step = async (author, half) => author.show(`${pathOf(half)}/timeline`);

export const STEPS: Readonly<Record<string, Step>> = {
  entries,
  purge,
  policies,
  access,
  requests,
  webhook,
  rollout,
  inheritance,
  stops,
  pipeline,
  timeline,
};

/** Moves a namespace into a second group. An external log has only one. */
export const move: Step = async (author, half) => {
  const entry = `${pathOf(`${half}/moved`)}/config/k`;
  await author.send('PUT', entry, { value: 'before', description: 'It moves' });
  if (half === 'state') await author.send('POST', '/cluster/groups', { id: 'second' });
  await author.until<{ groups: { leader: string | null }[] }>('/cluster', ({ groups }) => typeof groups[1]?.leader === 'string');
  await author.send('PUT', '/cluster/routes', { prefix: `${half}/moved`, group: 'second' });
  await author.until<{ moves: unknown[] }>('/cluster/registry', ({ moves }) => moves.length === 0);
  await author.send('PUT', entry, { value: 'after' });
  author.show(entry, `${entry}/history`, '/cluster/registry', `/cluster/placement?namespace=${half}/moved`);
};
