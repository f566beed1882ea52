/** Runs OpenTofu's Consul backend, set up as docs/guides/consul.md prints it: `npm run test:release -- opentofu`. */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { confman } from '../../cluster/cli.ts';
import { RealCluster } from '../../cluster/cluster.ts';
import { programOf } from '../programs.ts';

const program = await programOf('opentofu', '1.11.5', { title: 'OpenTofu', program: 'tofu' });

const GUIDE = /^### OpenTofu$.+?^## /ms.exec(readFileSync(join(import.meta.dirname, '../../../docs/guides/consul.md'), 'utf8'))![0];
const BACKEND = /^ {4}terraform \{$.+?^ {4}\}$/ms.exec(GUIDE)![0];
const APPLY = ['apply', '-auto-approve'];

let cluster: RealCluster;
let token = '';

/** A configuration with one built-in resource, which needs no download and keeps a text in the state. */
class Project {
  readonly folder: string;
  readonly #name: string;

  constructor(name: string, folder = name) {
    this.#name = name;
    this.folder = join(cluster.folder, folder);
    mkdirSync(this.folder);
    this.setText('one');
  }

  /** @param change makes another backend of the printed one */
  init(change = (backend: string): string => backend, provisioner = ''): this {
    const backend = BACKEND.replace('127.0.0.1:6100', new URL(cluster.nodes[0]!.url).host).replace('/shop"', `/${this.#name}"`);
    const resource = `resource "terraform_data" "text" {\n triggers_replace = sensitive(file("text"))\n ${provisioner}\n}\n`;
    writeFileSync(join(this.folder, 'main.tf'), `${change(backend)}\n${resource}`);
    this.run('init', '-reconfigure');
    return this;
  }

  setText(text: string): void {
    writeFileSync(join(this.folder, 'text'), text);
  }

  #spawn(args: readonly string[]): { readonly status: number | null; readonly stdout: string; readonly stderr: string } {
    const env = { PATH: process.env['PATH'], HOME: this.folder, TF_CLI_ARGS: '-no-color', CONSUL_HTTP_TOKEN: token };
    return spawnSync(program!, args, { cwd: this.folder, env: env as unknown as NodeJS.ProcessEnv, encoding: 'utf8' });
  }

  run(...args: readonly string[]): string {
    const { status, stdout, stderr } = this.#spawn(args);
    if (status !== 0) throw new Error(`tofu ${args.join(' ')} ended with ${status}: ${stderr}`);
    return stdout;
  }

  /** Returns the error of an `apply` in one line, and whether it has left a state that it could not save. */
  failedApply(): { readonly error: string; readonly isUnsaved: boolean } {
    const { status, stderr } = this.#spawn(APPLY);
    if (status === 0) throw new Error('tofu apply has succeeded');
    return { error: stderr.replaceAll(/\s+/g, ' '), isUnsaved: existsSync(join(this.folder, 'errored.tfstate')) };
  }

  /** Runs the guide's command for an unsaved state, and returns the plan that follows. */
  recover(): string {
    this.run(.../`tofu (state push .+?)`/.exec(GUIDE)![1]!.split(' '));
    return this.run('plan');
  }
}

async function keysOf(prefix: string): Promise<readonly string[]> {
  const response = await fetch(`${cluster.nodes[1]!.url}/v1/kv/tofu/${prefix}?keys`, { headers: { 'x-consul-token': token } });
  return (await response.json()) as readonly string[];
}

