// Bundles the server's entry points for Node. It does not decide where the bundles are written.

import { createRequire } from 'node:module';
import { join } from 'node:path';

import { build } from 'esbuild';

/**
 * Packages that are loaded from node_modules, because they contain compiled code, or find files and threads beside their own. All others
 * are bundled, because finding and reading their hundreds of small files takes a third of a node's start.
 */
const EXTERNAL_PACKAGES = ['better-sqlite3', '@node-rs/crc32', 'pino', 'next', 'react', 'react-dom'];

/** Code that defines `require`. Packages in CommonJS call it to load built-in modules. */
const REQUIRE = "import { createRequire as confmanRequire } from 'node:module'; const require = confmanRequire(import.meta.url);";

/**
 * Loads some modules with `require`, because an `import` of them takes too long. For CommonJS packages, Node.js searches the text for
 * exported names, with a parser that each thread has to compile first. Here the build finds the names. An `import` of a built-in module
 * reads all of its exports, and so loads what the module defers: for node:http, a whole WebSocket client from Node.js 22 on.
 * @type {import('esbuild').Plugin}
 */
const REQUIRED = {
  name: 'required',
  setup(bundler) {
    const load = createRequire(join(bundler.initialOptions.absWorkingDir ?? '', 'package.json'));
    bundler.onResolve({ filter: /^(?:node:(?:crypto|dns|fs|http|net|util)|@node-rs\/crc32|pino|next)$/ }, ({ path, kind }) =>
      kind === 'import-statement' ? { path, namespace: 'required' } : { path, external: true },
    );
    bundler.onLoad({ filter: /./, namespace: 'required' }, ({ path }) => {
      const names = Object.keys(/** @type {object} */ (load(path)))
        .filter((name) => name !== 'default')
        .toSorted();
      return {
        // `@vercel/nft` recognises packages in this form. It finds the files that the container image needs.
        contents: `import { createRequire } from 'node:module';
          const load = createRequire(import.meta.url);
          const loaded = load(${JSON.stringify(path)});
          export default loaded;
          ${names.map((name) => `export const ${name} = /* @__PURE__ */ (() => loaded.${name})();`).join('\n')}`,
      };
    });
  },
};

/**
 * Leaves out modules that packages load but no thread uses: compilers of JSON Schema (zod checks requests), tracing for metrics, a driver
 * that drizzle always gets from us, and messages of zod in other languages.
 * @type {import('esbuild').Plugin}
 */
const UNUSED = {
  name: 'unused',
  setup(bundler) {
    const packages = /^(?:@fastify\/(?:ajv|fast-json-stringify)-compiler|@opentelemetry\/api|better-sqlite3)$/;
    bundler.onResolve({ filter: packages }, ({ path, importer }) =>
      /[\\/]node_modules[\\/](?:drizzle-orm|fastify|prom-client)[\\/]/.test(importer) ? { path, namespace: 'unused' } : undefined,
    );
    bundler.onLoad({ filter: /./, namespace: 'unused' }, ({ path }) => ({
      contents: `module.exports = () => () => { throw new Error(${JSON.stringify(`${path} is not in this build`)}); };`,
    }));
    bundler.onLoad({ filter: /[\\/]zod[\\/]v4[\\/]locales[\\/]index\.js$/ }, () => ({
      contents: "export { default as en } from './en.js';",
    }));
  },
};

/**
 * Gives the YAML parser an empty environment. It reads `LOG_TOKENS` for every token, which takes a fifth of its time, and if that is set, it
 * prints the text, secrets included.
 * @type {import('esbuild').Plugin}
 */
const QUIET_YAML = {
  name: 'quiet-yaml',
  setup(bundler) {
    bundler.onResolve({ filter: /^process$/ }, ({ path, importer }) =>
      /[\\/]node_modules[\\/]yaml[\\/]/.test(importer) ? { path, namespace: 'quiet-yaml' } : undefined,
    );
    bundler.onLoad({ filter: /./, namespace: 'quiet-yaml' }, () => ({
      contents: 'module.exports = { env: {}, emitWarning: (warning) => process.emitWarning(warning) };',
    }));
  },
};

/**
 * Groups of entry points that share chunks. Every other entry point becomes one file with only the code that it uses, because a thread
 * needs longer to find and link dozens of files than to compile them.
 */
const SHARING = [
  ['cli', 'run-cli'],
  ['embedded', 'web-thread'],
];

/**
 * Bundles entry points in memory, without writing files. With `sharesAll`, the build takes a third of the time, and threads start later.
 * @param {{ root: string, entries: Record<string, string>, outDir: string, plugins?: import('esbuild').Plugin[], sharesAll?: boolean }} what
 * @returns {Promise<{ outputFiles: import('esbuild').OutputFile[], metafile: import('esbuild').Metafile }>}
 */
export async function bundleServer({ root, entries, outDir, plugins = [], sharesAll = false }) {
  const all = Object.entries(entries);
  const sharing = SHARING.map((names) => all.filter(([name]) => names.includes(name))).filter((group) => group.length > 0);
  const alone = all.filter(([name]) => !SHARING.flat().includes(name)).map((entry) => [entry]);
  const results = await Promise.all(
    (sharesAll ? [all] : [...sharing, ...alone]).map((group) => {
      const own = Object.fromEntries(group);
      // esbuild makes a chunk for each set of `import()` targets that share code, so every command would load dozens. Injected, `run-cli`
      // is an import of every target, and stays in one chunk with all that it imports.
      const core = sharesAll ? undefined : own['run-cli'];
      return bundle({ root, entries: own, outDir, plugins, inject: core === undefined ? [] : [core] });
    }),
  );
  return {
    // Two bundles may contain the same chunk, so each path is taken only once.
    outputFiles: [...new Map(results.flatMap(({ outputFiles }) => outputFiles.map((file) => [file.path, file]))).values()],
    metafile: {
      inputs: Object.fromEntries(results.flatMap(({ metafile }) => Object.entries(metafile.inputs))),
      outputs: Object.fromEntries(results.flatMap(({ metafile }) => Object.entries(metafile.outputs))),
    },
  };
}

/** @param {{ root: string, entries: Record<string, string>, outDir: string, plugins: import('esbuild').Plugin[], inject: string[] }} what */
function bundle({ root, entries, outDir, plugins, inject }) {
  return build({
    absWorkingDir: root,
    entryPoints: entries,
    outdir: outDir,
    outExtension: { '.js': '.mjs' },
    // Chunks are beside the entry points, so that `new URL('./reader-thread.mjs', import.meta.url)` is right in any of them.
    chunkNames: 'chunk-[hash]',
    bundle: true,
    splitting: true,
    inject,
    format: 'esm',
    platform: 'node',
    target: 'node20.20',
    external: EXTERNAL_PACKAGES.flatMap((name) => [name, `${name}/*`]),
    banner: { js: REQUIRE },
    sourcemap: 'linked',
    sourcesContent: false,
    define: { 'process.env.NODE_ENV': '"production"' },
    metafile: true,
    write: false,
    logLevel: 'warning',
    plugins: [...plugins, REQUIRED, UNUSED, QUIET_YAML],
  });
}
