/** Writes entries as a folder tree. Importing that tree creates the same entries. */
import { readdirSync, rmdirSync, rmSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { makeDirectory } from '../../../../lib/client/node/make-directory.ts';
import { readFileIfAny } from '../../../../lib/client/node/atomic-file.ts';
import { keyError, namespaceError } from '../../../../lib/contract/names.ts';
import { typeOfName } from '../../../../lib/values/file-type.ts';
import {
  MANIFEST_NAME,
  type Manifest,
  type ManifestFile,
  type SkippedEntry,
  formatManifest,
  parseManifest,
} from '../../../../lib/values/manifest.ts';
import { distinctName, fileNameOf, foldedPath } from './file-name.ts';
import { writeWholeFile } from './write-file.ts';
import type { MarkedEntry } from './marked-entries.ts';

export interface RefusedEntry {
  readonly namespace: string;
  readonly key: string;
  readonly reason: string;
}

export interface TreeOptions {
  /** Whether files of an earlier export may be replaced. */
  readonly overwrite: boolean;
  /** Selection that is exported, in the notation of the manifest. */
  readonly scope: string;
  /** Folders that are known to be needed. They get their names before any file does. */
  readonly folders: readonly string[];
}

/**
 * Writes entries to a tree, one by one. If two of them need the same path, the later one gets a hash in its name, and the manifest contains
 * its key.
 */
export class TreeWriter {
  readonly #root: string;
  readonly #options: TreeOptions;
  /** Manifest of the export that the folder contains already; null if there is none. */
  readonly #earlierManifest: Manifest | null;
  /** Paths that are in use, in the form of `foldedPath`. */
  readonly #usedPaths = new Set<string>();
  /** Folders of namespaces, by the namespace's path within the tree. */
  readonly #folders = new Map<string, string>([['', '']]);
  readonly #files = new Map<string, ManifestFile>();
  readonly secretFiles: string[] = [];
  readonly refused: RefusedEntry[] = [];
  readonly skipped: (SkippedEntry & { readonly namespace: string })[] = [];
  /** Removed files of an earlier export, whose entries are gone or skipped. */
  readonly removed: string[] = [];

  constructor(root: string, options: TreeOptions) {
    this.#root = root;
    this.#options = options;
    makeDirectory(root);
    this.#earlierManifest = parseManifest(readFileIfAny(join(root, MANIFEST_NAME)) ?? '');
    this.#usedPaths.add(foldedPath(MANIFEST_NAME));
    for (const folder of options.folders) if (namespaceError(folder) === null) this.#assignFolder(folder);
  }

  get written(): number {
    return this.#files.size;
  }

  /** Writes an entry. @param folder the entry's namespace within the tree; empty for the top */
  write(entry: MarkedEntry, folder: string, secret = false): void {
    const { namespace, key, value = '', type } = entry;
    // The server's names are checked, because they must not be able to place files outside the tree.
    const nameError = (folder === '' ? null : namespaceError(folder)) ?? keyError(key);
    if (nameError !== null) {
      this.refused.push({ namespace, key, reason: nameError });
      return;
    }
    const directory = this.#assignFolder(folder);
    const plainName = fileNameOf(key, folder === '');
    const name = this.#isFree(directory, plainName) ? plainName : distinctName(plainName, key);
    const path = directory === '' ? name : `${directory}/${name}`;
    this.#usedPaths.add(foldedPath(path));
    const file = join(this.#root, path);
    this.#removeConflicts(path);
    makeDirectory(dirname(file));
    writeWholeFile(file, value, { ...this.#options, secret });
    if (secret) this.secretFiles.push(file);
    this.#files.set(path, {
      ...(directory === folder ? {} : { folder }),
      ...(name === key ? {} : { key }),
      ...(type === typeOfName(path) ? {} : { type }),
      description: entry.description,
      restricted: entry.isSecret === true || undefined,
      masked: entry.isMasked,
    });
  }

  /**
   * Removes the files of an earlier export with the same selection that were not written again. Then writes the manifest, which lists every
   * file.
   */
  finish(): void {
    const earlier = this.#earlierManifest;
    const isSameScope = earlier?.scope === this.#options.scope;
    for (const [path, metadata] of earlier?.files ?? []) {
      if (this.#files.has(path)) continue;
      if (isSameScope) this.#remove(path);
      else this.#files.set(path, metadata);
    }
    const scope = earlier === null || isSameScope ? this.#options.scope : null;
    const all = [...(isSameScope ? [] : (earlier?.skipped ?? [])), ...this.skipped];
    const skipped = [...new Map(all.map(({ folder, key }) => [`${folder} ${key}`, { folder, key }])).values()];
    writeWholeFile(join(this.#root, MANIFEST_NAME), formatManifest({ scope, files: this.#files, skipped }), this.#options);
  }

  /** Returns the folder of a namespace, with a different name if its own is in use. */
  #assignFolder(folder: string): string {
    const assignedPath = this.#folders.get(folder);
    if (assignedPath !== undefined) return assignedPath;
    const slash = folder.lastIndexOf('/');
    const parent = this.#assignFolder(folder.slice(0, Math.max(0, slash)));
    const plainName = folder.slice(slash + 1);
    const name = this.#isFree(parent, plainName) ? plainName : distinctName(plainName, folder);
    const path = parent === '' ? name : `${parent}/${name}`;
    this.#usedPaths.add(foldedPath(path));
    this.#folders.set(folder, path);
    return path;
  }

  #isFree(directory: string, name: string): boolean {
    return !this.#usedPaths.has(foldedPath(directory === '' ? name : `${directory}/${name}`));
  }

  /** Removes files of an earlier export that are in the way: a file where a folder is needed, or a folder where a file is needed. */
  #removeConflicts(path: string): void {
    const parts = path.split('/');
    for (const depth of parts.keys()) {
      const subpath = parts.slice(0, depth + 1).join('/');
      const stats = statSync(join(this.#root, subpath), { throwIfNoEntry: false });
      if (stats === undefined) return;
      const isFile = depth === parts.length - 1;
      if (!isFile && stats.isFile() && this.#earlierManifest?.files.has(subpath) === true) this.#remove(subpath);
      if (!isFile || !stats.isDirectory()) continue;
      for (const stale of this.#earlierManifest?.files.keys() ?? []) if (stale.startsWith(`${subpath}/`)) this.#remove(stale);
    }
  }

  /** Removes a file, and the folders that become empty. */
  #remove(path: string): void {
    const file = join(this.#root, path);
    // The manifest may have been changed, so it must not cause files outside the tree to be deleted.
    if (path.split('/').includes('..') || statSync(file, { throwIfNoEntry: false })?.isFile() !== true) return;
    rmSync(file);
    this.removed.push(path);
    for (let directory = dirname(file); directory !== this.#root && readdirSync(directory).length === 0; directory = dirname(directory))
      rmdirSync(directory);
  }
}
