/** Every protection of a policy holds at every entry point, however the path of the entry is split into namespace and key. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { RealCluster } from '../../e2e/cluster/cluster.ts';
import { confman } from '../../e2e/cluster/cli.ts';
import { changeRegistry, movesEnd } from '../../e2e/cluster/registry.ts';
import { until } from '../../testing/harness/until.ts';
import { ShardsFixture } from '../features/shards/testing/shards-fixture.ts';
import { TestWorkspace } from './testing/test-io.ts';
import { apiKey } from './testing/test-node.ts';

/** Too large for the schema. It is the first revision of `db/pin`, and what each entry point tries to write. */
const PIN = '7654321';
/** More keys than may be deleted at once in a protected namespace. */
const OTHERS = Array.from({ length: 11 }, (_, at) => `n${at}`);

const PROTECTIONS = {
  restricted: { policy: { restricted: ['db/pin'] }, refusal: 'reveal permission' },
  review: { policy: { review: { approvals: 1 } }, refusal: 'requires review' },
  rollout: { policy: { rollout: { required: true } }, refusal: 'requires a staged rollout' },
  schema: { policy: { schemas: [{ keys: 'db/pin', schema: { maximum: 100 } }] }, refusal: 'must be at most 100' },
  protected: { policy: { protected: true }, refusal: 'is protected' },
} as const;
type Protection = keyof typeof PROTECTIONS;
const protections = Object.keys(PROTECTIONS) as Protection[];

/** The entries below `SERVICE/prod/db`, where `SERVICE/prod` has the policy. `prefix` is the start of their keys. */
interface Location {
  readonly service: string;
  readonly namespace: string;
  readonly prefix: string;
}

const workspace = new TestWorkspace();
let memory: ShardsFixture;
const clusters: RealCluster[] = [];
let url: string;
let viewerKey: string;
let services = 0;

const at = (namespace: string): string => `/api/v1/namespaces/${encodeURIComponent(namespace)}`;
const put = (key: string, value: string): object => ({ op: 'put', key, value, type: 'number' });
const deletions = (prefix: string): readonly object[] => OTHERS.map((key) => ({ op: 'delete', key: prefix + key }));

/** Returns `ok` or `refused`, and the response. */
async function send(method: string, path: string, body?: unknown, key: string = apiKey): Promise<string> {
  const headers = { authorization: `Bearer ${key}`, ...(body === undefined ? {} : { 'content-type': 'application/json' }) };
  const response = await fetch(url + path, { method, headers, body: body === undefined ? null : JSON.stringify(body) });
  return `${response.ok ? 'ok' : 'refused'} ${await response.text()}`;
}

async function run(...argv: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await workspace.run(argv, { env: { CONFMAN_ENDPOINT: url, CONFMAN_KEY: apiKey } });
  return `${code === 0 ? 'ok' : 'refused'} ${stdout}${stderr}`;
}

async function batch(namespace: string, ...operations: readonly object[]): Promise<string> {
  return send('POST', `${at(namespace)}/batch`, { operations });
}

function file(content: object): string {
  writeFileSync(join(workspace.cwd, 'values.json'), JSON.stringify(content));
  return 'values.json';
}

async function prepare(protection: Protection, parent: string = ''): Promise<readonly Location[]> {
  return Promise.all(
    (
      [
        ['/prod', 'db/'],
        ['', 'prod/db/'],
        ['/prod/db', ''],
      ] as const
    ).map(async ([below, prefix]) => {
      const service = `${parent}s${(services += 1)}`;
      const namespace = service + below;
      const responses = [
        await batch(namespace, put(`${prefix}pin`, PIN), ...OTHERS.map((key) => put(prefix + key, '1'))),
        await batch(namespace, put(`${prefix}pin`, '5')),
        await send('PUT', `${at(`${service}/prod`)}/policy?confirm=true`, PROTECTIONS[protection].policy),
      ];
      for (const response of responses) expect(response).toMatch(/^ok/);
      return { service, namespace, prefix };
    }),
  );
}

interface EntryPoint {
  /** Tries to store `PIN`. */
  write(location: Location): Promise<string>;
  /** Tries to delete the other keys. */
  remove(location: Location): Promise<string>;
}

const rest: EntryPoint = {
  write: async ({ namespace, prefix }) => send('PUT', `${at(namespace)}/config/${encodeURIComponent(`${prefix}pin`)}`, { value: PIN }),
  remove: async ({ namespace }) => send('DELETE', at(namespace)),
};

