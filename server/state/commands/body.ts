/** Encodes and decodes the body of a command by its declaration. */
import { InvariantError, must } from '../../../lib/kernel/assert.ts';
import { type Fields, text as readText } from '../codec-fields.ts';
import { MalformedCommandError, UnknownCommandError } from '../errors.ts';
import type { CommandBody } from '../types.ts';
import { type Decoding, type Encoding, type Field, requiringLevel, object, text } from './fields.ts';
import { COMMANDS } from './table.ts';

const CODECS: ReadonlyMap<string, Field<{ readonly type: string }>> = new Map(
  Object.entries(COMMANDS).map(([type, { level, fields }]) => [
    type,
    requiringLevel(level, object<{ type: string }>({ type: text, ...fields })),
  ]),
);

/** A command needs a higher level than it was to be encoded at. */
export class CommandLevelError extends InvariantError {}

function rejectEncoding(reason: string): never {
  throw new InvariantError(reason);
}

function rejectDecoding(reason: string): never {
  throw new MalformedCommandError(reason);
}

/** @throws InvariantError for a body that no replica could decode at this level */
export function packBody(body: CommandBody, putValue: Encoding['putValue'], level: number): unknown {
  const needs = (minLevel: number): void => {
    if (level < minLevel) throw new CommandLevelError(`a ${body.type} cannot be encoded at level ${level}: it is of level ${minLevel}`);
  };
  return must(CODECS.get(body.type), 'every command is declared').pack(body, { level, needs, reject: rejectEncoding, putValue });
}

/**
 * @throws UnknownCommandError for a type of a later level
 * @throws MalformedCommandError if fields are missing, unknown or of another type
 */
export function unpackBody(stored: unknown, takeValue: Decoding['takeValue'], level: number): CommandBody {
  const type = readText((stored as Fields | null)?.['type'], 'body.type');
  const codec = CODECS.get(type);
  if (codec === undefined) throw new UnknownCommandError(`the command ${JSON.stringify(type)} is not known to this program`);
  const needs = (minLevel: number): void => {
    if (level < minLevel) rejectDecoding(`a ${type} of level ${minLevel} stands in a command of level ${level}`);
  };
  return codec.unpack(stored, 'body', { level, needs, reject: rejectDecoding, takeValue }) as CommandBody;
}