describe.runIf(program !== null)("OpenTofu's Consul backend", () => {
  beforeAll(async () => {
    cluster = await RealCluster.start();
    for (const [, command = ''] of GUIDE.matchAll(/^ {4}.*confman ([^)\n]+)/gm)) {
      const env = { CONFMAN_ENDPOINT: cluster.nodes[0]!.url, CONFMAN_KEY: cluster.adminKey };
      const ending = await confman(command.replaceAll("'", '').split(' '), env);
      if (ending.code !== 0) throw new Error(ending.err);
      token = ending.out.trim();
    }
  });
  afterAll(async () => cluster.stop());

  test('keeps a restricted state that another checkout finds at another node, until it is destroyed', async () => {
    expect(new Project('shop').init().run(...APPLY)).toContain('1 added');
    const other = new Project('shop', 'checkout').init((backend) => backend.replace(/127[\d.:]+/, new URL(cluster.nodes[2]!.url).host));
    expect(other.run('plan')).toContain('No changes');
    const env = { CONFMAN_ENDPOINT: cluster.nodes[0]!.url, CONFMAN_KEY: cluster.adminKey };
    const viewer = (await confman(['keys', 'create', 'viewer', '--role', 'viewer'], env)).out.trim();
    const response = await fetch(`${cluster.nodes[0]!.url}/v1/kv/tofu/shop`, { headers: { 'x-consul-token': viewer } });
    expect([response.status, await response.text()]).toEqual([403, expect.stringContaining('restricted')]);
    expect(other.run('destroy', '-auto-approve')).toContain('1 destroyed');
    expect(other.run('state', 'list')).toBe('');
  });

  test('creates, lists and deletes workspaces', async () => {
    const project = new Project('spaces').init();
    project.run(...APPLY);
    project.run('workspace', 'new', 'qa');
    expect(project.run('workspace', 'list').trim()).toBe('default\n* qa');
    expect(project.run('plan')).toContain('1 to add');
    project.run('workspace', 'select', 'default');
    project.run('workspace', 'delete', 'qa');
    expect(await keysOf('spaces')).toEqual(['tofu/spaces']);
  });

  test('splits a large state, and removes the chunks once it is small again', async () => {
    const project = new Project('large').init();
    project.setText('x'.repeat(1_500_000));
    project.run(...APPLY);
    expect(await keysOf('large/')).toHaveLength(3);
    expect(project.run('plan')).toContain('No changes');
    project.setText('small, with €');
    project.run(...APPLY);
    expect(await keysOf('large')).toEqual(['tofu/large']);
  });

  test('is told to turn locks off before it changes anything', () => {
    const project = new Project('locked').init((backend) => backend.replace(/lock += false/, ''));
    expect(project.failedApply()).toEqual({ error: expect.stringContaining('set lock = false') as string, isUnsaved: false });
  });

  test.each([
    ['gzip', 'lock ', 'gzip = true\n lock ', 'set gzip = false'],
    ['slash', '/slash"', '/slash/"', 'may not start or end with "/"'],
  ])('is told why it cannot save the state with a %s, and recovers as the guide says', (name, printed, changed, advice) => {
    const project = new Project(name).init((backend) => backend.replace(printed, changed));
    expect(project.failedApply()).toEqual({ error: expect.stringContaining(advice) as string, isUnsaved: true });
    expect(project.init().recover()).toContain('No changes');
  });

  test('does not overwrite the state that another run has saved meanwhile', () => {
    const other = new Project('shared', 'other').init();
    other.run(...APPLY);
    other.setText('two');
    const provisioner = `provisioner "local-exec" { command = "'${program}' -chdir='${other.folder}' apply -auto-approve" }`;
    const project = new Project('shared').init(undefined, provisioner);
    project.setText('three');
    expect(project.failedApply()).toEqual({ error: expect.stringContaining('CAS failed') as string, isUnsaved: true });
    expect(other.run('plan')).toContain('No changes');
  });

  test('is told why it cannot save a large state with non-ASCII text, and saves it up to 4 MiB once values may be larger', async () => {
    const project = new Project('euros').init();
    project.setText('€'.repeat(1_390_000));
    expect(project.failedApply()).toEqual({ error: expect.stringContaining('Raise max-value-bytes') as string, isUnsaved: true });
    await Promise.all(cluster.nodes.map(async (node) => node.terminate()));
    for (const node of cluster.nodes) node.start({ '--max-value-bytes': '4MiB' });
    await cluster.ready();
    expect(project.recover()).toContain('No changes');
  });
});
