/** Shared by `run`, `render` and `agent`: subscribes to their namespaces. */
import { hostname } from 'node:os';
import { join, resolve } from 'node:path';
import { acceptsCached } from '../../../../../lib/client/transport/request.ts';
import { type Failure, SERVICE_NAME, failureText } from '../../../../../lib/contract/instances.ts';
import { READER_NAME } from '../../../../../lib/contract/client-status.ts';
import { onAbort } from '../../../../../lib/kernel/on-abort.ts';
import { parseDurationMs } from '../../../../libraries/config/units.ts';
import { flagOption, listOption, namespaceArgument, textOption } from '../../../arguments.ts';
import { type Connection, connect } from '../../../connect.ts';
import { SavedValuesUnusedError } from '../../../current-reads.ts';
import { EXIT, exitCodeOf, UsageError } from '../../../exit.ts';
import { stateDirectory } from '../../../state-file.ts';
import { SavedState } from './saved-state.ts';
import { logStatus, subscribe } from './subscribe.ts';
import { type Usage, usedStateAndReport, reportedKeys } from './usage.ts';
import type { Permits, WaitReason } from '../../../../../lib/client/instance/permits.ts';
import type { Snapshot } from '../../../../../lib/client/view/state.ts';
import type { View } from '../../../../../lib/client/view/view.ts';
import type { Run } from '../../../declaration.ts';
import { hasCandidate, withoutCandidates } from './candidates.ts';
import type { RejectionReason } from '../../../../../lib/contract/rollouts.ts';
import { skipRestricted } from '../../../restricted.ts';

export interface OpenOptions {
  /** See `SavedStateOptions`. */
  readonly consumer: readonly string[];
  /** Name of the service, unless `--service` gives one. */
  readonly service: string;
  /** Whether changes are not followed. */
  readonly once: boolean;
  /** Whether the first state must come from the cluster. */
  readonly live: boolean;
  /** Whether there is a health check. */
  readonly checked: boolean;
  readonly onNotice: (text: string) => void;
}

/** @param urgent whether this process recovers from its own failure, which `--splay` does not delay */
type OnSettings = (settings: readonly Snapshot[], urgent: boolean) => void;

export interface OpenSettings {
  readonly client: Connection['client'];
  readonly views: ReadonlyMap<string, View>;
  readonly first: readonly Snapshot[];
  /** The saved state of every namespace; null if one has none, or it may not be used. */
  readonly lastKnownGood: readonly Snapshot[] | null;
  readonly saved: SavedState;
  /** null if changes are not followed. */
  readonly permits: Permits | null;
  /** Registers as a reader of `keys`, and calls back with every later state, at once if there is one already. */
  readonly follow: (keys: readonly string[], onSettings: OnSettings) => void;
  /** Saves a state that has worked as last known good, and reports it to the cluster. */
  readonly accept: (usage: Usage) => void;
  /** Reports the state that the program has got, whether or not it works. */
  readonly reportRunning: (usage: Usage) => void;
  /** Reports a state that stands in for published values which have failed. */
  readonly reportFallback: (usage: Usage, failure: Failure) => void;
  /** Reports that the program cannot use published `settings`, until it accepts these or later ones. */
  readonly reportRejection: (settings: readonly Snapshot[], failure: Failure) => void;
  /** Reports the result of a health check, if `settings` have a candidate. */
  readonly setFailing: (settings: readonly Snapshot[], failure: Failure | null) => void;
  /** Declines all candidates among `settings`. The published state follows. */
  readonly decline: (settings: readonly Snapshot[], reason: RejectionReason | 'unaffected' | 'left', failure?: Failure) => void;
  /** Takes no further part in rollouts. */
  readonly leave: () => Promise<void>;
  readonly close: () => Promise<void>;
}

const WAIT_NOTICES: Readonly<Record<WaitReason, string>> = {
  waiting: 'new values wait until other instances of the service have switched',
  unreachable: 'new values wait for a restart permit, and are used without one if the cluster stays unavailable',
};

export function durationOption(run: Run, name: string, fallback: number): number;
export function durationOption(run: Run, name: string, fallback: null): number | null;
export function durationOption(run: Run, name: string, fallback: number | null): number | null {
  const text = textOption(run, name);
  try {
    return text === undefined ? fallback : parseDurationMs(text);
  } catch (cause) {
    throw new UsageError(`--${name.replaceAll(/[A-Z]/g, '-$&').toLowerCase()}: ${cause instanceof Error ? cause.message : String(cause)}`, {
      cause,
    });
  }
}

