import { promisify } from 'node:util';
import { gunzip, gzip } from 'node:zlib';
import type { Compression } from '../external-log/snapshots.ts';

/** Compresses and decompresses snapshots in an external log store. */
export const compression: Compression = {
  pack: promisify<Uint8Array, Buffer>(gzip),
  unpack: promisify<Uint8Array, Buffer>(gunzip),
};
