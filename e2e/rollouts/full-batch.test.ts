/** Changes of as many keys as a batch can have, on real nodes and subscribers. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { BATCH_BYTES_MAX, BATCH_OPERATIONS_MAX as FULL } from '../../lib/contract/batch-limits.ts';
import { KEY_CHARS_MAX } from '../../lib/contract/names.ts';
import { MESSAGE_CHARS_MAX } from '../../lib/contract/schemas/common.ts';
import { groupBy } from '../../lib/kernel/group-by.ts';
import { until } from '../../testing/harness/until.ts';
import type { RawResponse } from '../cluster/http.ts';
import { EncryptionFixture, OLD_KEY } from '../encryption/fixture.ts';
import { ETCD, LOGS, RAFT } from '../encryption/logs.ts';
import { Fleet } from './fleet.ts';
import { KEYS, RUN, puts } from './full-batch.ts';

const ROLLOUT = ['--rollout', '--stages', '100', '--bake', '1s', '--max-unavailable', '100%'];

/** How often each value occurs. A mixture reads like `128 new 872 old`. */
const tally = (values: readonly string[]): string =>
  [...groupBy(values, String)].map(([value, { length }]) => `${length} ${value}`).join(' ');

async function succeed(fleet: Fleet, ...args: readonly string[]): Promise<void> {
  // On a busy machine, a full batch takes longer than the default time limits.
  const { code, err } = await fleet.cli(...args, '--timeout', '5m', '--max-wait', '30s');
  expect(code, err).toBe(0);
}

async function importAll(fleet: Fleet, value: string, ...flags: readonly string[]): Promise<void> {
  const file = join(fleet.folder, 'all.env');
  writeFileSync(file, KEYS.map((key) => `${key}=${value}\n`).join(''));
  await succeed(fleet, 'import', '--from', 'env', file, '-n', fleet.namespace, '--yes', ...flags);
}

async function revertLatest(fleet: Fleet, ...flags: readonly string[]): Promise<void> {
  const { data } = await fleet.client.config.get(fleet.namespace, 'K0', { consistency: 'linearizable' });
  await succeed(fleet, 'revert', fleet.namespace, data.version, '--yes', ...flags);
}

/** Starts an agent, and records every state that its blocking queries return. */
async function followAgent(fleet: Fleet): Promise<readonly string[]> {
  const url = await fleet.agent(['--min-uptime', '0s']);
  const states: string[] = [];
  const ended = new AbortController();
  onTestFinished(() => ended.abort());
  const next = async (index: string | null): Promise<string | null> => {
    const response = await fetch(`${url}/v1/kv/${fleet.namespace}/?recurse&index=${index}`, { signal: ended.signal });
    states.push(tally(((await response.json()) as readonly { readonly Value: string }[]).map(({ Value }) => atob(Value))));
    return response.headers.get('x-consul-index');
  };
  const first = await until('the agent has the values', async () => next('0'));
  const follow = async (index: string | null): Promise<never> => follow(await next(index));
  follow(first).catch((error: unknown) => states.push(String(error)));
  return states;
}

/** Starts a view, `run` and the agent. @returns a function that waits until all have had exactly one more state */
async function subscribeAll(fleet: Fleet): Promise<(value: string) => Promise<void>> {
  const view: string[] = [];
  fleet.spawn('run', RUN);
  const agent = await followAgent(fleet);
  await fleet.client.subscribe(fleet.namespace, {
    apply: ({ entries }) => void view.push(tally([...entries.values()].map(({ value }) => value))),
  });
  await fleet.connected(3);
  const seen = (): readonly (readonly string[])[] =>
    [view, fleet.members[0]!.output.trim().split('\n'), agent].map((states) => states.filter((state, at) => state !== states[at - 1]));
  const expected: string[] = [];
  return async (value) => {
    expected.push(`${FULL} ${value}`);
    await until(`all have ${value}`, () => {
      if (seen().some((states) => states.at(-1) !== expected.at(-1))) throw new Error(JSON.stringify(seen()));
      return true;
    });
    for (const states of seen()) expect(states).toEqual(expected);
  };
}

