/** A repository, a pipeline with the API key `ci`, and the reviewers `bob` and `cat`, on a new cluster for each test. */
import { rmSync } from 'node:fs';
import { vi } from 'vitest';
import type { RecordedRequest } from '../../../../../lib/client/testing/scripted-server.ts';
import type { ChangeRequest, RequestSummary } from '../../../../../lib/contract/schemas/change-requests.ts';
import { groupRule, signInUser } from '../../../../features/identity/testing/test-users.ts';
import { CliFixture } from '../../../testing/cli-fixture.ts';
import type { CliResult, TestProcess } from '../../../testing/test-io.ts';
import { apiKey } from '../../../testing/test-node.ts';

/** Contents of the files in `config`, by name. */
export type Files = Readonly<Record<string, string>>;

class PipelineFixture {
  readonly SOURCE = 'config --documents --prefix shop --prune';
  readonly cli = new CliFixture({ runsJobs: true });
  readonly stored = this.cli.stored;
  readonly #keys = new Map([['root', apiKey]]);

  /** Applies the first commit directly, and then requires review. */
  async start(files: Files, policy = 'review.approvals=1'): Promise<void> {
    await this.send('root', 'PUT', '/access-rules/editors', groupRule('editors', 'editor'));
    for (const name of ['bob', 'cat']) this.#keys.set(name, signInUser(this.cli.api.apis.cluster, name, ['editors']));
    await this.#createKey();
    this.commit(files);
    await this.ok('ci', `apply ${this.SOURCE} -y`);
    await this.ok('root', `policy set shop ${policy} review.trustedProposers=ci --yes`);
  }

  async rotateKey(): Promise<void> {
    const { items } = await this.send<{ items: { id: string; name: string }[] }>('root', 'GET', '/keys');
    await this.ok('root', `keys revoke ${items.find(({ name }) => name === 'ci')?.id} --yes`);
    await this.#createKey();
  }

  commit(files: Files): void {
    rmSync(this.cli.path('config'), { recursive: true, force: true });
    this.cli.write(Object.fromEntries(Object.entries(files).map(([name, text]) => [`config/${name}`, text])));
  }

  async run(user: string, line: string, process: TestProcess = {}): Promise<CliResult> {
    return this.cli.confman(line, { ...process, env: { ...process.env, CONFMAN_KEY: this.#keys.get(user) ?? '' } });
  }

  async ok(user: string, line: string, process: TestProcess = {}): Promise<string> {
    const { code, stdout, stderr } = await this.run(user, line, process);
    if (code !== 0) throw new Error(`${line} exits with ${code}: ${stderr}`);
    return stdout;
  }

  /** Runs the pipeline for a new commit, or again for the last one. */
  async job(files?: Files, options = ''): Promise<string> {
    if (files !== undefined) this.commit(files);
    return this.ok('ci', `apply ${this.SOURCE} --when-approved --yes ${options}`);
  }

  async requests(query = ''): Promise<readonly RequestSummary[]> {
    return (await this.send<{ items: RequestSummary[] }>('root', 'GET', `/change-requests?limit=1000${query}`)).items;
  }

  async open(): Promise<readonly RequestSummary[]> {
    return this.requests('&state=open');
  }

  async changesOf({ namespace, number }: RequestSummary): Promise<ChangeRequest['changes']> {
    return (await this.send<ChangeRequest>('root', 'GET', `/namespaces/${encodeURIComponent(namespace)}/change-requests/${number}`))
      .changes;
  }

  /** Posts to the requests of a namespace, and returns the response even if it is an error. */
  async post(user: string, namespace: string, path: string, body: object): Promise<unknown> {
    return this.send(user, 'POST', `/namespaces/${encodeURIComponent(namespace)}/change-requests${path}`, body);
  }

  async approve({ namespace, number, iteration }: RequestSummary): Promise<void> {
    await this.post('bob', namespace, `/${number}/reviews`, { iteration, verdict: 'approve' });
  }

  /** Approves the open requests, newest first, and waits until they are published. */
  readonly approveAll = async (): Promise<void> => {
    for (const request of await this.open()) await this.approve(request);
    await this.untilNone(() => true);
  };

  /** Waits until no open request is like this. */
  async untilNone(matches: (request: RequestSummary) => boolean): Promise<void> {
    const check = async (): Promise<void> => {
      const left = (await this.open()).find(matches);
      if (left !== undefined) throw new Error(`${left.namespace} #${left.number} is still open. ${left.status}`);
    };
    await vi.waitFor(check, { timeout: 60_000, interval: 20 });
  }

  /** Holds the next matching HTTP request back until `action` is done. */
  before(matches: (request: RecordedRequest) => boolean, action: () => Promise<void>): void {
    const { api } = this.cli;
    api.intercept = (request) => {
      if (!matches(request)) return null;
      api.intercept = () => null;
      return { handle: (response) => void action().finally(() => api.pass(request).handle?.(response)) };
    };
  }

  async #createKey(): Promise<void> {
    this.#keys.set('ci', (await this.send<{ secret: string }>('root', 'POST', '/keys', { name: 'ci', role: 'editor' })).secret);
  }

  async send<T>(user: string, method: string, path: string, body?: object): Promise<T> {
    const headers = { authorization: `Bearer ${this.#keys.get(user)}`, 'content-type': 'application/json' };
    const request = { method, headers, body: body === undefined ? null : JSON.stringify(body) };
    return (await (await fetch(`${this.cli.api.url}/api/v1${path}`, request)).json()) as T;
  }
}

/** Call at the top of a test file. */
export function pipelineFixture(): PipelineFixture {
  return new PipelineFixture();
}
