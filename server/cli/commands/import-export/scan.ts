/** Reads a folder with one file per key, or with one document per namespace. */
import { readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { readFileIfAny } from '../../../../lib/client/node/atomic-file.ts';
import { keyError, namespaceError } from '../../../../lib/contract/names.ts';
import { VALUE_BYTES_HARD_MAX } from '../../../../lib/contract/schemas/common.ts';
import { decodeText } from '../../../../lib/values/decode-text.ts';
import { formatOfName, IMPORT_FORMATS } from '../../../../lib/values/documents.ts';
import { entryOfPath, MANIFEST_NAME, parseManifest } from '../../../../lib/values/manifest.ts';
import { type Shape, dialectOfName } from '../../../../lib/values/shape.ts';
import { fileNameOf } from './file-name.ts';
import { type SecretFiles, parseSource } from './read-document.ts';
import { walkFolder } from './walk.ts';
import type { Origin, Source, SourceEntry } from '../../plan/source.ts';

export interface ScanOptions {
  /**
   * Namespace for files at the top. If it is null, these files are refused, except in an export of everything below a prefix: there they
   * belong to `prefix` itself.
   */
  readonly topNamespace: string | null;
  /** Prefix for the namespaces of folders. */
  readonly prefix: string | null;
  /** The folder as the user has named it, for messages. */
  readonly shownAs: string;
}

const AT_TOP_REASON =
  'it is at the top of the tree, in no folder that could name its namespace: give --namespace, or list it in .confmanignore';
const NO_MANIFEST_NOTE = `it looks like a file of confman export, whose ${MANIFEST_NAME} is missing here: the key is taken as it is, though it may mean another one`;
const EXTENSIONS = [...IMPORT_FORMATS, 'yml', 'cnf'].map((name) => `.${name}`);
/** Hidden files and folders other than `.env`, samples, and a repository's own files. Any other name may be a mistyped document. */
const NOT_A_DOCUMENT =
  /(?:^|\/)\.(?!env(?!rc))|\.(?:md|rst|adoc|sh|example|sample|template|dist)$|(?:^|\/)(?:README|LICENSE|CODEOWNERS|OWNERS|Makefile)(?:\.txt)?$/i;

/** Reads folders as namespaces and files as keys. @throws Error if the folder itself cannot be read */
export function scanTree(root: string, givenOptions: ScanOptions): Source {
  const manifestText = readFileIfAny(join(root, MANIFEST_NAME));
  const manifest = manifestText === null ? null : parseManifest(manifestText);
  const listing = walkFolder(root, (path) => manifest?.files.has(path) === true);
  const [refused, notes] = [[...listing.refused], [...listing.notes]];
  if (manifestText !== null && manifest === null)
    refused.push({ path: MANIFEST_NAME, reason: 'this name is reserved for the manifest of confman export, and this is not a valid one' });
  const isBelowPrefix = manifest?.scope?.startsWith('prefix ') === true;
  const options = { ...givenOptions, topNamespace: givenOptions.topNamespace ?? (isBelowPrefix ? givenOptions.prefix : null) };
  const entries: SourceEntry[] = [];
  for (const path of listing.paths.filter((each) => each !== MANIFEST_NAME)) {
    const { folder, key, type, description, restricted: isSecret, masked: isMasked } = entryOfPath(path, manifest);
    const namespace = namespaceOf(folder, options);
    const reason = namespace === null ? AT_TOP_REASON : (namespaceError(namespace) ?? keyError(key));
    if (namespace === null || reason !== null) {
      refused.push({ path, reason: reason ?? '' });
      continue;
    }
    if (type === null && /%2F|%~[0-9a-f]{16}$/.test(key))
      notes.push({ path, text: manifest === null ? NO_MANIFEST_NOTE : `${MANIFEST_NAME} does not list it, so its key is ${key}` });
    const typed = type === null ? {} : { type, explicitType: true, isExported: manifest?.files.has(path) };
    entries.push({
      path,
      namespace,
      key,
      ...typed,
      description,
      isSecret,
      isMasked,
      wholeFile: true,
      read: () => readText(join(root, path)),
    });
  }
  const kept = (manifest?.skipped ?? []).flatMap(({ folder, key }) => {
    const namespace = namespaceOf(folder, options);
    return namespace === null ? [] : [{ namespace, pattern: key, path: key, file: posix.join(options.shownAs, MANIFEST_NAME) }];
  });
  return {
    files: listing.paths.map((path) => posix.join(options.shownAs, path)),
    entries: withFilePaths(entries, options),
    namespaces: [],
    prefix: options.prefix,
    ignores: (namespace, key) => listing.ignores(posix.join(folderOf(namespace, options), fileNameOf(key, false))),
    kept,
    emptyFiles: [],
    refused: withFilePaths(refused, options),
    notes: withFilePaths(notes, options),
  };
}

/** Reads each file as one namespace: `shop/prod.yaml`, `shop/.env.prod` and `shop/prod/.env` all describe `shop/prod`. */
export async function scanDocuments(root: string, options: ScanOptions, shape: Shape, secrets: SecretFiles): Promise<Source> {
  const listing = walkFolder(root, undefined, (path) => NOT_A_DOCUMENT.test(path));
  const refused = [...listing.refused];
  const parts: Source[] = [];
  for (const path of listing.paths) {
    const format = formatOfName(path);
    const name = posix.basename(path);
    const stem = name.startsWith('.env.') ? name.slice('.env.'.length) : name.replace(/\.[^.]*$/, '');
    const namespace = namespaceOf([...path.split('/').slice(0, -1), ...(stem === '' ? [] : [stem])].join('/'), options);
    const nameError = namespace === null ? AT_TOP_REASON : namespaceError(namespace);
    if (format === null || (stem === '' && name !== '.env'))
      refused.push({ path, reason: `its name is not NAME${EXTENSIONS.join(', ')}: rename it, or list it in .confmanignore` });
    else if (nameError !== null) refused.push({ path, reason: nameError });
    else {
      const files = [{ path, bytes: readFileSync(join(root, path)) }];
      const dialect = dialectOfName(path) ?? shape.dialect;
      parts.push(
        await parseSource(format, files, posix.join(options.shownAs, path), {
          ...shape,
          dialect,
          namespace,
          split: null,
          existing: new Set(),
          secrets,
        }),
      );
    }
  }
  const namespaces = new Set(parts.flatMap((part) => part.namespaces));
  // A file that is left out, such as `.env.example`, may have been applied by a CLI before 0.6.0. Its entries are not pruned.
  const isLeftOut = (path: string): boolean => listing.ignores(path) || listing.notes.some((note) => note.path === path);
  return {
    files: listing.paths.map((path) => posix.join(options.shownAs, path)),
    entries: parts.flatMap(({ entries }) => entries),
    namespaces: [...namespaces],
    prefix: options.prefix,
    ignores: (namespace) => !namespaces.has(namespace) && documentPaths(folderOf(namespace, options)).some(isLeftOut),
    kept: parts.flatMap(({ kept }) => kept),
    emptyFiles: parts.flatMap(({ emptyFiles }) => emptyFiles),
    refused: [...withFilePaths(refused, options), ...parts.flatMap((part) => part.refused)],
    notes: [...withFilePaths(listing.notes, options), ...parts.flatMap(({ notes }) => notes)],
  };
}

/** Returns the paths of all documents that could describe a folder's namespace. */
function documentPaths(folder: string): readonly string[] {
  return [...EXTENSIONS.map((extension) => folder + extension), `${folder}/.env`, folder.replace(/[^/]+$/, '.env.$&')];
}

function withFilePaths<T extends Origin>(items: readonly T[], { shownAs }: ScanOptions): readonly T[] {
  return items.map((item) => ({ ...item, file: posix.join(shownAs, item.path) }));
}

function namespaceOf(folder: string, { topNamespace, prefix }: ScanOptions): string | null {
  if (folder === '') return topNamespace;
  return prefix === null ? folder : `${prefix}/${folder}`;
}

function folderOf(namespace: string, { topNamespace, prefix }: ScanOptions): string {
  if (namespace === topNamespace) return '';
  return prefix === null ? namespace : namespace.slice(prefix.length + 1);
}

function readText(file: string): string {
  const { size } = statSync(file);
  if (size > VALUE_BYTES_HARD_MAX) throw new Error(`it has ${size} bytes, and no value may have more than ${VALUE_BYTES_HARD_MAX}`);
  const { text, fault } = decodeText(readFileSync(file));
  if (fault !== null) throw new Error(fault);
  return text;
}
