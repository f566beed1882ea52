/**
 * Transactions by path. Reads see one state of each group. With a write among them, all operations are one command in one namespace, and
 * happen together or not at all.
 */
import type { EntryName } from '../../../lib/contract/paths.ts';
import type { WriteCall, WriteResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { type OperationInput, writeEntries } from '../entries/write-entries.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace, requireRight } from '../../services/guards.ts';
import { withMode } from './blocking-read.ts';
import { type Effect, type PathViolation, type PathOperation, foldOperations } from './fold-operations.ts';
import { type PathEntry, type PathMatches, readPaths } from './read-paths.ts';
import { nameForPath, nameForValue, ifUnchanged } from './write-paths.ts';
import { withRestricted } from '../../services/reveal-permission.ts';

/** One entry in the response. `withValue`: the operation reads it; writes and checks return no value. */
export interface PathResult {
  readonly entry: PathEntry | { readonly path: string; readonly value: null };
  readonly withValue: boolean;
}

export type TransactionOutcome =
  | { readonly kind: 'done'; readonly results: readonly PathResult[]; readonly wrote: WriteResult<unknown> | null }
  | { readonly kind: 'refused'; readonly violations: readonly PathViolation[] };

const WRITE_VERBS: readonly PathOperation['verb'][] = ['set', 'cas', 'delete', 'delete-cas', 'delete-tree'];
/** Maximum number of attempts at a transaction that other writers keep overtaking. */
const ATTEMPTS_MAX = 5;
/** Maximum number of keys in one command of the log. Only `delete-tree` can exceed it. */
const KEYS_MAX = 200;

export function isWrite({ verb }: PathOperation): boolean {
  return WRITE_VERBS.includes(verb);
}

export async function transact(services: Services, call: WriteCall, operations: readonly PathOperation[]): Promise<TransactionOutcome> {
  const readCall = operations.some(({ verb }) => verb.startsWith('get')) ? call : withRestricted(call, 'compare');
  for (let attempt = 1; ; attempt += 1) {
    const mode = operations.some(isWrite) ? 'linearizable' : (call.consistency.mode ?? 'linearizable');
    const { data: found } = await readPaths(services, withMode(readCall, mode), operations.map(queryOf));
    const { violations, effects } = foldOperations(operations, found);
    if (violations.length > 0) return { kind: 'refused', violations };
    if (!operations.some(isWrite))
      return { kind: 'done', results: operations.flatMap((one, at) => resultsOf(one, found[at])), wrote: null };
    try {
      return await write(services, call, operations, effects);
    } catch (error) {
      // An entry has changed since it was read, so the whole transaction is evaluated again.
      const isRace = error instanceof ServiceError && (error.code === 'version-conflict' || error.code === 'entry-not-found');
      if (!isRace || attempt === ATTEMPTS_MAX) throw error;
    }
  }
}

function queryOf({ verb, path }: PathOperation) {
  return verb === 'get-tree' || verb === 'delete-tree'
    ? ({ kind: 'entries', prefix: path, values: verb === 'get-tree' } as const)
    : ({ kind: 'entry', path } as const);
}

function resultsOf({ verb, path }: PathOperation, found: PathMatches | undefined): readonly PathResult[] {
  const entries = found?.entries ?? [];
  if (verb === 'get-or-empty' && entries.length === 0) return [{ entry: { path, value: null }, withValue: false }];
  return entries.map((entry) => ({ entry, withValue: verb === 'get' || verb === 'get-or-empty' || verb === 'get-tree' }));
}

async function write(
  services: Services,
  call: WriteCall,
  operations: readonly PathOperation[],
  effects: ReadonlyMap<string, Effect>,
): Promise<TransactionOutcome> {
  const readOperation = operations.find(({ verb }) => verb.startsWith('get'));
  if (readOperation !== undefined)
    throw new ServiceError(
      'invalid-body',
      `a transaction that writes cannot read as well: send ${readOperation.verb} of ${JSON.stringify(readOperation.path)} by itself`,
    );
  const names: EntryName[] = [];
  const inputs: OperationInput[] = [];
  requireRight(call.principal, 'write');
  for (const [path, effect] of effects) {
    // Deleting an entry that does not exist needs no operation.
    if (effect.stored === null && !effect.guarded && effect.write?.verb !== 'set') continue;
    const findName = effect.write !== null && 'value' in effect.write ? nameForValue : nameForPath;
    const name = effect.stored ?? (await findName(services, call, path));
    names.push(name);
    inputs.push(inputOf(name.key, effect));
  }
  const [first] = names;
  if (first === undefined || inputs.every(({ op }) => op === 'check')) return doneOutcome(services, call, operations, null);
  const { namespace } = first;
  const other = names.find((name) => name.namespace !== namespace);
  if (other !== undefined)
    throw new ServiceError(
      'invalid-body',
      `all keys of a transaction that writes lie in one namespace: ${namespace} is one, ${other.namespace} another`,
    );
  if (inputs.length > KEYS_MAX)
    throw new ServiceError('body-too-large', `the transaction covers ${inputs.length} keys, and at most ${KEYS_MAX} can change at once`);
  requireNamespace(call.principal, 'write', namespace);
  const wrote = await writeEntries(services, call, namespace, inputs, { message: '', pointerTo: (at) => `/${at}/KV/Value` });
  return doneOutcome(services, call, operations, wrote);
}

function inputOf(key: string, { stored, write: last, guarded }: Effect): OperationInput {
  const condition = stored === null ? { ifAbsent: true } : ifUnchanged(stored);
  // Writing an equal value changes nothing and wakes no client, so it is only checked.
  if (last === null || (last.verb === 'set' && stored?.value === last.value)) return { op: 'check', key, ...condition };
  if ('value' in last) return { op: 'put', key, value: last.value, type: null, ...(guarded ? condition : {}) };
  return { op: stored === null ? 'check' : 'delete', key, ...condition };
}

/** Entries as the operations have left them. An entry that another client has changed since gets a number that no `cas` matches. */
async function doneOutcome(
  services: Services,
  call: WriteCall,
  operations: readonly PathOperation[],
  wrote: WriteResult<unknown> | null,
): Promise<TransactionOutcome> {
  const reported = operations.filter(({ verb }) => verb === 'set' || verb === 'cas' || verb === 'check-index');
  if (reported.length === 0) return { kind: 'done', results: [], wrote };
  const { data } = await readPaths(services, withRestricted(withMode(call, 'linearizable'), 'omit'), reported.map(queryOf));
  // Clients match results to operations by position, so a folder or a deleted key gets one too.
  const results = reported.map(({ path }, at) => {
    const entry = data[at]?.entries[0];
    return { entry: entry === undefined ? { path, value: null } : asWritten(entry, wrote), withValue: false };
  });
  return { kind: 'done', results, wrote };
}

function asWritten(entry: PathEntry, wrote: WriteResult<unknown> | null): PathEntry {
  const isNewer = wrote !== null && entry.owner === wrote.group && entry.position.index > wrote.position.index;
  return isNewer ? { ...entry, changes: { ...entry.changes, last: entry.changes.last - 1 } } : entry;
}
