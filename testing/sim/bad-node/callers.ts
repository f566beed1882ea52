/** Every kind of caller, on the real client and CLI. A new kind needs a row here. */
import assert from 'node:assert/strict';
import { isConfmanError } from '../../../lib/client/errors.ts';
import type { FetchAnswer } from '../../../lib/client/transport/fetch.ts';
import { entryPath } from '../../../lib/contract/api-paths.ts';
import { TEST_ADMIN_SECRET } from '../../../server/engine/testing/test-cluster.ts';
import { type Handler, collect } from '../rollouts/system/http.ts';
import { kernel } from '../rollouts/system/kernel.ts';
import type { Container } from '../rollouts/system/modules.ts';
import { type Caller, LATE_MS, RECOVERY_MS, STALE_MS, type Scene, cli, clientOf, sees, succeeds } from './scene.ts';

/** Starts `confman run`. @returns the value with which its program was last started */
function program(scene: Scene, namespace: string, name: string): () => string | undefined {
  let value: string | undefined;
  const spawn: Container['spawn'] = ({ env, onEnd }) => {
    value = env['V'];
    let end = (_signal: NodeJS.Signals): void => undefined;
    const exited = new Promise<void>((resolve) => void (end = (signal) => void setTimeout(() => resolve(onEnd(143, signal)))));
    return { signal: end, exited };
  };
  cli(scene, `run -n ${namespace} --name ${name} --service web --min-uptime 1s -- server`, { spawn });
  return () => value;
}

/** A client that knows one address and nothing of stale nodes. @returns null after its timeout */
function plainClient({ endpoints, connect }: Scene): (path: string, timeoutMs: number) => Promise<FetchAnswer | null> {
  const fetch = connect();
  const init = { method: 'GET', redirect: 'manual', credentials: 'same-origin', cache: 'no-store' } as const;
  return async (path, timeoutMs) => {
    const timeout = new AbortController();
    const isStream = path.includes('/watch');
    const headers = { authorization: `Bearer ${TEST_ADMIN_SECRET}`, accept: isStream ? 'text/event-stream' : 'text/plain' };
    setTimeout(() => timeout.abort(), timeoutMs);
    return fetch(endpoints[0] + path, { ...init, headers, signal: timeout.signal, ...(isStream ? { lasting: true } : {}) }).catch(
      () => null,
    );
  };
}

export const SUBSCRIBERS: Readonly<Record<string, (scene: Scene) => (withinMs?: number) => Promise<void>>> = {
  view: (scene) => {
    const view = clientOf(scene).subscribe(scene.namespace);
    return async (withinMs) => sees(async () => (await view).get('v'), 'new', withinMs);
  },
  watch: (scene) => {
    const command = cli(scene, `watch ${scene.namespace} --values -o json`);
    return async (withinMs) => sees(() => /"value":"(new)"/.exec(command.out)?.[1], 'new', withinMs);
  },
  agent: (scene) => {
    let handler: Handler = () => undefined;
    cli(scene, `agent -n ${scene.namespace} --name agent`, { listen: (listener) => void (handler = listener) });
    const request = { method: 'GET', url: entryPath(scene.namespace, 'v'), headers: { host: 'localhost', accept: 'text/plain' } };
    return async (withinMs) => sees(async () => String((await collect(handler, request)).body), 'new', withinMs);
  },
  run: (scene) => {
    const value = program(scene, scene.namespace, 'web');
    return async (withinMs) => sees(value, 'new', withinMs);
  },
};

