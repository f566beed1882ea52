import type { LogPosition } from '../../../lib/contract/model.ts';
import type { MemberInfo } from '../../state/member-info.ts';
import type { StateIdentity, StateMachine } from '../../state/types.ts';

/** The open state of a group. */
export interface OpenedState {
  readonly machine: StateMachine;
  /** Number that rises with every installed snapshot and every scrub. Readers have to open the state again when it changes. */
  readonly generation: number;
  /** Position of the snapshot that this generation came from; null for the state that the cluster was formed with. */
  readonly installedAt: LogPosition | null;
}

/** A consistent copy of a group's state, to be sent to another node. */
export interface OutgoingSnapshot {
  readonly position: LogPosition;
  /** Configuration of the group at the copy's position. */
  readonly confState: ReturnType<StateMachine['confState']>;
  readonly sizeBytes: number;
  chunks(): AsyncIterable<Uint8Array>;
  dispose(): void;
}

/** A complete and verified copy that is not in force yet. */
export interface StagedState {
  readonly position: LogPosition;
  discard(): void;
}

/** The first rows of a new state. */
export interface FirstRows {
  readonly position: LogPosition;
  readonly voters: readonly MemberInfo[];
  /** Command level of the group. */
  readonly level: number;
}

/** Reason why a state was set aside. */
export interface AsideNote {
  /**
   * `writes-lost`: the state has entries that the log has lost. `fell-behind`: it may have such entries, which only a newer state can tell.
   */
  readonly code: 'writes-lost' | 'state-set-aside' | 'fell-behind';
  readonly text: string;
  /** Position of the state's last entry; null if it could not be read. */
  readonly applied: LogPosition | null;
}

/** Storage of a node's state databases: files, or memory in the simulator. */
export interface StateStorage {
  /**
   * Opens the state of a group.
   *
   * @returns null if there is none
   * @throws StateCorruptionError
   */
  open(group: string): OpenedState | null;
  /** Creates the first state of a group, durably. */
  create(identity: StateIdentity, first: FirstRows): void;
  /** Removes everything of a group, durably. Nothing of it may be open. Repeated calls do no harm. */
  remove(group: string): void;
  /** Takes the state of a group out of use, and keeps its file for analysis. An older file is replaced. The state must not be open. */
  setAside(group: string, note: AsideNote): void;
  /** Returns the reason why a state of the group was set aside; null if there is none, or if somebody has removed it. */
  asideNote(group: string): AsideNote | null;
  /** Replaces the note on the state that was set aside; null removes the state, because nobody needs it. */
  updateAside(group: string, note: AsideNote | null): void;
  /** Copies the live state on another thread. The caller sees to it that a node makes one copy at a time. */
  copy(group: string): Promise<OutgoingSnapshot>;
  /**
   * Receives a copy from another node and verifies it. Its bytes are durable when this resolves.
   *
   * @param sizeBytes size of the copy, if it is known beforehand
   * @throws if the copy does not fit on the disk or is damaged, or its position differs from `expected`
   */
  stage(group: string, expected: LogPosition, chunks: AsyncIterable<Uint8Array>, sizeBytes?: number): Promise<StagedState>;
  /**
   * Puts a staged copy in force, atomically and durably, in place of `old`, which is closed.
   *
   * @param onSwitched notifies other threads of the new state. It is called before the old file is removed, which they may be about to open
   */
  install(group: string, staged: StagedState, old: OpenedState, onSwitched?: (state: OpenedState) => void): OpenedState;
}
