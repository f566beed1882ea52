/** Creates the client of a command from the settings, the defaults of a local cluster, and the versions that earlier commands have seen. */
import { hash } from 'node:crypto';
import type { BatchLimits } from '../../lib/changes/batches.ts';
import { type ConfmanClient, createClient } from '../../lib/client/create-client.ts';
import { orderEndpoints } from '../../lib/client/endpoint-order.ts';
import { ConfmanError } from '../../lib/client/errors.ts';
import { acceptsStale } from '../../lib/client/transport/request.ts';
import { tokenReader } from '../../lib/client/node/token-file.ts';
import { httpFetch } from '../../lib/client/node/http-fetch.ts';
import { type OutputFormat, clientTable } from '../libraries/config/client-table.ts';
import { allSettingNames } from '../libraries/config/setting-names.ts';
import { resolveSettings } from '../libraries/config/sources.ts';
import { type ClientSettings, type Target, chooseTarget, fallbackWarning } from './target/choose-target.ts';
import { refusingStale } from './current-reads.ts';
import { forwardingReads } from './forward-reads.ts';
import { givenAuthorities, givenText } from './given-files.ts';
import { type Table, print } from './print.ts';
import { recallingVersions } from './recall-versions.ts';
import { hasCurrentContext } from './target/saved-contexts.ts';
import { CookieJar } from './target/saved-logins.ts';
import { surroundingsOf } from './target/surroundings.ts';
import { historyOfToken, StateFile, stateFilePath } from './state-file.ts';
import type { Fetch, FetchAnswer, FetchInit } from '../../lib/client/transport/fetch.ts';
import type { ClientOptions, Notice, ReadOptions, WriteOptions } from '../../lib/client/types.ts';
import type { Values } from '../libraries/config/setting.ts';
import type { Run } from './declaration.ts';
import type { CommandKind } from './help/global-options.ts';
import type { Io } from './io.ts';
import { followFile } from '../../lib/client/node/followed-file.ts';
import { FIRST_KEY_HEADER } from '../../lib/contract/instances.ts';
import { INSTANCE_HEADER } from '../../lib/contract/rollouts.ts';
import { hint, nodeText } from './hints.ts';
import { readCapabilities } from './supported-cluster.ts';

/** Texts of the global flags by the names of their settings. */
export type Flags = Readonly<Record<string, string>>;

export type ClientValues = Values<typeof clientTable>;

export interface Capabilities extends BatchLimits {
  readonly hasManagedNamespaces?: boolean | undefined;
}

export interface Connection {
  /** All its writes and change requests are one change. */
  readonly client: ConfmanClient;
  /** Asks the cluster once, so that a plan is validated and written with the same limits. Refuses a cluster that is too old. */
  readonly capabilities: () => Promise<Capabilities>;
  /** Returns a client with the same credentials and session for another address. */
  readonly clientAt: (endpoint: string) => ConfmanClient;
  readonly endpoints: readonly string[];
  readonly target: Target;
  /** What identifies the credential: the API key, the token's file, or the saved session. */
  readonly key: string | null;
  /** Sets the listener that is called when another key of `--key-file` has come into use. */
  readonly onKeyChange: (listener: (key: string) => void) => void;
  /** Holds the session of `login`, if that is the credential. */
  readonly jar: CookieJar;
  readonly output: OutputFormat | null;
  /** Prints a result in the format of `output`. `table` returns its form for people. */
  readonly print: (data: unknown, table: () => Table | string) => Promise<void>;
  /** Options for every read, from the flags. */
  readonly read: ReadOptions;
  /** Like `read`, for what a write is based on. Only the flag weakens that, or a default of `eventual` if nothing is written. */
  readonly compare: ReadOptions;
  /** Options for every write, from the flags. */
  readonly write: WriteOptions;
  /** Like `write`, for the calls to which the client gives more time by default. The flag `--timeout` limits them too. */
  readonly slowWrite: WriteOptions;
  readonly state: StateFile;
  /** Saves what the client has seen, and closes it. */
  close(): Promise<void>;
}

export async function resolveClientSettings(flags: Flags, io: Io): Promise<ClientSettings> {
  const hasConfigFile = flags['config'] !== undefined || (io.env['CONFMAN_CONFIG'] ?? '') !== '';
  const parseYaml = hasConfigFile ? (await import('../libraries/config/settings-yaml.ts')).parseSettingsYaml : (): unknown => ({});
  const readText = (path: string): string => givenText(io, path);
  return resolveSettings(clientTable, { flags, env: io.env, readText, parseYaml, otherNames: allSettingNames });
}

/** Name of a long-running subscriber in the console's list of readers. */
export interface Subscriber {
  readonly name: string;
}

const WRITING_KINDS: ReadonlySet<CommandKind> = new Set(['write', 'update', 'membership']);

