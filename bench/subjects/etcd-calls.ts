/** Calls of etcd's gRPC API, as protocol buffers in Latin-1 strings. The field numbers are those of `etcdserverpb/rpc.proto`. */
import { filled, type RequestTemplate } from '../load/plan.ts';

const SERIALIZABLE = '\x38\x01';
/** Sorts after every key that begins with a prefix. */
const AFTER_PREFIX = '\xff';

function varint(n: number): string {
  return n < 128 ? String.fromCharCode(n) : String.fromCharCode(128 + (n % 128)) + varint(Math.floor(n / 128));
}

/** A field of bytes or of a message. Its length is the one that it has once its placeholders are filled. */
function field(number: number, bytes: string): string {
  return varint(number * 8 + 2) + varint(filled(bytes, { n: 0, serial: 0 }).length) + bytes;
}

const keyRange = (key: string, isPrefix: boolean): string => field(1, key) + (isPrefix ? field(2, key + AFTER_PREFIX) : '');
const call = (method: string, body: string): RequestTemplate => ({ method: 'gRPC', path: `/etcdserverpb.${method}`, headers: {}, body });

export function putCall(key: string, value: string): RequestTemplate {
  return call('KV/Put', field(1, key) + field(2, value));
}

/** Puts up to 128 keys in one transaction. */
export function putAllCall(keys: readonly string[], value: string): RequestTemplate {
  return call('KV/Txn', keys.map((key) => field(2, field(2, field(1, key) + field(2, value)))).join(''));
}

export function rangeCall(key: string, { isPrefix, isLocal }: { readonly isPrefix: boolean; readonly isLocal: boolean }): RequestTemplate {
  return call('KV/Range', keyRange(key, isPrefix) + (isLocal ? SERIALIZABLE : ''));
}

export function watchCall(prefix: string): RequestTemplate {
  return call('Watch/Watch', field(1, keyRange(prefix, true)));
}