const ENTRY_POINTS: Readonly<Record<string, EntryPoint>> = {
  REST: rest,
  batch: {
    write: async ({ namespace, prefix }) => batch(namespace, put('unrelated', '1'), put(`${prefix}pin`, PIN)),
    remove: async ({ namespace, prefix }) => batch(namespace, ...deletions(prefix)),
  },
  Consul: {
    write: async ({ service }) => send('PUT', `/v1/kv/${service}/prod/db/pin`, Number(PIN)),
    remove: async ({ service }) => send('DELETE', `/v1/kv/${service}/prod/db/n?recurse`),
  },
  'a Consul transaction': {
    write: async ({ service }) => send('PUT', '/v1/txn', [{ KV: { Verb: 'set', Key: `${service}/prod/db/pin`, Value: btoa(PIN) } }]),
    remove: async ({ service }) => send('PUT', '/v1/txn', [{ KV: { Verb: 'delete-tree', Key: `${service}/prod/db/n` } }]),
  },
  'import and prune': {
    write: async ({ namespace, prefix }) =>
      run('import', '--from', 'json', file({ [`${prefix}pin`]: Number(PIN) }), '-n', namespace, '--yes'),
    remove: async ({ namespace, prefix }) => run('apply', file({ [`${prefix}pin`]: 5 }), '-n', namespace, '--prune', '--yes'),
  },
  promote: {
    write: async ({ service, namespace, prefix }) => {
      await batch(`${service}-next`, put(`${prefix}pin`, PIN));
      return run('promote', `${service}-next`, namespace, `${prefix}pin`, '--yes');
    },
    remove: async ({ service, namespace, prefix }) => {
      await batch(`${service}-next`, put(`${prefix}pin`, '5'));
      return run('promote', `${service}-next`, namespace, ...OTHERS.map((key) => prefix + key), '--yes');
    },
  },
  restore: {
    write: async ({ namespace, prefix }) =>
      send('POST', `${at(namespace)}/config/${encodeURIComponent(`${prefix}pin`)}/restore`, { revision: 1 }),
    // Restoring a namespace to a time before its entries deletes them in one batch.
    remove: async ({ namespace, prefix }) => batch(namespace, ...deletions(prefix), { op: 'delete', key: `${prefix}pin` }),
  },
  // The console renames by a batch that writes the new names and deletes the old ones.
  rename: {
    write: async ({ namespace, prefix }) => batch(namespace, put(`${prefix}pin`, PIN), { op: 'delete', key: `${prefix}n0` }),
    remove: async ({ namespace, prefix }) => batch(namespace, ...OTHERS.map((key) => put(`renamed/${key}`, '1')), ...deletions(prefix)),
  },
};

async function expectHidden({ service, namespace, prefix }: Location): Promise<void> {
  const entry = `${at(namespace)}/config/${encodeURIComponent(`${prefix}pin`)}`;
  for (const path of [entry, `${entry}/history`, `/v1/kv/${service}/prod/db/pin?raw`, `/v1/kv/${service}/?recurse`])
    expect(await send('GET', path, undefined, viewerKey), path).toMatch(/^refused .*reveal permission/);
  const search = await send('GET', `/api/v1/configs?search=${PIN}`, undefined, viewerKey);
  expect(search).toMatch(/^ok/);
  expect(search).not.toContain(`"${namespace}"`);
  expect(await send('GET', entry)).toContain(PIN);
}

async function expectEnforced(protection: Protection, entryPoint: EntryPoint, location: Location): Promise<void> {
  if (protection === 'restricted') {
    expect(await entryPoint.write(location)).toMatch(/^ok/);
    return expectHidden(location);
  }
  const stored = async (): Promise<string> => send('GET', `${at(location.namespace)}/config`);
  const before = await stored();
  const responses = [
    ...(protection === 'protected' ? [] : [await entryPoint.write(location)]),
    ...(protection === 'schema' ? [] : [await entryPoint.remove(location)]),
  ];
  for (const response of responses)
    expect(response, location.namespace).toMatch(new RegExp(`^refused [^]*${PROTECTIONS[protection].refusal}`));
  expect(await stored()).toBe(before);
}

async function createViewer(): Promise<void> {
  viewerKey = /"secret":"(.+?)"/.exec(await send('POST', '/api/v1/keys', { name: 'viewer', role: 'viewer' }))?.[1] ?? '';
}

