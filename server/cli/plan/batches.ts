/** Says how changes are divided by the cluster's limits. */
import { batchLimitsFor, inBatches } from '../../../lib/changes/batches.ts';
import { BATCH_BYTES_MAX } from '../../../lib/contract/batch-limits.ts';
import type { BatchOperation } from '../../../lib/contract/schemas/entries.ts';
import type { Connection } from '../connect.ts';
import { CommandError } from '../exit.ts';
import type { Io } from '../io.ts';
import type { Note } from './source.ts';

export type Changes = readonly (readonly [namespace: string, operations: readonly BatchOperation[]])[];
export type Batches = readonly (readonly BatchOperation[])[];

interface Excess {
  readonly path: string;
  readonly batches: number;
  readonly text: string;
}

export async function batchesFor({ capabilities }: Connection, operations: readonly BatchOperation[]): Promise<Batches> {
  return inBatches(operations, await batchLimitsFor(operations.length, capabilities));
}

/** Returns the namespaces that need several batches. */
export async function excessesOf(connection: Connection, changes: Changes): Promise<readonly Excess[]> {
  const found: Excess[] = [];
  for (const [path, operations] of changes) {
    const { length: batches } = await batchesFor(connection, operations);
    if (batches < 2) continue;
    const { batchOperationsMax, logBytesMax = BATCH_BYTES_MAX } = await connection.capabilities();
    const limits = `${batchOperationsMax} changes, ${logBytesMax / 2 ** 20} MiB`;
    found.push({ path, batches, text: `${operations.length} changes do not fit in one atomic batch (${limits})` });
  }
  return found;
}

export async function splitNotes(connection: Connection, changes: Changes): Promise<readonly Note[]> {
  return (await excessesOf(connection, changes)).map(({ path, batches, text }) => ({
    path,
    text: `${text}, so this is not atomic: between its ${batches} batches, programs get a mixture of old and new values`,
  }));
}

/** For a command that shows no plan before it writes. */
export async function warnOfSplits(io: Io, connection: Connection, changes: Changes): Promise<void> {
  for (const { path, text } of await splitNotes(connection, changes)) await io.stderr.write(`confman: ${path}: ${text}\n`);
}

/** For commands that are always atomic. @throws CommandError */
export async function requireOneBatch(connection: Connection, namespace: string, operations: readonly BatchOperation[]): Promise<void> {
  const [excess] = await excessesOf(connection, [[namespace, operations]]);
  if (excess !== undefined) throw new CommandError(`${excess.text}: name the keys, in parts`);
}
