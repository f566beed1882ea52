/** Recreates, empty, the groups that the registry of a survivor lists and its disk lacks. All files are copies that are not forked yet. */
import { asc, eq } from 'drizzle-orm';
import type { LogPosition } from '../../../lib/contract/model.ts';
import type { PolicyContent } from '../../../lib/contract/policy.ts';
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import { must } from '../../../lib/kernel/assert.ts';
import type { RegistryRecord } from '../../shards/changes.ts';
import { type SettledMoves, type SurvivingRecord, settleMoves } from '../../shards/losses.ts';
import { type GroupLoss, type Registry, RegistryRouter } from '../../shards/registry.ts';
import { type Connection, connectCopier, connectWriter } from '../database.ts';
import { readApplied, readCluster, writeGenesis } from '../genesis.ts';
import { readKnownEpochs } from './group-discrepancies.ts';
import { confOfMembers } from '../member-info.ts';
import { recordOf } from './move-rows.ts';
import { partitionOf } from './partition.ts';
import { parseLedgerRow, parseRegistry, registryContent } from './registry-content.ts';
import { archives, ledger, moves, registry } from './schema.ts';
import { documents } from '../identity/schema.ts';
import { meta, terms } from '../schema.ts';

/** What is lost with one group. */
export interface LostGroup {
  readonly group: string;
  readonly prefixes: readonly string[];
  /** Number of partitions that are routed to it. */
  readonly partitions: number;
  /** Moves out of it that no surviving group has finished. They are aborted. */
  readonly aborted: Registry['moves'];
  /** Links whose source it owned. */
  readonly links: readonly { readonly consumer: string; readonly source: string }[];
}

/** More entries than any group gets in one lineage. Cursors into a lost log, such as those of webhooks, thus stay before the new one. */
const LINEAGE_ENTRIES = 2 ** 32;

function transactAndClose<T>(connection: Connection, work: (connection: Connection) => T): T {
  try {
    return connection.sqlite.transaction(work)(connection);
  } finally {
    connection.sqlite.close();
  }
}

function readRegistry({ db }: Connection): Registry & RegistryRecord {
  const rows = db.select().from(ledger).orderBy(asc(ledger.epoch)).all();
  return { ...parseRegistry(db.select().from(registry).get()), ledger: rows.map(({ content }) => parseLedgerRow(content)) };
}

function readLinks({ db }: Connection): LostGroup['links'] {
  const revisions = db.select().from(documents).where(eq(documents.kind, 'policy')).orderBy(documents.id).all();
  return [...new Map(revisions.map(({ name, content }) => [name, content]))].flatMap(([consumer, content]) =>
    ((JSON.parse(content ?? '{}') as PolicyContent).inherits ?? []).map((source) => ({ consumer, source })),
  );
}

export class LostGroups {
  /** Empty if the disk has every group. */
  readonly groups: readonly LostGroup[];
  readonly #defaultPath: string;
  readonly #registry: RegistryRecord;
  readonly #settledMoves: SettledMoves;
  readonly #loss: GroupLoss;

