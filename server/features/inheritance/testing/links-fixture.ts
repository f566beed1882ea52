/** Nodes in one process, on which `shared` is a source in a group of its own, and `shop` may link it. */
import { beforeEach, onTestFinished } from 'vitest';
import { type ConfmanClient, createClient } from '../../../../lib/client/create-client.ts';
import type { ClientOptions } from '../../../../lib/client/types.ts';
import type { CreateKeyRequest } from '../../../../lib/contract/schemas/access.ts';
import { type ShardsFixture, shardsFixture } from '../../shards/testing/shards-fixture.ts';
import type { TestApiOptions } from '../../testing/test-api.ts';

export interface LinksFixture {
  readonly fixture: () => ShardsFixture;
  /** A client of one node; by default the administrator's, at the leader. Its views end with the test. */
  readonly client: (key?: string, node?: number, options?: Partial<ClientOptions>) => ConfmanClient;
  readonly createKey: (request: Omit<CreateKeyRequest, 'name'>) => Promise<string>;
}

export function linksFixture(nodeCount: 1 | 2 | 3 = 3, api: TestApiOptions = {}): LinksFixture {
  const fixture = shardsFixture(() => ({ ...api, nodes: ['n1', 'n2', 'n3'].slice(0, nodeCount) }));
  const client = (key = fixture().apis.adminKey, node = 0, options: Partial<ClientOptions> = {}): ConfmanClient => {
    const created = createClient({ endpoints: [fixture().urls[node] ?? ''], key, onNotice: () => undefined, ...options });
    const subscribe = created.subscribe.bind(created);
    created.subscribe = async (...args) => {
      const view = await subscribe(...args);
      onTestFinished(() => view.close());
      return view;
    };
    return created;
  };
  beforeEach(async () => {
    await fixture().group('g');
    await fixture().routed('shared', 'g');
    const { config, policies } = client();
    await config.put('shared', 'broker', { value: 'amqp://one' });
    await config.put('shop', 'port', { value: '80' });
    await policies.put('shared', { sharedWith: ['shop', 'search'] });
  });
  let keys = 0;
  return {
    fixture,
    client,
    createKey: async (request) => (await client().keys.create({ name: `key-${++keys}`, ...request })).data.secret ?? '',
  };
}
