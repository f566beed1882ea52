/**
 * Runs the recipe for secrets in `sops.md` as printed, with the real SOPS and yq, and a running program:
 * `npm run test:release -- tools`. The cases run side by side, each with its own name in place of `shop`.
 */
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { namespacePath } from '../../../lib/contract/api-paths.ts';
import type { PutPolicyRequest } from '../../../lib/contract/schemas/policies.ts';
import type { RequestSummary } from '../../../lib/contract/schemas/change-requests.ts';
import { stopProcess } from '../../../server/external-log/testing/stop-process.ts';
import { until } from '../../../testing/harness/until.ts';
import { RealCluster } from '../../cluster/cluster.ts';
import { signIn } from '../../cluster/sign-in.ts';
import { shell } from '../../cluster/workflow.ts';
import { programOf } from '../programs.ts';

vi.setConfig({ maxConcurrency: 10 });

const ROOT = join(import.meta.dirname, '..', '..', '..');
const CLI = join(ROOT, 'dist', 'cli.mjs');
const SECRET = 'correct-horse-pa$$word';
const sops = await programOf('go-sops', '3.13.1', { program: 'sops', variable: 'CONFMAN_TOOL_SOPS' });
const yq = await programOf('go-yq', '4.53.2', { program: 'yq', variable: 'CONFMAN_TOOL_YQ' });
const age = await programOf('age', '1.3.1', { probe: '--version' });

