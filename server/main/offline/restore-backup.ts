/** Makes a data directory from a backup. Its node is the only member of a new lineage of the cluster. */
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { join } from 'node:path';
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import { type BackupGroup, type BackupHeader, BackupError, BackupReader, backupBytes } from '../../libraries/backup/format.ts';
import type { NodeSettings } from '../../libraries/config/node-settings.ts';
import { freeBytes } from '../../libraries/disk/durable.ts';
import { readKeyFile } from '../../libraries/encryption/key-file.ts';
import { idOfKey } from '../../libraries/encryption/keyring.ts';
import { statePath, writeStatePointer } from '../../node/snapshots/state-pointer.ts';
import { type Fork, forkState, recordForks } from '../../state/fork.ts';
import { SqliteStateMachine } from '../../state/sqlite-state-machine.ts';
import type { MemberInfo } from '../../state/member-info.ts';
import type { StateIdentity } from '../../state/types.ts';
import { newLineageId, newMember, raisedTerm, stateDirOf, writeLog, writeNewIdentity, makeDurable } from './new-lineage.ts';
import { lockOffline } from './offline-lock.ts';
import { reconcile } from './reconcile.ts';
import { type RestoredAccess, restoredAccess } from './restored-access.ts';
import { beginStaging, dropStaging, commitStaging } from './staging.ts';

const READ_BYTES = 1024 * 1024;
/** Names that may exist in a directory that counts as empty. */
const IGNORED_NAMES = new Set(['lost+found']);

export interface RestoreOptions {
  readonly file: string;
  /** Settings of the node that will run on the directory: its name, directory and addresses. */
  readonly settings: NodeSettings;
  /** Called now and then with the number of bytes read so far, and the number of bytes to read. */
  readonly progress?: ((done: number, total: number) => void) | undefined;
}

export interface RestoreResult {
  readonly header: BackupHeader;
  readonly lineageId: string;
  readonly member: MemberInfo;
  readonly access: RestoredAccess;
  /** Where the groups of the backup did not fit together, as sentences. */
  readonly warnings: readonly string[];
}

/** The backup cannot be restored into this data directory. */
export class RestoreRefusedError extends Error {
  override readonly name = 'RestoreRefusedError';
}

/**
 * Checks the whole file before anything is changed, then makes the directory.
 *
 * @throws BackupError if the file is damaged or no backup, RestoreRefusedError if a key is missing, the directory is not empty or the
 *   disk too small, StateFormatError if a state has a newer format
 */
export async function restoreBackup({ file, settings, progress = () => undefined }: RestoreOptions): Promise<RestoreResult> {
  const { data } = settings;
  const read = { done: 0 };
  const header = await readBackup(file, (bytes, total) => progress((read.done += bytes), 2 * total));
  const [firstKeyId] = requireKeys(header, settings);
  const existingNames = existsSync(data) ? readdirSync(data).filter((name) => !IGNORED_NAMES.has(name)) : [];
  if (existingNames.length > 0) throw new RestoreRefusedError(`${data} is not empty: a restore needs a directory of its own`);
  const isNewDir = !existsSync(data);
  const lock = lockOffline(data);
  let isRestored = false;
  try {
    const free = freeBytes(data);
    if (free < backupBytes(header))
      throw new RestoreRefusedError(`${data} has ${free} bytes free; the backup needs ${backupBytes(header)}`);
    const staging = beginStaging(data);
    const identities = await extract(file, stateDirOf(staging), (bytes, total) => progress((read.done += bytes), 2 * total));
    const lineageId = newLineageId(identities.flatMap(({ lineages }) => lineages.map(({ id }) => id)));
    const member = newMember(settings.id, settings.advertisePeer, settings.advertiseUrl);
    const message = `restored at ${new Date().toISOString()} from the backup that ${header.node} made at ${header.createdAt}`;
    const pathOf = (group: string): string => statePath(stateDirOf(staging), group, 1);
    const { restrictions, warnings } = reconcile(header.groups.map(({ group }) => ({ group, path: pathOf(group) })));
    const access = restoredAccess(pathOf(DEFAULT_GROUP), Date.now());
    // A group without entries would have gone on at the term of `default`.
    const minTerm = header.groups.find(({ group }) => group === DEFAULT_GROUP)?.term ?? 0;
    const starts = header.groups.map(({ group, term, index }) => ({
      group,
      fork: { term, index },
      term: raisedTerm(Math.max(term, minTerm)),
    }));
    recordForks(pathOf(DEFAULT_GROUP), starts);
    for (const { group } of starts) forkDurably(group, stateDirOf(staging), { lineageId, member, message, restrictions, firstKeyId });
    await writeLog(join(staging, 'log'), starts, member);
    writeNewIdentity(staging, { ...header, lineageId }, member, starts);
    commitStaging(data, null);
    isRestored = true;
    return { header, lineageId, member, access, warnings };
  } catch (error) {
    dropStaging(data);
    throw error;
  } finally {
    lock.release();
    // After a failure, the directory is left as it was.
    if (!isRestored) for (const name of ['lock.db', 'lock.pid']) rmSync(join(data, name), { force: true });
    if (!isRestored && isNewDir) rmSync(data, { recursive: true, force: true });
  }
}

