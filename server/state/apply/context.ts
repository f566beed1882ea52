/** Context for applying one entry: position, time, actor, statements, and the namespaces that the group owns. */
import { getTableColumns, getTableName } from 'drizzle-orm';
import type { SQLiteTable } from 'drizzle-orm/sqlite-core';
import type { AuditAction, LogPosition } from '../../../lib/contract/model.ts';
import { assert, must } from '../../../lib/kernel/assert.ts';
import { compareClock, formatClock } from '../../clock/hlc.ts';
import type { Cell } from '../../shards/import.ts';
import type { Ownership } from '../../shards/ownership.ts';
import { PEOPLE_LEVEL, CHANGES_LEVEL } from '../levels.ts';
import { Deletions, NO_DELETIONS } from '../entries/deletions.ts';
import { ownershipOf } from '../shards/move-rows.ts';
import type { Actor, EncryptionState, Stamp } from '../types.ts';
import type { Progress } from './progress.ts';
import type { Statements } from './statements.ts';
import type { Stored } from '../../libraries/encryption/envelope.ts';
import { valueCells } from '../stored-value.ts';
import { cellOf } from '../tables/namespace-rows.ts';
import { entryIdsAtLevel } from '../audit-ids.ts';

/** Changes of a namespace that are not written to its row yet. */
interface PendingCounts {
  entries: number;
  /** Number of the last change of an entry; null below command level 3. */
  change: number | null;
  changedMs: number | null;
}

/** The parts of an audit event that a command sets. Id, time and actor come from the context. */
export interface AuditDraft {
  readonly action: AuditAction;
  readonly namespace?: string | undefined;
  readonly key?: string | undefined;
  readonly oldRevision?: number | null | undefined;
  readonly newRevision?: number | null | undefined;
  readonly count?: number | undefined;
  readonly message?: string | undefined;
  /** Author of the event, if that is not the author of the command. */
  readonly actor?: Actor | undefined;
  /** Change and change request of the event, if they are not those of the context. */
  readonly change?: string | null | undefined;
  readonly request?: number | undefined;
  /** As in `AuditEvent`. */
  readonly subject?: string | undefined;
  readonly sharing?: boolean | undefined;
}

/** Number of rows that a command may still read or remove. */
export interface Budget {
  rows: number;
}

/** Author of configuration changes that the leader makes by itself. */
export const SYSTEM_ACTOR: Actor = { keyId: '', name: 'system' };

/** Stamp of a configuration change before the first command of a group. */
const NO_STAMP: Stamp = { ms: 0, counter: 0, node: 'none' };

/**
 * Most entries that the deletion of a namespace deletes in one step, because other writes wait for it. The number is part of command level
 * 3: replicas must agree on it.
 */
const DELETED_AT_ONCE_MAX = 500;

/** Maximum number of namespaces that are remembered as existing. Beyond that the memory is cleared. */
const KNOWN_NAMESPACES_MAX = 10_000;

export class ApplyContext {
  readonly group: string;
  readonly statements: Statements;
  readonly progress: Progress;
  /** Epoch of the rules by which the present command was authorized; 0 if it names none. */
  epoch = 0;
  /** Id of the change that the next events belong to: that of the command, or of the change request which it is about. */
  change: string | null = null;
  /** Number of the change request that the next events belong to. */
  request: number | null = null;
  /** Namespaces that are known to exist. Others may exist too. */
  readonly #knownNamespaces = new Set<string>();

  /** Unwritten changes by namespace. Empty between transactions. */
  readonly #pendingCounts = new Map<string, PendingCounts>();

  #position: LogPosition = { term: 0, index: 0 };
  #actor: Actor = SYSTEM_ACTOR;
  #requestId = '';
  #ordinal = 0;
  /** Number of the change that the present entry makes; null until it makes one. */
  #changeNumber: number | null = null;
  #hlc = '';
  #ownership: Ownership;
  #isSealed: boolean;
  #deletions = NO_DELETIONS;
  #encryption: EncryptionState;
  /** Namespaces for which `mayLackFirstEntry` has been asked since their row in `new_namespaces` was written. */
  readonly #datedNamespaces = new Set<string>();
  #rolloutNamespaces: ReadonlySet<string> | null = null;
  /** Whether a namespace may have stops in force, for those that were written since the last change of a stop. */
  readonly #hasStops = new Map<string, boolean>();
  /** The namespaces that have had the mark of `apply` in this group. */
  #everMarked: Set<string> | null = null;

  /** Maximum number of entries that the deletion of a namespace deletes in one step. */
  readonly endedAtOnceMax: number;