  /** @param paths files of the surviving states by group, with that of `default` */
  constructor(paths: ReadonlyMap<string, string>) {
    this.#defaultPath = must(paths.get(DEFAULT_GROUP), 'the group default survives');
    const main = transactAndClose(connectCopier(this.#defaultPath), (connection) => ({
      known: readRegistry(connection),
      links: readLinks(connection),
      lineages: readCluster(connection).identity.lineages.map(({ id }) => id),
      ended: connection.db.select().from(archives).all(),
    }));
    const lost = new Set(main.known.groups.flatMap(({ id, state }) => (state === 'retired' || paths.has(id) ? [] : id)));
    const startIndex = main.lineages.length * LINEAGE_ENTRIES;
    const forks = Object.fromEntries(main.ended.map(({ groupId, finalIndex }) => [groupId, finalIndex]));
    const surviving: SurvivingRecord[] = [];
    let { epoch } = main.known;
    for (const [group, path] of paths)
      transactAndClose(connectCopier(path), (connection) => {
        forks[group] = readApplied(connection).index;
        epoch = Math.max(epoch, readKnownEpochs(connection).registry);
        for (const row of connection.db.select().from(moves).all())
          surviving.push({ ...recordOf(row), group, isDropping: row.swept !== null });
      });
    for (const group of lost) forks[group] = startIndex - 1;
    this.#loss = { startIndex, lineages: main.lineages, forks };
    // Ids of moves contain the epoch, so it has to pass those of moves that only other groups know of.
    this.#registry = { ...main.known, epoch };
    this.#settledMoves = settleMoves(main.known, { lost, startIndex, surviving });
    const isRecorded = (id: string): boolean => this.#settledMoves.records.some(({ move }) => move === id);
    // A move that one side has decided counts as finished. The data of any other is still in its source group.
    const undecidedMoves = this.#settledMoves.moves.filter(({ id }) => !isRecorded(id));
    const router = new RegistryRouter({ ...main.known, moves: undecidedMoves });
    this.groups = [...lost].map((group) => ({
      group,
      prefixes: main.known.routes.flatMap((route) => (route.group === group ? route.prefix : [])),
      partitions: main.known.partitions.filter((owner) => owner === group).length,
      aborted: undecidedMoves.filter(({ from }) => from === group),
      links: main.links.filter(({ source }) => router.place(source, () => partitionOf(source)).group === group),
    }));
  }

  /** Moves that keep this disk from being recovered. */
  get unsettled(): SettledMoves['unsettled'] {
    return this.#settledMoves.unsettled;
  }

  /** Writes the settled registry. Lost groups on selected nodes get `node` as one of those. */
  record(node: string): void {
    const groups = this.#registry.groups.map((group) => {
      if (!this.groups.some((lost) => lost.group === group.id)) return group;
      const members = group.members && [...new Set([...group.members, node])];
      return { ...group, members, losses: [...(group.losses ?? []), this.#loss] };
    });
    const { moves: openMoves } = this.#settledMoves;
    const undo = openMoves.length === this.#registry.moves.length ? this.#registry.undo : null;
    transactAndClose(connectWriter(this.#defaultPath), ({ db }) => {
      db.update(registry)
        .set({ epoch: this.#registry.epoch, content: registryContent({ ...this.#registry, groups, moves: openMoves, undo }) })
        .run();
      for (const { id } of openMoves) db.delete(ledger).where(eq(ledger.move, id)).run();
    });
  }

  /**
   * Writes the empty state of a lost group to a new file.
   *
   * @param term higher than every term of the lost log
   * @returns its position
   */
  create(group: string, path: string, term: number): LogPosition {
    const main = transactAndClose(connectCopier(this.#defaultPath), (connection) => ({
      ...readCluster(connection).identity,
      ...must(connection.db.select().from(meta).get(), 'a state has its meta row'),
    }));
    const position: LogPosition = { term, index: this.#loss.startIndex };
    transactAndClose(connectWriter(path), (connection) => {
      const { db } = connection;
      const identity = { group, clusterId: main.clusterId, lineages: main.lineages };
      writeGenesis(connection, { identity, confState: confOfMembers([]), members: [], position, level: main.level });
      // A version without its history is then refused by its term, instead of passing as too old to be checked.
      db.update(terms).set({ firstIndex: 1 }).run();
      db.update(meta).set({ historyFloorIndex: position.index, ownershipIndex: position.index, lastChange: main.lastChange }).run();
      for (const { group: owner, range, index, ...record } of this.#settledMoves.records) {
        const rest = { range: JSON.stringify(range), decidedIndex: index, decidedMs: main.stampMs ?? 0, importedRows: 0, importedBytes: 0 };
        if (owner === group)
          db.insert(moves)
            .values({ ...record, ...rest })
            .run();
      }
    });
    return position;
  }
}
