/**
 * State machines that the simulator can run: the one on SQLite, in memory, and a plain one that costs a hundredth and means
 * the same. Both can be turned into bytes and back, which is what disks keep and snapshots carry.
 */
import { createHash } from 'node:crypto';
import { COMMAND_LEVEL_MAX } from '../../lib/contract/command-levels.ts';
import type { LogPosition } from '../../lib/contract/model.ts';
import { assert } from '../../lib/kernel/assert.ts';
import type { ConfState } from '../../server/raft/types.ts';
import { decodeCommand } from '../../server/state/codec.ts';
import type { Genesis } from '../../server/state/genesis.ts';
import { SqliteStateMachine } from '../../server/state/sqlite-state-machine.ts';
import type { MemberInfo } from '../../server/state/member-info.ts';
import type { Applied, ApplyInput, Stamp, StateIdentity, StateMachine, StateReader } from '../../server/state/types.ts';
import { type ReferenceImage, ReferenceState } from './reference-state.ts';
import { type EncryptionState, UNENCRYPTED } from '../../server/state/encryption/types.ts';

/** What a client saw of one key, and the very position of the state it was read from. */
export interface KeyRead {
  readonly applied: LogPosition;
  readonly value: string | null;
  readonly position: LogPosition | null;
}

export interface SimMachine extends StateMachine {
  serialize(): Uint8Array;
  /** One key, in one transaction with the applied position. */
  readKey(namespace: string, key: string): KeyRead;
  termAt(index: number): number | 'below-floor' | 'not-applied';
  /** Only the SQLite machine has one. The services read through it. */
  reader(): StateReader;
}

export interface MachineKind {
  readonly name: 'sqlite' | 'reference';
  /** The first state of a group, as bytes. */
  first(genesis: Genesis): Uint8Array;
  load(bytes: Uint8Array): SimMachine;
}

class SqliteSimMachine implements SimMachine {
  readonly path = null;
  readonly #inner: SqliteStateMachine;
  #reader: StateReader | null = null;

  constructor(inner: SqliteStateMachine) {
    this.#inner = inner;
  }

  get identity(): StateIdentity {
    return this.#inner.identity;
  }

  reader(): StateReader {
    this.#reader ??= this.#inner.reader();
    return this.#reader;
  }

  readKey(namespace: string, key: string): KeyRead {
    const { applied, data } = this.reader().read({ type: 'entry', namespace, key });
    return { applied, value: data?.value ?? null, position: data?.position ?? null };
  }

  termAt(index: number): number | 'below-floor' | 'not-applied' {
    return this.reader().termAt(index);
  }

  serialize(): Uint8Array {
    return this.#inner.serialize();
  }

  encryption(): EncryptionState {
    return this.#inner.encryption();
  }

  commonIndex(): number {
    return this.#inner.commonIndex();
  }

  applied = (): LogPosition => this.#inner.applied();
  terms = (): ReturnType<StateMachine['terms']> => this.#inner.terms();
  confState = (): ConfState => this.#inner.confState();
  members = (): readonly MemberInfo[] => this.#inner.members();
  registry = (): ReturnType<StateMachine['registry']> => this.#inner.registry();
  lastStamp = (): Stamp | null => this.#inner.lastStamp();
  level = (): number => this.#inner.level();
  isSweeping = (): boolean => this.#inner.isSweeping();
  expiringKeys: StateMachine['expiringKeys'] = (nowMs) => this.#inner.expiringKeys(nowMs);
  hasPausedRollout = (): boolean => this.#inner.hasPausedRollout();
  apply = (inputs: readonly ApplyInput[]): readonly Applied[] => this.#inner.apply(inputs);
  checkpoint = (): number | null => this.#inner.checkpoint();
  walBytes = (): number => this.#inner.walBytes();
  hash = (): string => this.#inner.hash();
  sizeBytes = (): number => this.#inner.sizeBytes();
  usedBytes = (): number => this.#inner.usedBytes();
  close = (): void => this.#inner.close();
}

/** First states by what they were made from: all nodes of most worlds begin with one of a few, and making one takes long. */
const FIRST_STATES = new Map<string, Uint8Array>();

function firstSqliteState(genesis: Genesis): Uint8Array {
  const text = JSON.stringify(genesis);
  const known = FIRST_STATES.get(text);
  if (known !== undefined) return known;
  const machine = SqliteStateMachine.open(':memory:', { create: genesis });
  const bytes = machine.serialize();
  machine.close();
  FIRST_STATES.set(text, bytes);
  return bytes;
}

export const SQLITE: MachineKind = {
  name: 'sqlite',
  first: firstSqliteState,
  load: (bytes) => new SqliteSimMachine(SqliteStateMachine.open(bytes)),
};

/** Everything that a plain machine holds. */
interface Image {
  readonly identity: StateIdentity;
  readonly confState: ConfState;
  readonly members: readonly MemberInfo[];
  readonly applied: LogPosition;
  readonly stamp: Stamp | null;
  readonly terms: readonly (readonly [firstIndex: number, term: number])[];
  readonly state: ReferenceImage;
}

