import { closeSync, createReadStream, existsSync, fsyncSync, openSync, rmSync, statSync, writeSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { BackupReader, type BackupHeader } from '../../../../libraries/backup/format.ts';
import { renameDurable } from '../../../../libraries/disk/durable.ts';
import { flagOption, numberArgument, textOption } from '../../../arguments.ts';
import { resolveClientSettings } from '../../../connect.ts';
import { explain, UsageError } from '../../../exit.ts';
import { streamClient } from '../../../named-node.ts';
import { print } from '../../../print.ts';
import { Progress } from '../../../progress.ts';
import { partialPath, PENDING_NAME, prune, removeAbandoned, scheduledName } from './retention.ts';
import { withClient } from '../../../with-client.ts';
import type { BackupDownload, BackupOptions } from '../../../../../lib/client/backup.ts';
import type { ReadOptions } from '../../../../../lib/client/types.ts';
import type { Io } from '../../../io.ts';
import type { Run } from '../../../declaration.ts';
import { keysAtRiskText } from '../../../../../lib/contract/encryption-warnings.ts';
import { formatVersion } from '../../../../../lib/contract/token.ts';

/** Saves a backup and verifies it while it arrives. The file gets its name only when it is complete. "-" is standard output. */
export async function backup(run: Run, [file = '']: readonly string[]): Promise<undefined> {
  const keepText = textOption(run, 'keepLast');
  const keep = keepText === undefined ? null : numberArgument(keepText, '--keep-last', 1);
  if (file === '-' && keep === null) return backupToStdout(run);
  const path = resolve(run.io.cwd, file);
  const isDirectory = statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
  if (keep !== null && !isDirectory) throw new UsageError(`--keep-last needs an existing directory, and ${file} is none`);
  if (keep === null && isDirectory)
    throw new UsageError(`${file} is a directory: name a file, or use --keep-last N to keep N backups in it`);
  if (keep === null && !flagOption(run, 'force') && existsSync(path))
    throw new UsageError(`${file} exists: name a new file, or use --force`);
  const pending = keep === null ? path : join(path, PENDING_NAME);
  removeAbandoned(pending);
  await withClient(run, async (connection) => {
    const { read, output } = connection;
    const client = await streamClient(run, connection);
    await run.io.stderr.showStatus('confman: waiting for the node to take a snapshot');
    const download = await client.backup(backupReadOptions(read));
    const now = new Date();
    const nameOf = (header: BackupHeader): string => (keep === null ? file : join(file, scheduledName(header, now)));
    const targetOf = (header: BackupHeader): string => resolve(run.io.cwd, nameOf(header));
    const header = await save(run.io, download, pending, targetOf).catch((error: unknown) => {
      if (keep === null || !/^(?:ENOSPC|EDQUOT)$/.test((error as NodeJS.ErrnoException).code ?? '')) throw error;
      const advice = `it needs room for ${keep + 1} backups. Enlarge it, or delete the oldest backups and lower --keep-last`;
      throw new Error(`${file} is full, and no backup was saved or deleted: ${advice}`, { cause: error });
    });
    await confirmAndWarn(run.io, download);
    // Older backups may be the only ones that can be restored.
    const { deleted = [], future = [] } =
      keep === null || download.keysAtRisk.length > 0 ? {} : prune(path, basename(nameOf(header)), keep);
    for (const name of future)
      await run.io.stderr.write(
        `confman: ${join(file, name)} is dated in the future, and is neither counted nor deleted: check the clock\n`,
      );
    const summary = {
      ...header,
      file: targetOf(header),
      holds: download.version,
      bytes: sizeOf(header),
      deleted,
      keysAtRisk: download.keysAtRisk,
    };
    const lines = [`${nameOf(header)}: ${describe(header, download.version)}`, ...deleted.map((name) => `deleted ${join(file, name)}`)];
    await print(run.io, output, summary, () => `${lines.join('\n')}\n`);
  });
}

/** Verifies the structure and all checksums of a stored backup. Needs no cluster. */
export async function verifyBackup(run: Run, [file = '']: readonly string[]): Promise<undefined> {
  const path = resolve(run.io.cwd, file);
  const reader = new BackupReader();
  for await (const chunk of createReadStream(path)) reader.write(chunk as Buffer);
  const header = reader.end();
  const summary = { ...header, file: path, bytes: sizeOf(header) };
  await print(
    run.io,
    (await resolveClientSettings(run.flags, run.io)).values.output,
    summary,
    () => `${file} is intact: ${describe(header, null)} at ${header.createdAt}\n`,
  );
}

/** The version of each group in a backup. */
export function versionsOf({ groups }: BackupHeader): string {
  return groups.map((copy) => formatVersion(copy.group, copy)).join(',');
}

function describe(header: BackupHeader, version: string | null): string {
  const { keyIds } = header;
  const keys = keyIds === undefined ? '' : `, needs encryption ${keyIds.length === 1 ? 'key' : 'keys'} ${keyIds.join(' and ')}`;
  return `${sizeOf(header)} bytes of state from ${header.clusterName} (${header.clusterId}), version ${version ?? versionsOf(header)}${keys}, made by ${header.node}`;
}

/** Writes a backup to standard output. What was written cannot be taken back, so the exit code tells whether it is complete. */
async function backupToStdout({ io, ...run }: Run): Promise<undefined> {
  if (io.stdout.isTerminal) throw new UsageError('a backup is not for a terminal: send it to a file or a program');
  io.stdout.mustComplete = true;
  await withClient({ io, ...run }, async (connection) => {
    const client = await streamClient({ io, ...run }, connection);
    const download = await client.backup(backupReadOptions(connection.read));
    const reader = new BackupReader();
    for await (const chunk of download.chunks) {
      reader.write(chunk);
      await io.stdout.writeExact(chunk);
    }
    reader.end();
    await confirmAndWarn(io, download);
  });
}

/** The backup is saved by now, so a failed confirmation is only a warning. */
async function confirmAndWarn(io: Io, { keysAtRisk, confirmSaved }: BackupDownload): Promise<void> {
  await confirmSaved?.().catch(async (error: unknown) =>
    io.stderr.write(`confman: WARNING: the backup is complete, but the cluster's metrics may not count it: ${explain(error)}\n`),
  );
  if (keysAtRisk.length > 0) await io.stderr.write(`confman: WARNING: ${keysAtRiskText(keysAtRisk)}\n`);
}

/** An `eventual` backup takes what the node has, even if earlier commands have seen more: that may be lost with the other nodes. */
function backupReadOptions(read: ReadOptions): BackupOptions {
  return { ...read, willConfirm: true, ...(read.consistency === 'eventual' ? { session: false } : {}) };
}

function sizeOf({ groups }: BackupHeader): number {
  return groups.reduce((sum, { bytes }) => sum + bytes, 0);
}

/** Downloads into a hidden file that is named after `pendingPath`, and renames it when it is complete. */
async function save(
  io: Io,
  { chunks, sizeBytes }: BackupDownload,
  pendingPath: string,
  targetOf: (header: BackupHeader) => string,
): Promise<BackupHeader> {
  const partialFile = partialPath(pendingPath);
  // The backup contains hashes of keys, so only the owner may read it.
  const fd = openSync(partialFile, 'wx', 0o600);
  let target: string | null = null;
  try {
    let progress: Progress | null = null;
    const reader = new BackupReader({ header: (header) => (progress = new Progress(io, 'saving', sizeBytes ?? sizeOf(header))) });
    for await (const chunk of chunks) {
      reader.write(chunk);
      for (let at = 0; at < chunk.length;) at += writeSync(fd, chunk, at);
      (progress as Progress | null)?.advance(chunk.length);
    }
    const header = reader.end();
    fsyncSync(fd);
    await (progress as Progress | null)?.end();
    target = targetOf(header);
    return header;
  } finally {
    closeSync(fd);
    if (target === null) rmSync(partialFile, { force: true });
    else renameDurable(partialFile, target);
  }
}
