/**
 * Encodes and reads a backup: two lines of text, the state of every group, and one more line. `README.md` shows an example.
 *
 * History of the format:
 * - 1: the first.
 * - 2: the header has `keyIds`. A backup without them is still written in format 1.
 */
import { createHash, type Hash } from 'node:crypto';
import * as z from 'zod';

/** Newest format that this program reads and writes. */
export const BACKUP_FORMAT = 2;

const MAGIC = 'CONFMAN BACKUP ';
const END = 'CONFMAN BACKUP END ';
/** Maximum bytes of the first two lines. The header of thousands of groups fits. */
const HEAD_BYTES_MAX = 4 * 1024 * 1024;
const TAIL_BYTES = END.length + 64 + 1;

const Hex64 = z.string().regex(/^[0-9a-f]{64}$/);
const Id = z.string().regex(/^[0-9a-f]{8}$/);
const Count = z.int().min(0);

/** Description of one group in a backup. Its state is as of the applied (term, index). */
export const BackupGroup = z.strictObject({
  group: z.string().regex(/^[a-z][a-z0-9-]{0,31}$/),
  term: Count,
  index: Count,
  /** Size of the group's state database in the backup. */
  bytes: z.int().min(1),
  sha256: Hex64,
  /** Hash over the content. It is the same on every replica at this position. */
  stateHash: Hex64,
});
export type BackupGroup = z.infer<typeof BackupGroup>;

/** Header of a backup. */
export const BackupHeader = z.strictObject({
  clusterId: Id,
  clusterName: z.string(),
  /** Lineage that was current when the backup was made. */
  lineageId: Id,
  /** Time of the backup in RFC 3339, by the clock of the node that made it. For people only. */
  createdAt: z.string(),
  /** Name of the node that made the backup. */
  node: z.string(),
  /** Version of the program that made the backup. */
  version: z.string(),
  /** Ids of the encryption keys that a restore needs; absent without encryption. */
  keyIds: z
    .array(z.string().regex(/^[0-9a-f]{16}$/))
    .min(1)
    .optional(),
  /** Groups in the order in which their states follow. */
  groups: z.array(BackupGroup).min(1),
});
export type BackupHeader = z.infer<typeof BackupHeader>;

/** Reason why a file cannot be used as a backup. */
export type BackupProblem = 'foreign' | 'newer-format' | 'truncated' | 'damaged';

/** The file is not a complete backup in a format that this program knows. The message is for the operator. */
export class BackupError extends Error {
  override readonly name = 'BackupError';
  readonly kind: BackupProblem;

  constructor(kind: BackupProblem, message: string) {
    super(message);
    this.kind = kind;
  }
}

/** Returns the first two lines of a backup. */
export function encodeHead(header: BackupHeader): Buffer {
  return Buffer.from(`${MAGIC}${header.keyIds === undefined ? 1 : BACKUP_FORMAT}\n${JSON.stringify(header)}\n`);
}

/** Returns the last line of a backup. `head` is its first two lines. */
export function encodeTail(head: Uint8Array): Buffer {
  return Buffer.from(`${END}${createHash('sha256').update(head).digest('hex')}\n`);
}

/** Size of the whole backup file. */
export function backupBytes(header: BackupHeader): number {
  return encodeHead(header).length + header.groups.reduce((sum, { bytes }) => sum + bytes, 0) + TAIL_BYTES;
}

/** Receives the contents while a backup is read. They are unverified until `end` has returned. */
export interface BackupSink {
  header?(header: BackupHeader): void;
  /** Receives the next bytes of this group's state. */
  state?(group: BackupGroup, bytes: Uint8Array): void;
}

/** Reads a backup piece by piece and verifies it. */
export class BackupReader {
  readonly #sink: BackupSink;
  #head = Buffer.alloc(0);
  #header: BackupHeader | null = null;
  /** Position of the group whose state comes next; equal to the number of groups once all states have been read. */
  #groupIndex = 0;
  #bytesLeft = 0;
  #hash: Hash = createHash('sha256');
  #tail = Buffer.alloc(0);

  constructor(sink: BackupSink = {}) {
    this.#sink = sink;
  }

  /** Header of the backup; null until it is complete. */
  get header(): BackupHeader | null {
    return this.#header;
  }

