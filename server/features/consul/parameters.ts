/**
 * Parameters of Consul's key-value routes. Flags count by being present (`recurse`, `recurse=`, `keys=True`). Unknown parameters are
 * ignored, as Consul does, because clients send those of newer servers.
 */
import { goDurationMs } from './duration.ts';

/** An invalid request, answered with one sentence of plain text. */
export class ConsulError extends Error {
  override readonly name = 'ConsulError';
  readonly status: number;
  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

export const WAIT_MS_DEFAULT = 300_000;
export const WAIT_MS_MAX = 600_000;
/** Values of `flags` that mean nothing. The last one is sent by Traefik's library with every write. */
const FLAGS_WITHOUT_MEANING = ['', '0', '3304740253564472344'];
export const DATACENTER = 'dc1';
const NUMBER = /^\d{1,20}$/;

export interface ReadParameters {
  readonly form: 'entry' | 'entries' | 'keys' | 'raw';
  readonly separator: string;
  readonly mode: 'linearizable' | 'eventual';
  /** Index that the caller has seen: the read waits for a greater one. Null for a read that does not wait. */
  readonly index: number | null;
  readonly waitMs: number;
}

export function readParameters(query: URLSearchParams): ReadParameters {
  checkDatacenter(query);
  if (query.has('consistent') && query.has('stale'))
    throw new ConsulError(400, 'Cannot specify ?stale with ?consistent, conflicting semantics.');
  const isList = query.has('recurse');
  return {
    form: query.has('keys') ? 'keys' : isList ? 'entries' : query.has('raw') ? 'raw' : 'entry',
    separator: query.get('separator') ?? query.get('seperator') ?? '',
    mode: query.has('stale') ? 'eventual' : 'linearizable',
    index: indexOf(query),
    waitMs: waitOf(query),
  };
}

function indexOf(query: URLSearchParams): number | null {
  const text = query.get('index');
  // Spring Cloud Consul 5 sends -1 for a folder that it has not found yet.
  if (text === null || text === '' || text === '-1') return null;
  if (!NUMBER.test(text)) throw new ConsulError(400, `Invalid index: ${JSON.stringify(text.slice(0, 40))} is not a whole number`);
  // A client that has seen nothing sends 0, and is answered at once.
  return Number(text) === 0 ? null : Number(text);
}

function waitOf(query: URLSearchParams): number {
  const text = query.get('wait');
  if (text === null || text === '') return WAIT_MS_DEFAULT;
  const ms = goDurationMs(text);
  if (ms === null) throw new ConsulError(400, 'Invalid wait time: write a number with its unit, such as 60s or 1m30s');
  return ms === 0 ? WAIT_MS_DEFAULT : Math.min(ms, WAIT_MS_MAX);
}

export interface WriteParameters {
  /** Number of the entry's last change, as a condition of the write; 0 to create only, null for no condition. */
  readonly cas: number | null;
  readonly recurse: boolean;
}

export function writeParameters(query: URLSearchParams): WriteParameters {
  checkDatacenter(query);
  for (const lock of ['acquire', 'release'])
    if (query.has(lock)) throw new ConsulError(400, `?${lock} is for locks of Consul's sessions, which Confman does not have: use ?cas`);
  const flags = query.get('flags');
  if (flags !== null) checkFlags(flags);
  const recurse = query.has('recurse');
  const cas = query.get('cas');
  if (cas === null) return { cas: null, recurse };
  if (recurse) throw new ConsulError(400, 'Conflicting flags: recurse and cas');
  if (!NUMBER.test(cas)) throw new ConsulError(400, `Invalid cas: ${JSON.stringify(cas.slice(0, 40))} is not a ModifyIndex`);
  return { cas: Number(cas), recurse };
}

/** Refuses flags, which Confman would lose. */
export function checkFlags(flags: string): void {
  if (!FLAGS_WITHOUT_MEANING.includes(flags)) throw new ConsulError(400, 'Confman keeps no flags: leave them out, or send 0');
}

function checkDatacenter(query: URLSearchParams): void {
  const name = query.get('dc');
  if (name !== null && name !== '' && name !== DATACENTER) throw new ConsulError(500, 'No path to datacenter');
}
