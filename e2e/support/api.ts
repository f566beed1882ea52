import { type ConfmanClient, createClient } from '../../lib/client/create-client.ts';
import type { ClusterStatus } from '../../lib/contract/cluster.ts';
import type { Entry, Role } from '../../lib/contract/model.ts';
import { historiesOf } from '../../lib/contract/token.ts';
import { encodeTokenCookie, tokenCookieName } from '../../components/shell/reads/token-cookie.ts';
import { until } from '../../testing/harness/until.ts';
import type { ConsoleCluster } from './cluster.ts';

/** Calls the API with the admin key, so that browser tests can set up and check state. */
export class Api {
  readonly cluster: ConsoleCluster;
  readonly client: ConfmanClient;
  readonly #keys = new Map<Role, string>();

  constructor(cluster: ConsoleCluster) {
    this.cluster = cluster;
    this.client = createClient({ endpoints: cluster.nodes.map(({ url }) => url), key: cluster.adminKey });
  }

  /** An API key of this role; one per cluster. */
  async keyOf(role: Role): Promise<string> {
    const known = this.#keys.get(role);
    if (known !== undefined) return known;
    const { data } = await this.client.keys.create({ name: `e2e-${role}`, role });
    if (data.secret === null) throw new Error('a new key comes with its secret');
    this.#keys.set(role, data.secret);
    return data.secret;
  }

  /**
   * Returns a key once this node has applied it. Signing in sends no version token, so a lagging node would not wait for the key by itself.
   */
  async keyAt(url: string, role: Role): Promise<string> {
    const key = await this.keyOf(role);
    await createClient({ endpoints: [url], key, session: this.client.session }).signIn.whoAmI();
    return key;
  }

  /**
   * What the cluster holds of an entry now, whoever wrote it. This client's own token says nothing of what a browser has saved: with it
   * alone, a node that lags might rightly respond with what was there before.
   */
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

  /** The cookie that makes a browser read at least what this client has seen or written; null while the client has no token. */
  tokenCookie(): { readonly name: string; readonly value: string } | null {
    const [cluster] = historiesOf(this.client.session.token).flatMap((history) => history?.split('.')[0] ?? []);
    return cluster === undefined
      ? null
      : { name: tokenCookieName(cluster), value: encodeTokenCookie({ ...this.client.session.export(), clock: null }) };
  }

  async status(): Promise<ClusterStatus> {
    return (await this.client.cluster.status()).data;
  }

  /**
   * Waits until the cluster is healthy, and returns the leader of `default` and a follower from the same status. The cluster may still be
   * recovering from the cut links or killed nodes of an earlier test.
   */
  async roles(): Promise<{ readonly leader: string; readonly follower: string }> {
    return until('the cluster is healthy, with a leader and followers', async () => {
      const { cluster, groups } = await this.status();
      const group = groups.find(({ id }) => id === 'default');
      const leader = group?.leader ?? null;
      const follower = group?.members.find(({ node, role }) => node !== leader && role === 'follower')?.node;
      return cluster.verdict === 'healthy' && leader !== null && follower !== undefined && { leader, follower };
    });
  }

  /** Cuts every node off from all others, or heals all links. */
  async cutAll(cut: boolean): Promise<void> {
    const { nodes, adminKey } = this.cluster;
    await Promise.all(
      nodes.map(({ id, url }) => {
        const others = nodes.filter((other) => other.id !== id).map((other) => other.id);
        return createClient({ endpoints: [url], key: adminKey }).lab.set({ dropPeers: cut ? others : [] });
      }),
    );
  }

  /** Cuts one node off from all others, in both directions, or heals its links. */
  async cut(node: string, cut: boolean): Promise<void> {
    const { nodes, adminKey } = this.cluster;
    await Promise.all(
      nodes.map(({ id, url }) => {
        const others = id === node ? nodes.filter((other) => other.id !== id).map((other) => other.id) : [node];
        return createClient({ endpoints: [url], key: adminKey }).lab.set({ dropPeers: cut ? others : [] });
      }),
    );
  }

  /** Keeps a node from applying what is committed, or lets it go on. */
  async pauseApply(node: string, holdApply: boolean): Promise<void> {
    await createClient({ endpoints: [this.cluster.node(node).url], key: this.cluster.adminKey }).lab.set({ holdApply });
  }
}
