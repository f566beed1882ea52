/** Keeps the log of a cluster in PostgreSQL 12 or later. */
import { randomBytes } from 'node:crypto';
import type { LogStore } from '../../../lib/contract/cluster.ts';
import type { LogPosition } from '../../../lib/contract/model.ts';
import { assert } from '../../../lib/kernel/assert.ts';
import type { ServerIdentity } from '../server-identity.ts';
import { anchorRecord, endedLogError, succeeding } from '../succession.ts';
import {
  type AppendResult,
  type LogHead,
  type LogIdentity,
  type LogRecord,
  type MissingEntry,
  type NodeDescriptor,
  type NodeWithAge,
  type ManagedLog,
  type SnapshotDescriptor,
  type SnapshotWithAge,
  READ_BYTES,
  StandbyMissingError,
  StoreUnreachableError,
} from '../types.ts';
import { IdentityReader } from './identity-reader.ts';
import { type ConnectionOptions, PrimaryConnection } from './primary-connection.ts';
import * as SQL from './schema.ts';
import { type StatementResult, codeOf, messageOf } from './session.ts';

/** SQLSTATEs of an append that lost a race. They occur if transactions are isolated more strictly than by default. */
const LOST_RACE_CODES = new Set(['40001', '23505']);
const FORBIDDEN_CODES = new Set(['42501', '42P01', '3F000', '25006']);
const FULL_CODES = new Set(['53100', '53200']);

/** A row of `confman_log`. */
interface FoundLog {
  readonly id: string;
  readonly identity: LogIdentity;
}

export class PostgresLog implements ManagedLog {
  /** Largest record. PostgreSQL could store more, but a batch of writes has at most 4 MiB. */
  readonly recordBytesMax = 16 * 1024 * 1024;
  readonly #name: string;
  readonly #connection: PrimaryConnection;
  readonly #identities = new IdentityReader();
  /** The log that was found last. */
  #followed: FoundLog | null = null;
  /** Why nothing may be written, according to the last `head`. */
  #refusal: string | undefined;
  /** The session and server of the last `head`, and the number of their changes. */
  #headSource = { source: '', epoch: 0 };

  constructor(options: ConnectionOptions) {
    this.#name = options.name;
    this.#connection = new PrimaryConnection(options);
  }

  // ------------------------------------------------------------------------------------------------------- queries

  async #rows(text: string, values: readonly unknown[]): Promise<StatementResult['rows']> {
    return (await this.#query(text, values)).rows;
  }