export const CALLERS: Readonly<Record<string, Caller>> = {
  ...SUBSCRIBERS,
  get: (scene) => async () => {
    await kernel().sleep(STALE_MS);
    assert.equal(await succeeds(scene, `get ${scene.namespace} v`), 'new');
  },
  'rollout-status': (scene) => async () => {
    await kernel().sleep(STALE_MS);
    await succeeds(scene, `rollout status ${scene.namespace}`);
  },
  put: (scene) => async () => {
    // The bad node has this value, and would call the write unnecessary.
    await succeeds(scene, `put ${scene.namespace} v old`);
    assert.equal(await scene.published(scene.namespace), 'old');
  },
  'rm-absent': (scene) => async () => {
    const command = cli(scene, `rm ${scene.namespace} absent`);
    assert.deepEqual(
      [await command.exited, command.err],
      [3, `confman: there is no entry absent in ${scene.namespace} (entry-not-found)\n`],
    );
  },
  'refused-write': (scene) => async () => {
    const { namespace } = scene;
    await scene.operator().put(namespace, 'v', { value: '30', type: 'number' });
    const error = await clientOf(scene)
      .config.put(namespace, 'v', { value: '30s' })
      .catch((cause: unknown) => cause);
    assert.ok(isConfmanError(error), 'the value is no number');
    // It is valid from now on.
    await scene.operator().put(namespace, 'v', { value: '45s', type: 'text' });
    await kernel().sleep(2 * LATE_MS);
    if (error.outcomeUnknown) assert.equal(error.code, 'write-outcome-unknown');
    else assert.deepEqual([error.code, await scene.published(namespace)], ['invalid-value', '45s']);
  },
  promote: (scene) => async () => {
    await succeeds(scene, `promote ${scene.namespace} ${scene.namespace}-prod v --yes`);
    assert.equal(await scene.published(`${scene.namespace}-prod`), 'new');
  },
  'keys-create': (scene) => async () => {
    const [key = ''] =
      /confman_[\w-]{20,}/.exec(await succeeds(scene, `keys create ${scene.namespace.replace('/', '-')} --role viewer`)) ?? [];
    assert.equal(await scene.operator(key).value(scene.namespace, 'v', { consistency: 'linearizable' }), 'new');
  },
  plan: (scene) => async () => void (await succeeds(scene, `plan - --from env -n ${scene.namespace} --exit-code`)),
  rollout: (scene) => {
    const { namespace } = scene;
    const values = ['web-1', 'web-2'].map((name) => program(scene, namespace, name));
    return async () => {
      // A rollout is refused while no instance is connected to a node that responds.
      await Promise.race(values.map(async (value) => sees(value)));
      await succeeds(scene, `put ${namespace} v candidate --rollout --bake 2s`);
      assert.equal(await scene.published(namespace), 'candidate');
      for (const value of values) await sees(value, 'candidate');
    };
  },
  rollback: (scene) => {
    const namespace = `${scene.namespace}-prod`;
    const value = program(scene, namespace, 'web');
    setTimeout(() => cli(scene, `put ${namespace} v candidate --rollout --bake manual --detach`), 1500);
    return async () => {
      assert.equal(value(), 'candidate');
      await succeeds(scene, `rollout rollback ${namespace}`);
      await sees(value, 'old');
    };
  },
  consul: (scene) => {
    const get = plainClient(scene);
    const path = `/v1/kv/${scene.namespace}/v?raw`;
    const index = get(path, RECOVERY_MS).then((response) => response?.headers.get('x-consul-index'));
    const block = async (wait: string): Promise<FetchAnswer | null> => get(`${path}&index=${await index}&wait=${wait}`, 2 * RECOVERY_MS);
    const waiting = block('50s');
    return async () => {
      for (const response of [await block('1s'), await waiting])
        if (response === null ? !scene.isFrozen() : response.status !== 500) assert.equal(await response?.text(), 'new');
    };
  },
};

/** Plain HTTP clients behind one address. They keep a connection until it ends, so only the node can make them leave. */
export const PLAIN_CALLERS: Readonly<Record<string, Caller>> = {
  poller: (scene) => {
    const get = plainClient(scene);
    const read = async (): Promise<unknown> => (await get(entryPath(scene.namespace, 'v'), 10_000))?.text();
    void read();
    return async () => sees(read);
  },
  stream: (scene) => {
    const get = plainClient(scene);
    let text = '';
    const follow = async (): Promise<void> => {
      const since = /^id: (.*)/m.exec(text)?.[1];
      const response = await get(
        `/api/v1/watch?namespace=${scene.namespace}&values=true${since === undefined ? '' : `&since=${since}`}`,
        1e9,
      );
      const reader = response?.body?.getReader();
      for (let done = false; !done;) {
        const idle = setTimeout(() => void reader?.cancel(), 16_000);
        const next = await reader?.read().catch(() => undefined);
        clearTimeout(idle);
        text += String(next?.value ?? '');
        done = next?.done ?? true;
      }
      setTimeout(() => void follow(), 1000);
    };
    void follow();
    return async () => sees(() => /"value":"(new)"/.exec(text)?.[1], 'new', 5 * RECOVERY_MS);
  },
};
