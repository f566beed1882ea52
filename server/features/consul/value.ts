/** Values of Consul's protocol, which are bytes there and text in Confman. */
import { BATCH_BYTES_MAX } from '../../../lib/contract/batch-limits.ts';
import { ConsulError } from './parameters.ts';

const UTF8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** OpenTofu and Terraform store a state that is too large for one value in chunks of a fixed number of bytes. */
const STATE_CHUNK = /\/tfstate\.[0-9a-f]{32}\/\d+$/;

function adviceFor(bytes: Uint8Array, path: string): string {
  if (bytes[0] === 0x1f && bytes[1] === 0x8b) return 'send it without compression (in OpenTofu, set gzip = false)';
  if (STATE_CHUNK.test(path))
    return `the state was split inside a character. Raise max-value-bytes of the nodes to avoid that up to ${BATCH_BYTES_MAX / 2 ** 20} MiB, or use another backend`;
  return 'encode it first, for example as base64';
}

/** @throws ConsulError if the bytes are not text */
export function decodeText(bytes: Uint8Array, path: string): string {
  try {
    return UTF8.decode(bytes);
  } catch {
    throw new ConsulError(400, `The value of ${JSON.stringify(path.slice(0, 100))} is not UTF-8 text: ${adviceFor(bytes, path)}`);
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
