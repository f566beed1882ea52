/** Refuses requests while the level gate is closed, except those that an operator needs to open it. */
import { ServiceError } from '../services/errors.ts';
import type { ApiReply, ApiRequest } from './exchange.ts';
import { disconnectSignal } from './request-context.ts';
import { sendProblem } from './respond.ts';
import type { ApiRuntime } from './runtime.ts';

/** Ids of the routes that are served at any level. A lost member blocks the raise, so it has to be removable. */
const AT_ANY_LEVEL: ReadonlySet<string | undefined> = new Set([
  'health',
  'readiness',
  'readability',
  'metrics',
  'clusterStatus',
  'whoAmI',
  'backup',
  'confirmBackup',
  'removeMember',
  'finalizeUpgrade',
]);

export function requireLevel(api: ApiRuntime): (request: ApiRequest, reply: ApiReply, done: () => void) => void {
  const { levelGate } = api.services;
  const waitOrRefuse = async (request: ApiRequest, reply: ApiReply, admit: () => void): Promise<void> => {
    try {
      const obstacle = await levelGate.wait(disconnectSignal(reply));
      if (obstacle !== null) throw new ServiceError('node-not-ready', obstacle, { retryAfterMs: 1000 });
    } catch (error) {
      sendProblem(api, request, reply, request.caller, error);
      return;
    }
    admit();
  };
  return (request, reply, done) => {
    if (levelGate.isOpen || AT_ANY_LEVEL.has(request.routeOptions.config.id)) done();
    else void waitOrRefuse(request, reply, done);
  };
}
