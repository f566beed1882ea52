/** Encodes and decodes protocol buffers, as far as etcd's messages need it: numbers, bytes, and nested messages. */

/** Value of a field: a number or boolean, bytes or text, or a message. A repeated field has a list. */
export type Field = number | boolean | string | Uint8Array | Fields | readonly Field[];
/** Fields of a message by their numbers. */
export interface Fields {
  readonly [field: string]: Field | undefined;
}

const [VARINT, FIXED_64, BYTES, FIXED_32] = [0, 1, 2, 5];

export function encodeMessage(fields: Fields): Buffer {
  const pieces: Uint8Array[] = [];
  for (const [number, value] of Object.entries(fields)) if (value !== undefined) encodeField(Number(number), value, pieces);
  return Buffer.concat(pieces);
}

function isList(value: Field): value is readonly Field[] {
  return Array.isArray(value);
}

function encodeField(number: number, value: Field, pieces: Uint8Array[]): void {
  if (isList(value)) {
    for (const each of value) encodeField(number, each, pieces);
    return;
  }
  if (typeof value === 'number' || typeof value === 'boolean') {
    pieces.push(varint(number * 8 + VARINT), varint(Number(value)));
    return;
  }
  const bytes = typeof value === 'string' ? Buffer.from(value) : value instanceof Uint8Array ? value : encodeMessage(value);
  pieces.push(varint(number * 8 + BYTES), varint(bytes.byteLength), bytes);
}

function varint(value: number): Uint8Array {
  const bytes: number[] = [];
  let rest = value;
  for (; rest >= 128; rest = Math.floor(rest / 128)) bytes.push((rest % 128) + 128);
  return Uint8Array.from([...bytes, rest]);
}

/** A decoded message. Numbers above 2^53 lose precision. */
export class Message {
  readonly #fields = new Map<number, (number | Buffer)[]>();

  /** @throws RangeError if the message ends within a field */
  constructor(bytes: Buffer) {
    let offset = 0;
    const readVarint = (): number => {
      let [value, scale] = [0, 1];
      for (;;) {
        const byte = bytes.readUInt8(offset);
        offset += 1;
        value += (byte % 128) * scale;
        if (byte < 128) return value;
        scale *= 128;
      }
    };
    const readBytes = (length: number): Buffer => {
      if (offset + length > bytes.byteLength) throw new RangeError('the message ends within a field');
      offset += length;
      return bytes.subarray(offset - length, offset);
    };
    while (offset < bytes.byteLength) {
      const tag = readVarint();
      const kind = tag % 8;
      const value =
        kind === VARINT
          ? readVarint()
          : readBytes(kind === BYTES ? readVarint() : kind === FIXED_64 ? 8 : kind === FIXED_32 ? 4 : Infinity);
      const field = Math.floor(tag / 8);
      this.#fields.set(field, [...(this.#fields.get(field) ?? []), value]);
    }
  }

  /** Value of a numeric field. A missing field is 0, as the format defines it. */
  number(field: number): number {
    const value = this.#fields.get(field)?.at(-1);
    return typeof value === 'number' ? value : 0;
  }

  bytes(field: number): Buffer {
    const value = this.#fields.get(field)?.at(-1);
    return value instanceof Buffer ? value : Buffer.alloc(0);
  }

  text(field: number): string {
    return this.bytes(field).toString();
  }

  messages(field: number): readonly Message[] {
    return (this.#fields.get(field) ?? []).flatMap((value) => (value instanceof Buffer ? [new Message(value)] : []));
  }
}