function imageBytes(image: Image): Uint8Array {
  return Buffer.from(JSON.stringify(image));
}

class ReferenceMachine implements SimMachine {
  readonly encryption = (): EncryptionState => UNENCRYPTED;
  readonly path = null;
  readonly identity: StateIdentity;
  readonly #state: ReferenceState;
  readonly #terms: (readonly [firstIndex: number, term: number])[];
  #confState: ConfState;
  #members: readonly MemberInfo[];
  #applied: LogPosition;
  #stamp: Stamp | null;
  /** Cached hash of the present state; null until it is computed. */
  #hash: string | null = null;

  constructor(image: Image) {
    this.identity = image.identity;
    this.#state = new ReferenceState(image.state);
    this.#terms = [...image.terms];
    this.#confState = image.confState;
    this.#members = image.members;
    this.#applied = image.applied;
    this.#stamp = image.stamp;
  }

  #image(): Image {
    return {
      identity: this.identity,
      confState: this.#confState,
      members: this.#members,
      applied: this.#applied,
      stamp: this.#stamp,
      terms: this.#terms,
      state: this.#state.image(),
    };
  }

  serialize(): Uint8Array {
    return imageBytes(this.#image());
  }

  hash(): string {
    this.#hash ??= this.#makeHash();
    return this.#hash;
  }

  #makeHash(): string {
    const { heads, namespaces, records } = this.#state.image();
    const sorted = {
      ...this.#image(),
      state: { heads: heads.toSorted(byKey), namespaces: namespaces.toSorted(), records: records.toSorted(byKey) },
    };
    return createHash('sha256').update(JSON.stringify(sorted)).digest('hex');
  }

  apply(inputs: readonly ApplyInput[]): readonly Applied[] {
    this.#hash = null;
    return inputs.map((input) => this.#applyOne(input));
  }

  #applyOne({ entry, confState, members }: ApplyInput): Applied {
    const { term, index, type, data } = entry;
    assert(index === this.#applied.index + 1, () => `entry ${index} does not follow on applied index ${this.#applied.index}`);
    assert(term >= this.#applied.term, () => `entry ${index} has term ${term}, the applied entry before it ${this.#applied.term}`);
    if (term > this.#applied.term) this.#terms.push([index, term]);
    const position: LogPosition = { term, index };
    this.#applied = position;
    if (type === 'conf-change') {
      assert(confState !== undefined && members !== undefined, 'a configuration change comes with what it led to');
      [this.#confState, this.#members] = [confState, members];
    }
    if (type === 'conf-change' || data.length === 0)
      return { position, result: null, replayed: false, resultPosition: position, stamp: null };
    const { command, stamp } = decodeCommand(data);
    assert(stamp !== null, () => `the command at ${index} was proposed without a stamp`);
    this.#stamp = stamp;
    return { position, ...this.#state.apply(command, position, stamp), stamp };
  }

  readKey(namespace: string, key: string): KeyRead {
    const live = this.#state.live(namespace, key);
    return { applied: this.#applied, value: live?.value ?? null, position: live?.position ?? null };
  }

  reader(): never {
    throw new TypeError('the plain machine has no queries');
  }

  termAt(index: number): number | 'below-floor' | 'not-applied' {
    if (index > this.#applied.index) return 'not-applied';
    return this.#terms.findLast(([first]) => first <= index)?.[1] ?? 'below-floor';
  }

  commonIndex(): number {
    return this.#applied.index;
  }

  applied = (): LogPosition => this.#applied;
  terms = (): ReturnType<StateMachine['terms']> => this.#terms.map(([firstIndex, term]) => ({ term, firstIndex }));
  confState = (): ConfState => this.#confState;
  members = (): readonly MemberInfo[] => this.#members;
  /** This machine has only keys and values, and no registry. */
  registry = (): null => null;
  lastStamp = (): Stamp | null => this.#stamp;
  /** Its commands mean the same at every level. */
  level = (): number => COMMAND_LEVEL_MAX;
  isSweeping = (): boolean => false;
  expiringKeys = (): null => null;
  hasPausedRollout = (): boolean => false;
  checkpoint = (): number | null => this.#applied.index;
  walBytes = (): number => 0;
  sizeBytes = (): number => 0;
  usedBytes = (): number => 0;
  close = (): void => undefined;
}

function byKey(a: readonly [string, unknown], b: readonly [string, unknown]): number {
  return a[0] < b[0] ? -1 : 1;
}

export const REFERENCE: MachineKind = {
  name: 'reference',
  first: ({ identity, confState, members, position = { term: 0, index: 0 } }) =>
    imageBytes({
      identity,
      confState,
      members,
      applied: position,
      stamp: null,
      terms: [[position.index, position.term]],
      state: { heads: [], namespaces: [], records: [] },
    }),
  load: (bytes) => new ReferenceMachine(JSON.parse(Buffer.from(bytes).toString('utf8')) as Image),
};