/** Directs all requests to a new process. Only backups need one, because they copy and write data directories. */
async function startNode(backup?: string): Promise<RealCluster> {
  const cluster = await RealCluster.prepare({ nodes: 1, adminKey: apiKey });
  clusters.push(cluster);
  const node = cluster.node('n1');
  if (backup !== undefined) expect(await confman(['restore-backup', backup, ...node.spec.flags])).toMatchObject({ code: 0 });
  node.start();
  await cluster.ready();
  await until('every group has a leader', async () => (await cluster.status(node)).groups.every(({ leader }) => leader !== null));
  ({ url } = node);
  return cluster;
}

beforeAll(async () => {
  memory = await ShardsFixture.start({ nodes: ['n1'] });
  [url = ''] = memory.urls;
  await createViewer();
});
afterAll(async () => {
  await Promise.all([memory.apis.close(), ...clusters.map(async (cluster) => cluster.stop())]);
  workspace.remove();
});

describe.each(Object.entries(ENTRY_POINTS))('through %s', (_, entryPoint) => {
  test.each(protections)('%s holds', async (protection) => {
    expect.hasAssertions();
    for (const location of await prepare(protection)) await expectEnforced(protection, entryPoint, location);
  });
});

describe('through inheritance', () => {
  test.each(protections)('%s holds', async (protection) => {
    const [{ service, namespace }] = (await prepare(protection)) as [Location];
    const source = `${service}-shared`;
    const { policy, refusal } = PROTECTIONS[protection];
    const link = async (): Promise<string> => send('PUT', `${at(namespace)}/policy?confirm=true`, { ...policy, inherits: [source] });
    const share = async (more = {}): Promise<string> =>
      send('PUT', `${at(source)}/policy?confirm=true`, { sharedWith: [service], ...more });
    await batch(source, put('db/pin', '5'));
    await share();
    if (protection === 'review' || protection === 'rollout') {
      expect(await link()).toMatch(/^refused .*has to require at least/);
      await share(policy);
    }
    expect(await link()).toMatch(/^ok/);
    const written = await batch(source, put('db/pin', PIN));
    if (protection === 'protected') expect(await send('DELETE', at(source))).toMatch(/^refused .*is inherited by/);
    else if (protection !== 'restricted') expect(written).toMatch(new RegExp(`^refused .*${refusal}`));
    else {
      await batch(namespace, { op: 'delete', key: 'db/pin' });
      for (const route of ['resolved', 'inherited'])
        expect(await send('GET', `${at(namespace)}/${route}`, undefined, viewerKey)).toMatch(/^refused .*reveal permission/);
    }
  });
});

test.each(protections.filter((one) => one !== 'protected'))(
  '%s holds for a Consul write before the namespace exists',
  async (protection) => {
    const service = `new-${protection}`;
    const policy = protection === 'schema' ? { schemas: [{ keys: 'db/pin', schema: { maxLength: 3 } }] } : PROTECTIONS[protection].policy;
    expect(await send('PUT', `${at(`${service}/prod`)}/policy?confirm=true`, policy)).toMatch(/^ok/);
    const response = await send('PUT', `/v1/kv/${service}/prod/db/pin`, Number(PIN));
    expect(await send('PUT', `/v1/kv/${service}/dev/db/pin`, 1)).toBe('ok true');
    if (protection === 'restricted') await expectHidden({ service, namespace: service, prefix: 'prod/db/' });
    else expect(response).toMatch(new RegExp(`^refused .*policy of ${service}/prod`));
  },
);

async function move(fill: () => Promise<void>): Promise<void> {
  await fill();
  await memory.group('second');
  await memory.routed('moved', 'second');
}

async function backUpAndRestore(fill: () => Promise<void>): Promise<void> {
  const cluster = await startNode();
  await changeRegistry(cluster, '/groups', 'POST', { id: 'second' });
  await changeRegistry(cluster, '/routes', 'PUT', { prefix: 'moved', group: 'second' });
  await movesEnd(cluster, cluster.node('n1'));
  await createViewer();
  await fill();
  expect(await run('backup', 'all.confman-backup')).toMatch(/^ok/);
  await startNode(join(workspace.cwd, 'all.confman-backup'));
}

describe.each([
  ['a move to another group', move],
  ['a backup and its restore', backUpAndRestore],
])('after %s', (_, relocate) => {
  const locations = new Map<Protection, readonly Location[]>();
  beforeAll(async () =>
    relocate(async () => {
      for (const protection of protections) locations.set(protection, await prepare(protection, 'moved/'));
    }),
  );

  test.each(protections)('%s holds', async (protection) => {
    expect(locations.get(protection)).toHaveLength(3);
    for (const location of locations.get(protection) ?? []) await expectEnforced(protection, rest, location);
  });
});