  async #query(text: string, values: readonly unknown[]): ReturnType<PrimaryConnection['query']> {
    try {
      return await this.#connection.query('queries', text, values);
    } catch (error) {
      if (error instanceof StoreUnreachableError) throw error;
      if (codeOf(error) !== null) this.#connection.renew();
      throw new StoreUnreachableError(messageOf(error), { cause: error });
    }
  }

  /** Runs a statement that may lose a race. @returns whether it has returned a row */
  async #wins(text: string, values: readonly unknown[]): Promise<boolean> {
    try {
      return (await this.#rows(text, values)).length === 1;
    } catch (error) {
      if (error instanceof StoreUnreachableError && LOST_RACE_CODES.has(codeOf(error.cause) ?? '')) return false;
      throw error;
    }
  }

  #requireLog(): FoundLog {
    if (this.#followed === null) throw new StoreUnreachableError(`the log of ${this.#name} has not been found yet`);
    return this.#followed;
  }

  #requireLogId(): string {
    return this.#requireLog().id;
  }

  /** Notes on missing entries are rows of `confman_node` under this id. A node's role may not be allowed to add a table. */
  #missingId(): string {
    return `${this.#requireLogId()}/lost`;
  }

  async #readCurrent(): Promise<FoundLog | null> {
    const [row] = await this.#logRows(SQL.IDENTITY, [this.#name]);
    return row === undefined ? null : { id: String(row['log']), identity: row['identity'] as LogIdentity };
  }

  #follow(log: FoundLog): void {
    this.#followed = log;
    this.#connection.logId = log.id;
  }

  async identity(): Promise<LogIdentity | null> {
    const current = await this.#readCurrent();
    if (current !== null) this.#follow(current);
    return current?.identity ?? null;
  }

  async names(): Promise<readonly string[]> {
    return (await this.#logRows(SQL.NAMES, [])).map((row) => String(row['name']));
  }

  /** Queries the table of logs. Missing tables mean that there is no log, which is not an error. */
  async #logRows(text: string, values: readonly unknown[]): Promise<StatementResult['rows']> {
    const exists = await this.#rows("SELECT to_regclass('confman_log') IS NOT NULL AS there", []);
    return exists[0]?.['there'] === true ? this.#rows(text, values) : [];
  }

  /** Begins the log, and creates the tables if they are missing. */
  async create(identity: LogIdentity, anchor: LogPosition): Promise<'created' | 'exists'> {
    const exists = await this.#rows("SELECT to_regclass('confman_record') IS NOT NULL AS there", []);
    if (exists[0]?.['there'] !== true) await this.#rows(SQL.SCHEMA, []);
    return (await this.#begin(SQL.CREATE, [this.#name], identity, anchor)) ? 'created' : 'exists';
  }

  async replace(identity: LogIdentity, anchor: LogPosition): Promise<boolean> {
    const old = this.#requireLog();
    // The seal competes with the appends of a writer that still runs.
    while (!(await this.#begin(SQL.REPLACE, [this.#name, old.id], succeeding(identity, old.identity), anchor)))
      if ((await this.#readCurrent())?.id !== old.id) return false;
    return true;
  }

  /** Runs a statement that begins a log, and follows that log. @returns false if it has begun none */
  async #begin(text: string, values: readonly unknown[], identity: LogIdentity, anchor: LogPosition): Promise<boolean> {
    const id = randomBytes(8).toString('hex');
    const isBegun = await this.#wins(text, [...values, id, JSON.stringify(identity), anchor.index, anchor.term, anchorRecord(anchor).body]);
    if (isBegun) this.#follow({ id, identity });
    return isBegun;
  }

  async deleteReplaced(): Promise<boolean> {
    const logs = await this.#logRows(SQL.FORMER_LOGS, [this.#name]);
    for (const { name, log } of logs) {
      for (const text of SQL.DELETE_DATA) while ((await this.#rows(text, [log])).length > 0);
      await this.#rows(SQL.DELETE_NAME, [name]);
    }
    return logs.length > 0;
  }

  async deleteAll(): Promise<boolean> {
    if (!(await this.#wins(SQL.UNNAME, [this.#name, this.#requireLogId()]))) return false;
    await this.deleteReplaced();
    return true;
  }

  async head(): Promise<LogHead> {
    const { rows, warnings, epoch: session } = await this.#query(SQL.HEAD, [this.#requireLogId()]);
    // The wait for the standby was cancelled, so this end of the log may not be replicated.
    if (warnings.length > 0) throw new StandbyMissingError(warnings.join('; '));
    const [row] = rows;
    if (row === undefined || row['writer'] === SQL.SEAL_WRITER)
      throw endedLogError(this.#name, this.#requireLog().identity, (await this.#readCurrent())?.identity ?? null);
    if (row['standby'] !== false) {
      this.#connection.drop('it is a standby now');
      throw new StoreUnreachableError('the server is a standby now');
    }
    const instance = String(row['instance']);
    const identity = await this.#identityOf(instance);
    // The old server's refusal lasts until the caller learns of the new one.
    this.#refusal = refusalOf(row);
    if (this.#refusal !== undefined) this.#connection.renew();
    this.#connection.observe(instance);
    // A pooler can change the server under an open session.
    const source = `${session} ${instance}`;
    if (source !== this.#headSource.source) this.#headSource = { source, epoch: this.#headSource.epoch + 1 };
    const position = { index: numberOf(row['last']), term: numberOf(row['term']) };
    const { refusal = this.#refusal, ...findings } = this.#connection.findings;
    const isRevoked = row['may_insert'] !== true;
    return { ...position, ...identity, ...findings, writer: String(row['writer']), epoch: this.#headSource.epoch, refusal, isRevoked };
  }

  async #identityOf(instance: string): Promise<ServerIdentity> {
    try {
      return await this.#identities.read((text) => this.#connection.query('queries', text, []), instance);
    } catch (error) {
      throw new StoreUnreachableError(messageOf(error), { cause: error });
    }
  }

  async read(from: number, recordsMax: number): Promise<readonly LogRecord[]> {
    const rows = await this.#rows(SQL.READ, [this.#requireLogId(), from, recordsMax, READ_BYTES]);
    return rows.map((row) => ({
      first: numberOf(row['first']),
      last: numberOf(row['last']),
      term: numberOf(row['term']),
      writer: String(row['writer']),
      body: row['body'] as Uint8Array,
    }));
  }

  async bytesAfter(index: number): Promise<number> {
    const [row] = await this.#rows(SQL.BYTES_AFTER, [this.#requireLogId(), index]);
    return numberOf(row?.['bytes']);
  }

  async trim(snapshot: string): Promise<void> {
    while ((await this.#rows(SQL.TRIM, [this.#requireLogId(), snapshot])).length > 0);
    await this.#rows(SQL.DROP_PARTS, [this.#requireLogId(), '']);
  }

  async putPart(snapshot: string, part: number, bytes: Uint8Array): Promise<void> {
    if (part === 0) await this.#rows(SQL.DROP_PARTS, [this.#requireLogId(), '']);
    await this.#rows(SQL.PUT_PART, [this.#requireLogId(), snapshot, part, bytes]);
  }

  async part(snapshot: string, part: number): Promise<Uint8Array | null> {
    const [row] = await this.#rows(SQL.PART, [this.#requireLogId(), snapshot, part]);
    return row === undefined ? null : (row['body'] as Uint8Array);
  }

  async putSnapshot(descriptor: SnapshotDescriptor): Promise<boolean> {
    return (await this.#rows(SQL.PUT_SNAPSHOT, this.#snapshotValues(descriptor))).length === 1;
  }

  async finish(snapshot: SnapshotDescriptor, { last, term, body }: LogRecord): Promise<boolean> {
    return this.#wins(SQL.FINISH, [...this.#snapshotValues(snapshot), last, term, body]);
  }

  #snapshotValues(descriptor: SnapshotDescriptor): readonly unknown[] {
    const { index, term } = descriptor.position;
    return [this.#requireLogId(), descriptor.id, index, JSON.stringify(descriptor), descriptor.parts, term];
  }

  async snapshots(): Promise<readonly SnapshotWithAge[]> {
    const rows = await this.#rows(SQL.SNAPSHOTS, [this.#requireLogId()]);
    return rows.map((row) => ({ ...(row['card'] as SnapshotDescriptor), ageMs: Number(row['age']) }));
  }

  async dropSnapshot(id: string): Promise<void> {
    await this.#rows(SQL.DROP_SNAPSHOT, [this.#requireLogId(), id]);
    await this.#rows(SQL.DROP_PARTS, [this.#requireLogId(), id]);
  }

  async facts(): Promise<LogStore> {
    const [row] = await this.#rows(SQL.FACTS, [this.#requireLogId()]);
    // A standby has no timeline to show, which would be remembered beyond its promotion.
    if (row?.['standby'] !== false) throw new StoreUnreachableError('the server is a standby now');
    const identity = await this.#identityOf(String(row['instance']));
    const hidden = (['system', 'timeline'] as const).filter((fact) => identity[fact] === undefined);
    return {
      name: `PostgreSQL ${String(row['version'])}`,
      replicated: row['replicated'] === true,
      ...(hidden.length > 0 ? { hidden } : {}),
      from: numberOf(row['from']),
      snapshotIndex: row['snapshot'] === null ? null : numberOf(row['snapshot']),
    };
  }

  async announce(descriptor: NodeDescriptor): Promise<void> {
    await this.#rows(SQL.ANNOUNCE, [this.#requireLogId(), descriptor.name, JSON.stringify(descriptor)]);
  }

  async nodes(): Promise<readonly NodeWithAge[]> {
    const rows = await this.#rows(SQL.NODES, [this.#requireLogId()]);
    return rows.map((row) => ({ ...(row['card'] as NodeDescriptor), ageMs: Number(row['age']) }));
  }

  async forget(name: string): Promise<void> {
    await this.#rows(SQL.FORGET, [this.#requireLogId(), name]);
  }

  async noteMissing(entry: MissingEntry): Promise<void> {
    await this.#rows(SQL.ANNOUNCE, [this.#missingId(), `${entry.node}/${entry.term}`, JSON.stringify(entry)]);
  }

  async missing(): Promise<readonly MissingEntry[]> {
    return (await this.#rows(SQL.NODES, [this.#missingId()])).map((row) => row['card'] as MissingEntry);
  }

  async forgetMissing(node: string): Promise<void> {
    await this.#rows(SQL.FORGET_MISSING, [this.#missingId(), node]);
  }

  // ------------------------------------------------------------------------------------------------------- appends

  async append(after: LogPosition, { last, term, writer, body }: LogRecord): Promise<AppendResult> {
    const refusal = this.#connection.findings.refusal ?? this.#refusal;
    if (refusal !== undefined) return { kind: 'refused', code: 'forbidden', detail: refusal };
    try {
      const values = [this.#requireLogId(), after.index, after.term, last, term, writer, body];
      const { rows, warnings } = await this.#connection.query('appends', SQL.APPEND, values);
      // A warning means that the commit did not wait for its standby to the end.
      if (warnings.length > 0) return { kind: 'unknown', detail: warnings.join('; ') };
      return { kind: rows.length === 1 ? 'appended' : 'moved' };
    } catch (error) {
      return this.#outcomeOfError(error);
    }
  }

  #outcomeOfError(error: unknown): AppendResult {
    const detail = messageOf(error);
    const code = codeOf(error) ?? '';
    if (LOST_RACE_CODES.has(code)) return { kind: 'moved' };
    if (code !== '') this.#connection.renew();
    if (FORBIDDEN_CODES.has(code)) return { kind: 'refused', code: 'forbidden', detail };
    if (FULL_CODES.has(code)) return { kind: 'refused', code: 'full', detail };
    return { kind: 'unknown', detail };
  }

  async close(): Promise<void> {
    this.#connection.close();
  }
}

/** Why a session with this result of `HEAD` cannot append, or must not. */
function refusalOf({ durability, read_only: isReadOnly, may_insert: mayInsert }: StatementResult['rows'][number]): string | undefined {
  if (mayInsert !== true) return 'permission denied for table confman_record (the role lacks INSERT)';
  if (isReadOnly === true) return 'cannot execute INSERT in a read-only transaction (default_transaction_read_only is on)';
  if (durability !== 'off' && durability !== 'local') return undefined;
  return `synchronous_commit is ${durability}, so acknowledged writes could be lost: ALTER ROLE … SET synchronous_commit = on`;
}

/** Converts a bigint, which PostgreSQL sends as text. */
function numberOf(value: unknown): number {
  const number = Number(value);
  assert(Number.isSafeInteger(number), () => `${String(value)} is no index or term`);
  return number;
}
