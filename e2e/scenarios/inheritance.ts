/** Three services inherit from one source, on nodes that encrypt their values. The tests build on each other. */
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { type ConfmanClient, createClient } from '../../lib/client/create-client.ts';
import type { Snapshot } from '../../lib/client/view/state.ts';
import type { View } from '../../lib/client/view/view.ts';
import { usedStateAndReport } from '../../server/cli/commands/applications/subscription/usage.ts';
import { compareWithModel } from '../../server/features/inheritance/testing/acceptance.ts';
import { STORE_PASSWORD } from '../../server/external-log/testing/credentials.ts';
import { stopProcess } from '../../server/external-log/testing/stop-process.ts';
import { confman } from '../cluster/cli.ts';
import { RealCluster } from '../cluster/cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { changeRegistry, movesEnd } from '../cluster/registry.ts';
import { until } from '../../testing/harness/until.ts';
import type { LogKind, Store } from '../encryption/logs.ts';
import { CLI, PROGRAM } from '../rollouts/fleet.ts';

const SOURCE = 'shared/prod';
const [CART, SEARCH, WEB, OWN] = ['cart/prod', 'search/prod', 'web/prod', 'own/prod'] as const;

/** Home of the commands, which also has their files. */
let folder: string;
let cluster: RealCluster;
let viewerKey: string;

const node = (at = 0): NodeProcess => cluster.nodes[at] as NodeProcess;
const envOf = (key = cluster.adminKey, at = 0): Record<string, string> => ({
  HOME: folder,
  XDG_STATE_HOME: folder,
  CONFMAN_ENDPOINT: node(at).url,
  CONFMAN_KEY: key,
});
const clientOf = (key = cluster.adminKey, at = 0): ConfmanClient =>
  createClient({ endpoints: [node(at).url], key, onNotice: () => undefined });
const file = (name: string): string => join(folder, name);
const keyFlags = (): readonly string[] => ['--encryption-key-file', file('keys')];

async function cli(...argv: string[]): Promise<string> {
  const { code, out, err } = await confman(argv, envOf());
  return `${code === 0 ? 'ok' : 'refused'} ${out}${err}`;
}

async function ok(...argv: string[]): Promise<string> {
  const output = await cli(...argv);
  if (!output.startsWith('ok ')) throw new Error(output);
  return output.slice(3);
}

async function start(store: Store | undefined): Promise<void> {
  folder = mkdtempSync(join(tmpdir(), 'confman-inheritance-'));
  const keyId = /\b[0-9a-f]{16}\b/.exec((await confman(['encryption', 'keygen', file('keys')])).out)?.[0] ?? '';
  if (store !== undefined) await confman(['log', 'create', '--log', store.url], { CONFMAN_LOG_PASSWORD: STORE_PASSWORD });
  cluster = await RealCluster.start({ log: store?.url, flags: keyFlags() });
  await until('values are encrypted', async () => ok('encryption', 'activate', keyId, '--yes'));
  if (store === undefined) {
    await changeRegistry(cluster, '/groups', 'POST', { id: 'g' });
    await changeRegistry(cluster, '/routes', 'PUT', { prefix: 'shared', group: 'g' });
    await movesEnd(cluster, node());
  }
  await ok('put', SOURCE, 'v', 'first');
  await until('the source is shared', async () => ok('policy', 'set', SOURCE, 'sharedWith=*/prod', '--yes'));
  for (const namespace of [CART, SEARCH, WEB, OWN]) {
    await ok('put', namespace, namespace === OWN ? 'v' : 'port', '80');
    await ok('policy', 'set', namespace, `inherits=${SOURCE}`);
  }
  viewerKey = (await clientOf().keys.create({ name: 'services', role: 'viewer', scope: [CART, SEARCH, WEB, OWN] })).data.secret ?? '';
}

/** Stops the last node from applying. It must lead no group, or no write would finish. */
async function pauseLateNode(): Promise<void> {
  await until('n3 leads no group', async () => {
    const led = (await cluster.status(node())).groups.filter(({ leader }) => leader === node(2).id);
    for (const { id } of led) await clientOf().cluster.transferLeader(id, node().id);
    return led.length === 0;
  });
  await cluster.lab(node(2), { holdApply: true });
}

