/** The real API on an in-memory cluster, behind a proxy that records requests and can inject failures. */
import { type ServerResponse, request } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { type RecordedRequest, type ScriptedResponse, ScriptedServer } from '../../../lib/client/testing/scripted-server.ts';
import { TEST_ADMIN_SECRET } from '../../engine/testing/test-cluster.ts';
import { type TestApiOptions, type TestApis, startTestApis } from '../../features/testing/test-api.ts';
import { toEntry } from '../../services/rows.ts';
import type { Entry, EntryType } from '../../../lib/contract/model.ts';
import type { CommandBody } from '../../state/types.ts';
import { COMMAND_LEVEL_MAX } from '../../../lib/contract/command-levels.ts';

export const apiKey = TEST_ADMIN_SECRET;
const ALL = { prefix: '', after: null, rowsMax: 100_000 } as const;

export class TestNode {
  readonly apis: TestApis;
  /** The proxy. Its `received` lists all requests. */
  readonly server: ScriptedServer;
  /** Runs before each request. Returns a response to send instead of the API's, or null. */
  intercept: (received: RecordedRequest) => ScriptedResponse | null = () => null;
  /** Passes a request to the API. */
  readonly pass: (received: RecordedRequest) => ScriptedResponse;

  private constructor(apis: TestApis, server: ScriptedServer, upstream: string) {
    this.apis = apis;
    this.server = server;
    this.pass = (received) => ({ handle: (response) => forward(upstream, received, response) });
    server.script((received) => this.intercept(received) ?? this.pass(received));
  }

  /** Starts a cluster. The proxy leads to its node `n1`. */
  static async start(options: TestApiOptions = {}): Promise<TestNode> {
    const apis = startTestApis({ clusterId: 'aaaaaaaa', ...options });
    // Takes one entry of the log. Tests name the versions that follow it, from 1:3 on.
    apis.cluster.raiseLevel();
    const [upstream = ''] = await apis.listen();
    return new TestNode(apis, await ScriptedServer.start(), upstream);
  }

  get url(): string {
    return this.server.url;
  }

  async stop(): Promise<void> {
    await this.server.stop();
    await this.apis.close();
  }

  namespaces(): readonly string[] {
    const { rows } = this.apis.cluster.engine('n1').read('default', { type: 'namespaces', scope: null, ...ALL }).data;
    return rows.map(({ namespace }) => namespace);
  }

  entries(namespace: string): readonly Entry[] {
    const { data } = this.apis.cluster
      .engine('n1')
      .read('default', { type: 'entries', namespace, values: true, asOf: null, bytesMax: 2 ** 30, ...ALL });
    return data?.rows.map((row) => toEntry('default', row)) ?? [];
  }

  entry(namespace: string, key: string): Entry | null {
    return this.entries(namespace).find((entry) => entry.key === key) ?? null;
  }

  /** Commits a value directly, without validation. This works only before the first policy or access rule is stored. */
  put(namespace: string, key: string, value: string, type: EntryType = 'text'): void {
    const operations = [{ op: 'put' as const, key, value, type, validFor: [type] }];
    this.#commit({ type: 'write', namespace, operations, message: '', createNamespace: true });
  }

  /** Deletes all namespaces. */
  clear(): void {
    for (const namespace of this.namespaces()) this.#commit({ type: 'delete-namespace', namespace });
  }

  #commit(body: CommandBody): void {
    if (this.apis.cluster.engine('n1').read('default', { type: 'guard' }).data > 0)
      throw new Error('the cluster has rules by now, and would ignore this write: use the API');
    this.apis.cluster.append({
      level: COMMAND_LEVEL_MAX,
      actor: { keyId: 'admin', name: 'tester' },
      requestId: 'test',
      idempotency: null,
      body,
    });
  }
}

function forward(upstream: string, { method, path, headers, body }: RecordedRequest, response: ServerResponse): void {
  const outgoing = request(upstream, { method, path, headers }, (incoming) => {
    response.writeHead(incoming.statusCode ?? 502, incoming.headers).flushHeaders();
    pipeline(incoming, response).catch(() => incoming.destroy());
  });
  outgoing.on('error', () => response.destroy()).end(body);
}
