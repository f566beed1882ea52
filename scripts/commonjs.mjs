// Turns the files that every command loads into CommonJS. `confman get` then runs without the loader of ES modules, which also reads every
// export of a built-in module, and so loads all that the module itself defers.

import { basename, join } from 'node:path';

import { transform } from 'esbuild';

import { REQUIRE } from './bundle.mjs';

/** @typedef {{ path: string, contents: Uint8Array }} File */

/** A `require` of a built-in module that a request over plain HTTP does not use. The second form is that of a bundled package. */
const DEFERRED = /(?:\brequire|\(0, \w+\.__require\))\(("node:(?:child_process|crypto|dns|https|module|tls)")\)/g;

/** A deferred module is loaded at its first use. The proxy is a prototype, because esbuild's copy of a module keeps that. */
const PROLOGUE = `'use strict';
const confmanUrl = require('node:url').pathToFileURL(__filename).href;
const confmanDeferred = (name) =>
  Object.create(new Proxy({}, { get: (_, key) => key === '__esModule' ? undefined : require(name)[key], has: (_, key) => key in require(name) }));`;

/** @param {string} path */
const commonJsPath = (path) => path.replace(/\.mjs$/, '.cjs');

/**
 * Converts an entry point and the chunks that it imports statically. Each leaves an ES module with its name and exports behind, so all
 * other chunks share its state. They get the value that an export has at the start, which the lint rule `no-mutable-exports` makes safe.
 *
 * @param {string} root
 * @param {{ outputFiles: readonly File[], metafile: import('esbuild').Metafile }} build
 * @param {string} entry path of the bundle, relative to the root
 * @returns {Promise<File[]>} all files of the build
 */
export async function withCommonJs(root, { outputFiles, metafile }, entry) {
  const files = new Map(outputFiles.map(({ path, contents }) => [path, contents]));
  const textOf = (/** @type {string} */ path) => new TextDecoder().decode(files.get(join(root, path)));
  const put = (/** @type {string} */ path, /** @type {string} */ text) => files.set(join(root, path), Buffer.from(text));
  const paths = new Set([entry]);
  for (const path of paths) {
    const { imports = [], exports = [] } = metafile.outputs[path] ?? {};
    const chunks = imports.filter(({ kind, external }) => kind === 'import-statement' && external !== true).map((chunk) => chunk.path);
    for (const chunk of chunks) paths.add(chunk);
    const name = basename(commonJsPath(path));
    const inlineMap = `sourceMappingURL=data:application/json;base64,${Buffer.from(textOf(`${path}.map`)).toString('base64')}`;
    const [exportClause = '', exported = ''] = /^export \{([^}]*)\};/m.exec(textOf(path)) ?? [];
    const source = textOf(path)
      .replace(REQUIRE, '')
      .replaceAll(/createRequire\d*\(import\.meta\.url\)/g, 'require')
      .replace(exportClause, '')
      .replace(/sourceMappingURL=\S+\s*$/, inlineMap);
    const { code, map } = await transform(source, {
      format: 'cjs',
      define: { 'import.meta.url': 'confmanUrl' },
      banner: PROLOGUE,
      // esbuild would define two getters for each export.
      footer: `module.exports = {${exported.replaceAll(/(\S+) as ([\w$]+)/g, '$2: $1')}};\n//# sourceMappingURL=${name}.map`,
      sourcemap: 'external',
      sourcesContent: false,
    });
    put(commonJsPath(path), code.replaceAll(/(?<=require\("\.\/chunk-\w+)\.mjs/g, '.cjs').replaceAll(DEFERRED, 'confmanDeferred($1)'));
    put(`${commonJsPath(path)}.map`, map);
    put(path, `${REQUIRE}\nexport const { ${exports.join(', ')} } = require("./${name}");\n`);
    files.delete(join(root, `${path}.map`));
  }
  return Array.from(files, ([path, contents]) => ({ path, contents }));
}
