// `node scripts/sidecar-folder.mjs DIR` makes a folder with which `run`, `render` and `agent` work in any Linux image of this architecture:
// this Node.js with its loader and libraries, a static init, and the command line without the server. It works only as /confman.
// The script needs patchelf and tini-static.

import { execFileSync } from 'node:child_process';
import { chmodSync, copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';

import { ensurePart, entryPoints } from './build.mjs';
import { ensurePackages, ROOT } from './install.mjs';
import { onPath } from './tools.mjs';

const HOME = '/confman';
/** Entry points that the command line needs without a server. */
const ENTRIES = ['cli.mjs', 'value-thread.mjs'];
const SERVER_PACKAGE = /(?:from |load\d*\()"(?:better-sqlite3|@node-rs\/crc32|pino|next)\b/;
const WITHOUT_SERVER = "throw new Error('this folder has no server: use the confman image or package for this command');\n";
/** Where Node.js and Debian keep the licences of what is copied. */
const LICENCES = {
  node: join(dirname(realpathSync(process.execPath)), '..', 'LICENSE'),
  ...Object.fromEntries(['nodejs', 'libc6', 'libstdc++6', 'libgcc-s1', 'tini'].map((name) => [name, `/usr/share/doc/${name}/copyright`])),
};

const target = resolve(process.argv[2] ?? '');
const [init, patchelf] = ['tini-static', 'patchelf'].map((name) =>
  onPath()
    .map((folder) => join(folder, name))
    .find(existsSync),
);
if (
  process.argv[2] === undefined ||
  (existsSync(target) && readdirSync(target).length > 0) ||
  init === undefined ||
  patchelf === undefined
) {
  console.error(
    "usage: node scripts/sidecar-folder.mjs DIR, where DIR is empty or not there. It needs Debian's packages patchelf and tini",
  );
  process.exit(2);
}

/** `cpSync` of Node.js 24 takes a symbolic link to a file for a directory. @param {string} from @param {string} to */
function copy(from, to) {
  mkdirSync(dirname(join(target, to)), { recursive: true });
  copyFileSync(from, join(target, to));
}
/** @type {(file: string) => string} */
const bundled = (file) => readFileSync(join(ROOT, 'dist', file), 'utf8');
/** @type {(file: string, pattern: RegExp) => string[]} */
const importsOf = (file, pattern) => [...bundled(file).matchAll(pattern)].map(([, name = '']) => name);
const [STATIC, ANY] = [/(?:from|import) "\.\/(chunk-\w+\.mjs)"/g, /"\.\/(chunk-\w+\.mjs)"/g];

/** @type {Map<string, boolean>} */
const ofServer = new Map();
/** Whether a file cannot be loaded without the server's packages. @param {string} file @returns {boolean} */
function needsServer(file) {
  if (!ofServer.has(file)) ofServer.set(file, SERVER_PACKAGE.test(bundled(file)) || importsOf(file, STATIC).some(needsServer));
  return ofServer.get(file) === true;
}

await ensurePackages();
await ensurePart('server');
for (const folder of ['bin', 'dist']) mkdirSync(join(target, folder), { recursive: true });
for (const name of Object.keys(entryPoints())) writeFileSync(join(target, 'dist', `${name}.mjs`), WITHOUT_SERVER);
const files = new Set(ENTRIES);
for (const file of files) {
  writeFileSync(join(target, 'dist', file), needsServer(file) ? WITHOUT_SERVER : bundled(file));
  if (!needsServer(file)) for (const imported of importsOf(file, ANY)) files.add(imported);
}
for (const file of ['package.json', 'LICENSE', 'THIRD-PARTY-NOTICES', 'dist/build-id']) copy(join(ROOT, file), file);
for (const [name, file] of Object.entries(LICENCES)) if (existsSync(file)) copy(file, `licences/${name}`);

const loader = execFileSync(patchelf, ['--print-interpreter', process.execPath], { encoding: 'utf8' }).trim();
const libraries = execFileSync('ldd', [process.execPath], { encoding: 'utf8' }).match(/(?<==> )\/\S+/g) ?? [];
for (const library of [loader, ...libraries]) copy(library, `lib/${basename(library)}`);
copy(process.execPath, 'lib/node');
// Unlike RUNPATH, RPATH also applies to the libraries' own libraries, and comes before the application's LD_LIBRARY_PATH.
execFileSync(patchelf, [
  '--set-interpreter',
  `${HOME}/lib/${basename(loader)}`,
  '--force-rpath',
  '--set-rpath',
  `${HOME}/lib`,
  join(target, 'lib/node'),
]);
copy(init, 'bin/tini');
writeFileSync(join(target, 'bin/confman'), `#!${HOME}/lib/node\nimport '../dist/cli.mjs';\n`);
// Any user has to be able to run it, whatever the umask was.
for (const file of ['.', ...readdirSync(target, { recursive: true, encoding: 'utf8' })]) chmodSync(join(target, file), 0o755);