export function namespacesOf(run: Run): readonly string[] {
  const namespaces = listOption(run, 'namespace').map(namespaceArgument);
  if (namespaces.length === 0) throw new UsageError('name the namespaces to read: -n shop/prod');
  return namespaces;
}

function identityOf(run: Run, options: OpenOptions): { readonly name: string; readonly service: string; readonly canary: boolean } {
  const name = textOption(run, 'name') ?? `${hostname()}/${process.pid}`;
  if (run.explicit('name') && !READER_NAME.test(name))
    options.onNotice('--name is ignored: it may have up to 128 letters, digits and _.:@/+-');
  const service = textOption(run, 'service') ?? options.service;
  if (!SERVICE_NAME.test(service)) throw new UsageError('--service has 1 to 128 letters, digits and _.:@/+-');
  const canary = flagOption(run, 'canary');
  if (canary && run.options['rollout'] === false) throw new UsageError('--canary cannot be used with --no-rollout');
  return { name, service, canary };
}

function refusesStale(run: Run, { once }: OpenOptions): boolean {
  return once && !flagOption(run, 'allowStale');
}

/** Whether saved values may not stand in for the cluster, even with `--allow-stale`. */
function rulesOutSaved(read: Connection['read'], { live }: OpenOptions): boolean {
  return live || !acceptsCached(read) || read.consistency === 'read-your-writes';
}

function startError(error: unknown, run: Run, read: Connection['read'], options: OpenOptions): unknown {
  const maySavedValuesHelp = refusesStale(run, options) && !rulesOutSaved(read, options) && run.options['state'] !== false;
  return maySavedValuesHelp && exitCodeOf(error) === EXIT.unavailable ? new SavedValuesUnusedError(error) : error;
}

function openSavedState(run: Run, connection: Connection, namespaces: readonly string[], options: OpenOptions): SavedState {
  const { consumer, live, onNotice } = options;
  const stateFile = textOption(run, 'state');
  const needsSavedValues = stateFile !== undefined || textOption(run, 'stateMaxAge') !== undefined || flagOption(run, 'fallback');
  if (refusesStale(run, options) && needsSavedValues)
    onNotice('a single read neither saves nor uses last known good values without --allow-stale');
  const home = stateDirectory(run.io.env);
  const scopeOf = (credential: string | null): string =>
    JSON.stringify([connection.endpoints.toSorted(), credential, namespaces, ...Object.keys(skipRestricted(run))]);
  const saved = new SavedState({
    file: stateFile === undefined ? null : resolve(run.io.cwd, stateFile),
    directory: home === null ? null : join(home, 'settings'),
    enabled: run.options['state'] !== false && !live && !refusesStale(run, options),
    scope: scopeOf(connection.key),
    consumer,
    onNotice,
  });
  connection.onKeyChange((key) => saved.moveTo(scopeOf(key)));
  return saved;
}

function lastKnownGoodOf(namespaces: readonly string[], views: OpenSettings['views'], maxAgeMs = Infinity): OpenSettings['lastKnownGood'] {
  const snapshots = namespaces.flatMap((namespace) => views.get(namespace)?.lastKnownGood ?? []);
  return snapshots.length === namespaces.length && snapshots.every(({ confirmedAtMs }) => Date.now() - confirmedAtMs <= maxAgeMs)
    ? snapshots
    : null;
}

function usageReports(views: OpenSettings['views']): Pick<OpenSettings, 'reportRunning' | 'reportFallback'> {
  return {
    reportRunning: (usage) => {
      for (const snapshot of usage.settings) views.get(snapshot.namespace)?.reportRunning(snapshot, usedStateAndReport(snapshot, usage)[1]);
    },
    reportFallback: (usage, fallback) => {
      for (const snapshot of usage.settings) views.get(snapshot.namespace)?.report({ ...usedStateAndReport(snapshot, usage)[1], fallback });
    },
  };
}

