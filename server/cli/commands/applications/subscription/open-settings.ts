/** Shared by `run` and `render`: subscribes to their namespaces. */
import { hostname } from 'node:os';
import { join, resolve } from 'node:path';
import { acceptsCached } from '../../../../../lib/client/request.ts';
import { READER_NAME } from '../../../../../lib/contract/schemas/readers.ts';
import { onAbort } from '../../../../../lib/kernel/on-abort.ts';
import { parseDurationMs } from '../../../../config/units.ts';
import { listOption, namespaceArgument, textOption } from '../../../arguments.ts';
import { connect } from '../../../connect.ts';
import { UsageError } from '../../../exit.ts';
import { stateDirectory } from '../../../state-file.ts';
import { SavedState } from './saved-state.ts';
import { logStatus, subscribe } from './subscribe.ts';
import { inUse, reportedKeys } from './usage.ts';
import type { Snapshot } from '../../../../../lib/client/view/state.ts';
import type { View } from '../../../../../lib/client/view/view.ts';
import type { Run } from '../../../declaration.ts';
import type { Usage } from './usage.ts';
import { hasCandidate, published } from './candidates.ts';
import type { RejectionReason } from '../../../../../lib/contract/rollouts.ts';
import { skipRestricted } from '../../../restricted.ts';

export interface OpenOptions {
  /** See `SavedStateOptions`. */
  readonly consumer: readonly string[];
  /** Whether changes are not followed. */
  readonly once: boolean;
  /** Whether the first state must come from the cluster. */
  readonly live: boolean;
  readonly healthy: (() => Promise<boolean>) | undefined;
  readonly onNotice: (text: string) => void;
}

/** @param urgent whether this process recovers from its own failure, which `--splay` does not delay */
type OnSettings = (settings: readonly Snapshot[], urgent: boolean) => void;

export interface OpenSettings {
  readonly first: readonly Snapshot[];
  readonly saved: SavedState;
  /** Registers as a reader of `keys`, and calls back with every later state, at once if there is one already. */
  readonly follow: (keys: readonly string[], onSettings: OnSettings) => void;
  /** Saves a state that has worked as last known good, and reports it to the cluster. */
  readonly accept: (usage: Usage) => void;
  /** Declines all candidates among `settings`. The published state follows. */
  readonly decline: (settings: readonly Snapshot[], why: RejectionReason | 'unaffected') => void;
  /** Takes no further part in rollouts. */
  readonly leave: () => Promise<void>;
  readonly close: () => Promise<void>;
}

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

/** Opens the settings. @throws the error with which the cluster has refused them; nothing has been started then */
export async function openSettings(run: Run, { consumer, once, live, healthy, onNotice }: OpenOptions): Promise<OpenSettings> {
  const { io } = run;
  const namespaces = listOption(run, 'namespace').map(namespaceArgument);
  if (namespaces.length === 0) throw new UsageError('name the namespaces to read: -n shop/prod');
  const waitMs = durationOption(run, 'wait', null);
  const name = textOption(run, 'name') ?? `${hostname()}/${process.pid}`;
  if (run.explicit('name') && !READER_NAME.test(name)) onNotice('--name is ignored: it may have up to 128 letters, digits and _.:@/+-');
  const maxAgeMs = durationOption(run, 'stateMaxAge', null) ?? undefined;
  const connection = await connect(run.flags, io, { name });
  const { client, read } = connection;
  const stateFile = textOption(run, 'state');
  const home = stateDirectory(io.env);
  const saved = new SavedState({
    file: stateFile === undefined ? null : resolve(io.cwd, stateFile),
    directory: home === null ? null : join(home, 'settings'),
    enabled: run.options['state'] !== false && !live,
    scope: JSON.stringify([connection.endpoints.toSorted(), connection.key, namespaces, ...Object.keys(skipRestricted(run))]),
    consumer,
    onNotice,
  });
  // A read that demands freshness fails as `get` does. Any other waits for the cluster.
  const isStrict = live || !acceptsCached(read) || read.consistency === 'read-your-writes';
  const patience = { waitMs: waitMs ?? (isStrict ? null : Infinity), onNotice };
  const closing = new AbortController();
  const views = new Map<string, View>();
  const latest = new Map<string, Snapshot>();
  const current = (): readonly Snapshot[] => namespaces.flatMap((namespace) => latest.get(namespace) ?? []);
  let onSettings: OnSettings | null = null;
  let isRecovering = false;
  const decline: OpenSettings['decline'] = (settings, why) => {
    for (const snapshot of settings) views.get(snapshot.namespace)?.decline(snapshot, why);
  };
  const leave = async (): Promise<void> => void (await Promise.all([...views.values()].map(async (view) => view.leave())));
  const onReject = (reason: RejectionReason): void => {
    if (!isRecovering) onNotice(`rejected the values of a rollout (${reason}): returning to the published values`);
    isRecovering = true;
    decline(current(), reason);
  };
  const rolloutOptions = { rollouts: !once && run.options['rollout'] !== false, healthy, onReject };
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
    const options = {
      ...read,
      ...skipRestricted(run),
      signal: closing.signal,
      cache: saved,
      maxAgeMs: isStrict ? 0 : maxAgeMs,
      apply,
      autoAccept: false,
    };
    const view = await subscribe(client, namespace, { ...options, ...rolloutOptions }, patience);
    views.set(namespace, view);
    logStatus(view, closing.signal, onNotice);
    if (once) view.close();
  };
  const close = async (): Promise<void> => {
    closing.abort();
    saved.flush();
    await leave();
    await connection.close();
  };
  // Only the start is interrupted. Later, SIGHUP must not end the views.
  const release = onAbort(io.interrupted, () => closing.abort());
  try {
    await Promise.all([...new Set(namespaces)].map(open));
  } catch (error) {
    await close();
    throw error;
  } finally {
    release();
  }
  const first = published(current());
  return {
    first,
    saved,
    follow: (keys, callback) => {
      for (const view of views.values()) view.report({ version: '0:0', keys: reportedKeys(keys) });
      onSettings = callback;
      if (current().some((snapshot, at) => snapshot !== first[at])) callback(current(), false);
    },
    accept: (usage) => {
      for (const snapshot of usage.settings) views.get(snapshot.namespace)?.accept(...inUse(snapshot, usage));
      saved.flush();
    },
    decline,
    leave,
    close,
  };
}
