/** Compares the everyday commands with the shortest Node.js program that reads an entry, and with etcdctl. `npm run bench -- cli`. */
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join, resolve } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { RealCluster } from '../e2e/cluster/cluster.ts';
import { startInitialized } from '../e2e/cluster/init-cluster.ts';
import { entryPath } from '../lib/contract/api-paths.ts';
import { assert, must } from '../lib/kernel/assert.ts';
import { etcdProgram } from '../testing/harness/etcd.ts';
import { describeMachine } from './machine.ts';
import { Processes } from './processes.ts';
import { spreadOf } from './stats.ts';
import { etcdVersion, startEtcd } from './subjects/etcd.ts';

const ROOT = join(import.meta.dirname, '..');
const RATIO_MAX = process.versions.node.startsWith('20.') ? 2 : 1.5;

const { values: options } = parseArgs({ options: { rounds: { type: 'string', default: '21' }, against: { type: 'string' } } });

interface Row {
  readonly name: string;
  /** The program and its arguments. `#` is a new number in each run. */
  readonly words: readonly string[];
  readonly output: RegExp;
  readonly hasTarget?: boolean;
}

interface Setting {
  readonly name: string;
  readonly env: Readonly<Record<string, string>>;
  /** The first is the shortest program. */
  readonly rows: readonly Row[];
}

const COMMANDS: readonly (readonly [line: string, output: RegExp])[] = [
  ['put shop k v#', /revision/],
  ['get shop k', /^v\d+$/],
  ['ls shop', /^k /m],
  ['run -n shop -- env', /^K=v\d+$/m],
];

const print = (text: string): void => void process.stdout.write(`${text}\n`);
const processes = new Processes();
const folder = processes.tempDir();
let runs = 0;

/** Returns the rows of the command that npm would install from a checkout. */
function installedRows(root: string, name: string): readonly Row[] {
  const { bin } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { readonly bin: { readonly confman: string } };
  return COMMANDS.map(([line, output]) => ({
    name: `${name} ${line}`,
    words: [process.execPath, join(root, bin.confman), ...line.split(' ')],
    output,
    hasTarget: root === ROOT && line.startsWith('get '),
  }));
}

/** @param ca file of the certificate authority, with TLS */
function rowsFor(cluster: RealCluster, ca?: string): readonly Row[] {
  const url = new URL(entryPath('shop', 'k'), must(cluster.nodes[0], 'the cluster has nodes').url);
  const scheme = url.protocol.slice(0, -1);
  const trust = ca === undefined ? '' : `ca: require('node:fs').readFileSync(${JSON.stringify(ca)}), `;
  const request = `{ ${trust}headers: { authorization: 'Bearer ${cluster.adminKey}' } }`;
  const shortest = join(folder, `${scheme}.cjs`);
  writeFileSync(shortest, `require('node:${scheme}').get('${url.href}', ${request}, (response) => response.pipe(process.stdout));`);
  return [
    { name: 'shortest program', words: [process.execPath, shortest], output: /"value":"v\d+"/ },
    ...installedRows(ROOT, 'confman'),
    { name: './confman get shop k', words: [join(ROOT, 'confman'), 'get', 'shop', 'k'], output: /^v\d+$/ },
    ...(options.against === undefined ? [] : installedRows(resolve(options.against), 'other')),
  ];
}

async function etcdRows(version: string | null): Promise<readonly Row[]> {
  if (version === null) return [];
  const port = await (await startEtcd(processes, version)).leaderPort();
  const etcdctl = [join(dirname(etcdProgram()), 'etcdctl'), '--endpoints', `http://127.0.0.1:${port}`];
  return [
    { name: 'etcdctl put k v#', words: [...etcdctl, 'put', 'k', 'v#'], output: /OK/ },
    { name: 'etcdctl get k', words: [...etcdctl, 'get', 'k'], output: /v\d/ },
  ];
}

async function plainSetting(etcd: string | null): Promise<Setting> {
  const cluster = await RealCluster.start({ productDefaults: true });
  processes.atEnd(async () => cluster.stop());
  const env = { CONFMAN_ENDPOINT: cluster.nodes.map(({ url }) => url).join(), CONFMAN_KEY: cluster.adminKey, HOME: folder };
  return { name: 'HTTP', env, rows: [...rowsFor(cluster), ...(await etcdRows(etcd))] };
}

async function contextSetting(): Promise<Setting> {
  const { cluster, home, folder: prod } = await startInitialized({ productDefaults: true, onEnd: (stop) => processes.atEnd(stop) });
  const env = { HOME: home, XDG_STATE_HOME: join(home, 'state'), CONFMAN_CONTEXT: 'prod' };
  return { name: 'TLS, context', env, rows: rowsFor(cluster, join(prod, 'ca.pem')) };
}

/** No other variable is passed on, because some, such as `NODE_EXTRA_CA_CERTS`, slow down every start of Node.js. */
async function timeMs({ env }: Setting, { name, words: [program = '', ...args], output }: Row): Promise<number> {
  const all = { ...env, PATH: [dirname(process.execPath), process.env['PATH']].join(delimiter) } as unknown as NodeJS.ProcessEnv;
  const numbered = args.map((word) => (word === 'v#' ? `v${++runs}` : word));
  const startedMs = performance.now();
  const { stdout } = await promisify(execFile)(program, numbered, { cwd: folder, env: all });
  const tookMs = performance.now() - startedMs;
  assert(output.test(stdout), () => `${name}: ${stdout}`);
  return tookMs;
}

async function measure(setting: Setting): Promise<void> {
  const { rows } = setting;
  // The shortest program comes last here, when the entry exists.
  for (const row of [...rows.slice(1), ...rows.slice(0, 1)]) await timeMs(setting, row);
  const times = rows.map((): number[] => []);
  for (let round = 0; round < Number(options.rounds); round++)
    for (const [at, row] of rows.entries()) times[at]?.push(await timeMs(setting, row));
  for (const [at, { name, hasTarget = false }] of rows.entries()) {
    const own = times[at] ?? [];
    const { median, min, max } = spreadOf(own.map((ms, round) => ms / (times[0]?.[round] ?? NaN)));
    const verdict = median <= RATIO_MAX ? 'yes' : 'NO';
    const ratio = `${median.toFixed(2)} (${min.toFixed(2)} to ${max.toFixed(2)})`;
    print(`| ${setting.name} | ${name} | ${spreadOf(own).median.toFixed(0)} | ${ratio} | ${hasTarget ? verdict : ''} |`);
  }
}

try {
  assert(/^[1-9]\d*$/.test(options.rounds), '--rounds is a positive whole number');
  const etcd = await etcdVersion();
  print(JSON.stringify({ ...describeMachine(ROOT), etcd: etcd ?? 'not installed' }));
  print(`| Connection | Command | ms | To the shortest program | At most ${RATIO_MAX} |\n|---|---|---|---|---|`);
  await measure(await plainSetting(etcd));
  await measure(await contextSetting());
} finally {
  await processes.end();
}