/** Opens the settings. @throws the error with which the cluster has refused them; nothing has been started then */
export async function openSettings(run: Run, options: OpenOptions, connectTo = connect): Promise<OpenSettings> {
  const { once, checked, onNotice } = options;
  const namespaces = namespacesOf(run);
  const waitMs = durationOption(run, 'wait', null);
  const { name, service, canary } = identityOf(run, options);
  const maxAgeMs = durationOption(run, 'stateMaxAge', null) ?? undefined;
  const connection = await connectTo({ ...run, refusesStale: refusesStale(run, options) }, { name });
  const { client, read } = connection;
  const saved = openSavedState(run, connection, namespaces, options);
  // A read that demands freshness fails as `get` does. Any other waits for the cluster.
  const isStrict = refusesStale(run, options) || rulesOutSaved(read, options);
  const timeouts = { waitMs: waitMs ?? (isStrict ? null : Infinity), onNotice };
  const closing = new AbortController();
  const views = new Map<string, View>();
  const latest = new Map<string, Snapshot>();
  const current = (): readonly Snapshot[] => namespaces.flatMap((namespace) => latest.get(namespace) ?? []);
  let onSettings: OnSettings | null = null;
  let isRecovering = false;
  let lastFailure: Failure | undefined;
  const decline: OpenSettings['decline'] = (settings, reason, failure) => {
    lastFailure = failure;
    for (const snapshot of settings) views.get(snapshot.namespace)?.decline(snapshot, reason, failure);
  };
  const leave = async (): Promise<void> => void (await Promise.all([...views.values()].map(async (view) => view.leave())));
  const onReject = (reason: RejectionReason): void => {
    const cause = lastFailure === undefined ? reason : failureText(lastFailure);
    if (!isRecovering) onNotice(`rejected the values of a rollout: ${cause}`);
    isRecovering = true;
    decline(current(), reason, lastFailure);
  };
  const permits = once ? null : await client.permits({ service, onWait: (reason) => onNotice(WAIT_NOTICES[reason]) });
  const rollouts = !once && run.options['rollout'] !== false;
  const rolloutOptions = { rollouts, service, canary, checked, processId: permits?.id, onReject };
  const apply = (snapshot: Snapshot): void => {
    const { namespace, deleted } = snapshot;
    if (deleted) onNotice(`${namespace} does not exist any more; the current values stay in use until it has entries again`);
    const next = deleted ? latest.get(namespace)?.rollout?.published : snapshot;
    if (next === undefined) return;
    latest.set(namespace, next);
    onSettings?.(current(), isRecovering);
    isRecovering &&= hasCandidate(current());
  };
  const open = async (namespace: string): Promise<void> => {
    const readOptions = { ...read, ...skipRestricted(run), inherit: !flagOption(run, 'own'), signal: closing.signal, cache: saved };
    const applyOptions = { maxAgeMs: isStrict ? 0 : maxAgeMs, apply, autoAccept: false };
    const view = await subscribe(client, namespace, { ...readOptions, ...applyOptions, ...rolloutOptions }, timeouts);
    views.set(namespace, view);
    logStatus(view, closing.signal, onNotice);
    if (once) view.close();
  };
  const close = async (): Promise<void> => {
    closing.abort();
    saved.flush();
    await Promise.all([leave(), permits?.close()]);
    await connection.close();
  };
  // Only the start is interrupted. Later, SIGHUP must not end the views.
  const release = onAbort(run.io.interrupted, () => closing.abort());
  try {
    await Promise.all([...new Set(namespaces)].map(open));
  } catch (error) {
    await close();
    throw startError(error, run, read, options);
  } finally {
    release();
  }
  const first = withoutCandidates(current());
  let accepted: readonly Snapshot[] = [];
  return {
    client,
    views,
    first,
    lastKnownGood: isStrict ? null : lastKnownGoodOf(namespaces, views, maxAgeMs),
    saved,
    permits,
    follow: (keys, callback) => {
      for (const view of views.values()) view.report({ version: '0:0', keys: reportedKeys(keys) });
      onSettings = callback;
      if (current().some((snapshot, at) => snapshot !== first[at])) callback(current(), false);
    },
    accept: (usage) => {
      accepted = usage.settings;
      for (const snapshot of usage.settings) views.get(snapshot.namespace)?.accept(...usedStateAndReport(snapshot, usage));
      saved.flush();
    },
    ...usageReports(views),
    reportRejection: (settings, failure) => {
      const changed = settings.filter(({ token }, at) => token !== accepted[at]?.token);
      for (const snapshot of changed.length > 0 ? changed : settings) views.get(snapshot.namespace)?.reportRejection(snapshot, failure);
    },
    setFailing: (settings, failure) => {
      for (const { namespace, rollout } of settings)
        if (rollout !== undefined && rollout.id === latest.get(namespace)?.rollout?.id) views.get(namespace)?.setFailing(failure);
    },
    decline,
    leave,
    close,
  };
}
