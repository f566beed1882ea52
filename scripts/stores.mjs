// The stores in which the tests keep a log, PostgreSQL and etcd. `node scripts/stores.mjs` installs those that are missing, and prints the
// folders of their programs.

import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

import { condaForge, debian, ensureTool, onPath } from './tools.mjs';

/** @typedef {import('./tools.mjs').Tool} Tool */

/** Folder where Debian keeps PostgreSQL's programs of each version, which are not on the PATH. */
const DEBIAN = '/usr/lib/postgresql';

/** @type {Tool} */
export const POSTGRES = {
  name: 'postgresql',
  version: '17.10',
  title: 'PostgreSQL',
  program: 'initdb',
  variable: 'CONFMAN_POSTGRES',
  folders: () => {
    const versions = existsSync(DEBIAN) ? readdirSync(DEBIAN) : [];
    return [...versions.toSorted((a, b) => Number(b) - Number(a)).map((version) => join(DEBIAN, version, 'bin')), ...onPath()];
  },
  ways: condaForge,
  advice: 'install the package `postgresql`',
};

/** @type {Tool} */
export const ETCD = {
  name: 'etcd',
  // conda-forge has no later one.
  version: '3.4.16',
  title: 'etcd',
  program: 'etcd',
  variable: 'CONFMAN_ETCD',
  folders: onPath,
  ways: () => [...condaForge(), ...debian('etcd-server')],
  advice: 'install the package `etcd-server`',
};

/** Lines on which `npm run test:release -- stores` runs these tests. `docs/operating/external-log.md` names them. */
export const TESTED = {
  /** Versions of conda-forge. */
  postgresql: { 14: '14.23', 15: '15.18', 16: '16.14', 17: POSTGRES.version, 18: '18.6' },
  /** A version of conda-forge, and a release of Debian, because conda-forge has nothing later than 3.4. */
  etcd: { 3.4: ETCD.version, 3.5: 'trixie' },
};

/** Makes sure that the tests of a log in a store find PostgreSQL and etcd, and installs what is missing. */
export async function ensureStores() {
  for (const store of [POSTGRES, ETCD]) await ensureTool(store);
}

if (existsSync(process.argv[1] ?? '') && realpathSync(process.argv[1] ?? '') === fileURLToPath(import.meta.url)) {
  for (const store of [POSTGRES, ETCD]) console.log(`${store.name}: ${(await ensureTool(store)) ?? 'none'}`);
}
