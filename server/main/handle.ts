import type { InjectOptions, LightMyRequestResponse } from 'fastify';
import { COMMAND } from '../libraries/config/command-name.ts';
import type { NodeSettings } from '../libraries/config/node-settings.ts';
import type { Engine } from '../engine/types.ts';

/**
 * Key under which the pages find the node in their process. They cannot import it, because Next bundles its own instances of the modules.
 */
const HANDLE = Symbol.for('confman.node');

/** Header, in lower case, that tells the web thread the address of a caller. */
export const REMOTE_HEADER = 'x-confman-remote';

/** What the pages need of the API. */
export interface PageApi {
  inject(request: InjectOptions): Promise<LightMyRequestResponse>;
}

/**
 * Puts the node on `globalThis`, where `app/_server/node-handle.ts` reads it.
 *
 * @param remoteHeader header with the address of a caller, if a trusted thread always writes it; null if callers could set it themselves
 */
export function publishHandle(engine: Engine, api: PageApi, settings: NodeSettings, remoteHeader: string | null): void {
  const handle = {
    nodeId: engine.nodeId,
    clusterId: () => engine.identity('default')?.clusterId ?? null,
    hasLocalUsers: () => {
      const { condition, appliedIndex, commitIndex } = engine.view('default');
      if (!settings.localUsers || condition !== 'ok') return false;
      // A node that is behind may not know the first user yet.
      return appliedIndex < commitIndex || engine.read('default', { type: 'localUsers' }).data.length > 0;
    },
    api,
    remoteHeader,
    settings: {
      lab: settings.lab,
      clusterName: settings.clusterName,
      command: COMMAND,
      signIn: { provider: settings.oidc?.label ?? null, keys: settings.signInKeys },
    },
  };
  (globalThis as unknown as Record<symbol, unknown>)[HANDLE] = handle;
}
