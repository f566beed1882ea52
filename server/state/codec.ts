/**
 * Encodes a command as the data of a log entry. The bytes are the same on every replica, and their meaning never changes.
 *
 *     u8   level
 *     u48  stamp: milliseconds      big-endian; the whole stamp is 0 until the leader sets it
 *     u16  stamp: counter
 *     u8   stamp: length of the node id, then the node id in UTF-8
 *     u32  length of the header, then the header: JSON in UTF-8, fields in fixed order
 *     ...  the values of the puts in UTF-8, or their envelopes, one after the other; their lengths are in the header
 *
 * Values are outside the JSON, so that a large value costs one copy and no scan. The stamp comes before everything that a proposer encodes,
 * so that the leader can set it without decoding the rest. `levels.ts` says what each level means.
 */
import { isUtf8 } from 'node:buffer';
import { InvariantError, assert } from '../../lib/kernel/assert.ts';
import { count, fields, nullable, text } from './codec-fields.ts';
import { packBody, unpackBody } from './commands/body.ts';
import { MalformedCommandError, UnknownCommandError } from './errors.ts';
import { COMMAND_LEVEL_MAX } from '../../lib/contract/command-levels.ts';
import { PEOPLE_LEVEL, CHANGES_LEVEL } from './levels.ts';
import type { Command, Stamp } from './types.ts';
import type { Decoding, ValueEncoding } from './commands/fields.ts';

const STAMP_OFFSET = 1;
const NODE_LENGTH_OFFSET = 9;
const NODE_OFFSET = 10;
const MS_MAX = 2 ** 48 - 1;
const NODE_BYTES_MAX = 255;

const HEADER_FIELDS = ['actor', 'requestId', 'idempotency', 'body'];
const HEADER_FIELDS_WITH_EPOCH = [...HEADER_FIELDS, 'epoch'];
const HEADER_FIELDS_WITH_CHANGE = [...HEADER_FIELDS_WITH_EPOCH, 'change'];