  /** Reads the next piece. @throws BackupError as soon as the backup is known to be bad */
  write(piece: Uint8Array): void {
    let rest = Buffer.from(piece.buffer, piece.byteOffset, piece.byteLength);
    if (this.#header === null) rest = this.#takeHead(rest);
    if (this.#header === null) return;
    while (rest.length > 0 && this.#groupIndex < this.#header.groups.length) rest = this.#takeState(this.#header.groups, rest);
    if (rest.length === 0) return;
    this.#tail = Buffer.concat([this.#tail, rest.subarray(0, TAIL_BYTES + 1)]);
    if (this.#tail.length > TAIL_BYTES) throw new BackupError('damaged', 'the backup is damaged: something follows its end');
  }

  /**
   * Verifies that the backup is complete.
   *
   * @throws BackupError if it is truncated or damaged
   */
  end(): BackupHeader {
    const header = this.#header;
    if (header === null) throw this.#head.length < MAGIC.length ? notABackup() : truncatedError('in its header');
    const unfinishedGroup = header.groups[this.#groupIndex];
    if (unfinishedGroup !== undefined) throw truncatedError(`${this.#bytesLeft} bytes before the end of group ${unfinishedGroup.group}`);
    if (this.#tail.length < TAIL_BYTES) throw truncatedError('before its last line');
    if (!this.#tail.equals(encodeTail(this.#head)))
      throw new BackupError('damaged', 'the backup is damaged: its last line does not match its header');
    return header;
  }

  #takeHead(piece: Buffer): Buffer {
    const bytes = Buffer.concat([this.#head, piece]);
    checkMagic(bytes);
    const firstLineEnd = bytes.indexOf(0x0a);
    const secondLineEnd = firstLineEnd === -1 ? -1 : bytes.indexOf(0x0a, firstLineEnd + 1);
    if (secondLineEnd === -1) {
      if (bytes.length > HEAD_BYTES_MAX) throw new BackupError('damaged', 'the backup is damaged: its header has no end');
      this.#head = bytes;
      return Buffer.alloc(0);
    }
    this.#head = bytes.subarray(0, secondLineEnd + 1);
    this.#header = parseHeader(bytes.subarray(firstLineEnd + 1, secondLineEnd));
    this.#bytesLeft = this.#header.groups[0]?.bytes ?? 0;
    this.#sink.header?.(this.#header);
    return bytes.subarray(secondLineEnd + 1);
  }

  #takeState(groups: readonly BackupGroup[], piece: Buffer): Buffer {
    const group = groups[this.#groupIndex] as BackupGroup;
    const bytes = piece.subarray(0, this.#bytesLeft);
    this.#hash.update(bytes);
    this.#sink.state?.(group, bytes);
    this.#bytesLeft -= bytes.length;
    if (this.#bytesLeft === 0) {
      if (this.#hash.digest('hex') !== group.sha256)
        throw new BackupError('damaged', `the backup is damaged: the state of group ${group.group} does not match its checksum`);
      this.#groupIndex += 1;
      this.#bytesLeft = groups[this.#groupIndex]?.bytes ?? 0;
      this.#hash = createHash('sha256');
    }
    return piece.subarray(bytes.length);
  }
}

/** Checks as much of the first line as has been read. */
function checkMagic(head: Buffer): void {
  const magic = Buffer.from(MAGIC);
  const length = Math.min(head.length, magic.length);
  if (!head.subarray(0, length).equals(magic.subarray(0, length))) throw notABackup();
  const end = head.indexOf(0x0a);
  const format = head.subarray(MAGIC.length, end === -1 ? undefined : end).toString('latin1');
  if (end === -1 ? !/^\d{0,9}$/.test(format) : !/^[1-9]\d{0,8}$/.test(format)) throw notABackup();
  if (end !== -1 && Number(format) > BACKUP_FORMAT) {
    throw new BackupError(
      'newer-format',
      `the backup has format ${format}, this program reads formats up to ${BACKUP_FORMAT}: use a newer version of Confman`,
    );
  }
}

function parseHeader(line: Buffer): BackupHeader {
  let content: unknown;
  try {
    content = JSON.parse(line.toString('utf8'));
  } catch {
    throw new BackupError('damaged', 'the backup is damaged: its header is not JSON');
  }
  const parsed = BackupHeader.safeParse(content);
  if (!parsed.success) throw new BackupError('damaged', 'the backup is damaged: its header has unexpected content');
  return parsed.data;
}

function notABackup(): BackupError {
  return new BackupError('foreign', 'this is not a backup made by Confman: it does not begin like one');
}

function truncatedError(where: string): BackupError {
  return new BackupError('truncated', `the backup is not complete: it ends ${where}`);
}
