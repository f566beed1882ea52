/** The API in memory behind the pages of a test, and an administrator's client to set up and check its state. */
import { serveThroughApi } from '../../app/_server/api-proxy.ts';
import type { NodeHandle } from '../../app/_server/node-handle.ts';
import { type ConfmanClient, createClient } from '../../lib/client/create-client.ts';
import type { Entry, Role } from '../../lib/contract/model.ts';
import type { InviteUserRequest } from '../../lib/contract/schemas/users.ts';
import type { TestCluster } from '../../server/engine/testing/test-cluster.ts';
import { startTestApis, type TestApiOptions, type TestApis } from '../../server/features/testing/test-api.ts';

/** A new API key with a role, the secret of an existing key, or a local user, who is invited at the first sign-in. */
export type Who = Role | { readonly key: string } | InviteUserRequest;

const CLUSTER_ID = '0a0b0c0d';

/** Sends a request to the node that serves the pages, as its route handler for `/api` does. */
export async function send(address: string, init: RequestInit = {}): Promise<Response> {
  const url = new URL(address, location.origin);
  if (url.origin !== location.origin) throw new TypeError(`${url.origin} is not the node of this test`);
  init.signal?.throwIfAborted();
  const request = new Request(url, init);
  request.headers.set('host', url.host);
  const response = await serveThroughApi(request);
  init.signal?.throwIfAborted();
  return response;
}

export class Backend {
  /** Its first node serves the pages. */
  readonly cluster: TestCluster;
  readonly client: ConfmanClient;
  readonly #apis: TestApis;
  readonly #userSessions = new Map<string, readonly string[]>();
  #keyCount = 0;

  constructor(options: TestApiOptions) {
    this.#apis = startTestApis({ ...options, clusterId: CLUSTER_ID });
    this.cluster = this.#apis.cluster;
    this.client = this.clientOf(this.#apis.adminKey);
    const handle: NodeHandle = {
      nodeId: options.nodes?.[0] ?? 'n1',
      hasLocalUsers: () => this.#userSessions.size > 0,
      clusterId: () => CLUSTER_ID,
      api: this.#apis.apps[0] as unknown as NodeHandle['api'],
      remoteHeader: null,
      settings: { lab: options.lab ?? false, clusterName: 'confman', command: 'confman', signIn: { provider: null, keys: 'shown' } },
    };
    Reflect.set(globalThis, Symbol.for('confman.node'), handle);
  }

  clientOf(key: string): ConfmanClient {
    return createClient({ endpoints: [location.origin], key, fetch: send });
  }

  async entry(namespace: string, key: string): Promise<Entry> {
    return (await this.client.config.get(namespace, key, { consistency: 'linearizable' })).data;
  }

  /** Writes entries in one batch. Numbers and booleans get their types. */
  async fill(namespace: string, values: Readonly<Record<string, string | number | boolean>>): Promise<void> {
    await this.client.config.batch(namespace, {
      operations: Object.entries(values).map(([key, value]) => ({
        op: 'put',
        key,
        value: String(value),
        type: typeof value === 'string' ? 'text' : typeof value === 'number' ? 'number' : 'boolean',
      })),
    });
  }

  /** The latest values of a namespace, by key. */
  async values(namespace: string): Promise<Record<string, string | undefined>> {
    const entries = await this.client.config.list(namespace, { consistency: 'linearizable' }).all();
    return Object.fromEntries(entries.map(({ key, value }) => [key, value]));
  }

  /** Returns the `Set-Cookie` headers of a session. */
  async signIn(who: Who): Promise<readonly string[]> {
    if (typeof who === 'string') {
      this.#keyCount += 1;
      const { data } = await this.client.keys.create({ name: `${who}-${this.#keyCount}`, role: who });
      return startSession('/api/v1/session', { key: data.secret });
    }
    if ('key' in who) return startSession('/api/v1/session', who);
    const cookies = this.#userSessions.get(who.username) ?? (await this.#acceptInvitation(who));
    this.#userSessions.set(who.username, cookies);
    return cookies;
  }

  async close(): Promise<void> {
    await this.#apis.close();
  }

  async #acceptInvitation(user: InviteUserRequest): Promise<readonly string[]> {
    const { data } = await this.client.users.invite(user);
    const invitation = new URLSearchParams(data.url?.split('#')[1]).get('token');
    return startSession('/api/v1/session/password', { username: user.username, password: 'a long test passphrase', invitation });
  }
}

async function startSession(path: string, credentials: object): Promise<readonly string[]> {
  const headers = { origin: location.origin, 'content-type': 'application/json' };
  const response = await send(path, { method: 'POST', headers, body: JSON.stringify(credentials) });
  const body = await response.text();
  if (!response.ok) throw new Error(`the sign-in was refused: ${body}`);
  return response.headers.getSetCookie();
}
