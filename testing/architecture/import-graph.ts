import { posix } from 'node:path';

import { type ImportSite, type ParsedFile, parseFile } from './parse.ts';
import { type SourceTree, isCode } from './source-tree.ts';

/** An import and the file to which it leads. */
export interface ImportEdge extends ImportSite {
  readonly from: string;
  /** Imported file of the tree; null for a package or a module of Node.js. */
  readonly to: string | null;
}

/** All code files, parsed, and all imports between them. */
export interface ImportGraph {
  readonly files: ReadonlyMap<string, ParsedFile>;
  readonly edges: readonly ImportEdge[];
  /** The edges by the file that contains the import. */
  readonly edgesFrom: ReadonlyMap<string, readonly ImportEdge[]>;
  /** Imports that lead neither to a file of the tree nor to a package. */
  readonly broken: readonly ImportEdge[];
}

/**
 * Entry points by the names of their bundles. A worker thread is started by the name of its bundle, which is in the same directory:
 * `./reader-thread.mjs` leads to its entry point.
 */
export type EntryPoints = Readonly<Record<string, string>>;

type Resolution = { readonly kind: 'file'; readonly path: string } | { readonly kind: 'outside' } | { readonly kind: 'broken' };

function resolve(from: string, specifier: string, tree: SourceTree, entryPoints: EntryPoints): Resolution {
  if (specifier === '(computed)') return { kind: 'outside' };
  const isAlias = specifier.startsWith('@/');
  if (!isAlias && !specifier.startsWith('.')) return { kind: 'outside' };
  const path = isAlias ? specifier.slice(2) : posix.join(posix.dirname(from), specifier);
  if (tree.has(path)) return { kind: 'file', path };
  const entryPoint = entryPoints[posix.basename(specifier, '.mjs')];
  if (specifier.endsWith('.mjs') && entryPoint !== undefined && tree.has(entryPoint)) return { kind: 'file', path: entryPoint };
  // These files are made by the build, so they have no source.
  if (/^\.next\/|next-env|^dist\//.test(path)) return { kind: 'outside' };
  return { kind: 'broken' };
}

/** Parses every code file of the tree, and resolves all imports. */
export function buildGraph(tree: SourceTree, entryPoints: EntryPoints): ImportGraph {
  const files = new Map<string, ParsedFile>();
  const edgesFrom = new Map<string, ImportEdge[]>();
  const broken: ImportEdge[] = [];
  for (const [path, text] of tree) {
    if (!isCode(path)) continue;
    const file = parseFile(path, text);
    files.set(path, file);
    const own: ImportEdge[] = [];
    edgesFrom.set(path, own);
    for (const site of file.imports) {
      const resolution = resolve(path, site.specifier, tree, entryPoints);
      const edge = { ...site, from: path, to: resolution.kind === 'file' ? resolution.path : null };
      (resolution.kind === 'broken' ? broken : own).push(edge);
    }
  }
  return { files, edges: [...edgesFrom.values()].flat(), edgesFrom, broken };
}

/**
 * Returns the files that are loaded together with `start`, each with the chain of files that leads to it. Type imports do not exist at run
 * time, so they are not followed.
 */
export function loadedWith(graph: ImportGraph, start: string): ReadonlyMap<string, readonly string[]> {
  const chains = new Map<string, readonly string[]>([[start, [start]]]);
  // The loop also visits the files that it adds to the map.
  for (const [path, chain] of chains) {
    for (const edge of graph.edgesFrom.get(path) ?? []) {
      if (edge.typeOnly || edge.to === null || chains.has(edge.to)) continue;
      chains.set(edge.to, [...chain, edge.to]);
    }
  }
  return chains;
}