export interface Caller extends Pick<Run, 'flags' | 'io' | 'kind'>, Partial<Pick<Run, 'options'>> {
  /** Replaces the one that the settings choose. */
  readonly target?: Target;
  /** Whether a read fails if only stale nodes respond. */
  readonly refusesStale?: boolean;
}

export async function targetOf(settings: ClientSettings, io: Io): Promise<Target> {
  const around = surroundingsOf(io);
  const warning = hasCurrentContext(io.env) ? fallbackWarning(settings, around) : null;
  if (warning !== null) await io.stderr.write(`confman: warning: ${warning}\n`);
  return chooseTarget(settings, around);
}

export async function connect(run: Caller, subscriber: Subscriber | null = null): Promise<Connection> {
  const { flags, io, kind } = run;
  const settings = await resolveClientSettings(flags, io);
  const { values, origins } = settings;
  const target = run.target ?? (await targetOf(settings, io));
  const { credential, keyFile, ca } = target;
  // The client gets them in order, so that all its parts prefer the same one.
  const endpoints = orderEndpoints(target.endpoints, values['endpoint-order'], Math.random);
  const jar = new CookieJar(credential?.kind === 'session' ? credential.value : null);
  const key = credential?.kind === 'token-file' ? tokenReader(credential.value) : credential?.kind === 'key' ? credential.value : undefined;
  if (credential?.kind === 'key' && flags['token-file'] !== undefined)
    await io.stderr.write('confman: --token-file has no effect, because an API key is set (--key, CONFMAN_KEY or a settings file)\n');
  const state = new StateFile(stateFilePath(io.env), () => subscriber !== null || io.interrupted.aborted);
  const session = state.load(endpoints);
  const sessionBefore = session.export();
  const histories = new Map<string, string>();
  const lostHistories = new Set<string>();
  let isOtherCluster = false;
  const reported = new Set<string>();
  let onKeyChange: ((key: string) => void) | null = null;
  const { fetch: directFetch, close } = httpFetch({ ca: ca === null ? undefined : givenAuthorities(io, ca) });
  const fetch =
    keyFile === undefined
      ? onlyTo(directFetch, target)
      : followingKeyFile(directFetch, keyFile, values.key ?? '', (next) => onKeyChange?.(next));
  const send = recordingHistories(jar.wrap(WRITING_KINDS.has(kind) ? forwardingReads(fetch) : fetch), endpoints, histories);
  const reads = readOptions(values, run);
  const options: ClientOptions = {
    source: 'cli',
    headers: subscriber === null ? {} : { 'x-confman-client': subscriber.name },
    endpoints,
    key,
    fetch: withStaleRule(recallingVersions(send, session, state.loadByHistory()), run, reads.read),
    session,
    onNotice: (notice) => {
      if (notice.type === 'version-dropped') {
        if (notice.code === 'version-of-another-cluster') isOtherCluster = true;
        else if (notice.history !== null) lostHistories.add(notice.history);
      }
      const topic = notice.type === 'warning' ? notice.message : notice.type;
      if (!reported.has(topic)) void report(notice, io, kind);
      if (notice.type === 'warning' || notice.type === 'stale-replica') reported.add(topic);
    },
    // Without a time limit of the user's own, a mistyped address fails within seconds.
    retry: origins.timeout.kind === 'default' ? { attemptsMax: 8 } : undefined,
    timeouts: { totalMs: values.timeout, hedgeMs: io.hedgeMs },
  };
  const client = createClient(options).withChange();
  const capabilityOptions = { ...(kind === 'read' || kind === 'update' ? reads.read : callOptions(values, io)), session: false };
  let capabilities: Promise<Capabilities> | undefined;
  return {
    client,
    capabilities: async () => (capabilities ??= readCapabilities(client, capabilityOptions)),
    clientAt: (endpoint) => {
      requireOwnEndpoint(target, new URL(endpoint).origin);
      return createClient({ ...options, endpoints: [endpoint] });
    },
    endpoints,
    target,
    key: credential?.value ?? null,
    onKeyChange: (listener) => {
      onKeyChange = listener;
    },
    jar,
    output: values.output,
    print: (data, table) => print(io, values.output, data, table),
    ...reads,
    write: callOptions(values, io),
    slowWrite: {
      ...callOptions(values, io),
      timeoutMs: flags['timeout'] !== undefined && values['max-wait'] === null ? values.timeout : undefined,
    },
    state,
    close: async () => {
      await close();
      const sessionAfter = session.export();
      if (
        sessionAfter.token === sessionBefore.token &&
        sessionAfter.clock === sessionBefore.clock &&
        lostHistories.size === 0 &&
        !isOtherCluster
      )
        return;
      try {
        await state.save(sessionAfter, histories, lostHistories, isOtherCluster ? endpoints : []);
      } catch (error) {
        // Long-running subscribers have state of their own, and warn about that.
        if (subscriber !== null) return;
        const reason = error instanceof Error ? error.message : String(error);
        const advice = error instanceof Error && 'code' in error ? '; set XDG_STATE_HOME to a writable directory' : '';
        await io.stderr.write(`confman: the version token could not be saved: ${reason}${advice}\n`);
      }
    },
  };
}

