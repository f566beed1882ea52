import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { cpSync, mkdirSync, readFileSync, readdirSync, renameSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { loadNodeSettings } from '../../../../libraries/config/load-node-settings.ts';
import { type CliResult, TestWorkspace } from '../../../testing/test-io.ts';
import { handshakeError } from '../../../../peers/own-certificate.ts';
import { clientOptions } from '../../../../peers/dial.ts';
import { replacementError } from '../../../../main/public-tls.ts';
import { loadX509 } from '../../../../main/x509.ts';
import { issueCertificate } from './certificates.ts';
import { writeNewFolder } from './new-folder.ts';
import type { NodeSettings } from '../../../../libraries/config/node-settings.ts';

const x509 = await loadX509();

const DAY_MS = 86_400_000;
const PROD = 'prod n1=Node1.example.com n2=fd00:0::2 n3=10.0.0.3:443:7000';

let workspace: TestWorkspace;
beforeEach(() => {
  workspace = new TestWorkspace();
});
afterEach(() => {
  vi.useRealTimers();
  workspace.remove();
});

const path = (...parts: readonly string[]): string => join(workspace.cwd, ...parts);
const read = (file: string): string => readFileSync(path(file), 'utf8');
const certificate = (file: string): X509Certificate => new X509Certificate(read(file));
const init = (line: string): Promise<CliResult> => workspace.run(['init-cluster', ...line.split(' ')]);
const settingsOf = (folder: string, ...argv: readonly string[]): NodeSettings =>
  loadNodeSettings({ argv: ['--config', path(folder, 'node.yaml'), ...argv], env: {}, cwd: '/' });

/** Returns the text of each file in the workspace, and null for each folder. */
function tree(): Record<string, string | null> {
  const names = readdirSync(workspace.cwd, { recursive: true, encoding: 'utf8' });
  return Object.fromEntries(names.map((name) => [name, statSync(path(name)).isFile() ? read(name) : null]));
}

function passDays(days: number): void {
  const now = Date.now() + days * DAY_MS;
  vi.useFakeTimers({ toFake: ['Date'] }).setSystemTime(now);
}

test("a node's folder works wherever it is copied to", async () => {
  await init(PROD);
  renameSync(path('prod/nodes'), path('machines'));
  const [clusterSecret, adminKey] = [read('prod/cluster-secret').trim(), read('prod/admin-key').trim()];
  rmSync(path('prod'), { recursive: true });
  for (const [id, advertiseUrl, host, port, peerPort] of [
    ['n1', 'https://node1.example.com:8443', '0.0.0.0', 8443, 8444],
    ['n2', 'https://[fd00::2]:8443', '::', 8443, 8444],
    ['n3', 'https://10.0.0.3', '0.0.0.0', 443, 7000],
  ] as const) {
    expect(settingsOf(`machines/${id}`)).toMatchObject({
      id,
      clusterName: 'prod',
      data: path('machines', id, 'data'),
      advertiseUrl,
      listen: { host, port },
      peerListen: { host, port: peerPort },
      initialMembers: [{ peer: 'node1.example.com:8444' }, { peer: '[fd00::2]:8444' }, { peer: '10.0.0.3:7000' }],
      clusterSecret,
      adminKey,
      insecure: false,
    });
    // This includes a handshake with mutual TLS at the node's address.
    expect(await workspace.run(['config', 'check', '--config', path('machines', id, 'node.yaml')])).toMatchObject({ code: 0 });
  }
});

test('the systemd unit finds its credentials in the folder of a founder and of an added node, and sets the data directory', async () => {
  await init(PROD);
  await init('add prod n4=node4.example.com');
  const unit = readFileSync(new URL('../../../../../deploy/systemd/confman.service', import.meta.url), 'utf8');
  const flags = /^ExecStart=.* node --config \/etc\/confman\/node\.yaml (.*)$/m.exec(unit)![1]!;
  for (const id of ['n1', 'n4']) {
    mkdirSync(path(id));
    // The unit's user cannot read the originals.
    for (const [, name, file] of unit.matchAll(/^LoadCredential=(.*):\/etc\/confman\/(.*)$/gm))
      renameSync(path('prod/nodes', id, file!), path(id, name!));
    const argv = flags.split(' ').map((word) => word.replace('%S', '/var/lib').replace(/^\$\{CREDENTIALS_DIRECTORY\}/, path(id)));
    expect(settingsOf(`prod/nodes/${id}`, ...argv)).toMatchObject({ data: '/var/lib/confman', adminKey: read('prod/admin-key').trim() });
  }
});

test("the manual's steps for systemd leave a node.yaml that names the unit's data directory", async () => {
  await init(PROD);
  const manual = readFileSync(new URL('../../../../../docs/operating/deployment.md', import.meta.url), 'utf8');
  const steps = /(?:^ {7}.* n1\/.*\n)+/m.exec(manual)![0];
  // Only root can give a file away.
  const script = steps.replaceAll('/etc/confman', 'etc').replace('-o confman', '');
  execFileSync('sh', ['-ec', script], { cwd: path('prod/nodes'), stdio: 'pipe' });
  expect(settingsOf('prod/nodes/etc')).toMatchObject({ id: 'n1', data: '/var/lib/confman' });
  expect(statSync(path('prod/nodes/etc/node.yaml')).mode & 0o777).toBe(0o644);
});

test("keys and secrets are private, and the CA's key is in no node's folder", async () => {
  const { stdout } = await init(PROD);
  await init('add prod n4=node4.example.com');
  await init('renew prod');
  const files = Object.entries(tree()).filter(([name]) => name.startsWith('prod'));
  for (const [name, text] of files) {
    const mode = text === null ? 0o700 : /\.(?:pem|yaml)$/.test(name) ? 0o644 : 0o600;
    expect(statSync(path(name)).mode & 0o777, name).toBe(mode);
    if (mode === 0o644) expect(text).not.toContain('PRIVATE');
  }
  expect(files.filter(([, text]) => text === read('prod/ca.key')).map(([name]) => name)).toEqual(['prod/ca.key']);
  expect(stdout).toContain('Keep prod safe');
  for (const secret of ['prod/admin-key', 'prod/cluster-secret']) expect(stdout).not.toContain(read(secret).trim());
});

test('each certificate names its node and the shared name, serves both ends of a connection, and is backdated', async () => {
  passDays(0);
  await init(PROD);
  const ca = certificate('prod/ca.pem');
  const nodes = ['n1', 'n2', 'n3'].map((id) => certificate(`prod/nodes/${id}/node.pem`));
  expect(nodes.map(({ subjectAltName }) => subjectAltName)).toEqual([
    'DNS:node1.example.com, DNS:node.confman.invalid',
    'IP Address:FD00:0:0:0:0:0:0:2, DNS:node.confman.invalid',
    'IP Address:10.0.0.3, DNS:node.confman.invalid',
  ]);
  for (const node of nodes) {
    expect([node.ca, node.checkIssued(ca), node.verify(ca.publicKey)]).toEqual([false, true, true]);
    expect(node.keyUsage).toEqual(['1.3.6.1.5.5.7.3.1', '1.3.6.1.5.5.7.3.2']);
    expect(Math.round((Date.parse(node.validTo) - Date.now()) / DAY_MS)).toBe(730);
  }
  for (const each of [ca, ...nodes]) {
    expect(each.publicKey.asymmetricKeyDetails).toEqual({ namedCurve: 'prime256v1' });
    expect(Math.round((Date.now() - Date.parse(each.validFrom)) / 60_000)).toBe(60);
  }
  expect(new Set([ca, ...nodes].map(({ serialNumber }) => serialNumber)).size).toBe(4);
});

const namesIn = (folder: string): string => certificate(`${folder}/node.pem`).subjectAltName!.replaceAll(/DNS:|IP Address:|,/g, '');
const renewal = async (line: string): Promise<string> => /prod\/renewed\/[\d.-]+/.exec((await init(line)).stdout)![0];

test('further names last through renewals, and an added node gets the shared ones', async () => {
  const { stdout } = await init('prod n1=a n2=b --san n1=Localhost --san n1=[::1] --san n1=a --shared-san lb');
  expect(stdout).toContain('The certificate of n1 names a, localhost, ::1, lb, node.confman.invalid.');
  expect(namesIn('prod/nodes/n2')).toBe('b lb node.confman.invalid');
  await init('add prod n3=c --san n3=10.0.0.3');
  expect(namesIn('prod/nodes/n3')).toBe('c lb 10.0.0.3 node.confman.invalid');
  expect(namesIn(`${await renewal('renew --san n2=b2 prod n2 --shared-san lb2')}/n2`)).toBe('b lb b2 lb2 node.confman.invalid');
  const last = await renewal('renew prod');
  expect(['n1', 'n2', 'n3'].map((id) => namesIn(`${last}/${id}`))).toEqual([
    'a localhost 0:0:0:0:0:0:0:1 lb lb2 node.confman.invalid',
    'b lb b2 lb2 node.confman.invalid',
    'c lb 10.0.0.3 lb2 node.confman.invalid',
  ]);
});

test('the shared names let no node pass as another', async () => {
  await init('prod n1=a.example n2=b.example n3=10.0.0.3 --shared-san lb.example');
  const tls = { cert: read('prod/nodes/n1/node.pem'), key: read('prod/nodes/n1/node.key'), ca: read('prod/ca.pem') };
  const dialledAs = async (host: string): Promise<string | null> => handshakeError(tls, clientOptions(host, tls));
  expect(await dialledAs('a.example')).toBeNull();
  for (const host of ['b.example', '10.0.0.3']) expect(await dialledAs(host)).toContain('altnames');
});

test('in a folder of 0.8.0, a renewal adds the shared name, and a running node accepts the certificate', async () => {
  await init('new n1=a');
  mkdirSync(path('prod/addresses'), { recursive: true });
  for (const name of ['ca.pem', 'ca.key', 'cluster-secret', 'admin-key']) cpSync(path('new', name), path('prod', name));
  writeFileSync(path('prod/cluster-name'), 'prod\n');
  writeFileSync(path('prod/addresses/n1'), 'a:8443:8444\n');
  const ca = read('prod/ca.pem');
  const old = await issueCertificate({ cert: ca, key: read('prod/ca.key') }, 'prod', { id: 'n1', names: ['a'] }, Date.now());
  const folder = `${await renewal('renew prod')}/n1`;
  expect(namesIn(folder)).toBe('a node.confman.invalid');
  const current = { cert: Buffer.from(old.cert), key: Buffer.from(old.key) };
  const next = { cert: readFileSync(path(folder, 'node.pem')), key: readFileSync(path(folder, 'node.key')) };
  expect(await replacementError(current, next, 'https://a:8443', Date.now(), ca)).toBeNull();
  await init('add prod n2=b');
  expect(settingsOf('prod/nodes/n2')).toMatchObject({ join: ['https://a:8443'], log: [] });
});

test.each([[['postgres://confman@db1:5432,db2:5432/confman?sslmode=require&connect_timeout=5']], [['etcd://e1:2379', 'etcd://e2:2379']]])(
  'with the log at %s, all nodes use it, and none is formed or added',
  async (log) => {
    const { stdout } = await init(`${PROD} --log ${log.join(',')}`);
    expect(stdout.replaceAll("'", '')).toContain(`log create --log ${log.join(',')} --cluster-name prod\n`);
    expect((await init('add prod n4=b')).stdout).not.toContain('members');
    for (const id of ['n1', 'n4']) expect(settingsOf(`prod/nodes/${id}`)).toMatchObject({ log, clusterName: 'prod' });
  },
);

test('only the CA can issue certificates, and it has no intermediates', async () => {
  await init(PROD);
  const rightsOf = (file: string): unknown => {
    const parsed = new x509.X509Certificate(read(file));
    const { ca, pathLength, critical } = parsed.getExtension(x509.BasicConstraintsExtension)!;
    return { ca, pathLength, critical, usages: parsed.getExtension(x509.KeyUsagesExtension)?.usages };
  };
  const { digitalSignature, keyCertSign, cRLSign } = x509.KeyUsageFlags;
  expect(rightsOf('prod/ca.pem')).toEqual({ ca: true, pathLength: 0, critical: true, usages: keyCertSign | cRLSign });
  expect(rightsOf('prod/nodes/n1/node.pem')).toEqual({ ca: false, critical: true, usages: digitalSignature });
});

test('nodes on one machine get their own ports, and bind to loopback', async () => {
  await init('trial a=127.0.0.1 b=localhost c=[::1]:8445');
  expect((await init('add trial d=127.0.0.1')).stdout).toContain('node --config trial/nodes/d/node.yaml');
  const addresses = ['a', 'b', 'c', 'd'].map((id) => {
    const { listen, peerListen } = settingsOf(`trial/nodes/${id}`);
    return `${listen.host} ${listen.port} ${peerListen.host} ${peerListen.port}`;
  });
  expect(addresses).toEqual([
    '127.0.0.1 8443 127.0.0.1 8444',
    'localhost 8447 localhost 8448',
    '::1 8445 ::1 8446',
    '127.0.0.1 8449 127.0.0.1 8450',
  ]);
});

test('names stay text in settings, certificates and printed commands', async () => {
  const { stdout } = await workspace.run(['init-cluster', '1.10', '007=a.example', 'true=::2', 'ca.key=b.example', "--dir=-a:b's $HOME"]);
  const folder = "-a:b's $HOME/nodes";
  for (const id of ['007', 'true', 'ca.key']) expect(settingsOf(`${folder}/${id}`)).toMatchObject({ id, clusterName: '1.10' });
  expect(certificate(`${folder}/007/node.pem`).subject).toBe('O=1.10\nCN=007');
  expect(stdout).toContain(String.raw`scp -rp './-a:b'\''s $HOME/nodes/true' '[::2]:'`);
  expect(stdout).toContain(
    String.raw`--endpoint 'https://a.example:8443,https://[::2]:8443,https://b.example:8443' --ca './-a:b'\''s $HOME/ca.pem'`,
  );
});

test('the printed login has all endpoints, and a valid name for its context', async () => {
  const { stdout } = await workspace.run(['init-cluster', 'Prod EU', 'n1=a', 'n2=b']);
  expect(stdout).toContain(
    "login --context prod-eu --endpoint https://a:8443,https://b:8443 --ca 'Prod EU/ca.pem' --key-file 'Prod EU/admin-key'",
  );
});

test.each(['None', 'list', 'use', 'rm', 'help'])('the printed login avoids the reserved context name %s', async (name) => {
  expect((await init(`create ${name} n1=a`)).stdout).toContain(`login --context ${name.toLowerCase()}-cluster `);
});

test.each([
  ['prod', 'next'],
  ['next', 'prod'],
])('during a rotation, with the CA of %s before that of %s, the one of ca.key issues and new nodes trust both', async (...order) => {
  await init(PROD);
  passDays(3000);
  await init(`${PROD} --dir next`);
  const both = order.map((folder) => read(`${folder}/ca.pem`)).join('');
  writeFileSync(path('prod/ca.pem'), both);
  cpSync(path('next/ca.key'), path('prod/ca.key'));
  expect(await init('renew prod')).toMatchObject({ code: 0, stdout: expect.not.stringContaining('when the CA ends') as string });
  await init('add prod n4=b');
  expect(certificate('prod/nodes/n4/node.pem').verify(certificate('next/ca.pem').publicKey)).toBe(true);
  expect(read('prod/nodes/n4/ca.pem')).toBe(both);
});

test("an added node joins the others, also after the founders' folders were moved away", async () => {
  await init(PROD);
  const { clusterSecret } = settingsOf('prod/nodes/n1');
  rmSync(path('prod/nodes'), { recursive: true });
  const before = tree();
  const { stdout } = await init('add prod n4=node4.example.com');
  for (const verb of ['add', 'replace'])
    expect(stdout).toContain(`members ${verb} n4 --peer node4.example.com:8444 --url https://node4.example.com:8443 `);
  expect(settingsOf('prod/nodes/n4')).toMatchObject({
    clusterName: 'prod',
    clusterSecret,
    initialMembers: [],
    join: ['https://node1.example.com:8443', 'https://[fd00::2]:8443', 'https://10.0.0.3'],
    advertisePeer: 'node4.example.com:8444',
  });
  expect(certificate('prod/nodes/n4/node.pem').verify(certificate('prod/ca.pem').publicKey)).toBe(true);
  expect(tree()).toMatchObject(before);
});

test('the second node comes with the change that keeps the first one from forming a cluster again', async () => {
  await init('prod n1=node1.example.com');
  const line = /^ +(join: .*)$/m.exec((await init('add prod n2=[fd00::2]')).stdout)?.[1];
  const file = 'prod/nodes/n1/node.yaml';
  writeFileSync(path(file), read(file).replace(/initial-cluster:\n.*/, line ?? ''));
  expect(settingsOf('prod/nodes/n1')).toMatchObject({ initialMembers: [], join: ['https://[fd00::2]:8443'] });
  expect((await init('add prod n3=node3.example.com')).stdout).not.toContain('join:');
});

test('a renewal keeps every earlier key pair, and never outlives the CA', async () => {
  await init(PROD);
  passDays(3000);
  const today = `prod/renewed/${new Date().toISOString().slice(0, 10)}`;
  await init('renew prod n2');
  const before = tree();
  const { stdout } = await init('renew prod');
  expect(tree()).toMatchObject(before);
  expect([readdirSync(path(today)), readdirSync(path(`${today}.2`))]).toEqual([['n2'], ['n1', 'n2', 'n3']]);
  const [old, next] = [certificate('prod/nodes/n2/node.pem'), certificate(`${today}.2/n2/node.pem`)];
  expect([next.subjectAltName, next.validTo]).toEqual([old.subjectAltName, certificate('prod/ca.pem').validTo]);
  expect(next.publicKey.equals(old.publicKey)).toBe(false);
  expect(stdout).toMatch(/when the CA ends[^]*not in use yet/);

  passDays(651);
  expect(await init('renew prod')).toMatchObject({ code: 1, stderr: expect.stringContaining('the CA expired on') as string });
});

test.each<[string, number, string]>([
  [PROD, 4, 'exists already'],
  ['other n1=a --dir dist', 4, 'exists already'],
  ['n1=a n2=b', 2, "the cluster's name comes before"],
  ['../other n1=a', 2, 'a cluster name has'],
  ['other n1=a b.example', 2, 'a node is NAME=HOST'],
  ['other n1=a ../n2=b', 2, 'a node name is'],
  ['other n1=a N1=b', 2, 'there is a node N1 already'],
  ...['', 'https://a', '0.0.0.0', '::', '10.1', '10.0.0.256', '*.example', 'a..b', 'a,b', 'u@a', 'fe80::1%eth0', '[a:b]', 'a:'].map(
    (host): [string, number, string] => [`other n1=${host}`, 2, 'expected the DNS name or IP address'],
  ),
  ['other n1=a:0', 2, 'the port of n1'],
  ['other n1=a:65535', 2, 'the peer port of n1'],
  ['other n1=a:1:1', 2, 'must differ'],
  ['other n1=a:8443 n2=a:8444', 2, 'n1 and n2 would both use port 8444'],
  ['other n1=localhost n2=b', 2, 'n2 could not reach n1'],
  ['other n1=a --dir package.json/x', 1, 'package.json'],
  ['other n1=a --san b', 2, 'For all nodes, use --shared-san'],
  ['other n1=a --san n2=b', 2, 'NAME is one of n1.'],
  ['other n1=a --shared-san n1=b', 2, 'For one node, use --san'],
  ...['b:443', '*.example', '0.0.0.0', 'a,b', ''].map((host): [string, number, string] => [
    `other n1=a --san n1=${host}`,
    2,
    'without a port',
  ]),
  ['other n1=a --log mysql://db', 2, '--log: expected postgres://'],
  ['other n1=a --log postgres://u:secret@db/confman', 2, 'give the password by'],
  ['other n1=a --log postgres://db/confman --log etcd://e:2379', 2, 'of one kind'],
  ['add prod n4=b --san n1=c', 2, 'NAME is one of n4.'],
  ['renew prod n1 --san n2=c', 2, 'NAME is one of n1.'],
  ['add prod n1=b', 2, 'there is a node n1 already'],
  ['add prod n4=10.0.0.3:7000', 2, 'n3 and n4 would both use port 7000'],
  ['add other n4=b', 3, 'name the folder that init-cluster wrote'],
  ['renew prod n1 n9', 3, 'no node "n9", only n1, n2, n3'],
])('init-cluster %s exits with %i and writes nothing', async (line, code, message) => {
  await init(PROD);
  const before = tree();
  expect(await init(line)).toMatchObject({ code, stdout: '', stderr: expect.stringContaining(message) as string });
  expect(tree()).toEqual(before);
});

test.each<[string, () => void, string]>([
  ['a missing CA key', () => rmSync(path('prod/ca.key')), 'ca.key: name the folder'],
  ['the key of another CA', () => cpSync(path('prod/nodes/n1/node.key'), path('prod/ca.key')), 'are not the pair'],
  ['an empty secret', () => writeFileSync(path('prod/cluster-secret'), ''), 'cluster-secret: a secret has'],
  ['an invalid further name', () => writeFileSync(path('prod/sans'), 'a b\n'), 'sans: "a b": expected a DNS name'],
  ['an invalid log', () => writeFileSync(path('prod/log'), 'db\n'), 'log: expected postgres://'],
  ['a folder of that name', () => mkdirSync(path('prod/nodes/n4')), 'exists already'],
])('with %s, no node is added', async (_, damage, message) => {
  await init(PROD);
  damage();
  const before = tree();
  expect((await init('add prod n4=b')).stderr).toContain(message);
  expect(tree()).toEqual(before);
});

test('a link that leads nowhere is not replaced', async () => {
  symlinkSync('absent', path('prod'));
  expect((await init(PROD)).code).toBe(4);
});

test('a write that fails halfway leaves nothing, and a strict umask hides no public file', () => {
  const umask = process.umask(0o077);
  onTestFinished(() => void process.umask(umask));
  const before = tree();
  const file = { path: 'a', text: '', isPublic: true };
  expect(() => writeNewFolder(path('new'), [file, { path: 'a/b', text: '' }])).toThrow('cannot be written');
  expect(tree()).toEqual(before);
  writeNewFolder(path('new'), [file]);
  expect(statSync(path('new/a')).mode & 0o777).toBe(0o644);
});
