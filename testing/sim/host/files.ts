/**
 * Files are real, and SQLite is too. Asynchronous calls do their work at once, so that nothing waits for the real disk. The end of a thread
 * closes what it has open, which releases its locks.
 */
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import promises from 'node:fs/promises';
import { Database } from '../../../server/libraries/sqlite/driver.ts';
import { TURN_MS, after, currentThread } from './kernel.ts';
import { replace } from './replace.ts';

const SYNC_MS = 1;
const SPACE = { bsize: 4096, blocks: 2 ** 26, bfree: 2 ** 25, bavail: 2 ** 25 };
/** One write with which the log fills a segment. */
const ZEROS = Buffer.alloc(512 * 1024);

type Call = (...args: never[]) => unknown;

const failingPids = new Set<number | undefined>();
/** For each open descriptor, a function that takes it off the cleanups of its thread. */
const releases = new Map<number, () => void>();

const ignore = (): undefined => undefined;

/** Gives a synchronous function the form with a callback. */
const withCallback =
  (call: Call, ms = TURN_MS) =>
  (...args: unknown[]): void => {
    const done = (typeof args.at(-1) === 'function' ? args.pop() : ignore) as (error: unknown, ...results: unknown[]) => void;
    try {
      const result = call(...(args as never[]));
      // Reads and writes pass their buffer on.
      after(ms, currentThread(), () => done(null, result, args[1]));
    } catch (error) {
      after(ms, currentThread(), () => done(error));
    }
  };

const withPromise =
  (call: Call) =>
  async (...args: never[]): Promise<unknown> =>
    call(...args);

/** The part of `FileHandle` that the product uses. */
function openHandle(path: string, flags = 'r', mode?: number): object {
  const fd = fs.openSync(path, flags, mode);
  return {
    read: async (buffer: Buffer, offset: number, length: number, position: number | null) => ({
      bytesRead: fs.readSync(fd, buffer, offset, length, position),
      buffer,
    }),
    write: async (bytes: Uint8Array) => ({ bytesWritten: fs.writeSync(fd, bytes) }),
    stat: async () => fs.fstatSync(fd),
    sync: withPromise(ignore),
    datasync: withPromise(ignore),
    close: async () => fs.closeSync(fd),
  };
}

function trackDescriptors(): void {
  const { openSync, closeSync } = fs;
  replace(fs, {
    openSync: (...args: Parameters<typeof openSync>) => {
      const fd = openSync(...args);
      const { cleanups, process } = currentThread();
      // The test's own streams may outlive the host.
      if (process === null) return fd;
      const close = (): void => fs.closeSync(fd);
      cleanups.add(close);
      releases.set(fd, () => cleanups.delete(close));
      return fd;
    },
    closeSync: (fd: number) => {
      releases.get(fd)?.();
      releases.delete(fd);
      closeSync(fd);
    },
  });
}

function trackDatabases(): void {
  const known = new WeakSet();
  for (const name of ['exec', 'prepare'] as const) {
    const method = Reflect.get(Database.prototype, name) as (sql: string) => unknown;
    replace(Database.prototype, {
      [name](this: InstanceType<typeof Database>, sql: string): unknown {
        if (!known.has(this)) currentThread().cleanups.add(() => void this.close());
        known.add(this);
        return method.call(this, sql);
      },
    });
  }
}

/** Makes the disk of a process fail for the rest of its life, as far as it writes without SQLite. That includes the log. */
export function failWrites(pid: number): void {
  failingPids.add(pid);
}

/** Leaves a hole in place of zeros that are appended to a file, as the log does with megabytes. @returns whether that was the write */
function appendHole(fd: number, bytes: unknown, offset: unknown, length: unknown, position: unknown): boolean {
  const isFill = Buffer.isBuffer(bytes) && offset === 0 && length === ZEROS.length && ZEROS.equals(bytes);
  if (!isFill || typeof position !== 'number' || fs.fstatSync(fd).size > position) return false;
  fs.ftruncateSync(fd, position + ZEROS.length);
  return true;
}

export function simulateFiles(): void {
  failingPids.clear();
  trackDescriptors();
  trackDatabases();
  const { existsSync, writeSync } = fs;
  replace(fs, {
    // The real list of processes has none of the simulated ones.
    existsSync: (path: string) => path !== '/proc/self/stat' && existsSync(path),
    mkdtempSync: (prefix: string) => {
      const path = prefix + randomBytes(3).toString('hex');
      fs.mkdirSync(path, 0o700);
      return path;
    },
    writeSync: (...args: Parameters<typeof writeSync>) => {
      if (failingPids.has(currentThread().process?.pid)) throw Object.assign(new Error('EIO: i/o error, write'), { code: 'EIO' });
      return appendHole(...(args as unknown[] as Parameters<typeof appendHole>)) ? ZEROS.length : writeSync(...args);
    },
    statfsSync: () => SPACE,
    fsyncSync: ignore,
    fdatasyncSync: ignore,
    fsync: withCallback(ignore, SYNC_MS),
    fdatasync: withCallback(ignore, SYNC_MS),
  });
  for (const name of ['open', 'close', 'read', 'write', 'writev', 'readdir'] as const)
    replace(fs, { [name]: withCallback(fs[`${name}Sync`]) });
  for (const name of ['cp', 'mkdir', 'mkdtemp', 'readdir', 'readFile', 'rename', 'rm', 'stat', 'statfs', 'writeFile'] as const)
    replace(promises, { [name]: withPromise(fs[`${name}Sync`]) });
  replace(promises, { open: withPromise(openHandle) });
}
