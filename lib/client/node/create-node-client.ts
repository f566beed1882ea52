/** The client for Node.js. It reuses connections, and can cache the last responses in a file for times when the cluster is down. */
import { hostname } from 'node:os';
import { ConfmanClient } from '../create-client.ts';
import { cachedRead } from '../cached-read.ts';
import { Exchange } from '../transport/exchange.ts';
import { LastKnownGood } from './last-known-good.ts';
import { tokenReader } from './token-file.ts';
import { undiciFetch } from './undici-fetch.ts';
import type { ClientOptions, CloseOptions, Notice } from '../types.ts';

export interface NodeClientOptions extends Omit<ClientOptions, 'fetch' | 'cache'> {
  /** File that caches the last responses (mode 0600). Responses from it are marked `fromCache`. */
  readonly lastKnownGoodFile?: string | undefined;
  readonly lastKnownGoodBytesMax?: number | undefined;
  /**
   * File with the token that the platform gives to this program. It is used instead of a key, and read again before each request. The
   * default, if there is no key, is the file that `CONFMAN_TOKEN_FILE` names.
   */
  readonly tokenFile?: string | undefined;
  /** Certificate authorities (PEM) that have signed the nodes' certificates. A function is called before each request. */
  readonly ca?: string | (() => string) | undefined;
  /** Name of this program in the list of readers: letters, digits and `_.:@/+-`. By default host and process id. */
  readonly name?: string | undefined;
}

export interface NodeClient {
  readonly client: ConfmanClient;
  /** Ends all views, streams and calls, also of derived clients, and writes the last-known-good file. */
  close(options?: CloseOptions): Promise<void>;
}

/** @throws ConfmanError `invalid-options` when the options contradict each other */
export function createNodeClient(options: NodeClientOptions): NodeClient {
  const { fetch, close } = undiciFetch({ ca: options.ca });
  const file = options.lastKnownGoodFile;
  const tokenFile = options.tokenFile ?? (options.key === undefined ? process.env['CONFMAN_TOKEN_FILE'] || undefined : undefined);
  const key = tokenFile === undefined ? options.key : tokenReader(tokenFile);
  // A token is replaced from time to time, so the path of its file identifies the client instead.
  const scope = JSON.stringify([tokenFile ?? (typeof key === 'string' ? key : null), [...options.endpoints].toSorted()]);
  const onError = (error: unknown): void => {
    reportFileError(options, file ?? '', error);
  };
  const cache = file === undefined ? undefined : new LastKnownGood({ file, scope, bytesMax: options.lastKnownGoodBytesMax, onError });
  const name = options.name ?? `${hostname()}/${process.pid}`;
  const headers = { 'x-confman-client': name, ...options.headers };
  const exchange = new Exchange({ ...options, key, headers, fetch, cache, cachedRead, onNotice: options.onNotice ?? processWarnings() });
  return {
    client: new ConfmanClient(exchange),
    close: async (closeOptions) => {
      const subscriptions = [...exchange.subscriptions];
      for (const subscription of subscriptions) subscription.close(closeOptions);
      cache?.flush();
      await Promise.all(subscriptions.map(async (subscription) => subscription.leave?.()));
      exchange.channel.close();
      await close();
    },
  };
}

/** Shortest time between two warnings about saved values, which every read may use during an outage. */
const CACHE_WARNING_MS = 60_000;

/** Returns the default of `onNotice`, which turns what an operator has to know into warnings of the process. */
function processWarnings(): (notice: Notice) => void {
  const warn = (message: string, code: string): void => process.emitWarning(message, { type: 'ConfmanWarning', code });
  let cacheWarnedAtMs = -Infinity;
  return (notice) => {
    if (notice.type === 'callback-failed') warn(notice.message, 'CONFMAN_CALLBACK_FAILED');
    if (notice.type === 'fallback') warn(notice.message, 'CONFMAN_FALLBACK');
    if (notice.type !== 'from-cache' || performance.now() - cacheWarnedAtMs < CACHE_WARNING_MS) return;
    cacheWarnedAtMs = performance.now();
    warn(notice.message, 'CONFMAN_FROM_CACHE');
  };
}

/**
 * Reports an error of the file, through `onNotice` or else as a warning of the process. Otherwise nobody would notice it until the cluster
 * is down.
 */
function reportFileError({ onNotice }: NodeClientOptions, file: string, error: unknown): void {
  const message = `the last-known-good file ${file} failed: ${error instanceof Error ? error.message : String(error)}`;
  if (onNotice !== undefined) onNotice({ type: 'file-failed', file, message });
  else process.emitWarning(message, { type: 'ConfmanWarning', code: 'CONFMAN_FILE_FAILED' });
}
