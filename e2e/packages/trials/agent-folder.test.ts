/**
 * Runs the self-contained folder in roots that have nothing else, or only musl: `npm run test:release -- agent`. Each process is process 1
 * of a read-only root, with an unknown user id. This needs root, and Debian's patchelf, tini and musl-tools.
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { chmodSync, cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { type NodeClient, createNodeClient } from '../../../lib/client/node/create-node-client.ts';
import { RealCluster } from '../../cluster/cluster.ts';
import { until } from '../../../testing/harness/until.ts';
import { DEPLOY } from '../manifests.ts';

const HOST = 'confman.default.svc';
/** A resolver can only use port 53, so the name server takes a loopback address of its own. */
const NAME_SERVER = `127.53.${randomInt(256)}.${randomInt(1, 255)}`;
/** Prints its environment, leaves an orphan behind, and exits with 42 at SIGTERM. */
const PROGRAM = String.raw`#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
extern char **environ;
static void stop(int signal) { _exit(42); }
int main(void) {
  signal(SIGTERM, stop);
  signal(SIGCHLD, SIG_IGN);
  if (fork() == 0) { signal(SIGCHLD, SIG_DFL); pid_t orphan = fork(); if (orphan > 0) printf("orphan=%d\n", orphan); exit(0); }
  for (char **variable = environ; *variable; variable++) printf("%s\n", *variable);
  fflush(stdout);
  for (;;) pause();
}`;
const ENTER = `root=$1; shift
mount --bind "$root" "$root" && mount -o remount,bind,ro "$root"
mount --bind "$root/../confman" "$root/confman" && mount -o remount,bind,ro "$root/confman"
mount --bind /dev/null "$root/dev/null" && mount -t proc proc "$root/proc"
exec env -i $VARIABLES /usr/sbin/chroot --userspec=54321:54321 "$root" /confman/bin/tini -- /confman/bin/confman "$@"`;

const folder = mkdtempSync(join(tmpdir(), 'confman-folder-'));
const secrets = join(folder, 'secrets');
const nameServer = createSocket('udp4', (query, from) => {
  const question = query.subarray(12, query.indexOf(0, 12) + 5);
  const isOurs = question.readUInt16BE(question.length - 4) === 1 && question.includes('\x07confman\x07default\x03svc\0');
  const head = Buffer.from([0x81, 0x80, 0, 1, 0, Number(isOurs), 0, 0, 0, 0]);
  const record = Buffer.from(isOurs ? [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 30, 0, 4, 127, 0, 0, 1] : []);
  nameServer.send(Buffer.concat([query.subarray(0, 2), head, question, record]), from.port, from.address);
});
let cluster: RealCluster;
let admin: NodeClient;
let variables: readonly string[];

beforeAll(async () => {
  execFileSync(process.execPath, [join(DEPLOY, '..', 'scripts', 'sidecar-folder.mjs'), join(folder, 'confman')]);
  cpSync(join(DEPLOY, 'kubernetes', 'make-secrets.sh'), join(folder, 'make-secrets.sh'));
  execFileSync('sh', [join(folder, 'make-secrets.sh')]);
  await once(nameServer.bind(53, NAME_SERVER), 'listening');
  cluster = await RealCluster.prepare({ nodes: 1, flags: ['--tls-cert', join(secrets, 'tls.crt'), '--tls-key', join(secrets, 'tls.key')] });
  const node = cluster.node('n1');
  node.start();
  const { port } = new URL(node.url);
  admin = createNodeClient({
    endpoints: [`https://localhost:${port}`],
    key: cluster.adminKey,
    ca: readFileSync(join(secrets, 'ca.crt'), 'utf8'),
  });
  await until('the node takes writes', async () => admin.client.config.put('shop', 'v', { value: 'good' }));
  const { secret } = (await admin.client.keys.create({ name: 'web', role: 'viewer', scope: ['shop'] })).data;
  variables = [`CONFMAN_ENDPOINT=https://${HOST}:${port}`, 'CONFMAN_CA=/ca.crt', `CONFMAN_KEY=${secret}`, 'LD_LIBRARY_PATH=/app-libraries'];
});
afterAll(async () => {
  nameServer.close();
  await admin.close();
  await cluster.stop();
  rmSync(folder, { recursive: true });
});