/** Requires review. @returns a function with which a user approves the newest request */
async function requireReview({ cluster }: EncryptionFixture, { client, namespace }: Fleet): Promise<() => Promise<void>> {
  const node = await cluster.leader();
  const invited = await cluster.api(node, '/users', { method: 'POST', body: { username: 'reviewer', role: 'editor' } });
  const body = { username: 'reviewer', password: 'a long test passphrase', invitation: /token=([\w.-]+)/.exec(invited.text)?.[1] };
  const session = await cluster.api(node, '/session/password', { method: 'POST', key: null, body, headers: { origin: node.url } });
  const headers = { origin: node.url, cookie: String(session.headers['set-cookie']).split(';')[0] ?? '' };
  const policy = { review: { approvals: 1, trustedProposers: [(await client.signIn.whoAmI()).data.actor.id] } };
  const saved = await cluster.api(node, `/namespaces/${namespace}/policy?confirm=true`, { method: 'PUT', body: policy });
  expect(saved.status, saved.text).toBeLessThan(300);
  return async () => {
    const { items } = (await client.changeRequests.list({ namespace, state: 'open', consistency: 'linearizable' }).page()).data;
    const path = `/namespaces/${namespace}/change-requests/${items[0]?.number}/reviews`;
    const review = await cluster.api(node, path, { method: 'POST', key: null, headers, body: { iteration: 1, verdict: 'approve' } });
    expect(review.status, review.text).toBe(200);
  };
}

/** Writes the largest batch and result through a follower: the longest keys and message, and as many bytes as the log takes. */
async function writeLargest(fixture: EncryptionFixture, { client, namespace }: Fleet): Promise<RawResponse> {
  const [{ cluster }, follower] = [fixture, await fixture.follower()];
  const { logBytesMax = BATCH_BYTES_MAX } = (await client.signIn.whoAmI()).data.capabilities!;
  const longKeys = KEYS.map((key) => key + '😀'.repeat(KEY_CHARS_MAX - key.length));
  const largest = { ...puts('v'.repeat(logBytesMax / FULL - 4 * KEY_CHARS_MAX), longKeys), message: '😀'.repeat(MESSAGE_CHARS_MAX / 2) };
  const headers = { 'x-confman-max-wait': '30s' };
  const post = async (body: object) => cluster.api(follower, `/namespaces/${namespace}%2Flarge/batch`, { method: 'POST', headers, body });
  expect((await post(puts('v', [...KEYS, 'one-more']))).text).toContain(`a batch has at most ${FULL} operations`);
  return post(largest);
}

for (const log of LOGS)
  test.runIf(log.isInstalled)(`no subscriber has a mixture of a full batch, encrypted and ${log.title}`, async () => {
    const fixture = await EncryptionFixture.start(log, { nodes: 2, keys: [OLD_KEY] });
    const { cluster } = fixture;
    const [fleet, follower] = [await Fleet.open(cluster, onTestFinished, 'K0'), await fixture.follower()];
    const { client, namespace } = fleet;
    fleet.env['CONFMAN_ENDPOINT'] = follower.url;
    await client.config.batch(namespace, puts('first'));
    const allGet = await subscribeAll(fleet);
    await allGet('first');

    await importAll(fleet, 'direct');
    await allGet('direct');
    await importAll(fleet, 'gradual', ...ROLLOUT);
    await allGet('gradual');
    await revertLatest(fleet);
    await allGet('direct');
    await fleet.start('candidate', { stages: [100], bake: 'manual', maxUnavailable: 4 }, puts('candidate', KEYS.slice(1)).operations);
    await allGet('candidate');
    await fleet.control('rollback');
    await allGet('direct');
    // The file agrees with the undo and the rollback, which ends their stops.
    await importAll(fleet, 'direct');

    const written = await writeLargest(fixture, fleet);
    expect(written.status, written.text.slice(0, 500)).toBe(200);

    const approve = await requireReview(fixture, fleet);
    await importAll(fleet, 'reviewed', '--when-approved');
    await Promise.all([log === RAFT && fixture.move(namespace, 'other'), approve()]);
    await allGet('reviewed');
    await revertLatest(fleet, '--when-approved');
    await approve();
    await allGet('direct');
  });

test.runIf(ETCD.isInstalled)(`the largest batch fits a record, encrypted and ${ETCD.title}`, async () => {
  const fixture = await EncryptionFixture.start(ETCD, { nodes: 2, keys: [OLD_KEY] });
  const written = await writeLargest(fixture, await Fleet.open(fixture.cluster, onTestFinished));
  expect(written.status, written.text.slice(0, 500)).toBe(200);
});
