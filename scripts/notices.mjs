// Collects the licences of all packages by others that a build of Confman contains. `npm run notices` writes them to
// THIRD-PARTY-NOTICES. The text depends only on the sources and the locked packages, not on a build or the platform.

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

import { build } from 'esbuild';

import { entryPoints, routeAndPublicFiles } from './build.mjs';
import { bundleServer } from './bundle.mjs';
import { ROOT } from './install.mjs';
import { COPIED } from './prepare.mjs';

/** Packages that no module imports. Tailwind puts its own styles in front of ours. */
const NOT_IMPORTED = ['node_modules/tailwindcss'];

/**
 * Returns the folder of the package that a file belongs to; null for our own files.
 * @param {string} path
 */
function packageFolder(path) {
  return /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? null;
}

/**
 * Returns a module that imports files. Its bundle has the inputs of all their bundles, and each is read and linked only once.
 * @param {readonly string[]} files
 */
function importing(files) {
  return { contents: files.map((file) => `import ${JSON.stringify(join(ROOT, file))};`).join('\n'), resolveDir: ROOT };
}

/**
 * Returns the files that the pages contain. They are bundled like in the build of the web part, without the packages that are installed
 * beside it.
 */
async function filesOfPages() {
  const { metafile } = await build({
    absWorkingDir: ROOT,
    stdin: importing(routeAndPublicFiles().filter((file) => /\.tsx?$/.test(file))),
    outdir: 'nowhere',
    bundle: true,
    write: false,
    metafile: true,
    platform: 'browser',
    format: 'esm',
    jsx: 'automatic',
    external: ['next', 'next/*', 'react', 'react/*', 'react-dom', 'react-dom/*', 'node:*', 'fs', 'path', 'crypto'],
    alias: { '@': ROOT },
    loader: Object.fromEntries(['.css', '.svg', '.woff2'].map((extension) => [extension, 'empty'])),
    logLevel: 'error',
  });
  return Object.keys(metafile.inputs);
}

/** Returns the files that the server's programs contain. */
async function filesOfServer() {
  /** @type {import('esbuild').Plugin} */
  const all = {
    name: 'all',
    setup(bundler) {
      bundler.onResolve({ filter: /^all-programs$/ }, ({ path }) => ({ path, namespace: 'all' }));
      bundler.onLoad({ filter: /./, namespace: 'all' }, () => importing(Object.values(entryPoints())));
    },
  };
  const { metafile } = await bundleServer({ root: ROOT, entries: { all: 'all-programs' }, outDir: 'nowhere', plugins: [all] });
  return Object.keys(metafile.inputs);
}

/** @param {string} folder */
function noticeOf(folder) {
  const manifest = /** @type {{ name: string, version: string, license?: string }} */ (
    JSON.parse(readFileSync(join(ROOT, folder, 'package.json'), 'utf8'))
  );
  const texts = readdirSync(join(ROOT, folder))
    .filter((name) => /^(?:licen[cs]e|copying|notice)/i.test(name))
    .toSorted()
    .map((name) =>
      readFileSync(join(ROOT, folder, name), 'utf8')
        .replaceAll('\r\n', '\n')
        .trim(),
    );
  const title = `${manifest.name} ${manifest.version}`;
  return { title, text: [`${title} (${manifest.license ?? 'see below'})`, ...texts].join('\n\n') };
}

/** @returns {Promise<string>} the text of THIRD-PARTY-NOTICES */
export async function notices() {
  const bundled = [...(await filesOfPages()), ...(await filesOfServer())];
  const copied = Object.keys(COPIED).map((name) => `node_modules/${name}`);
  const folders = new Set([...bundled.map(packageFolder), ...copied, ...NOT_IMPORTED].filter((folder) => folder !== null));
  const found = [...folders].filter((folder) => existsSync(join(ROOT, folder, 'package.json'))).map(noticeOf);
  const parts = found.toSorted((a, b) => a.title.localeCompare(b.title, 'en')).map(({ text }) => text);
  return `Confman contains the following packages, whole or in part, under their own licences.\n\n${parts.join(`\n\n${'-'.repeat(80)}\n\n`)}\n`;
}