  constructor(group: string, statements: Statements, progress: Progress, endedAtOnceMax = DELETED_AT_ONCE_MAX) {
    this.group = group;
    this.endedAtOnceMax = endedAtOnceMax;
    this.statements = statements;
    this.progress = progress;
    this.#ownership = ownershipOf(group, statements.moveRows.all());
    this.#encryption = statements.encryption.read();
    this.#isSealed = statements.archiveRow.get({ group }) !== undefined;
    if (progress.deletionsIndex > 0) this.#deletions = new Deletions(statements.deletionRows.all());
  }

  /** Seals the group's history. From then on no entry writes an event. */
  seal(): void {
    this.#isSealed = true;
  }

  /** The namespaces that the group owns. */
  get ownership(): Ownership {
    return this.#ownership;
  }

  owns(namespace: string): boolean {
    return this.#ownership.owns(namespace);
  }

  /** To be called when the record of a move has changed, and with it perhaps the group's namespaces. */
  reloadOwnership(): void {
    this.progress.ownershipIndex = this.#position.index;
    this.#ownership = ownershipOf(this.group, this.statements.moveRows.all());
  }

  /** Unfinished deletions of namespaces. */
  get deletions(): Deletions {
    return this.#deletions;
  }

  /** To be called when a deletion of a namespace has begun or ended. */
  reloadDeletions(): void {
    this.#deletions = new Deletions(this.statements.deletionRows.all());
    this.progress.deletionsIndex = this.#deletions.rows.length === 0 ? 0 : this.#position.index;
  }

  get encryption(): EncryptionState {
    return this.#encryption;
  }

