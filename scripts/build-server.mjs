// Bundles the server's entry points for Node. build.mjs runs this script under a lock.

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';

import { entryPoints, stampFile } from './build.mjs';
import { bundleServer } from './bundle.mjs';
import { ROOT } from './install.mjs';
import { whenOrphaned } from './orphan.mjs';
import { dropStamp, filesUnder, readStamp, writeStamp } from './stamp.mjs';

const OUT_DIR = 'dist';

/** Files that affect the bundles but are not imported by them. */
const SETTINGS = [
  'scripts/entry-points.json',
  'scripts/build-server.mjs',
  'scripts/bundle.mjs',
  'package.json',
  'package-lock.json',
  'tsconfig.json',
  'tsconfig.base.json',
];

whenOrphaned(() => process.exit(1));
const startedAtMs = Date.now();
const previous = readStamp(stampFile('server'))?.outputs ?? [];
dropStamp(stampFile('server'));

const entries = Object.entries(entryPoints());

const result = await bundleServer({ root: ROOT, entries: Object.fromEntries(entries), outDir: OUT_DIR }).catch(() => process.exit(1)); // esbuild has already printed the error and its position

for (const [importer, { imports }] of Object.entries(result.metafile.inputs)) {
  const cjsImport = imports.find(({ kind, path }) => kind === 'dynamic-import' && result.metafile.inputs[path]?.format === 'cjs');
  if (cjsImport === undefined) continue;
  console.error(
    `${importer}: import() of ${cjsImport.original} has no named exports in a bundle: import it in a module of its own, and load that`,
  );
  process.exit(1);
}

// Chunks are written first and entry points last, each with a rename. A process that starts meanwhile finds either the old program or the
// new one, and never a mixture.
const files = result.outputFiles.map(({ path, contents }) => ({ path: relative(ROOT, path), contents }));
const isChunk = (/** @type {string} */ path) => path.startsWith(`${OUT_DIR}/chunk-`);
files.push({ path: join(OUT_DIR, 'build-id'), contents: Buffer.from(idOf(files)) });
files.sort((a, b) => Number(isChunk(b.path)) - Number(isChunk(a.path)));
for (const { path, contents } of files) {
  const target = join(ROOT, path);
  mkdirSync(dirname(target), { recursive: true });
  writeFileSync(`${target}.new`, contents);
  renameSync(`${target}.new`, target);
}

// The previous build may still be running and may load its chunks late, so only older files are removed.
const outputs = files.map(({ path }) => path);
const keep = new Set([...outputs, ...previous]);
// `dist/node_modules` contains copies of packages after this checkout was packed. They may be outdated, and the checkout has its own
// packages.
rmSync(join(ROOT, OUT_DIR, 'node_modules'), { recursive: true, force: true });
for (const file of filesUnder(ROOT, OUT_DIR)) if (!keep.has(file)) rmSync(join(ROOT, file));

// `./confman` looks at every input before each command, so the lockfile stands for the files of packages.
const sources = Object.keys(result.metafile.inputs).filter((input) => !input.includes('node_modules/'));
const inputs = [...sources, ...SETTINGS].filter((input) => existsSync(join(ROOT, input)));
writeStamp(ROOT, stampFile('server'), { inputs: [...new Set(inputs)], outputs, startedAtMs });

/**
 * Returns an id that distinguishes these programs from those of any other build. Equal sources give the same on every machine, with or
 * without git.
 * @param {readonly { path: string, contents: Uint8Array }[]} programs
 */
function idOf(programs) {
  const hash = createHash('sha256');
  const own = programs.filter((program) => !program.path.endsWith('.map'));
  for (const { path, contents } of own.toSorted((a, b) => (a.path < b.path ? -1 : 1))) hash.update(path).update(contents);
  return hash.digest('hex').slice(0, 8);
}
