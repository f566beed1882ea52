/** Takes single groups of a test cluster down, as one node sees it. */
import { vi } from 'vitest';
import type { Engine } from '../../../engine/types.ts';
import { GROUP_METHOD, type RemoteRequest } from '../../../services/routing/remote.ts';

export interface Outages {
  /** Groups whose replicas on other nodes cannot be reached. */
  readonly unreachable: Set<string>;
  /** Groups whose linearizable reads get no response until the group is deleted from this set. Other reads work. */
  readonly leaderless: Set<string>;
}

export function outagesAt(engine: Engine): Outages {
  const outages = { unreachable: new Set<string>(), leaderless: new Set<string>() };
  const [relay, readIndex] = [engine.relay.bind(engine), engine.readIndex.bind(engine)];
  vi.spyOn(engine, 'relay').mockImplementation(async (node, request, options) => {
    if (request.method !== GROUP_METHOD) return relay(node, request, options);
    const { target, consistency } = JSON.parse(Buffer.from(request.body ?? []).toString()) as RemoteRequest;
    if (outages.unreachable.has(target.group)) return { kind: 'unreachable' };
    if (consistency.mode === 'linearizable') await vi.waitUntil(() => !outages.leaderless.has(target.group), { timeout: 300_000 });
    return relay(node, request, options);
  });
  vi.spyOn(engine, 'readIndex').mockImplementation(async (group, options) =>
    outages.leaderless.has(group) ? { kind: 'no-leader' } : readIndex(group, options),
  );
  return outages;
}