/** The bytes as a Buffer, without a copy. */
function bufferOf(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

function writeStamp(target: Buffer, stamp: Stamp | null, nodeBytes: number): void {
  target.writeUIntBE(stamp?.ms ?? 0, STAMP_OFFSET, 6);
  target.writeUInt16BE(stamp?.counter ?? 0, STAMP_OFFSET + 6);
  target.writeUInt8(nodeBytes, NODE_LENGTH_OFFSET);
  if (stamp !== null) target.write(stamp.node, NODE_OFFSET, 'utf8');
}

function nodeLength(stamp: Stamp): number {
  const bytes = Buffer.byteLength(stamp.node);
  assert(bytes > 0 && bytes <= NODE_BYTES_MAX, `a stamp's node id has 1 to ${NODE_BYTES_MAX} bytes, not ${bytes}`);
  assert(Number.isSafeInteger(stamp.ms) && stamp.ms >= 0 && stamp.ms <= MS_MAX, `a stamp has 48-bit milliseconds, not ${stamp.ms}`);
  assert(
    Number.isSafeInteger(stamp.counter) && stamp.counter >= 0 && stamp.counter <= 0xffff,
    `a stamp has a 16-bit counter, not ${stamp.counter}`,
  );
  return bytes;
}

/**
 * Encodes a command. A proposer leaves the stamp out, and the leader sets it with `stampCommand`.
 *
 * @throws InvariantError for a command that no replica could decode: an unknown level, a mistyped field, too many operations or
 * ill-formed text
 */
export function encodeCommand(command: Command, stamp: Stamp | null = null): Uint8Array {
  const { level, body } = command;
  assert(level >= 1 && level <= COMMAND_LEVEL_MAX, `commands of level ${level} cannot be encoded`);

  const values: (readonly [string, ValueEncoding])[] = [];
  let valuesLength = 0;
  const packed = packBody(
    body,
    (value, encoding) => {
      // UTF-8 cannot encode lone surrogates, so the value would change.
      assert(value.isWellFormed(), 'a value is not well-formed Unicode');
      values.push([value, encoding]);
      const length = Buffer.byteLength(value, encoding);
      valuesLength += length;
      return length;
    },
    level,
  );
  const header = Buffer.from(
    JSON.stringify({
      actor: { keyId: command.actor.keyId, name: command.actor.name },
      requestId: command.requestId,
      idempotency: command.idempotency === null ? null : { scope: command.idempotency.scope, request: command.idempotency.request },
      ...(level < PEOPLE_LEVEL ? {} : { epoch: command.epoch ?? 0 }),
      ...(level < CHANGES_LEVEL ? {} : { change: command.change ?? null }),
      body: packed,
    }),
  );
  assertDecodable(header, level, values);

  const nodeBytes = stamp === null ? 0 : nodeLength(stamp);
  const bytes = new Uint8Array(NODE_OFFSET + nodeBytes + 4 + header.length + valuesLength);
  const target = bufferOf(bytes);
  target.writeUInt8(level, 0);
  writeStamp(target, stamp, nodeBytes);
  let offset = target.writeUInt32BE(header.length, NODE_OFFSET + nodeBytes);
  offset += header.copy(target, offset);
  for (const [value, encoding] of values) offset += target.write(value, offset, encoding);
  assert(offset === bytes.length, 'an encoded command fills its bytes');
  return bytes;
}

/** A committed command that cannot be decoded stops every replica, and static types do not vouch for outside input. */
function assertDecodable(header: Buffer, level: number, values: readonly (readonly [string, ValueEncoding])[]): void {
  let next = 0;
  try {
    decodeHeader(header, level, () => values[next++]?.[0] ?? '');
  } catch (error) {
    throw error instanceof MalformedCommandError ? new InvariantError(error.message, { cause: error }) : error;
  }
}

/** Offset after the node id. Checks that the bytes up to there exist. */
function nodeEnd(bytes: Uint8Array): number {
  const level = bytes[0];
  if (level === undefined || bytes.length < NODE_OFFSET) throw new MalformedCommandError(`a command of ${bytes.length} bytes is too short`);
  if (level < 1 || level > COMMAND_LEVEL_MAX)
    throw new UnknownCommandError(
      `commands of level ${level} are not known to this program, which knows 1 to ${COMMAND_LEVEL_MAX}: start a newer version of Confman`,
    );
  const end = NODE_OFFSET + (bytes[NODE_LENGTH_OFFSET] ?? 0);
  if (end > bytes.length) throw new MalformedCommandError('a command ends inside its stamp');
  return end;
}

/** Level of an encoded command. */
export function readLevel(bytes: Uint8Array): number {
  return bytes[0] ?? 0;
}

/** Epoch of an encoded command on a namespace, without decoding its values; null for other commands. */
export function readNamespaceEpoch(bytes: Uint8Array): number | null {
  const [source, start] = [bufferOf(bytes), nodeEnd(bytes) + 4];
  const { epoch = 0, body } = parseHeader(source.subarray(start, start + source.readUInt32BE(start - 4))) as Command;
  return 'namespace' in body ? epoch : null;
}

/** A copy of an encoded command with another stamp. */
export function stampCommand(bytes: Uint8Array, stamp: Stamp): Uint8Array {
  const rest = bytes.subarray(nodeEnd(bytes));
  const nodeBytes = nodeLength(stamp);
  const stamped = new Uint8Array(NODE_OFFSET + nodeBytes + rest.length);
  stamped[0] = bytes[0] as number;
  writeStamp(bufferOf(stamped), stamp, nodeBytes);
  stamped.set(rest, NODE_OFFSET + nodeBytes);
  return stamped;
}

/** Stamp of an encoded command; null if it has none yet, and for the empty entry of a new leader. */
export function readStamp(bytes: Uint8Array): Stamp | null {
  if (bytes.length === 0) return null;
  const end = nodeEnd(bytes);
  if (end === NODE_OFFSET) return null;
  const source = bufferOf(bytes);
  return {
    ms: source.readUIntBE(STAMP_OFFSET, 6),
    counter: source.readUInt16BE(STAMP_OFFSET + 6),
    node: source.toString('utf8', NODE_OFFSET, end),
  };
}

/** The decoded data of an entry. */
export interface DecodedCommand {
  readonly command: Command;
  readonly stamp: Stamp | null;
}

/**
 * Decodes the data of an entry. Every byte has to be understood.
 *
 * @throws UnknownCommandError for a level or type that this program does not know
 * @throws MalformedCommandError for bytes that are not a command
 */
export function decodeCommand(bytes: Uint8Array): DecodedCommand {
  const stampEnd = nodeEnd(bytes);
  const source = bufferOf(bytes);
  if (source.length < stampEnd + 4) throw new MalformedCommandError('a command ends before its header');
  const headerEnd = stampEnd + 4 + source.readUInt32BE(stampEnd);
  if (headerEnd > source.length) throw new MalformedCommandError('a command ends inside its header');

  let offset = headerEnd;
  const nextValue = (length: number, encoding: ValueEncoding): string => {
    if (offset + length > source.length) throw new MalformedCommandError('a command ends inside a value');
    const section = source.subarray(offset, offset + length);
    if (encoding === 'utf8' && !isUtf8(section)) throw new MalformedCommandError('a value of a command is not UTF-8');
    offset += length;
    return section.toString(encoding);
  };

  const command = decodeHeader(source.subarray(stampEnd + 4, headerEnd), readLevel(bytes), nextValue);
  if (offset !== source.length) throw new MalformedCommandError(`a command has ${source.length - offset} bytes too many`);
  return { command, stamp: readStamp(bytes) };
}

function decodeHeader(bytes: Buffer, level: number, nextValue: Decoding['takeValue']): Command {
  const names = level < PEOPLE_LEVEL ? HEADER_FIELDS : level < CHANGES_LEVEL ? HEADER_FIELDS_WITH_EPOCH : HEADER_FIELDS_WITH_CHANGE;
  const header = fields(parseHeader(bytes), 'header', names);
  const epoch = level < PEOPLE_LEVEL ? 0 : count(header['epoch'], 'epoch');
  const change = level < CHANGES_LEVEL ? null : nullable(header['change'], 'change', text);
  const actor = fields(header['actor'], 'actor', ['keyId', 'name']);
  return {
    level,
    actor: { keyId: text(actor['keyId'], 'actor.keyId'), name: text(actor['name'], 'actor.name') },
    requestId: text(header['requestId'], 'requestId'),
    idempotency: nullable(header['idempotency'], 'idempotency', (value, path) => {
      const from = fields(value, path, ['scope', 'request']);
      return { scope: text(from['scope'], 'idempotency.scope'), request: text(from['request'], 'idempotency.request') };
    }),
    ...(epoch === 0 ? {} : { epoch }),
    ...(change === null ? {} : { change }),
    body: unpackBody(header['body'], nextValue, level),
  };
}

function parseHeader(bytes: Buffer): unknown {
  if (!isUtf8(bytes)) throw new MalformedCommandError("a command's header is not UTF-8");
  try {
    return JSON.parse(bytes.toString('utf8'));
  } catch (error) {
    throw new MalformedCommandError("a command's header is not JSON", { cause: error });
  }
}
