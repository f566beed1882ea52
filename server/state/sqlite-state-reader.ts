/**
 * Runs queries on a group's state. Every read is one transaction that also returns the applied position. Only that position is checked and
 * reported, never one that was read earlier or later. Values leave a reader decrypted, so nothing above it sees an envelope.
 */
import type { Statement } from 'better-sqlite3';
import type { LogPosition } from '../../lib/contract/model.ts';
import { type Connection, connectReader } from './database.ts';
import { checkFormat } from './ddl.ts';
import { withNamedErrors } from './errors.ts';
import { DisposableIndex } from './search-index/disposable-index.ts';
import type { IndexProgress } from './search-index/search-index.ts';
import { readCluster } from './genesis.ts';
import { KnownDeletions, type ReadPoint, prepareReadPoint } from './read/read-point.ts';
import { type Handlers, type SingleHandlers, prepareHandlers } from './read/handlers.ts';
import { OwnedRanges, movedAnswer } from './shards/read/owned-ranges.ts';
import { TermTable } from './read/terms.ts';
import type { Query, QueryName, ReadAnswer, StateIdentity, StateReader } from './types.ts';
import { Keyring } from '../libraries/encryption/keyring.ts';

export class SqliteStateReader implements StateReader {
  readonly #connection: Connection;
  readonly #owned: boolean;
  readonly #find: DisposableIndex | null;
  readonly #identity: StateIdentity;
  readonly #terms: TermTable;
  readonly #kept: OwnedRanges;
  readonly #moment: () => ReadPoint;
  readonly #handlers: Handlers;
  readonly #singles: SingleHandlers;
  readonly #begin: Statement;
  readonly #commit: Statement;

  /** Opens a reader with its own connection to a state file. @throws StateFormatError, StateCorruptionError */
  static open(
    path: string,
    { indexed = false, keyring }: { readonly indexed?: boolean; readonly keyring?: Keyring } = {},
  ): SqliteStateReader {
    const connection = connectReader(path);
    try {
      return withNamedErrors('read', () => {
        const find = indexed ? new DisposableIndex(connection, `${path}-find`) : null;
        return new SqliteStateReader(connection, { owned: true, find, keyring });
      });
    } catch (error) {
      connection.sqlite.close();
      throw error;
    }
  }

  /** @param options.owned whether closing the reader closes the connection */
  constructor(
    connection: Connection,
    options: { readonly owned: boolean; readonly find?: DisposableIndex | null; readonly keyring?: Keyring | undefined },
  ) {
    checkFormat(connection.sqlite);
    this.#connection = connection;
    this.#owned = options.owned;
    this.#find = options.find ?? null;
    this.#identity = readCluster(connection).identity;
    this.#terms = new TermTable(connection.db);
    this.#kept = new OwnedRanges(connection.db, this.#identity.group);
    this.#moment = prepareReadPoint(connection, this.#kept, new KnownDeletions(connection));
    const { handlers, singles } = prepareHandlers({
      connection,
      group: this.#identity.group,
      terms: this.#terms,
      kept: this.#kept,
      find: this.#find,
      keyring: options.keyring ?? new Keyring(),
    });
    this.#handlers = handlers;
    this.#singles = singles;
    this.#begin = connection.sqlite.prepare('BEGIN DEFERRED');
    this.#commit = connection.sqlite.prepare('COMMIT');
  }

  identity(): StateIdentity {
    return this.#identity;
  }

  /** @throws StateCorruptionError if the read data is damaged; the owner then quarantines the replica */
  read<N extends QueryName>(query: Query<N>): ReadAnswer<N> {
    const { type } = query;
    return withNamedErrors('read', () => {
      const single = this.#singles[type];
      if (single === undefined) return this.#transact(type, query);
      const answer = single(query);
      const { ownershipIndex = 0 } = answer;
      const ownership = this.#kept.known(ownershipIndex);
      if (ownership === null || answer.isUnsure === true) return this.#transact(type, query);
      const nothing = movedAnswer(query, ownership);
      return nothing === undefined ? answer : { ...answer, data: nothing, moved: true };
    });
  }

  #transact<N extends QueryName>(type: N, query: Query<N>): ReadAnswer<N> {
    this.#begin.run();
    try {
      const moment = this.#moment();
      const { applied, ownershipIndex } = moment;
      this.#terms.refresh(applied);
      const nothing = movedAnswer(query, moment.ownership);
      if (nothing !== undefined) return { applied, ownershipIndex, data: nothing, moved: true };
      const restricts = moment.readGuard > 0 || undefined;
      return { applied, ownershipIndex, guard: moment.guard, restricts, data: this.#handlers[type](query, moment) };
    } finally {
      this.#commit.run();
    }
  }

  termAt(index: number): number | 'below-floor' | 'not-applied' {
    if (index > this.#terms.applied.index) this.#refreshTerms();
    return index > this.#terms.applied.index ? 'not-applied' : this.#terms.termAt(index);
  }

  /** The applied position at present. */
  applied(): LogPosition {
    return this.#within(() => this.#moment().applied);
  }

  #refreshTerms(): void {
    this.#within(() => this.#terms.refresh(this.#moment().applied));
  }

  #within<T>(work: () => T): T {
    return withNamedErrors('read', () => {
      this.#begin.run();
      try {
        return work();
      } finally {
        this.#commit.run();
      }
    });
  }

  advanceIndex(rows: number, isOver: () => boolean = () => false): IndexProgress {
    return this.#find?.advance(rows, isOver) ?? { isMore: false, newest: 0 };
  }

  pauseIndex(): void {
    this.#find?.pause();
  }

  close(): void {
    this.#find?.close();
    if (this.#owned) this.#connection.sqlite.close();
  }
}