describe.each(['empty', 'musl'])('in a root that is %s', (kind) => {
  const root = join(folder, kind);
  beforeAll(() => {
    for (const name of ['confman', 'proc', 'dev', 'etc', 'app-libraries']) mkdirSync(join(root, name), { recursive: true });
    writeFileSync(join(root, 'dev/null'), '');
    writeFileSync(join(root, 'etc/resolv.conf'), `nameserver ${NAME_SERVER}\n`);
    // Confman must not load the application's libraries.
    writeFileSync(join(root, 'app-libraries/libm.so.6'), 'another version');
    writeFileSync(join(root, 'ca.crt'), readFileSync(join(secrets, 'ca.crt')));
    execFileSync('musl-gcc', ['-x', 'c', '-', '-o', join(root, 'app'), ...(kind === 'empty' ? ['-static'] : [])], { input: PROGRAM });
    if (kind === 'musl') {
      const loader = execFileSync('patchelf', ['--print-interpreter', join(root, 'app')], { encoding: 'utf8' }).trim();
      cpSync(loader, join(root, loader), { dereference: true });
    }
    chmodSync(root, 0o755);
  });

  function start(...args: readonly string[]): { readonly child: ChildProcess; readonly output: () => string; readonly init: () => number } {
    const env = { PATH: process.env['PATH'], VARIABLES: variables.join(' ') } as never;
    const child = spawn('unshare', ['--mount', '--pid', '--kill-child', 'sh', '-ec', ENTER, 'sh', root, ...args], { env });
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => (output += chunk.toString()));
    onTestFinished(() => void child.kill('SIGKILL'));
    return { child, output: () => output, init: () => Number(readFileSync(`/proc/${child.pid}/task/${child.pid}/children`, 'utf8')) };
  }

  test('run leaves the environment alone, restarts the program, reaps orphans and forwards signals', async () => {
    await admin.client.config.put('shop', 'v', { value: 'good' });
    const { child, output, init } = start('run', '-n', 'shop', '--', '/app');
    await expect.poll(output).toMatch(/^(?=[^]*^V=good$)[^]*^orphan=\d+$/m);
    const printed = output().match(/^[A-Z_]+=.*/gm) ?? [];
    expect(printed.toSorted()).toEqual([...variables.filter((one) => !one.startsWith('CONFMAN_KEY')), 'V=good'].toSorted());
    const orphan = /^orphan=(\d+)$/m.exec(output())?.[1];
    await expect.poll(() => execFileSync('ls', [`/proc/${init()}/root/proc`], { encoding: 'utf8' }).split('\n')).not.toContain(orphan);
    await admin.client.config.put('shop', 'v', { value: 'better' });
    await expect.poll(output).toContain('V=better');
    process.kill(init(), 'SIGTERM');
    expect(await once(child, 'exit')).toEqual([42, null]);
  });

  test('the agent serves a token, and a command of the server says that it is not there', async () => {
    const { child, output, init } = start('agent', '-n', 'shop', '--listen', '127.0.0.1:0');
    await expect.poll(output).toContain('agent listening on');
    const { meta } = await admin.client.config.put('shop', 'v', { value: kind });
    const headers = { 'x-confman-min-version': meta.token!, 'x-confman-max-wait': '30s' };
    const response = await fetch(`${/listening on (\S+)/.exec(output())?.[1]}/api/v1/namespaces/shop/resolved?format=env`, { headers });
    expect(await response.text()).toBe(`v=${kind}\n`);
    process.kill(init(), 'SIGTERM');
    expect(await once(child, 'exit')).toEqual([0, null]);
    await expect.poll(start('node').output).toContain('this folder has no server');
  });
});
