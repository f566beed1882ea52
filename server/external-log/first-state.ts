/** Makes the first state of a node: an empty one if the log still has its beginning, otherwise the snapshot that the log continues. */
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import { must } from '../../lib/kernel/assert.ts';
import type { OpenedState, StateStorage } from '../node/snapshots/state-storage.ts';
import type { Logger } from '../node/runtime.ts';
import type { StateMachine } from '../state/types.ts';
import type { Completeness } from './node-options.ts';
import { installSnapshot, type Compression } from './snapshots.ts';
import { beginsWithSnapshot } from './succession.ts';
import { LOG_BEGINNING, type LogIdentity, type ExternalLog } from './types.ts';

const RETRY_MS = 1_000;

export interface FirstStateOptions {
  /** Waits for the log. @returns null if the node stops first */
  readonly findLog: () => Promise<LogIdentity | null>;
  readonly store: ExternalLog;
  readonly completeness: Completeness;
  readonly storage: StateStorage;
  readonly compression: Compression;
  readonly logger: Logger;
  readonly pause: (ms: number) => Promise<void>;
}

/** Retries until the state is made, each time with the log that has the cluster's name then. @returns null if the node stops first */
export async function makeFirstState(options: FirstStateOptions): Promise<OpenedState | null> {
  const { findLog, completeness, storage, logger, pause } = options;
  for (let identity = await findLog(); identity !== null; identity = await findLog()) {
    const { clusterId, lineages, level } = identity;
    completeness.mark(false);
    storage.create({ group: DEFAULT_GROUP, clusterId, lineages }, { position: LOG_BEGINNING, voters: [], level });
    const emptyState = must(storage.open(DEFAULT_GROUP), 'a state that was created can be opened');
    try {
      const state = await installSnapshotIfTrimmed(emptyState, options);
      checkSetAsideState(storage, state.machine, logger);
      return state;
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
  const isWhole = logFrom <= LOG_BEGINNING.index + 1 && !beginsWithSnapshot(emptyState.machine.identity);
  return isWhole ? emptyState : installSnapshot(store, storage, compression, emptyState, logFrom);
}

/**
 * Checks a state that was set aside because it had fallen behind. It can be forgotten, unless its last entry differs from the one in the
 * new state's history: then writes were lost.
 */
function checkSetAsideState(storage: StateStorage, machine: Pick<StateMachine, 'terms'>, logger: Logger): void {
  const asideNote = storage.asideNote(DEFAULT_GROUP);
  if (asideNote?.code !== 'fell-behind' || asideNote.applied === null) return;
  const { term, index } = asideNote.applied;
  const termInLog = machine.terms().findLast(({ firstIndex }) => firstIndex <= index)?.term ?? term;
  if (termInLog === term) return storage.updateAside(DEFAULT_GROUP, null);
  const text = `the store has lost entries that this node had applied, up to ${term}:${index}, and others were written since`;
  logger('error', 'writes-lost', { group: DEFAULT_GROUP, applied: `${term}:${index}` });
  storage.updateAside(DEFAULT_GROUP, { ...asideNote, code: 'writes-lost', text });
}
