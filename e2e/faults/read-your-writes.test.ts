/** The clients of docs/examples, and the three cases of their guide as printed, on a cluster from `init-cluster`. */
import { type ChildProcessWithoutNullStreams, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { type IncomingMessage, type ServerResponse, createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { must } from '../../lib/kernel/assert.ts';
import { PARSERS } from '../../scripts/parsers.mjs';
import { TOOLS, ensureTool } from '../../scripts/tools.mjs';
import { freePorts } from '../../testing/harness/ports.ts';
import { until } from '../../testing/harness/until.ts';
import type { RealCluster } from '../cluster/cluster.ts';
import { environmentWith } from '../cluster/environment.ts';
import { startInitialized } from '../cluster/init-cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import { goProgram } from '../packages/programs.ts';

const DOCS = join(import.meta.dirname, '..', '..', 'docs');
const [TEST_SCRIPT = '', SERVICE_A = '', SERVICE_B = '', BACKEND = ''] =
  readFileSync(join(DOCS, 'guides', 'read-your-writes.md'), 'utf8').match(/(?<=^```python\n).*?(?=^```$)/gms) ?? [];
const python = join(must(await ensureTool(PARSERS.python), 'Python is installed'), PARSERS.python.program);
const go = must(await goProgram(), 'Go is installed');
const run = promisify(execFile);
const FOREIGN_TOKEN = 'deadbeef.deadbeef/1:1';

// For each line `put NAMESPACE VALUE` or `read NAMESPACE TOKEN`, a driver prints the token, the value or the code of the error.
const PYTHON_DRIVER = String.raw`import sys
from confman import Confman, ConfmanError
client = Confman()
for line in sys.stdin:
    verb, namespace, word = line.rstrip("\n").split(" ")
    try:
        print(client.put(namespace, "a/k", word) if verb == "put" else client.read(namespace, word)["a/k"], flush=True)
    except ConfmanError as error:
        print(error.code, flush=True)`;
const GO_DRIVER = `package main
import ("bufio"; "fmt"; "os"; "strings"; "driver/confman")
func main() {
	client := &confman.Client{URLs: strings.Split(os.Getenv("CONFMAN_ENDPOINT"), ","), Key: os.Getenv("CONFMAN_KEY")}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words, values := strings.Split(lines.Text(), " "), map[string]string{}
		var err error
		if words[0] == "put" { values["a/k"], err = client.Put(words[1], "a/k", words[2]) } else { err = client.Read(words[1], words[2], &values) }
		if problem, ok := err.(*confman.Problem); ok { fmt.Println(problem.Code) } else if err != nil { panic(err) } else { fmt.Println(values["a/k"]) }
	}
}`;
const LANGUAGES = ['python', 'go'] as const;

let cluster: RealCluster;
let home: string;
let stop: () => Promise<void>;

beforeAll(async () => {
  const initialized = await startInitialized({ onEnd: (end) => (stop = end) });
  ({ cluster, home } = initialized);
  await initialized.shell('confman groups create g\nconfman routes set sharded g');
  cpSync(join(DOCS, 'examples', 'confman.py'), join(home, 'confman.py'));
  const cwd = join(home, 'go');
  mkdirSync(cwd);
  cpSync(join(DOCS, 'examples', 'confman.go'), join(cwd, 'confman', 'confman.go'));
  writeFileSync(join(cwd, 'main.go'), GO_DRIVER);
  writeFileSync(join(cwd, 'go.mod'), 'module driver\ngo 1.24\n');
  await run(go, ['build'], { cwd, env: environmentWith({ GOCACHE: join(TOOLS, 'go-cache'), GOTOOLCHAIN: 'local' }) });
});
afterAll(async () => stop());

/** Options for a program that tries `first`, and then the nodes. */
function optionsFor(...first: readonly string[]): { readonly cwd: string; readonly env: NodeJS.ProcessEnv } {
  const endpoints = [...new Set([...first, ...cluster.nodes.map(({ url }) => url)])].join();
  const trust = { CONFMAN_CA: 'prod/ca.pem', no_proxy: '*' };
  return { cwd: home, env: environmentWith({ CONFMAN_ENDPOINT: endpoints, CONFMAN_KEY: cluster.adminKey, ...trust }) };
}

function start(program: string, args: readonly string[], options: ReturnType<typeof optionsFor>): ChildProcessWithoutNullStreams {
  const child = spawn(program, args, options);
  onTestFinished(() => void child.kill());
  return child;
}

/** @returns a function that sends a line to a new client, and resolves to its answer */
function startClient(language: (typeof LANGUAGES)[number], ...first: readonly string[]): (line: string) => Promise<string> {
  const { cwd, env } = optionsFor(...first);
  const child =
    language === 'python'
      ? start(python, ['-c', PYTHON_DRIVER], { cwd, env })
      : start(join(home, 'go', 'driver'), [], { cwd, env: { ...env, SSL_CERT_FILE: env['CONFMAN_CA'] } });
  child.stderr.pipe(process.stderr);
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  return async (line) => {
    child.stdin.write(`${line}\n`);
    return String((await lines.next()).value);
  };
}

/** Returns a follower that has `old` for the key, and applies nothing more during the test. */
async function heldFollower(namespace: string, key: string): Promise<NodeProcess> {
  const leader = await cluster.leader();
  const [follower] = cluster.others(leader) as [NodeProcess];
  await until('the follower leads no group', async () => {
    await cluster.api(leader, '/cluster/groups/g/leader', { method: 'POST', body: { node: leader.id } });
    return (await cluster.status(leader)).groups.every((group) => group.leader === leader.id);
  });
  await cluster.getAt((await cluster.put(leader, namespace, key, 'old')).token, follower, namespace, key);
  await cluster.lab(follower, { holdApply: true });
  onTestFinished(async () => cluster.lab(follower, { holdApply: false }));
  return follower;
}

/** @returns the URL of a proxy that does something wrong */
async function startProxy(handle: (request: IncomingMessage, response: ServerResponse) => unknown): Promise<string> {
  const server = createServer((request, response) => void handle(request, response)).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function revisionsOf(node: NodeProcess, namespace: string): Promise<readonly unknown[]> {
  const { items } = await cluster.history(node, namespace, 'a/k', { 'x-confman-consistency': 'linearizable', 'x-confman-max-wait': '30s' });
  return items.map(({ value }) => value).toReversed();
}

describe('as printed, with a follower that is held', () => {
  test('a test verifies its write, and A tells B', async () => {
    const follower = await heldFollower('shop/dev', 'greeting');
    await run(python, ['-c', TEST_SCRIPT], optionsFor(follower.url));
    writeFileSync(join(home, 'a.py'), SERVICE_A);
    writeFileSync(join(home, 'b.py'), SERVICE_B);
    expect((await run('sh', ['-c', '"$0" a.py | "$0" b.py', python], optionsFor(follower.url))).stdout).toBe('hello, B\n');
    expect((await cluster.get(follower, 'shop/dev', 'greeting')).json['value']).toBe('old');
  });

  test('a page saves at one backend, and reloads at another', async () => {
    const follower = await heldFollower('shop/dev', 'greeting');
    const [saving = '', loading = ''] = (await freePorts(2)).map((port) => {
      start(python, ['-c', BACKEND.replace('8000', String(port))], optionsFor(follower.url));
      return `http://127.0.0.1:${port}`;
    });
    for (const url of [saving, loading]) await until(`${url} listens`, async () => (await fetch(url)).ok);
    const saved = await fetch(saving, { method: 'POST', body: new URLSearchParams({ greeting: '<grüß dich>' }), redirect: 'manual' });
    const [cookie = ''] = (saved.headers.get('set-cookie') ?? '').split(';');
    expect(await (await fetch(loading)).text()).toContain('value="old"');
    expect(await (await fetch(loading, { headers: { cookie: `a=b; ${cookie}` } })).text()).toContain('value="&lt;grüß dich&gt;"');

    for (const token of [FOREIGN_TOKEN, 'nonsense']) {
      const refused = await fetch(loading, { headers: { cookie: `confman=${token}` } });
      expect([refused.status, refused.headers.get('set-cookie')]).toEqual([409, 'confman=; Max-Age=0']);
    }
    expect((await fetch(loading)).status).toBe(200);
  });
});

describe.each(LANGUAGES)('the client for %s', (language) => {
  test('merges the tokens of two groups, and leaves a follower that is held', async () => {
    const namespace = `sharded/${language}`;
    const follower = await heldFollower(namespace, 'a/k');
    const [writer, reader] = [startClient(language, follower.url), startClient(language, follower.url)];
    await writer(`put ${namespace} new`);
    const token = await writer(`put ${language} other`);
    expect(await reader(`read ${namespace} `)).toBe('old');
    expect(await Promise.all([writer(`read ${namespace} `), reader(`read ${namespace} ${token}`)])).toEqual(['new', 'new']);
  });

  test('keeps the highest index, and drops a token that the cluster refuses', async () => {
    const tokens = ['deadbeef.deadbeef/1:9', 'deadbeef.deadbeef/1:10', 'deadbeef.deadbeef/1:8'];
    const otherCluster = await startProxy((_, response) => {
      const token = tokens.shift();
      if (token === undefined) response.writeHead(502).end('<html>');
      else response.writeHead(200, { 'x-confman-token': token }).end('{}');
    });
    const client = startClient(language, otherCluster);
    const put = async (): Promise<string> => client(`put ${language}/refused v`);
    expect([await put(), await put(), await put()].map((token) => token.split('/')[1])).toEqual(['1:9', '1:10', '1:10']);
    expect(await put()).toBe('version-of-another-cluster');
    expect(await put()).toMatch(/^(?!.*deadbeef).*\d:\d/);
    expect(await client(`read ${language}/refused `)).toBe('v');
  });

  test('writes once although the response is lost', async () => {
    const leader = await cluster.leader();
    const statuses: number[] = [];
    const lossy = await startProxy(async (request, response) => {
      const headers = { 'idempotency-key': String(request.headers['idempotency-key']) };
      statuses.push((await cluster.api(leader, request.url ?? '', { method: 'PUT', headers, body: await text(request) })).status);
      response.destroy();
    });
    expect(await startClient(language, lossy)(`put ${language}/lost once`)).toMatch(/\d:\d/);
    expect([statuses, await revisionsOf(leader, `${language}/lost`)]).toEqual([[201], ['once']]);
  });
});

test('both clients lose and repeat no write while the leader is frozen, and then killed', async () => {
  const leader = await cluster.leader();
  const clients = LANGUAGES.flatMap((language) =>
    ['frozen', 'killed'].map((fault) => ({ fault, namespace: `${language}/${fault}`, send: startClient(language, leader.url) })),
  );
  const writeAndRead = async (value: string, only?: string): Promise<void> => {
    const chosen = clients.filter(({ fault }) => fault === (only ?? fault));
    const answers = chosen.map(async ({ namespace, send }) => [await send(`put ${namespace} ${value}`), await send(`read ${namespace} `)]);
    expect(await Promise.all(answers)).toEqual(chosen.map(() => [expect.stringMatching(/\d:\d/) as unknown, value]));
  };
  await writeAndRead('before');
  leader.pause();
  await writeAndRead('during', 'frozen');
  const pending = writeAndRead('during', 'killed');
  await leader.kill();
  await pending;
  await writeAndRead('after');
  const survivor = await cluster.leader(cluster.others(leader));
  for (const { namespace } of clients) expect(await revisionsOf(survivor, namespace)).toEqual(['before', 'during', 'after']);
});
