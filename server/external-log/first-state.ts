/** Makes the first state of a node: an empty one if the log still has its beginning, otherwise the snapshot that the log continues. */
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import { must } from '../../lib/kernel/assert.ts';
import type { OpenedState, StateStorage } from '../node/snapshots/state-storage.ts';
import type { Logger } from '../node/runtime.ts';
import type { StateMachine } from '../state/types.ts';
import { installSnapshot, type Compression } from './snapshots.ts';
import { LOG_BEGINNING, type LogIdentity, type ExternalLog } from './types.ts';

const RETRY_MS = 1_000;

export interface FirstStateOptions {
  readonly store: ExternalLog;
  readonly storage: StateStorage;
  readonly compression: Compression;
  readonly logger: Logger;
  readonly pause: (ms: number) => Promise<void>;
  readonly signal: AbortSignal;
}

/** Retries until the state is made. @returns null if the node stops first */
export async function makeFirstState(identity: LogIdentity, options: FirstStateOptions): Promise<OpenedState | null> {
  const { storage, logger, pause, signal } = options;
  const { clusterId, lineages, level } = identity;
  while (!signal.aborted) {
    storage.create({ group: DEFAULT_GROUP, clusterId, lineages }, { position: LOG_BEGINNING, voters: [], level });
    const emptyState = must(storage.open(DEFAULT_GROUP), 'a state that was created can be opened');
    try {
      return await installSnapshotIfTrimmed(emptyState, options);
    } catch (error) {
      emptyState.machine.close();
      logger('warn', 'first-state-not-made', { error: String(error) });
      await pause(RETRY_MS);
    }
  }
  return null;
}

async function installSnapshotIfTrimmed(emptyState: OpenedState, { store, storage, compression }: FirstStateOptions): Promise<OpenedState> {
  const [first] = await store.read(LOG_BEGINNING.index, 1);
  const logFrom = first?.first ?? LOG_BEGINNING.index;
  return logFrom <= LOG_BEGINNING.index + 1 ? emptyState : installSnapshot(store, storage, compression, emptyState, logFrom);
}

/**
 * Checks a state that was set aside because it had fallen behind. It can be forgotten, unless its last entry differs from the one in the
 * new state's history: then writes were lost.
 */
export function checkSetAsideState(storage: StateStorage, machine: Pick<StateMachine, 'terms'>, logger: Logger): void {
  const asideNote = storage.asideNote(DEFAULT_GROUP);
  if (asideNote?.code !== 'fell-behind' || asideNote.applied === null) return;
  const { term, index } = asideNote.applied;
  const termInLog = machine.terms().findLast(({ firstIndex }) => firstIndex <= index)?.term ?? term;
  if (termInLog === term) return storage.updateAside(DEFAULT_GROUP, null);
  const text = `the store has lost entries that this node had applied, up to ${term}:${index}, and others were written since`;
  logger('error', 'writes-lost', { group: DEFAULT_GROUP, applied: `${term}:${index}` });
  storage.updateAside(DEFAULT_GROUP, { ...asideNote, code: 'writes-lost', text });
}