  changeEncryption(change: Partial<EncryptionState>): void {
    this.#encryption = { ...this.#encryption, ...change };
    this.statements.encryption.write(this.#encryption);
  }

  /** Makes a scrub due that covers the present entry. A rewrite in progress ends with one anyway. */
  scrubUnlessRewriting(): void {
    if (this.#encryption.cursor === null) this.changeEncryption({ scrubIndex: this.#position.index });
  }

  /** The cells for a value that is about to be stored in `revisions`. */
  revisionCells(stored: Stored | null): ReturnType<typeof valueCells> {
    if (Buffer.isBuffer(stored) && !this.#encryption.hasEnvelopes) this.changeEncryption({ hasEnvelopes: true });
    return valueCells(stored);
  }

  get position(): LogPosition {
    return this.#position;
  }

  get actor(): Actor {
    return this.#actor;
  }

  get requestId(): string {
    return this.#requestId;
  }

  /** Milliseconds of the stamp, which is the only time that commands know. */
  get timeMs(): number {
    return (this.progress.stamp ?? NO_STAMP).ms;
  }

  /**
   * Begins the next entry. If the entry has no stamp (a configuration change) or a lower one (which no correct leader sets), the greatest
   * stamp so far counts. So the order by stamp and index is always the order of the log.
   */
  beginEntry(position: LogPosition, stamp: Stamp | null, actor: Actor, requestId: string): void {
    const last = this.progress.stamp;
    if (stamp !== null && (last === null || compareClock(stamp, last) > 0)) this.progress.stamp = stamp;
    const effective = this.progress.stamp ?? NO_STAMP;
    this.#hlc = formatClock(effective, effective.node);
    this.#position = position;
    this.#actor = actor;
    this.#requestId = requestId;
    this.change = null;
    this.request = null;
    this.#ordinal = 0;
    this.#changeNumber = null;
  }

  /** Whether the state numbers its changes, as it does from command level 3 on. By then, every node runs a release that does so. */
  get isNumbered(): boolean {
    return this.progress.level >= PEOPLE_LEVEL;
  }

  /** Number of the change that the present entry makes, whatever it changes; null below command level 3. */
  changeNumber(): number | null {
    if (!this.isNumbered) return null;
    this.#changeNumber ??= this.progress.lastChange += 1;
    return this.#changeNumber;
  }

  /** Writes one audit event of the present entry. */
  audit(draft: AuditDraft): void {
    if (this.#isSealed) return;
    const actor = draft.actor ?? this.#actor;
    const { first, last } = entryIdsAtLevel(this.#position.index, this.progress.level);
    const id = first + this.#ordinal++;
    assert(id <= last, 'an entry has an id for each of its audit events');
    const hasFields = this.progress.level >= CHANGES_LEVEL;
    const { change = this.change, request = this.request, subject = null, sharing } = draft;
    this.statements.insertAudit.run({
      id,
      term: this.#position.term,
      hlc: this.#hlc,
      action: draft.action,
      actor: actor.name,
      namespace: draft.namespace ?? null,
      key: draft.key ?? null,
      oldRevision: draft.oldRevision ?? null,
      newRevision: draft.newRevision ?? null,
      count: draft.count ?? null,
      message: draft.message ?? '',
      requestId: this.#requestId,
      actorId: this.isNumbered ? actor.keyId : null,
      change: hasFields ? change : null,
      request: hasFields ? request : null,
      subject: hasFields ? subject : null,
      sharing: hasFields && sharing !== undefined ? Number(sharing) : null,
    });
  }

  /**
   * Records that entries of a namespace have changed, and by how many their number has grown. `flushCounts` writes this once for all writes
   * of a transaction.
   */
  recordNamespaceChange(namespace: string, delta: number): void {
    if (delta === 0 && !this.isNumbered) return;
    const known = this.#pendingCounts.get(namespace);
    const pending = known ?? { entries: 0, change: null, changedMs: null };
    if (known === undefined) this.#pendingCounts.set(namespace, pending);
    pending.entries += delta;
    if (!this.isNumbered) return;
    pending.change = this.changeNumber();
    pending.changedMs = this.timeMs;
  }

  /**
   * Writes the collected changes to the rows of their namespaces. To be called before anything reads their counts, and before the
   * transaction ends.
   */
  flushCounts(): void {
    if (this.#pendingCounts.size === 0) return;
    for (const [namespace, { entries: delta, change, changedMs }] of this.#pendingCounts) {
      if (change !== null) this.statements.changeEntries.run({ namespace, delta, change, changedMs });
      else if (delta !== 0) this.statements.countEntries.run({ namespace, delta });
    }
    this.#pendingCounts.clear();
  }

  /** Inserts or replaces a row of a table that moves with its namespace. This is the only way to write one. */
  store<T extends SQLiteTable>(table: T, row: Omit<T['$inferSelect'], 'id'>): void {
    const fields = row as Readonly<Record<string, Cell | Buffer>>;
    const cells = Object.entries(getTableColumns<SQLiteTable>(table)).map(
      ([field, { name }]) => [name, cellOf(fields[field] ?? null)] as const,
    );
    this.storeCells(getTableName(table), Object.fromEntries(cells));
  }

  /** Like `store`, by the SQL names of table and columns. */
  storeCells(table: string, cells: Readonly<Record<string, Cell>>): void {
    this.progress.lastRowId += 1;
    if (table === 'new_namespaces') this.#datedNamespaces.delete(cells['namespace'] as string);
    if (table === 'rollouts') this.#rolloutNamespaces = null;
    if (table === 'stops') this.#hasStops.delete(cells['namespace'] as string);
    if (table === 'managed_namespaces') this.#everMarked?.add(cells['namespace'] as string);
    must(this.statements.namespaceTables.get(table), `${table} moves with its namespace`).put({ ...cells, id: this.progress.lastRowId });
  }

  /** True only at the first call for a namespace, after which the caller has stored the time of its first entry. */
  mayLackFirstEntry(namespace: string): boolean {
    if (this.#datedNamespaces.has(namespace)) return false;
    if (this.#datedNamespaces.size >= KNOWN_NAMESPACES_MAX) this.#datedNamespaces.clear();
    this.#datedNamespaces.add(namespace);
    return true;
  }

  /** Whether a namespace may have an active rollout. It is cached, so that other writes need no query. */
  mayBeRollingOut(namespace: string): boolean {
    this.#rolloutNamespaces ??= new Set(this.statements.rollouts.active.all().map((row) => row.namespace));
    return this.#rolloutNamespaces.has(namespace);
  }

  /** Whether a namespace may have stops in force. It is cached, so that other writes need no query. */
  mayHaveStops(namespace: string): boolean {
    const known = this.#hasStops.get(namespace);
    if (known !== undefined) return known;
    if (this.#hasStops.size >= KNOWN_NAMESPACES_MAX) this.#hasStops.clear();
    const found = this.statements.stops.ofNamespace.get({ namespace }) !== undefined;
    this.#hasStops.set(namespace, found);
    return found;
  }

  /** When `apply` marked a namespace; null if it has no mark. Writes to other namespaces need no query. */
  markedSinceMs(namespace: string): number | null {
    const { stops } = this.statements;
    this.#everMarked ??= new Set(stops.everMarked.all().map((row) => row.namespace));
    return this.#everMarked.has(namespace) ? (stops.mark.get({ namespace })?.sinceMs ?? null) : null;
  }

  namespaceExists(namespace: string): boolean {
    if (this.#knownNamespaces.has(namespace)) return true;
    if (this.statements.namespace.get({ namespace }) === undefined) return false;
    if (this.#knownNamespaces.size >= KNOWN_NAMESPACES_MAX) this.#knownNamespaces.clear();
    this.#knownNamespaces.add(namespace);
    return true;
  }

  forgetNamespace(namespace: string): void {
    this.#knownNamespaces.delete(namespace);
  }
}
