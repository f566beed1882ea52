// `npm run prepare` builds the contents of the package. npm calls it before it packs a folder, for a packed file and for a git URL alike.
//
// npm also calls it at the end of an `npm install` in a checkout, where it must do nothing. npm names the folder only when it packs.

import { cpSync, existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { ensureBuilt, PARTS, stampFile } from './build.mjs';
import { ROOT, SetupError } from './install.mjs';
import { readStamp } from './stamp.mjs';

/**
 * Packages with binaries that are copied into `dist/`, each with the files that are needed. They are not dependencies of the package,
 * because npm would then start a compiler for them.
 */
export const COPIED = {
  'better-sqlite3-12': ['package.json', 'LICENSE', 'lib', 'build/Release/better_sqlite3.node'],
  bindings: ['package.json', 'LICENSE.md', 'bindings.js'],
  'file-uri-to-path': ['package.json', 'LICENSE', 'index.js'],
  'better-sqlite3': [
    'package.json',
    'LICENSE',
    'lib',
    ...['linux', 'linuxmusl', 'darwin'].flatMap((system) => ['x64', 'arm64'].map((processor) => `prebuilds/${system}-${processor}.node`)),
  ],
};

const DIST = join(ROOT, 'dist');
const COPIES = join(DIST, 'node_modules');

function copyPackages() {
  rmSync(COPIES, { recursive: true, force: true });
  for (const [name, parts] of Object.entries(COPIED)) {
    for (const part of parts) {
      const from = join(ROOT, 'node_modules', name, part);
      // This binding may be missing. Only Node.js 20 needs it, and it is not compiled if the package is packed with a newer version.
      if (!existsSync(from) && part.startsWith('build/')) continue;
      mkdirSync(dirname(join(COPIES, name, part)), { recursive: true });
      cpSync(from, join(COPIES, name, part), { recursive: true });
    }
  }
}

/** `dist/` keeps the chunks of the previous build for programs that still run it. */
function ignorePreviousBuild() {
  const outputs = readStamp(stampFile('server'))?.outputs;
  const previous = readdirSync(DIST).filter((name) => name.startsWith('chunk-') && outputs?.includes(`dist/${name}`) === false);
  writeFileSync(join(DIST, '.npmignore'), previous.map((name) => `/${name}\n`).join(''));
}

/** Builds everything, and adds the copied packages. */
export async function prepare() {
  await ensureBuilt(PARTS);
  ignorePreviousBuild();
  copyPackages();
}

if (process.env['npm_package_resolved'] !== undefined) {
  try {
    await prepare();
  } catch (error) {
    if (!(error instanceof SetupError)) throw error;
    console.error(error.message);
    process.exitCode = 1;
  }
}
