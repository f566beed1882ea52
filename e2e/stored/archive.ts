/** Frozen data of releases: one archive for each release and kind. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import { Database } from '../../server/libraries/sqlite/driver.ts';

export const KINDS = ['plain', 'encrypted', 'postgres', 'etcd'] as const;
export type Kind = (typeof KINDS)[number];

/** All content is written twice, under these names: before the state database or its snapshot was copied, and afterwards. */
export const HALVES = ['state', 'tail'] as const;
export type Half = (typeof HALVES)[number];

/** Names in an archive. `data` is the node's folder, and `store` the dump of an external log. */
export const FILES = { manifest: 'manifest.json', data: 'data', backup: 'backup', keys: 'encryption-keys', store: 'store' } as const;

/** Password of the local users. */
export const PASSWORD = 'a long test passphrase';

export interface Manifest {
  readonly level: number;
  readonly frozenAt: string;
  readonly adminKey: string;
  readonly clusterSecret: string;
  /** Secrets of API keys, tokens and webhooks, by name. */
  readonly secrets: Readonly<Record<string, string>>;
  /** Whether the store has a note on a lost write. */
  readonly hasLostWrite?: boolean;
  /** The release's own responses to GET requests of the administrator, by path. */
  readonly answers: Readonly<Record<string, unknown>>;
}

export interface Archive {
  readonly release: string;
  readonly kind: Kind;
}

const FOLDER = join(import.meta.dirname, 'releases');
const SUFFIX = '.tar.br';

export const pathOf = ({ release, kind }: Archive): string => join(FOLDER, release, kind + SUFFIX);

export function listArchives(): readonly Archive[] {
  return readdirSync(FOLDER).flatMap((release) =>
    readdirSync(join(FOLDER, release)).map((file) => ({ release, kind: file.replace(SUFFIX, '') as Kind })),
  );
}

/** Moves the write-ahead logs of SQLite into their databases, and drops the search index, which every start removes. */
function shrink(state: string): void {
  for (const name of readdirSync(state)) if (name.includes('-find')) rmSync(join(state, name));
  for (const name of readdirSync(state).filter((each) => each.endsWith('.db'))) {
    const database = new Database(join(state, name));
    database.pragma('wal_checkpoint(TRUNCATE)');
    database.close();
  }
}

export function pack(folder: string, archive: Archive): void {
  shrink(join(folder, FILES.data, 'state'));
  // The zeros of the log's segments come last, or they would push all else out of the compression's window.
  const isSegment = (name: string): number => Number(name.endsWith('.seg'));
  const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).toSorted((a, b) => isSegment(a) - isSegment(b));
  const options = ['--no-recursion', '--owner=0', '--group=0', '--numeric-owner'];
  const tar = execFileSync('tar', ['-cf', '-', ...options, '-C', folder, ...names], { maxBuffer: Infinity });
  mkdirSync(dirname(pathOf(archive)), { recursive: true });
  const params = { [constants.BROTLI_PARAM_QUALITY]: 10, [constants.BROTLI_PARAM_LGWIN]: 24 };
  writeFileSync(pathOf(archive), brotliCompressSync(tar, { params }));
}

export function unpack(archive: Archive, folder: string): Manifest {
  execFileSync('tar', ['-xmf', '-', '-C', folder], { input: brotliDecompressSync(readFileSync(pathOf(archive))) });
  return JSON.parse(readFileSync(join(folder, FILES.manifest), 'utf8')) as Manifest;
}
