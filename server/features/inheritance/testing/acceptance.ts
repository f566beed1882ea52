/** Checks of inheritance that run on nodes in one process, and on whole ones with each log. */
import { expect } from 'vitest';
import { SeededRandom } from '../../../../e2e/cluster/seeded-random.ts';
import type { ConfmanClient } from '../../../../lib/client/create-client.ts';
import type { Snapshot } from '../../../../lib/client/view/state.ts';
import { IN_PROCESS, until } from '../../../../testing/harness/until.ts';
import { routeTable } from '../../route-table.ts';

export interface Caller {
  readonly url: string;
  readonly key: string;
}

export function valuesOf({ entries }: Snapshot): Record<string, string> {
  return Object.fromEntries([...entries].map(([key, { value }]) => [key, value]));
}

/** @returns the status and the body */
export async function fetchText(
  { url, key }: Caller,
  path: string,
  extraHeaders: Readonly<Record<string, string>> = {},
  method = 'GET',
): Promise<string> {
  const body = method === 'GET' ? null : '{}';
  const headers = { authorization: `Bearer ${key}`, ...(body === null ? {} : { 'content-type': 'application/json' }), ...extraHeaders };
  const response = await fetch(url + path, { method, body, headers });
  return `${response.status} ${await response.text()}`;
}

/**
 * Calls every route that reads, with `shop` or `shared` in every place that takes a namespace, and `broker` as the key.
 * @returns a function for the ids of the routes whose response had a text
 */
export async function readAllRoutes(caller: Caller): Promise<(text: string) => readonly string[]> {
  const responses: [id: string, text: string][] = [];
  for (const { id, method, path } of routeTable(false).filter(({ kind }) => kind !== 'stream' && kind !== 'write')) {
    const urls = ['shop', 'shared'].flatMap((namespace) => {
      const url = path.replace(':namespace', namespace).replace(':key', 'broker').replaceAll(/:\w+/g, '1');
      const queries = ['', `?namespace=${namespace}`, '?namespace=shop&previews=true&inherited=true', '?search=marker', '?revision=2'];
      return queries.map((query) => url + query);
    });
    for (const url of new Set(urls)) responses.push([id, await fetchText(caller, url, {}, method)]);
  }
  for (const path of ['/v1/kv/shop/broker?raw', '/v1/kv/shared/broker?raw']) responses.push(['consul', await fetchText(caller, path)]);
  return (text) => [...new Set(responses.flatMap(([id, response]) => (response.includes(text) ? id : [])))].toSorted();
}

export interface LaggingNode extends Caller {
  readonly client: ConfmanClient;
  /** Pauses applying on the node, in a group that `choice` may pick. @returns a function that resumes it */
  readonly pause: (choice: number) => Promise<() => unknown>;
  readonly waiters: () => Promise<number>;
  /** Called three times between steps. */
  readonly disturb: () => Promise<unknown>;
}

/** Changes three layers and their links at random, and compares a view and a read at a lagging node with a plain merge. */
export async function compareWithModel({ config, policies }: ConfmanClient, lagging: LaggingNode, seed: number): Promise<void> {
  const random = new SeededRandom(seed);
  const [base, shared, own] = ['base/model', 'shared/model', 'shop/model'];
  const model = new Map([base, shared, own].map((namespace) => [namespace, new Map([['k0', namespace]])]));
  for (const namespace of model.keys()) await config.put(namespace, 'k0', { value: namespace });
  await policies.put(base, { sharedWith: [own] });
  const minVersion = (await policies.put(shared, { sharedWith: [own] })).meta.token ?? '';
  const view = await lagging.client.subscribe(own, { minVersion, consistency: 'linearizable' });
  let inherits: string[] = [];
  const change = async (value: string): Promise<{ readonly meta: { readonly token: string | null } }> => {
    const [[namespace, layer], key] = [random.pick([...model]), random.pick(['k0', 'k1', 'k2'])];
    if (random.below(4) === 0)
      return policies.put(own, { inherits: (inherits = random.pick([[], [shared], [base, shared], [shared, base]])) });
    if (random.below(2) === 0 && layer.delete(key)) return config.delete(namespace, key);
    layer.set(key, value);
    return config.put(namespace, key, { value });
  };
  try {
    for (let step = 0; step < 40; step++) {
      if (step % 13 === 12) await lagging.disturb();
      const release = await lagging.pause(random.below(2));
      const token = (await change(`v${step}`)).meta.token ?? '';
      const results = Promise.all([
        view.atLeast(token).then(() => valuesOf(view.snapshot())),
        fetchText(lagging, `/api/v1/namespaces/${encodeURIComponent(own)}/resolved?format=json&plain=true`, {
          'x-confman-min-version': token,
          'x-confman-max-wait': '30s',
        }).then((text) => JSON.parse(text.slice(4)) as unknown),
      ]);
      // Whatever does not wait for the node has responded by then, with a wrong result.
      let hasResponded = false;
      void results.finally(() => (hasResponded = true));
      await until('a read waits', async () => hasResponded || (await lagging.waiters()) > 0, IN_PROCESS);
      await release();
      const merged = Object.fromEntries([...inherits, own].flatMap((namespace) => [...(model.get(namespace) ?? [])]));
      expect(await results, `step ${step}`).toEqual([merged, merged]);
    }
  } finally {
    view.close();
  }
}
