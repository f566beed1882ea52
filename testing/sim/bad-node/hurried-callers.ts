/** Callers that do not wait for a bad node to fail: they have a deadline of 2 s, or saved values to fall back on. */
import assert from 'node:assert/strict';
import type { ConfmanClient } from '../../../lib/client/create-client.ts';
import { LastKnownGood } from '../../../lib/client/node/last-known-good.ts';
import { must } from '../../../lib/kernel/assert.ts';
import { kernel } from '../rollouts/system/kernel.ts';
import type { Container } from '../rollouts/system/modules.ts';
import { type Caller, STALE_MS, type Scene, clientOf, succeeds } from './scene.ts';

const DEADLINE_MS = 2000;
/** More calls than a new client's budget has hedges. With their pauses, they last from before a node is stale until well after. */
const CALLS = 4;
const PAUSE_MS = 2500;

type Deadline = () => { readonly signal: AbortSignal } | { readonly timeoutMs: number };

const byTimeout: Deadline = () => ({ timeoutMs: DEADLINE_MS });
/** `AbortSignal.timeout` would use the real clock. */
const bySignal: Deadline = () => {
  const controller = new AbortController();
  setTimeout(() => controller.abort(new DOMException('timed out', 'TimeoutError')), DEADLINE_MS);
  return { signal: controller.signal };
};

/** @param call gets another value each time */
async function repeat(call: (value: string) => Promise<void>): Promise<void> {
  for (let at = 1; at <= CALLS; at++) {
    await call(`v${at}`).catch((error: unknown) => assert.fail(`call ${at}: ${String(error)}`));
    await kernel().sleep(PAUSE_MS);
  }
}

const fileOf = ({ namespace }: Scene): LastKnownGood => new LastKnownGood({ file: `/${namespace}`, scope: '' });

/** A client that has read from the bad node before its fault. */
function usedClient(scene: Scene, file?: LastKnownGood): ConfmanClient {
  const client = clientOf(scene, file);
  void client.config.get(scene.namespace, 'v');
  return client;
}

function reader(deadline: Deadline, file?: typeof fileOf): Caller {
  return (scene) => {
    const { config } = usedClient(scene, file?.(scene));
    return async () => {
      await kernel().sleep(STALE_MS);
      await repeat(async () => {
        const { data, meta } = await config.get(scene.namespace, 'v', deadline());
        assert.deepEqual([data.value, meta.fromCache], ['new', false]);
      });
    };
  };
}

function writer(deadline: Deadline): Caller {
  return (scene) => {
    const { config } = usedClient(scene);
    return async () => {
      await repeat(async (value) => {
        await config.put(scene.namespace, 'v', { value }, deadline());
        assert.equal(await config.value(scene.namespace, 'v', deadline()), value);
      });
      const { data } = await scene.operator().get(scene.namespace, 'v', { consistency: 'linearizable' });
      assert.equal(data.revision, 2 + CALLS, 'each write makes one revision');
    };
  };
}

/** A service that gets another's token with each request. */
function tokenReader(deadline: Deadline, file?: typeof fileOf): Caller {
  return (scene) => {
    const client = usedClient(scene, file?.(scene));
    return async () =>
      repeat(async (value) => {
        const { meta } = await scene.operator().put(scene.namespace, 'v', { value });
        const { config } = client.withToken(must(meta.token, 'a write has a token'));
        assert.equal(await config.value(scene.namespace, 'v', deadline()), value);
      });
  };
}

/** A process that reads `v` once, and saves its values. */
type Job = (scene: Scene, disk: Map<string, string>) => Promise<string | undefined>;

/** A job that saves its values before the fault. Its last run demands the token of the one before, which the bad node lacks. */
function job(run: Job): Caller {
  return (scene) => {
    const disk = new Map<string, string>();
    const first = run(scene, disk);
    return async () => {
      assert.equal(await first, 'old');
      assert.match([...disk.values(), kernel().world.disk.get(`/${scene.namespace}`)].join(), /"old\\?"/);
      await kernel().sleep(STALE_MS);
      assert.equal(await run(scene, disk), 'new');
      await scene.operator().put(scene.namespace, 'v', { value: 'newer' });
      await kernel().sleep(STALE_MS);
      assert.equal(await run(scene, disk), 'newer');
    };
  };
}

export const JOBS: Readonly<Record<string, Job>> = {
  'list-saved': async (scene) => {
    const file = fileOf(scene);
    const entries = await clientOf(scene, file).config.list(scene.namespace).all();
    file.flush();
    return entries.find(({ key }) => key === 'v')?.value;
  },
  'subscribe-saved': async (scene) => {
    const file = fileOf(scene);
    const view = await clientOf(scene, file).subscribe(scene.namespace);
    view.close();
    file.flush();
    return view.entry('v')?.value;
  },
  'run-once': async (scene, disk) => {
    let value: string | undefined;
    const spawn: Container['spawn'] = ({ env, onEnd }) => {
      value = env['V'];
      return { signal: () => undefined, exited: new Promise((resolve) => void setTimeout(() => resolve(onEnd(0, null)))) };
    };
    await succeeds(scene, `run -n ${scene.namespace} --name job --once --allow-stale -- job`, { disk, spawn });
    return value;
  },
  'render-once': async (scene, disk) => {
    disk.set('/template', '{{ config.v }}');
    await succeeds(scene, `render -n ${scene.namespace} --name job --once --allow-stale /template:/rendered`, { disk });
    return disk.get('/rendered');
  },
};

export const HURRIED_CALLERS: Readonly<Record<string, Caller>> = {
  'read-signal': reader(bySignal),
  'read-timeout': reader(byTimeout),
  'read-saved': reader(byTimeout, fileOf),
  'write-signal': writer(bySignal),
  'write-timeout': writer(byTimeout),
  token: tokenReader(byTimeout),
  'token-saved': tokenReader(bySignal, fileOf),
  'cli-timeout': (scene) => async () => {
    await kernel().sleep(STALE_MS);
    assert.equal(await succeeds(scene, `get ${scene.namespace} v --timeout 2s`), 'new');
  },
  'cli-token': (scene) => async () => {
    const disk = new Map<string, string>();
    await repeat(async (value) => {
      await succeeds(scene, `put ${scene.namespace} v ${value} --timeout 2s`, { disk });
      assert.equal(await succeeds(scene, `get ${scene.namespace} v --timeout 2s`, { disk }), value);
    });
  },
  bursts: (scene) => {
    const { config } = usedClient(scene);
    const keys = ['a', 'b', 'c', 'd', 'e'];
    return async () =>
      repeat(async (value) => {
        await Promise.all(keys.map(async (key) => config.put(scene.namespace, key, { value }, byTimeout())));
        for (const read of await Promise.all(keys.map(async (key) => config.value(scene.namespace, key, byTimeout()))))
          assert.equal(read, value);
      });
  },
  ...Object.fromEntries(Object.entries(JOBS).map(([name, run]) => [name, job(run)])),
};