function readOptions(values: ClientValues, { flags, io, kind, options }: Caller): Pick<Connection, 'read' | 'compare'> {
  const read = { ...callOptions(values, io), consistency: values.consistency ?? undefined, onTimeout: values['on-timeout'] ?? undefined };
  const isChosen =
    flags['consistency'] !== undefined || (values.consistency === 'eventual' && (kind === 'read' || options?.['dryRun'] === true));
  const compare: ReadOptions = isChosen ? read : { ...read, consistency: 'linearizable' };
  return { read: kind === 'update' ? compare : read, compare };
}

/** Whoever names a node or asks for `eventual` wants what that node has. */
function withStaleRule(send: Fetch, { refusesStale = false }: Caller, read: ReadOptions): Fetch {
  return refusesStale && !acceptsStale(read) ? refusingStale(send) : send;
}

function callOptions(values: ClientValues, io: Io): WriteOptions {
  return {
    signal: io.interrupted,
    maxWaitMs: values['max-wait'] ?? undefined,
    node: values.node ?? undefined,
    minVersion: values['min-version'] ?? undefined,
  };
}

/** Wraps `fetch` and records which cluster responds at which endpoint. */
function recordingHistories(fetch: Fetch, endpoints: readonly string[], histories: Map<string, string>): Fetch {
  return async (url, init) => {
    const response = await fetch(url, init);
    const history = historyOfToken(response.headers.get('x-confman-token') ?? '');
    const endpoint = endpoints.find((base) => url.startsWith(`${base}/`));
    if (history !== null && endpoint !== undefined) histories.set(endpoint, history);
    return response;
  };
}

async function report(notice: Notice, io: Io, kind: CommandKind): Promise<void> {
  if (notice.type === 'version-dropped' || notice.type === 'version-conflict' || notice.type === 'stale-replica')
    await io.stderr.write(`confman: ${notice.message}\n`);
  if (notice.type === 'warning') await io.stderr.write(`confman: warning: ${nodeText(notice.message, notice.commands)}\n`);
  if (notice.type !== 'retry' || notice.attempt !== 2) return;
  // A watch never gives up, so its outage would look like a time without changes.
  if (kind === 'watch') await io.stderr.write(`confman: no connection, still trying: ${notice.message ?? notice.code}\n`);
  else if (io.stderr.isTerminal) await io.stderr.write(`confman: still trying (${notice.code})\n`);
}

/** Wraps `fetch` so that the credential of a context follows no redirect to another address. */
function onlyTo(fetch: Fetch, target: Target): Fetch {
  return async (url, init) => {
    requireOwnEndpoint(target, new URL(url).origin);
    return fetch(url, init);
  };
}

function requireOwnEndpoint({ context, ownEndpoints }: Target, endpoint: string): void {
  if (ownEndpoints === null || ownEndpoints.includes(endpoint)) return;
  const command = hint('login', [...ownEndpoints, endpoint].join(','), '--context', context ?? 'NAME');
  throw new ConfmanError(
    'invalid-options',
    `the credential of the context ${context} is not sent to ${endpoint}; to add it, run ${command}`,
  );
}

/**
 * Wraps `fetch` so that it continues with the current content of a key file once the key in use is refused. An instance then names its
 * first key, so that it keeps its candidate and its permit.
 *
 * @param onChange called when a node has accepted a new key
 */
function followingKeyFile(fetch: Fetch, file: string, firstKey: string, onChange: (key: string) => void): Fetch {
  let key = firstKey.trim();
  const keyInFile = followFile(file, key, (text) => /^[\x21-\x7e]+$/.exec(text.trim())?.[0] ?? null);
  const send = async (url: string, init: FetchInit, sentKey: string): Promise<FetchAnswer> => {
    const firstKeyHeader =
      sentKey !== firstKey.trim() && INSTANCE_HEADER in init.headers ? { [FIRST_KEY_HEADER]: hash('sha256', firstKey.trim()) } : {};
    return fetch(url, { ...init, headers: { ...init.headers, ...firstKeyHeader, authorization: `Bearer ${sentKey}` } });
  };
  return async (url, init) => {
    if (init.headers['authorization'] === undefined) return fetch(url, init);
    const usedKey = key;
    const response = await send(url, init, usedKey);
    const next = response.status === 401 ? keyInFile() : usedKey;
    if (next === usedKey) return response;
    await response.text();
    const retried = await send(url, init, next);
    if (retried.status < 300 && key !== next) {
      key = next;
      onChange(next);
    }
    return retried;
  };
}