/** Starts a command of a service at a node, for the rest of the test. @returns its output so far */
function follow(args: readonly string[], at: number): { readonly stdout: string; readonly stderr: string } {
  const env = { PATH: process.env['PATH'], ...envOf(viewerKey, at) } as unknown as NodeJS.ProcessEnv;
  const child = spawn(process.execPath, [CLI, ...args], { env });
  onTestFinished(async () => stopProcess(child, 'SIGTERM'));
  const output = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const) child[name].on('data', (chunk: Buffer) => (output[name] += chunk.toString()));
  return output;
}

/** Runs a program that prints its value and crashes with `bad`. @returns the values with which it has started */
function run(namespace: string, at: number): () => string {
  const flags = ['-n', namespace, '--service', 'app', '--name', `app-${at}`, '--min-uptime', '1s', '--no-state'];
  const output = follow(['run', ...flags, '--', 'sh', '-c', PROGRAM], at % 3);
  return () => output.stdout.trim().replaceAll('\n', ' ');
}

/** @returns its URL */
async function startAgent(namespace: string, at: number): Promise<string> {
  const output = follow(['agent', '--listen', '127.0.0.1:0', '-n', namespace], at);
  return until('the agent listens', () => /agent listening on (\S+)/.exec(output.stderr)?.[1]);
}

