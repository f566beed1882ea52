/** Runs the GitHub Actions workflow of the manual on a local git repository, with a local issuer in place of GitHub's. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { runInNewContext } from 'node:vm';
import { parse } from 'yaml';
import type { TestIssuer } from '../../server/auth/testing/test-issuer.ts';
import { TestAuthority } from '../../server/peers/testing/certificates.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const GUIDE = readFileSync(join(ROOT, 'docs', 'guides', 'git.md'), 'utf8').split('\n## GitHub Actions\n')[1] ?? '';
const TOKEN_HOST = 'tokens.invalid';
/** The first renewal of a job's token fails. */
const FAILED_TOKEN_REQUEST = 2;
const TOKEN_TLS = new TestAuthority().issue('tokens', { dnsName: TOKEN_HOST });

interface Step {
  readonly name?: string;
  readonly if?: string;
  readonly uses?: string;
  readonly with?: { readonly ref?: string };
  readonly run?: string;
}

export interface Event {
  readonly name: 'push' | 'pull_request';
  readonly ref: string;
  readonly sha: string;
  readonly isFork?: boolean;
}

/** Returns the code blocks of the recipe in one language, in their order. */
export function recipeBlocks(language: string): readonly string[] {
  return GUIDE.split(`\`\`\`${language}\n`)
    .slice(1)
    .map((rest) => rest.split('```')[0] ?? '');
}

/** Runs a script in which `confman` is the built program. */
export async function shell(script: string, cwd: string, env: Readonly<Record<string, string>> = {}): Promise<string> {
  const all = { PATH: process.env['PATH'], HOME: cwd, CLI: join(ROOT, 'dist', 'cli.mjs'), ...env } as unknown as NodeJS.ProcessEnv;
  return (await promisify(execFile)('bash', ['-ec', `confman() { node "$CLI" "$@"; }\n${script}`], { cwd, env: all })).stdout;
}

export class Workflow {
  /** Name of the repository, which is part of the subject of its tokens. */
  repository = 'acme/shop';
  /** Replaces the time for which a job waits. */
  wait = '30m';
  /** Number of tokens that the latest job has fetched. */
  tokenCount = 0;
  readonly steps: Step[];
  readonly #condition: string | undefined;
  readonly #folder: string;
  readonly #origin: string;
  readonly #issuer: TestIssuer;
  readonly #endpoint: string;

  constructor(folder: string, issuer: TestIssuer, endpoint: string) {
    const { config } = (parse(recipeBlocks('yaml')[0] ?? '') as { jobs: { config: { if?: string; steps: Step[] } } }).jobs;
    this.steps = config.steps;
    this.#condition = config.if;
    this.#folder = folder;
    this.#origin = mkdtempSync(join(folder, 'origin-'));
    this.#issuer = issuer;
    this.#endpoint = endpoint;
  }

  /** Commits exactly these files in `config` to `main`. */
  async push(files: Readonly<Record<string, string>>): Promise<Event> {
    const config = join(this.#origin, 'config');
    rmSync(config, { recursive: true, force: true });
    mkdirSync(config);
    for (const [name, text] of Object.entries(files)) writeFileSync(join(config, name), text);
    const commit = 'git -c user.name=test -c user.email=test@example.com commit -qm change';
    const script = `git init -q && git symbolic-ref HEAD refs/heads/main && git add -A && ${commit} && git update-ref refs/pull/1/merge HEAD`;
    return { name: 'push', ref: 'refs/heads/main', sha: (await shell(`${script} && git rev-parse HEAD`, this.#origin)).trim() };
  }

  /** Runs the job on a new runner, and returns its output; null if it is skipped. @param as evaluates conditions as for this event */
  async run(event: Event, as = event.name): Promise<string | null> {
    const head = { repo: { full_name: event.isFork === true ? 'fork/shop' : this.repository } };
    const github = { event_name: as, ref: event.ref, repository: this.repository, event: as === 'push' ? {} : { pull_request: { head } } };
    // The expressions of this workflow mean the same in JavaScript.
    const evaluate = (expression = 'true'): unknown => runInNewContext(expression.replaceAll(/^\$\{\{|\}\}$/g, ''), { github });
    if (evaluate(this.#condition) !== true) return null;
    const tokens = await this.#tokenService(event);
    const cwd = mkdtempSync(join(this.#folder, 'job-'));
    const request = { ACTIONS_ID_TOKEN_REQUEST_URL: `https://${TOKEN_HOST}/?api-version=2.0`, ACTIONS_ID_TOKEN_REQUEST_TOKEN: 'job' };
    const network = { https_proxy: tokens.proxy, CURL_CA_BUNDLE: join(this.#folder, 'tokens-ca.pem') };
    writeFileSync(network.CURL_CA_BUNDLE, TOKEN_TLS.ca);
    const env = {
      ...network,
      CONFMAN_ENDPOINT: this.#endpoint,
      RUNNER_TEMP: cwd,
      GITHUB_SHA: event.sha,
      ...(event.isFork === true ? {} : request),
    };
    let output = '';
    try {
      for (const step of this.steps.filter((one) => one.name !== 'Install' && evaluate(one.if) === true)) {
        const ref = step.with?.ref === undefined ? event.sha : String(evaluate(step.with.ref));
        const checkout = `git clone -q -n "${this.#origin}" . && git fetch -q origin ${ref} && git checkout -q FETCH_HEAD`;
        const script = (step.run ?? '').replace('--wait 30m', `--wait ${this.wait}`).replace('sleep 60', 'sleep 2');
        output += await shell(step.uses?.startsWith('actions/checkout') === true ? checkout : script, cwd, env);
      }
    } finally {
      tokens.stop();
    }
    return output;
  }

  /** Starts GitHub's token service. As from a private network, it can be reached only through `https_proxy`. */
  async #tokenService({ name, ref }: Event): Promise<{ readonly proxy: string; readonly stop: () => void }> {
    const sub = `repo:${this.repository}:${name === 'push' ? `ref:${ref}` : name}`;
    this.tokenCount = 0;
    const service = createHttpsServer(TOKEN_TLS, ({ url = '', headers }, response) => {
      this.tokenCount += 1;
      if (this.tokenCount === FAILED_TOKEN_REQUEST) return void response.writeHead(503).end();
      if (headers.authorization !== 'Bearer job') return void response.writeHead(401).end();
      const [aud, iat] = [new URLSearchParams(url.split('?')[1]).get('audience'), Math.floor(Date.now() / 1000)];
      const claims = { aud, iat, exp: iat + 300, sub, repository_id: '74', repository_owner_id: '65', event_name: name, ref };
      void this.#issuer.token(claims).then((value) => response.end(JSON.stringify({ value })));
    });
    const proxy = createServer().on('connect', (_request, socket) => {
      socket.on('error', () => undefined).write('HTTP/1.1 200 OK\r\n\r\n');
      service.emit('connection', socket);
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    return { proxy: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`, stop: () => void proxy.close() };
  }
}
