// Builds the package `@confman/client` from lib/client, in a folder that npm can pack.

import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

import { build } from 'esbuild';

import { ROOT, SetupError, WORK_DIR } from './install.mjs';
import { filesUnder } from './stamp.mjs';

/** Folder of the built package. */
export const CLIENT_DIR = join(WORK_DIR, 'client');

const NODE_ENTRY = 'lib/client/node/index.ts';
const BROWSER_ENTRY = 'lib/client/index.ts';

/** @typedef {{ version: string, license: string, devDependencies: Record<string, string> }} Manifest */

/** @param {Manifest} checkout */
function manifestOf({ version, license, devDependencies }) {
  const caret = (/** @type {string} */ name) => `^${devDependencies[name]}`;
  return {
    name: '@confman/client',
    version,
    description: 'The client of Confman: reads and writes configuration, carries the version token, and watches for changes.',
    license,
    type: 'module',
    sideEffects: false,
    engines: { node: '>=20.20' },
    // `main` is for tools that do not support `exports`.
    main: './node/index.cjs',
    types: './types/cjs/client/node/index.d.cts',
    exports: {
      '.': {
        browser: { types: './types/esm/client/index.d.ts', default: './browser/index.js' },
        import: { types: './types/esm/client/node/index.d.ts', default: './node/index.js' },
        require: { types: './types/cjs/client/node/index.d.cts', default: './node/index.cjs' },
      },
      './package.json': './package.json',
    },
    dependencies: { undici: caret('undici'), zod: caret('zod') },
  };
}

/** @type {import('esbuild').BuildOptions} */
const COMMON = {
  absWorkingDir: ROOT,
  bundle: true,
  target: 'es2022',
  sourcemap: 'linked',
  logLevel: 'warning',
  external: ['undici', 'zod'],
};

async function bundle() {
  const esm = /** @type {const} */ ({ ...COMMON, format: 'esm', splitting: true, chunkNames: '[name]-[hash]' });
  await Promise.all([
    build({ ...esm, entryPoints: { index: NODE_ENTRY }, outdir: join(CLIENT_DIR, 'node'), platform: 'node' }),
    build({ ...esm, entryPoints: { index: BROWSER_ENTRY }, outdir: join(CLIENT_DIR, 'browser'), platform: 'browser' }),
    build({ ...COMMON, format: 'cjs', entryPoints: [NODE_ENTRY], outfile: join(CLIENT_DIR, 'node', 'index.cjs'), platform: 'node' }),
  ]);
}

/** Writes the type declarations once for each module format, because TypeScript derives the format from the name of the file. */
function emitDeclarations() {
  const drafts = join(CLIENT_DIR, 'drafts');
  const settings = join(CLIENT_DIR, 'tsconfig.json');
  const compilerOptions = { noEmit: false, emitDeclarationOnly: true, declaration: true, rootDir: join(ROOT, 'lib'), outDir: drafts };
  const files = [join(ROOT, NODE_ENTRY)];
  writeFileSync(settings, JSON.stringify({ extends: join(ROOT, 'tsconfig.base.json'), compilerOptions, files, include: [] }));
  const compiler = spawnSync(join(ROOT, 'node_modules', '.bin', 'tsc'), ['-p', settings], { cwd: ROOT, encoding: 'utf8' });
  if (compiler.status !== 0) throw new SetupError(`The types of the client could not be made:\n${compiler.stdout}${compiler.stderr}`);
  for (const draft of filesUnder(drafts, 'client').concat(filesUnder(drafts, 'contract'), filesUnder(drafts, 'kernel'))) {
    const text = readFileSync(join(drafts, draft), 'utf8');
    for (const [folder, extensionPrefix] of /** @type {const} */ ([
      ['esm', ''],
      ['cjs', 'c'],
    ])) {
      const target = join(CLIENT_DIR, 'types', folder, draft.replace(/\.d\.ts$/, `.d.${extensionPrefix}ts`));
      mkdirSync(dirname(target), { recursive: true });
      writeFileSync(target, text.replaceAll(/(['"])(\.{1,2}\/[^'"]+)\.ts\1/g, `$1$2.${extensionPrefix}js$1`));
    }
  }
  rmSync(drafts, { recursive: true });
  rmSync(settings);
}

/** Copies the client's guide or reference, and keeps the links between the two working. */
function copyManualPage(/** @type {string} */ folder, /** @type {string} */ name) {
  const text = readFileSync(join(ROOT, 'docs', folder, 'client.md'), 'utf8');
  const linked = text.replaceAll('../guides/client.md', 'README.md').replaceAll('../reference/client.md', 'REFERENCE.md');
  writeFileSync(join(CLIENT_DIR, name), linked);
}

/** Builds the package from scratch. */
export async function buildClient() {
  const manifest = /** @type {Manifest} */ (JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')));
  rmSync(CLIENT_DIR, { recursive: true, force: true });
  mkdirSync(CLIENT_DIR, { recursive: true });
  await bundle();
  emitDeclarations();
  writeFileSync(join(CLIENT_DIR, 'package.json'), `${JSON.stringify(manifestOf(manifest), null, 2)}\n`);
  cpSync(join(ROOT, 'LICENSE'), join(CLIENT_DIR, 'LICENSE'));
  copyManualPage('guides', 'README.md');
  copyManualPage('reference', 'REFERENCE.md');
}