export function inheritanceTests({ title, isInstalled, startStore }: LogKind): void {
  describe.runIf(isInstalled)(`inheritance ${title}`, () => {
    let store: Store | undefined;
    beforeAll(async () => start((store = await startStore?.())));
    afterAll(async () => {
      await cluster.stop();
      await store?.remove();
      rmSync(folder, { recursive: true, force: true });
    });

    test('a token of the source holds at a lagging node, across a move and a change of leader', async () => {
      const reader = clientOf(viewerKey, 2);
      const view = await until('the key is known there', async () => reader.subscribe(CART));
      onTestFinished(() => view.close());
      const move = async (): Promise<void> => {
        await changeRegistry(cluster, '/routes', 'PUT', { prefix: 'cart', group: 'g' });
        await movesEnd(cluster, node());
      };
      const lead = (id: string) => async (): Promise<unknown> =>
        until(`${id} leads`, async () => {
          for (const group of store === undefined ? ['default', 'g'] : ['default']) await clientOf().cluster.transferLeader(group, id);
          return true;
        });
      for (const [at, event] of [lead('n1'), ...(store === undefined ? [move] : []), lead('n2')].entries()) {
        await event();
        await pauseLateNode();
        const value = `v${at}`;
        const token = (await clientOf().config.put(SOURCE, 'v', { value })).meta.token ?? '';
        const headers = { 'x-confman-min-version': token, 'x-confman-max-wait': '30s' };
        const results = Promise.all([
          view.atLeast(token, { timeoutMs: 30_000 }).then(() => view.get('v')),
          cluster
            .api(node(2), `/namespaces/${encodeURIComponent(CART)}/resolved?format=json&plain=true`, { key: viewerKey, headers })
            .then(({ json }) => json['v']),
        ]);
        await until('they wait', async () => (await cluster.metric(node(2), 'confman_read_waiters')) > 0);
        await cluster.lab(node(2), { holdApply: false });
        expect(await results).toEqual([value, value]);
      }
    });

    test('a bad value reaches one instance; a good one reaches all, and restarts none that overrides it', async () => {
      await ok('put', SOURCE, 'v', 'good');
      const instances = [CART, CART, SEARCH, SEARCH, WEB, OWN].map(run);
      const starts = (): readonly string[] => instances.map((one) => one());
      await until(
        'all run',
        async () => starts().every(Boolean) && (await clientOf().changeRequests.previewRollout(SOURCE)).data.instances === 6,
      );
      expect(await cli('put', SOURCE, 'v', 'bad', '--rollout', '--bake', '1s')).toMatch(/^refused [^]*rolled back/i);
      await until('the canary is back', () => starts().every((one) => !one.endsWith('bad')));
      expect(starts().filter((one) => one.includes('bad'))).toEqual(['good bad good']);

      const request = { title: 'Better', operations: [{ op: 'put' as const, key: 'v', value: 'better' }] };
      const { data, meta } = await clientOf().changeRequests.create(SOURCE, request);
      expect(await ok('requests', 'show', SOURCE, String(data.number), '--min-version', meta.token ?? '')).toMatch(
        /Reaches 3 inheriting namespaces with 5 running instances; 1 overrides it/,
      );
      await clientOf().changeRequests.publish(data, { iteration: 1, rollout: { bake: '1s', stages: [1, 100] } });
      const rollout = await until('it has ended', async () => {
        const { data: now } = await clientOf().changeRequests.rollout(data);
        return now.state !== 'running' && now;
      });
      expect(rollout.state, rollout.status).toBe('published');
      const canaries = rollout.instances.filter(({ stage }) => stage === 1).map(({ service = '' }) => service);
      expect(canaries.toSorted()).toEqual([CART, OWN, SEARCH, WEB].map((namespace) => `app@${namespace}`));
      expect(starts().map((one) => one.replace('bad good ', ''))).toEqual([...Array.from({ length: 5 }, () => 'good better'), '80']);
    });

    test('the rollout of a reset does not publish a value that its source got meanwhile', async () => {
      const { config, changeRequests } = clientOf();
      await config.put(WEB, 'v', { value: 'better' });
      const view = await clientOf(viewerKey).subscribe(WEB, { apply: () => undefined });
      onTestFinished(() => view.close());
      await until('it is connected', async () => (await changeRequests.previewRollout(WEB)).data.instances === 1);
      // The reset alone affects no instance, and would be published at once.
      const operations = [{ op: 'delete', key: 'v' } as const, { op: 'put', key: 'added', value: '1' } as const];
      const { data } = await changeRequests.create(WEB, { title: 'Reset', operations });
      await changeRequests.publish(data, { iteration: 1, rollout: { bake: 'manual' } });
      const stopped = async (text: string) =>
        until(text, async () => {
          const { data: now } = await changeRequests.rollout(data);
          return (now.state === 'published' || now.status.includes(text)) && now;
        });
      const { id } = await stopped('until somebody advances');
      await config.put(SOURCE, 'v', { value: 'bad' });
      await changeRequests.controlRollout(data, { id, action: 'advance' });
      expect([(await stopped('is untested')).state, (await config.get(WEB, 'v')).data.value]).toEqual(['paused', 'better']);
      await changeRequests.close(data, { iteration: 1 });
      await config.put(SOURCE, 'v', { value: 'better' });
    });

    test('get, ls and the agent resolve; export and the Consul port of a node mean own entries; plan shows both', async () => {
      expect([await ok('get', CART, 'v'), await cli('get', CART, 'v', '--own')]).toEqual(['better', expect.stringMatching(/^refused/)]);
      expect(await ok('ls', CART, '--values')).toMatch(/FROM[^]*\nport [^\n]*80\nv [^\n]*shared\/prod +better\n$/);
      expect(await ok('ls', OWN)).toContain('overrides shared/prod');
      expect(JSON.parse((await confman(['export', '-n', CART, '--format', 'json', '--plain'], envOf())).out)).toEqual({ port: '80' });
      await ok('put', 'cart/dev', 'port', '8080');
      await ok('promote', CART, 'cart/dev', 'port', '--yes');
      expect(await ok('promote', CART, 'cart/dev', '--dry-run')).toContain(`+ v (text, ${CART} inherits from shared/prod)`);
      expect((await fetch(`${node().url}/v1/kv/${CART}/v`, { headers: { 'x-consul-token': viewerKey } })).status).toBe(404);

      const agentUrl = await startAgent(OWN, 1);
      const path = `/api/v1/namespaces/${encodeURIComponent(OWN)}/resolved`;
      const headers = { 'x-confman-consistency': 'linearizable', 'x-confman-max-wait': '30s', authorization: `Bearer ${viewerKey}` };
      const texts = await Promise.all([agentUrl, node().url].map(async (url) => (await fetch(url + path, { headers })).text()));
      expect(texts).toEqual([expect.stringContaining('"overrides":["shared/prod"]'), texts[0]]);
      writeFileSync(file('own.json'), '{"port":"81"}');
      expect(await ok('apply', file('own.json'), '-n', OWN, '--prune', '--yes')).toContain(
        '~ v (text, own -> shared/prod): "80" -> "better"',
      );
      expect(await (await fetch(`${agentUrl}/v1/kv/${OWN}/v?raw&consistent`)).text()).toBe('better');
      writeFileSync(file('shared.json'), '{"v":"planned"}');
      expect(await ok('plan', file('shared.json'), '-n', SOURCE)).toMatch(/Reaches 3 inheriting namespaces[^]*own\/prod: 1 instance/);
    });

    test('plan --read-only refuses to prune a required key, unless it is inherited', async () => {
      const { config, policies } = clientOf();
      for (const key of ['v', 'port', 'name']) await config.put('needy/prod', key, { value: 'own' });
      await policies.put('needy/prod', { inherits: [SOURCE], required: ['v', 'port'] });
      onTestFinished(async () => void (await policies.delete('needy/prod')));
      const plan = async (content: object): Promise<string> => {
        writeFileSync(file('needy.json'), JSON.stringify(content));
        return cli('plan', file('needy.json'), '-n', 'needy/prod', '--prune', '--read-only');
      };
      expect(await plan({ name: 'own', v: 'own' })).toMatch(/^refused[^]*requires port[^]*required-key/);
      expect(await plan({ name: 'own', port: 'own' })).toMatch(/^(?!refused)[^]*v \(text, own -> shared\/prod\)/);
    });

    test('a candidate of the source is accepted by a program that still uses older values of other keys', async () => {
      let started: Snapshot | undefined;
      const view: View = await clientOf(viewerKey).subscribe(CART, {
        autoAccept: false,
        apply: (snapshot) => {
          started ??= snapshot;
          if (snapshot !== started)
            view.accept(
              ...usedStateAndReport(snapshot, { settings: [snapshot], keys: ['*'], pinned: { settings: [started], keys: ['port'] } }),
            );
        },
      });
      onTestFinished(() => view.close());
      const { changeRequests } = clientOf();
      await until('it is connected', async () => (await changeRequests.previewRollout(SOURCE)).data.instances === 1);
      const { data } = await changeRequests.create(SOURCE, { title: 'Next', operations: [{ op: 'put', key: 'v', value: 'next' }] });
      await changeRequests.publish(data, { iteration: 1, rollout: { bake: 'manual' } });
      await until('it has accepted', async () => (await changeRequests.rollout(data)).data.counts.accepted === 1);
      expect(view.get('v')).toBe('next');
      await changeRequests.close(data, { iteration: 1 });
    });

    test('views and reads at a lagging node equal a plain merge, through changes of leader', async () => {
      expect.hasAssertions();
      const pause = async () => {
        await pauseLateNode();
        return async () => cluster.lab(node(2), { holdApply: false });
      };
      const leaders = ['n1', 'n2', 'n1'];
      const disturb = async () => {
        const id = leaders.shift() ?? '';
        return until(`${id} leads`, async () => clientOf().cluster.transferLeader('default', id));
      };
      const late = { url: node(2).url, key: cluster.adminKey, client: clientOf(undefined, 2), pause, disturb };
      await compareWithModel(clientOf(), { ...late, waiters: async () => cluster.metric(node(2), 'confman_read_waiters') }, 1);
    });

    test('a purge in the source leaves no old value, and the links survive a backup and its restore', async () => {
      const { revision } = (await clientOf().config.put(SOURCE, 'v', { value: 'last' })).data;
      await clientOf().config.delete(WEB, 'v');
      await clientOf().config.purge(SOURCE, 'v', { revisions: [revision - 1] }, { confirm: SOURCE });
      await ok('backup', file('all.confman-backup'));
      await cluster.stop();
      cluster = await RealCluster.prepare({ nodes: 1, adminKey: cluster.adminKey, flags: keyFlags() });
      expect((await confman(['restore-backup', file('all.confman-backup'), ...node().spec.flags])).code).toBe(0);
      node().start();
      await cluster.ready();
      const view = await clientOf(viewerKey).subscribe(WEB);
      onTestFinished(() => view.close());
      expect(view.entry('v')).toMatchObject({ value: 'last', namespace: SOURCE });
      await expect(clientOf().namespaces.delete(SOURCE)).rejects.toMatchObject({ code: 'link-conflict' });
      await view.atLeast((await clientOf().policies.delete(WEB)).meta.token ?? '');
      expect([view.entry('v'), view.stale]).toEqual([undefined, false]);
    });
  });
}