/** Returns the commands in the numbered steps of a section. */
function commandsOf(page: string, heading: string, count: number): readonly string[] {
  const [section = ''] =
    readFileSync(join(ROOT, 'docs', page), 'utf8')
      .split(`# ${heading}\n`)[1]
      ?.split(/^##/m) ?? [];
  const commands = section.match(/^ {7}\S.*\n(?: {7}.*\n)*/gm) ?? [];
  expect(commands).toHaveLength(count);
  return commands.map((command) => command.trim());
}

const [RESTRICT = '', ENCRYPT = '', PLAN = '', APPLY = '', START = ''] = commandsOf('guides/sops.md', 'Set up the pipeline', 5);
const EXEMPT = /^ {4}(confman policy set shop except=.*)/m.exec(readFileSync(join(ROOT, 'docs/guides/sops.md'), 'utf8'))?.[1] ?? 'false';
const GUARDED: PutPolicyRequest = {
  review: { approvals: 1, trustedProposers: ['editor', 'revealer'] },
  rollout: { required: true, stages: [100], bake: '1s' },
};
/** Logs the variables of each start. */
const PROGRAM = '#!/bin/sh\necho "$DB_POOL $DB_PASSWORD $API_TOKEN" >> starts\nexec sleep 3600\n';

const cleanups: (() => unknown)[] = [];
const keys = { viewer: '', service: '', editor: '', revealer: '' };
let [folder, recipient] = ['', ''];
let cluster: RealCluster;
let reviewer: Readonly<Record<string, string>>;

const envOf = (key: string): Readonly<Record<string, string>> => ({
  PATH: [dirname(sops!), dirname(age!), dirname(yq!), process.env['PATH']].join(':'),
  CONFMAN_ENDPOINT: cluster.nodes[0]!.url,
  CONFMAN_KEY: key,
  SOPS_AGE_KEY_FILE: join(folder, 'age.key'),
});
const api: (path: string, request?: Parameters<RealCluster['api']>[2]) => ReturnType<RealCluster['api']> = async (path, request) =>
  cluster.api(cluster.nodes[0]!, path, request);

/** A repository, its pipeline and its program. */
class Service {
  readonly name: string;
  /** Replaces that of the recipe's files of secrets. */
  extension = 'env';
  readonly #cwd: string;
  readonly #pipelineKey: string;

  constructor(name: string, mayReveal: boolean) {
    this.name = `${name}-${mayReveal ? 'reveal' : 'blind'}`;
    this.#cwd = join(folder, this.name);
    this.#pipelineKey = mayReveal ? keys.revealer : keys.editor;
    mkdirSync(join(this.#cwd, 'config/prod'), { recursive: true });
    writeFileSync(join(this.#cwd, 'server'), PROGRAM, { mode: 0o755 });
  }

  get starts(): readonly string[] {
    const log = join(this.#cwd, 'starts');
    return existsSync(log) ? (readFileSync(log, 'utf8').match(/\S.*\S/g) ?? []) : [];
  }

  /** Runs a script, as an administrator by default. It must succeed, and print no secret. */
  async run(script: string, key = cluster.adminKey): Promise<string> {
    const output = await shell(
      `exec 2>&1\n${script.replaceAll('shop', this.name).replaceAll('*.env', `*.${this.extension}`)}`,
      this.#cwd,
      envOf(key),
    ).catch((error: unknown) => {
      throw new Error(`${script}: ${(error as { readonly stdout: string }).stdout}`);
    });
    if (output.includes(SECRET)) throw new Error(`${script} has printed a secret`);
    return output.replaceAll(this.name, 'shop');
  }

  write(file: string, text: string): void {
    writeFileSync(join(this.#cwd, 'config', file), text);
  }

  async encrypt(file: string, text: string): Promise<void> {
    this.write(file, text);
    await this.run(ENCRYPT.replace('age1…', recipient).replace('prod.env', file));
  }

  async plan(options = ''): Promise<string> {
    return this.run(`SOPS_AGE_KEY_FILE=missing; ${PLAN} ${options}`, keys.viewer);
  }

  async job(script: string): Promise<string> {
    return this.run(`rm -rf job; mkdir job; cp -r config job; cd job; ${script}`, this.#pipelineKey);
  }

  /** Runs the job of a merge, and approves its requests. @returns their namespaces */
  async merge(): Promise<readonly string[]> {
    const approved = new Set<string>();
    let hasEnded = false;
    const job = this.job(APPLY).finally(() => (hasEnded = true));
    const attend = async (): Promise<boolean> => {
      const open = (await api(`/change-requests?state=open&prefix=${this.name}`)).json['items'] as RequestSummary[];
      for (const { namespace, number } of open) {
        const [path, id] = [`/namespaces/${encodeURIComponent(namespace)}/change-requests/${number}`, namespace.replace(this.name, 'shop')];
        const review = { method: 'POST', key: null, headers: reviewer, body: { iteration: 1, verdict: 'approve' } };
        if (!approved.has(id)) expect((await api(`${path}/reviews`, review)).status).toBe(200);
        approved.add(id);
      }
      return hasEnded;
    };
    await Promise.all([job, until('the job ends', attend, { timeoutMs: 300_000, intervalMs: 500 })]);
    return [...approved];
  }

  async start(): Promise<void> {
    const env = { ...envOf(keys.service), HOME: this.#cwd } as unknown as NodeJS.ProcessEnv;
    const args = START.replaceAll('shop', this.name).split(' ').slice(1);
    const child = spawn(process.execPath, [CLI, ...args], { cwd: this.#cwd, env, stdio: 'ignore' });
    cleanups.push(async () => stopProcess(child, 'SIGTERM'));
    await until('the program starts', () => this.starts.length > 0);
  }

  async putPolicy(path: string, body: PutPolicyRequest): Promise<void> {
    const { status, json } = await api(`${namespacePath(path.replace('shop', this.name))}/policy?confirm=true`, { method: 'PUT', body });
    if (status >= 300) throw new Error(JSON.stringify(json));
  }
}

describe.runIf(sops !== null && age !== null && yq !== null).concurrent('SOPS', () => {
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'confman-sops-'));
    cleanups.push(() => rmSync(folder, { recursive: true }));
    cluster = await RealCluster.start({ nodes: 1 });
    cleanups.push(async () => cluster.stop());
    const admin = async (script: string): Promise<string> => (await shell(script, folder, envOf(cluster.adminKey))).trim();
    recipient = await admin('age-keygen -o age.key && age-keygen -y age.key');
    reviewer = await signIn(cluster, cluster.nodes[0]!, 'ana', await admin('confman users add ana --role editor'));
    for (const [name, role, reveal] of [
      ['viewer', 'viewer', false],
      ['service', 'viewer', true],
      ['editor', 'editor', false],
      ['revealer', 'editor', true],
    ] as const)
      keys[name] = (await api('/keys', { method: 'POST', body: { name, role, reveal } })).json['secret'] as string;
  });
  afterAll(async () => {
    for (const cleanUp of cleanups.toReversed()) await cleanUp();
  });

  test.for([true, false])('a new secret takes one approval and one rollout: reveal %s', async (mayReveal) => {
    const service = new Service('new', mayReveal);
    service.write('prod.yaml', 'DB_POOL: 10\n');
    await service.encrypt('prod.env', `DB_PASSWORD='${SECRET}'\nOLD_KEY='x'\n`);
    await service.run(RESTRICT);
    await expect(service.job(`SOPS_AGE_KEY_FILE=missing; ${APPLY}`)).rejects.toThrow('data key');
    await service.job(APPLY);
    await service.start();
    await service.putPolicy('shop/prod', { ...GUARDED, required: ['DB_PASSWORD', 'API_TOKEN'] });

    service.write('prod.yaml', 'DB_POOL: 20\n');
    await service.encrypt('prod.env', `DB_PASSWORD='${SECRET}' # why\nAPI_TOKEN='2027-03-01'\n`);
    expect(await service.plan()).toMatch(/\+ API_TOKEN .*- OLD_KEY .*1 to add, 1 to change, 1 to compare when written, 1 to delete/s);
    expect(await service.merge()).toEqual(['shop/prod']);
    expect(service.starts).toEqual([`10 ${SECRET}`, `20 ${SECRET} 2027-03-01`]);
    const read = async (key: string): Promise<number> =>
      (await api(`/namespaces/${service.name}%2Fprod/config/DB_PASSWORD`, { key })).status;
    expect([await read(keys.service), await read(keys.viewer)]).toEqual([200, 403]);
  });

  test('a pull request fails for a file that is not encrypted, or cannot be decrypted', async () => {
    const service = new Service('broken', true);
    await service.run(RESTRICT);
    service.write('prod.env', "A_TOKEN='a'\n");
    await expect(service.plan()).rejects.toThrow('config/prod.env is not encrypted');
    await service.encrypt('prod.env', "A_TOKEN='a'\n");
    await service.run(`echo "NEW_TOKEN='b'" >> config/prod.env`);
    await expect(service.plan()).rejects.toThrow('readable in git: NEW_TOKEN');
    await service.run(String.raw`sed -i '/NEW_TOKEN/d; s/$/\r/' config/prod.env`);
    await expect(service.plan()).rejects.toThrow('config/prod.env is not encrypted');
    service.write('prod.env', "A_TOKEN='a'\n");
    await service.run(`sops encrypt --age ${recipient} --encrypted-regex '^stringData$' --in-place config/prod.env`);
    await expect(service.plan()).rejects.toThrow('has encrypted no value');
  });

  test.for([
    ['yq', ''],
    ['yq', '--flatten --lists index'],
    ['yq', '--spring-profile prod'],
    ['sops', '--flatten --lists index'],
    ['sops', '--spring-profile prod'],
  ] as const)('a file gives the same entries after %s has rewritten it: %s', async ([tool, options]) => {
    const service = new Service(`${tool}${options.length}`, true);
    const yaml = `defaults: &d {timeout: 30, pool: 1}
<<: *d
db: &db
  pool: !!int "5"
  <<: *d
replicas:
  - <<: [*db, *d]
    name: "it's"
`;
    service.write('prod.yaml', yaml);
    const source = `config/prod.yaml -n shop/prod --prune ${options}`;
    await service.run(`confman apply ${source} --yes`);
    const rewrite = tool === 'yq' ? 'yq -i . "$f"' : `sops encrypt --age ${recipient} --in-place "$f" && sops decrypt --in-place "$f"`;
    expect(await service.run(`f=config/prod.yaml; ${rewrite} && cat "$f"`)).toContain('!!merge <<');
    expect(await service.run(`confman plan ${source}`)).toContain('No changes');
  });

  test('nested secrets are applied, and their environment is removed under review despite required keys', async () => {
    const service = new Service('gone', true);
    service.extension = 'yml';
    await service.run(RESTRICT);
    for (const name of ['prod', 'qa']) service.write(`${name}.yaml`, 'db: {pool: 10}\n');
    await service.encrypt('qa.yml', `db: {password: '${SECRET}'}\n`);
    expect(await service.plan('--flatten')).toContain('+ db/password');
    await service.job(`${APPLY} --flatten`);
    await service.run('confman policy set shop required=db/pool review.approvals=1 --yes && rm config/qa.*');
    const withoutSecrets = (command: string): string => `${command.replace(/--secrets \S+/, '')} --flatten`;
    await expect(service.run(withoutSecrets(PLAN), keys.viewer)).rejects.toThrow('required-key');
    await service.run(`${EXEMPT} --yes`);
    expect(await service.run(withoutSecrets(PLAN), keys.viewer)).toContain('2 to delete');
    expect(await service.job(withoutSecrets(APPLY))).toContain('shop/qa');
    expect(await service.run(withoutSecrets(PLAN), keys.viewer)).toContain('No changes');
  });

  test('a plan finds the same keys in an encrypted file as in the decrypted one', async () => {
    const service = new Service('formats', true);
    await service.putPolicy('shop', { restricted: ['**'] });
    const yaml =
      '# c\ndb: &d {user: a, port: 1, none: {}}\nmore: {<<: *d, "on": true}\nhosts:\n  - a\n  # c\n  - b\nx_unencrypted: 1\ne: ""\nf: null\n';
    await service.encrypt('a.yaml', yaml);
    await service.encrypt('b.json', '{"db": {"user": "a", "mac": "b"}, "hosts": [1, true], "e": "", "sops_x": null}');
    await service.encrypt('c.env', 'export A="a\\nb" # c\nB=\nC_unencrypted=$A\ndb/user=1\n# c\n');
    await service.encrypt('d.ini', 'top=1\n; c\n[db]\nuser=a\ne=\n');
    const plan = `confman plan config --documents --prefix shop --secrets '*.*'`;
    const both = `${plan}; ${plan} --flatten --lists index`;
    const keysIn = (output: string): readonly string[] => output.match(/^ {2}\+ \S+/gm) ?? [];
    const encrypted = keysIn(await service.run(both));
    expect(encrypted).toContain('  + hosts/1');
    expect(encrypted).toEqual(keysIn(await service.job(`for file in config/*.*; do sops decrypt --in-place "$file"; done; ${both}`)));
  });
});
