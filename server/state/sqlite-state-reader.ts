/**
 * Runs queries on a group's state. Every read is one transaction that also returns the applied position. Only that position is checked and
 * reported, never one that was read earlier or later. Values leave a reader decrypted, so nothing above it sees an envelope.
 */
import type { Statement } from 'better-sqlite3';
import type { LogPosition } from '../../lib/contract/model.ts';
import { type Connection, connectReader } from './database.ts';
import { checkFormat } from './ddl.ts';
import { withStateErrors } from './errors.ts';
import { DisposableIndex } from './search-index/disposable-index.ts';
import type { IndexProgress } from './search-index/search-index.ts';
import { readCluster } from './genesis.ts';
import { DeletionsCache, type ReadPoint, prepareReadPoint } from './read/read-point.ts';
import { type Handlers, type SingleHandlers, prepareHandlers } from './read/handlers.ts';
import { OwnedRanges, movedResult } from './shards/read/owned-ranges.ts';
import { TermTable } from './read/terms.ts';
import type { Query, QueryName, StateReadResult, StateIdentity, StateReader } from './types.ts';
import { Keyring } from '../libraries/encryption/keyring.ts';

export class SqliteStateReader implements StateReader {
  readonly #connection: Connection;
  readonly #ownsConnection: boolean;
  readonly #searchIndex: DisposableIndex | null;
  readonly #identity: StateIdentity;
  readonly #terms: TermTable;
  readonly #ownedRanges: OwnedRanges;
  readonly #readPoint: () => ReadPoint;
  readonly #handlers: Handlers;
  readonly #singleHandlers: SingleHandlers;
  readonly #begin: Statement;
  readonly #commit: Statement;

  /** Opens a reader with its own connection to a state file. @throws StateFormatError, StateCorruptionError */
  static open(
    path: string,
    { indexed = false, keyring }: { readonly indexed?: boolean; readonly keyring?: Keyring } = {},
  ): SqliteStateReader {
    const connection = connectReader(path);
    try {
      return withStateErrors('read', () => {
        const searchIndex = indexed ? new DisposableIndex(connection, `${path}-find`) : null;
        return new SqliteStateReader(connection, { owned: true, searchIndex, keyring });
      });
    } catch (error) {
      connection.sqlite.close();
      throw error;
    }
  }

  /** @param options.owned whether closing the reader closes the connection */
  constructor(
    connection: Connection,
    options: { readonly owned: boolean; readonly searchIndex?: DisposableIndex | null; readonly keyring?: Keyring | undefined },
  ) {
    checkFormat(connection.sqlite);
    this.#connection = connection;
    this.#ownsConnection = options.owned;
    this.#searchIndex = options.searchIndex ?? null;
    this.#identity = readCluster(connection).identity;
    this.#terms = new TermTable(connection.db);
    this.#ownedRanges = new OwnedRanges(connection.db, this.#identity.group);
    this.#readPoint = prepareReadPoint(connection, this.#ownedRanges, new DeletionsCache(connection));
    const { handlers, singles } = prepareHandlers({
      connection,
      group: this.#identity.group,
      terms: this.#terms,
      ownedRanges: this.#ownedRanges,
      searchIndex: this.#searchIndex,
      keyring: options.keyring ?? new Keyring(),
    });
    this.#handlers = handlers;
    this.#singleHandlers = singles;
    this.#begin = connection.sqlite.prepare('BEGIN DEFERRED');
    this.#commit = connection.sqlite.prepare('COMMIT');
  }

  identity(): StateIdentity {
    return this.#identity;
  }

  /** @throws StateCorruptionError if the read data is damaged; the owner then quarantines the replica */
  read<N extends QueryName>(query: Query<N>): StateReadResult<N> {
    const { type } = query;
    return withStateErrors('read', () => {
      const single = this.#singleHandlers[type];
      if (single === undefined) return this.#transact(type, query);
      const result = single(query);
      const { ownershipIndex = 0 } = result;
      const ownership = this.#ownedRanges.cached(ownershipIndex);
      if (ownership === null || result.isUnsure === true) return this.#transact(type, query);
      const empty = movedResult(query, ownership);
      return empty === undefined ? result : { ...result, data: empty, moved: true };
    });
  }

  #transact<N extends QueryName>(type: N, query: Query<N>): StateReadResult<N> {
    this.#begin.run();
    try {
      const point = this.#readPoint();
      const { applied, ownershipIndex } = point;
      this.#terms.refresh(applied);
      const empty = movedResult(query, point.ownership);
      if (empty !== undefined) return { applied, ownershipIndex, data: empty, moved: true };
      const restricts = point.readGuard > 0 || undefined;
      return { applied, ownershipIndex, guard: point.guard, restricts, data: this.#handlers[type](query, point) };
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
    return this.#inTransaction(() => this.#readPoint().applied);
  }

  #refreshTerms(): void {
    this.#inTransaction(() => this.#terms.refresh(this.#readPoint().applied));
  }

  #inTransaction<T>(work: () => T): T {
    return withStateErrors('read', () => {
      this.#begin.run();
      try {
        return work();
      } finally {
        this.#commit.run();
      }
    });
  }

  advanceIndex(rows: number, shouldStop: () => boolean = () => false): IndexProgress {
    return this.#searchIndex?.advance(rows, shouldStop) ?? { isMore: false, newest: 0 };
  }

  pauseIndex(): void {
    this.#searchIndex?.pause();
  }

  removeIndex(): void {
    this.#searchIndex?.remove();
  }

  close(): void {
    this.removeIndex();
    if (this.#ownsConnection) this.#connection.sqlite.close();
  }
}
