/**
 * Runs programs in other languages against agents: `npm run test:release -- agent`. It needs Java, curl and Debian's python3-consul, and
 * installs Go and Consul.
 */
import { execFileSync, spawn } from 'node:child_process';
import { existsSync, mkdtempSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { agentExamplesOf } from '../../../components/watch/agent-examples.ts';
import { must } from '../../../lib/kernel/assert.ts';
import { RealCluster } from '../../cluster/cluster.ts';
import { until } from '../../../testing/harness/until.ts';
import { Fleet } from '../../rollouts/fleet.ts';
import { goProgram, programOf } from '../programs.ts';

/** Debian's packages are installed for this one. */
const PYTHON = '/usr/bin/python3';
const consul = must(await programOf('consul', '1.7.3'), 'Consul is installed');
const go = must(await goProgram(), 'Go is installed');

const WITH_CONSUL = `import consul, sys
client, index = consul.Consul(port=int(sys.argv[1])), None
while True:
    index, entry = client.kv.get(sys.argv[2] + "/v", index=index)
    print(entry["Value"].decode(), flush=True)`;

let cluster: RealCluster;
beforeAll(async () => {
  cluster = await RealCluster.start();
});
afterAll(async () => cluster.stop());

/** A fleet whose agents have a key that may only read. */
async function openFleet(): Promise<Fleet> {
  const fleet = await Fleet.open(cluster, onTestFinished);
  fleet.env['CONFMAN_KEY'] = (
    await fleet.client.keys.create({ name: fleet.namespace, role: 'viewer', scope: [fleet.namespace] })
  ).data.secret!;
  return fleet;
}

/** Prepares the guide's example for an agent at `url`. @returns its command line */
function example(
  language: 'Python' | 'Go' | 'Java' | 'curl',
  { folder, namespace }: Pick<Fleet, 'folder' | 'namespace'>,
  url: string,
): readonly string[] {
  const code = agentExamplesOf(namespace)[language].replace('http://127.0.0.1:8500', url);
  if (language === 'Python') return [PYTHON, '-c', code];
  if (language === 'curl') return ['sh', '-c', code];
  const cwd = mkdtempSync(join(folder, 'source-'));
  writeFileSync(join(cwd, language === 'Go' ? 'app.go' : 'App.java'), code);
  if (language === 'Java') return ['java', '-XX:TieredStopAtLevel=1', join(cwd, 'App.java')];
  execFileSync(go, ['build', 'app.go'], { cwd, env: { ...process.env, GOCACHE: join(cluster.folder, 'go'), GOTOOLCHAIN: 'local' } });
  return [join(cwd, 'app')];
}

const PROGRAMS: Readonly<Record<string, (fleet: Fleet, url: string) => readonly string[]>> = {
  'python3-consul': ({ namespace }, url) => [PYTHON, '-c', WITH_CONSUL, new URL(url).port, namespace],
  'consul watch': ({ namespace }, url) => [
    consul,
    'watch',
    `-http-addr=${url}`,
    '-type=key',
    `-key=${namespace}/v`,
    String.raw`sed -E 's/.*"Value":"([^"]*)".*/\1/' | base64 -d; echo`,
  ],
  Java: (fleet, url) => example('Java', fleet, url),
  Go: (fleet, url) => example('Go', fleet, url),
  Python: (fleet, url) => example('Python', fleet, url),
};

/** Starts a program whose output goes to a file. @returns a function for the values that it has printed */
function startProgram([program = '', ...args]: readonly string[], file: string): () => string {
  const child = spawn(program, args, { env: { PATH: process.env['PATH'] } as never, stdio: ['ignore', openSync(file, 'w'), 'ignore'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  return () => (existsSync(file) ? (readFileSync(file, 'utf8').match(/good|bad|better/g) ?? []).join(' ') : '');
}

test.each(Object.entries(PROGRAMS))(
  'of ten programs with %s, one gets a bad value and returns, and all get a good one',
  async (_, commandOf) => {
    const fleet = await openFleet();
    const outputs: (() => string)[] = [];
    for (let at = 0; at < 10; at++) {
      const check = [
        '--health-command',
        `tail -n 1 out-${at} | grep -q -e good -e better`,
        '--health-interval',
        '1s',
        '--startup-timeout',
        '5s',
      ];
      outputs.push(startProgram(commandOf(fleet, await fleet.agent(['--service', 'web', ...check])), join(fleet.folder, `out-${at}`)));
    }
    const printed = (): readonly string[] => outputs.map((output) => output()).toSorted();
    await until('all have the published value', () => printed().every((values) => values === 'good'));
    await fleet.connected();
    await fleet.start('bad', { bake: '30s' });
    expect(await fleet.until()).toMatchObject({ state: 'rolled-back', status: expect.stringContaining('the health command') as unknown });
    await expect.poll(printed).toEqual([...Array.from({ length: 9 }, () => 'good'), 'good bad good']);
    expect(await fleet.revision()).toBe(1);
    await fleet.start('better', { stages: [100], bake: '1s', maxUnavailable: '100%' });
    expect((await fleet.until()).state).toBe('published');
    expect(printed().map((values) => values.replace(' bad good', ''))).toEqual(outputs.map(() => 'good better'));
  },
);

test.each(['Python', 'Go', 'Java'] as const)('the example for %s prints why the agent refuses', async (language) => {
  const fleet = await openFleet();
  const [program = '', ...args] = example(language, { folder: fleet.folder, namespace: 'other' }, await fleet.agent());
  const child = spawn(program, args, { env: { PATH: process.env['PATH'] } as never, stdio: ['ignore', 'ignore', 'pipe'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  let errors = '';
  child.stderr.on('data', (chunk) => (errors += String(chunk)));
  await until('it prints the error', () => errors.includes('the agent does not serve the namespace other'));
  expect(child.exitCode).toBeNull();
});

test('the example for curl prints the values', async () => {
  const fleet = await openFleet();
  const [program = '', ...args] = example('curl', fleet, await fleet.agent());
  expect(execFileSync(program, args, { encoding: 'utf8' })).toContain('v=good');
});

test('Python, whose agent follows a lagging node, gets the value of a token or a 503', async () => {
  const fleet = await openFleet();
  const [follower] = cluster.others(await cluster.leader());
  const hold = async (holdApply: boolean) => cluster.lab(follower!, { holdApply });
  const url = `${await fleet.agent(['--endpoint', follower!.url])}/api/v1/namespaces/${fleet.namespace}/config/v`;
  const script = `import sys, urllib.request as r
try: print(r.urlopen(r.Request(sys.argv[1], headers={"Accept": "text/plain", "X-Confman-Min-Version": sys.argv[2]})).read().decode())
except r.HTTPError as error: print(error.code)`;
  const read = (token: string): string => execFileSync(PYTHON, ['-c', script, url, token], { encoding: 'utf8' }).trim();
  await until('it is ready', () => read('0:0') === 'good');
  await hold(true);
  const { token } = await cluster.put(await cluster.leader(), fleet.namespace, 'v', 'new');
  expect([read('0:0'), read(token)]).toEqual(['good', '503']);
  await hold(false);
  expect(read(token)).toBe('new');
});
