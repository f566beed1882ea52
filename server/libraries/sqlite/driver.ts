/**
 * Loads the SQLite driver that works with this Node.js. All code that opens a database takes `Database` from here.
 *
 * The newer driver contains binaries for Node-API 10, which Node.js has from 22.14 on. It crashes an older Node.js. There, the older driver
 * does the same work, with a binding that was compiled for that Node.js.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import type Driver from 'better-sqlite3';

const NODE_API_MIN = 10;

const load = createRequire(import.meta.url);

/** Name of the package that this Node.js can load. */
export const DRIVER = Number(process.versions['napi']) >= NODE_API_MIN ? 'better-sqlite3' : 'better-sqlite3-12';

/** Name under which a thread hands the path of its driver on to the threads that it starts. */
const DRIVER_PATH_KEY = 'confman:sqlite-driver';

/**
 * Number of copies of SQLite that this process has loaded; 1 where the system does not report it.
 *
 * @param maps the files in the memory of the process, as Linux lists them
 */
export function copiesOfSqlite(maps: () => string = () => readFileSync('/proc/self/maps', 'utf8')): number {
  if (process.platform !== 'linux') return 1;
  // The fourth and fifth field say which file it is, also where another one has taken its path.
  const files = maps().matchAll(/^\S+ \S+ \S+ (\S+ \d+) +\/.*[\\/]better-sqlite3(?:-12)?\/.*\.node\b/gm);
  return new Set([...files].map(([, file]) => file)).size;
}

/** Repeats the loader's error in the message, because the CLI prints no causes. */
function loadError(cause: unknown): Error {
  const lines = [
    `SQLite does not load in Node.js ${process.versions.node} on ${process.platform} (${process.arch}): ${cause instanceof Error ? cause.message : String(cause)}`,
    'It needs Node.js 22.14 or later on x64 or arm64, and Linux with glibc 2.34 or later, Linux with musl, or macOS. Elsewhere, use the container image.',
  ];
  if (DRIVER !== 'better-sqlite3') lines.push('This Node.js works only if it has built this copy of Confman, on the same kind of machine.');
  return new Error(lines.join('\n'), { cause });
}

/**
 * Loads the driver of the thread that has started this one, even if there is another one beside this module by now, because the checkout
 * was packed or built anew. Each of two copies of SQLite in one process takes the other's locks for its own. It resets a write-ahead log
 * that the other still writes, and acknowledged writes are lost.
 *
 * @throws Error if the driver was deleted, or would be a second copy because its files were replaced
 */
function loadDriver(): typeof Driver {
  const inheritedPath = getEnvironmentData(DRIVER_PATH_KEY) as string | undefined;
  const path = inheritedPath ?? load.resolve(DRIVER);
  let driver: typeof Driver;
  try {
    driver = load(path) as typeof Driver;
    // The driver looks for its binding only when a database is opened.
    new driver(':memory:').close();
  } catch (cause) {
    if (inheritedPath !== undefined)
      throw new Error(`SQLite is gone from ${path} while this process runs. Start the process again`, { cause });
    throw loadError(cause);
  }
  if (inheritedPath === undefined) setEnvironmentData(DRIVER_PATH_KEY, path);
  if (copiesOfSqlite() > 1) throw new Error(`SQLite was replaced at ${path} while this process runs. Start the process again`);
  return driver;
}

export const Database = loadDriver();
