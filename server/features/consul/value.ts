/** Values of Consul's protocol, which are bytes there and text in Confman. */
import { ConsulError } from './parameters.ts';

const UTF8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** @throws ConsulError if the bytes are not text */
export function decodeText(bytes: Uint8Array, path: string): string {
  try {
    return UTF8.decode(bytes);
  } catch {
    throw new ConsulError(
      400,
      `The value of ${JSON.stringify(path.slice(0, 100))} is not UTF-8 text: encode it first, for example as base64`,
    );
  }
}

/** An entry with the numbers of its first and last change. */
export interface PathEntry {
  readonly path: string;
  readonly value: string;
  readonly created: number;
  readonly changed: number;
}

/** An entry as Consul's JSON. An empty value is null, as Go encodes an empty slice. */
export function entryJson({ path, value, created, changed }: PathEntry, withValue = true): object {
  return {
    LockIndex: 0,
    Key: path,
    Flags: 0,
    Value: !withValue || value === '' ? null : Buffer.from(value).toString('base64'),
    CreateIndex: created,
    ModifyIndex: changed,
  };
}