/** @returns the ids of the keys in the key file */
function requireKeys({ keyIds = [] }: BackupHeader, { encryptionKeyFile: file, data }: NodeSettings): readonly string[] {
  const present = file === null ? [] : readKeyFile(file, data).map(idOfKey);
  const missing = keyIds.filter((id) => !present.includes(id));
  if (missing.length === 0) return present;
  const advice = file === null ? 'set encryption-key-file to a file that has them' : `add them to the encryption-key-file ${file}`;
  throw new RestoreRefusedError(`the backup needs encryption keys that are missing (${missing.join(', ')}): ${advice}`);
}

/** @throws BackupError */
async function readBackup(path: string, onRead: (bytes: number, total: number) => void): Promise<BackupHeader> {
  const reader = new BackupReader();
  const file = await open(path, 'r');
  try {
    const { size } = await file.stat();
    const chunk = Buffer.alloc(READ_BYTES);
    for (;;) {
      const { bytesRead } = await file.read(chunk, 0, chunk.length, null);
      if (bytesRead === 0) return reader.end();
      reader.write(chunk.subarray(0, bytesRead));
      onRead(bytesRead, size);
    }
  } finally {
    await file.close();
  }
}

/** Writes every state and opens it once. This converts it to the format of this program, and checks that it is what the header says. */
async function extract(path: string, dir: string, onRead: (bytes: number, total: number) => void): Promise<readonly StateIdentity[]> {
  const chunks: { readonly group: string; readonly bytes: Buffer }[] = [];
  const files = new Map<string, FileHandle>();
  // The file has just been checked. If it has changed since, its checksums reveal that here.
  const reader = new BackupReader({ state: ({ group }, bytes) => void chunks.push({ group, bytes: Buffer.from(bytes) }) });
  const source = await open(path, 'r');
  try {
    const { size } = await source.stat();
    const chunk = Buffer.alloc(READ_BYTES);
    for (;;) {
      const { bytesRead } = await source.read(chunk, 0, chunk.length, null);
      if (bytesRead === 0) break;
      reader.write(chunk.subarray(0, bytesRead));
      for (const { group, bytes } of chunks.splice(0)) {
        const target = files.get(group) ?? (await open(statePath(dir, group, 1), 'wx', 0o600));
        files.set(group, target);
        await target.write(bytes);
      }
      onRead(bytesRead, size);
    }
    const header = reader.end();
    for (const file of files.values()) await file.sync();
    return header.groups.map((group) => verifyState(header, group, statePath(dir, group.group, 1)));
  } finally {
    for (const file of files.values()) await file.close();
    await source.close();
  }
}

function verifyState({ clusterId, lineageId }: BackupHeader, { group, term, index }: BackupGroup, path: string): StateIdentity {
  const machine = SqliteStateMachine.open(path, { quickCheck: true });
  try {
    const { identity } = machine;
    const applied = machine.applied();
    const declared = `${group} of ${clusterId}.${lineageId} at ${term}:${index}`;
    const found = `${identity.group} of ${identity.clusterId}.${identity.lineages.at(-1)?.id ?? ''} at ${applied.term}:${applied.index}`;
    if (declared !== found) throw new BackupError('damaged', `the backup contradicts itself: it says ${declared}, and holds ${found}`);
    return identity;
  } finally {
    machine.close();
  }
}

function forkDurably(group: string, dir: string, fork: Omit<Fork, 'atMs'>): void {
  const path = statePath(dir, group, 1);
  forkState(path, { ...fork, atMs: Date.now() });
  makeDurable(path, group);
  writeStatePointer(dir, group, { format: 1, generation: 1, installedAt: null });
}
