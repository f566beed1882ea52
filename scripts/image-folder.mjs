// `node scripts/image-folder.mjs DIR` copies the built product into a folder, with only those packages and files that it loads.
// The container image contains this folder. It works on one platform only, because binaries for others are left out.

import { cpSync, existsSync, lstatSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join, posix, resolve } from 'node:path';

import { entryPoints } from './build.mjs';
import { ROOT } from './install.mjs';
import { prepare } from './prepare.mjs';
import { filesUnder } from './stamp.mjs';

/** Files of Next for development, for builds and for images. The console does not need them when it runs. */
const NOT_SERVED = /^node_modules\/(?:@img|sharp|typescript|@next\/swc-[^/]+)\/|\/next\/dist\/docs\/|\.dev\.js$/;

/**
 * Folders of packages that are copied completely, because a trace does not find all of their files. The version of Node decides which
 * helpers are loaded, and Next looks for its bundler before it reads its settings, although it never runs it.
 */
const WHOLE = ['node_modules/@swc/helpers', 'node_modules/next/dist/compiled/webpack', 'node_modules/next/dist/compiled/@babel/runtime'];

/** Whether a file of the built pages is needed to serve them. The rules are the same as in `files` of package.json. */
const isServed = (/** @type {string} */ file) => !/^\.next\/(?:cache|build|types|diagnostics)\/|\.(?:map|nft\.json)$/.test(file);

const target = resolve(process.argv[2] ?? '');
if (process.argv[2] === undefined || (existsSync(target) && readdirSync(target).length > 0)) {
  console.error('usage: node scripts/image-folder.mjs DIR, where DIR is empty or not there');
  process.exit(2);
}

await prepare();
// This package can be imported only after `prepare` has installed it.
const { nodeFileTrace } = await import('@vercel/nft');
const pages = filesUnder(ROOT, '.next').filter(isServed);
const { fileList } = await nodeFileTrace(
  Object.keys(entryPoints()).map((name) => join(ROOT, 'dist', `${name}.mjs`)),
  { base: ROOT, processCwd: ROOT, ignore: (path) => NOT_SERVED.test(path) },
);
// The build of the pages has written a list of the loaded files beside each page.
const loadedByPages = filesUnder(ROOT, '.next')
  .filter((file) => /^\.next\/(?:server\/.*|next-server)\.js\.nft\.json$/.test(file))
  .flatMap((file) => {
    const { files } = /** @type {{ files: string[] }} */ (JSON.parse(readFileSync(join(ROOT, file), 'utf8')));
    return files.map((path) => posix.join(posix.dirname(file), path)).filter((path) => !NOT_SERVED.test(path));
  });
const isOfThisPlatform = (/** @type {string} */ file) =>
  !file.endsWith('.node') || !file.includes('/prebuilds/') || file.includes(`/${process.platform}-${process.arch}.`);
const whole = [
  'package.json',
  'LICENSE',
  'THIRD-PARTY-NOTICES',
  'scripts/installed.cjs',
  'scripts/healthy.mjs',
  ...filesUnder(ROOT, 'dist'),
  ...pages,
  ...WHOLE.flatMap((folder) => filesUnder(ROOT, folder)),
];
const loaded = [...new Set([...fileList, ...loadedByPages])].filter(
  (file) => file.startsWith('node_modules/') && !lstatSync(join(ROOT, file)).isDirectory(),
);
for (const file of [...whole, ...loaded].filter(isOfThisPlatform)) {
  mkdirSync(dirname(join(target, file)), { recursive: true });
  cpSync(join(ROOT, file), join(target, file), { verbatimSymlinks: true });
}
// This binding was compiled for this machine, and only Node.js 20 needs it.
if (Number(process.versions['napi']) >= 10)
  rmSync(join(target, 'dist/node_modules/better-sqlite3-12/build'), { recursive: true, force: true });
