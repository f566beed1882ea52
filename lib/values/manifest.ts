/**
 * Reads and writes `.confman.json`, which an export puts at the top of the folder. It holds facts that the names and contents of the files
 * do not show.
 */
import { ENTRY_TYPES, type EntryType } from '../contract/model.ts';
import { typeOfName } from './file-type.ts';
import { jsonData } from './json-data.ts';

export const MANIFEST_NAME = '.confman.json';

/** Properties of one exported file that do not follow from its path. */
export interface ManifestFile {
  /** Path of the namespace within the exported tree; empty for the top. */
  readonly folder?: string | undefined;
  readonly key?: string | undefined;
  readonly type?: EntryType | undefined;
  readonly description?: string | undefined;
  /** Whether the key is restricted, so that an import takes its value as a declared secret. */
  readonly restricted?: boolean | undefined;
  /** Whether a policy masks the value, so that the plan or review of an import masks it too. */
  readonly masked?: boolean | undefined;
}

/** An entry that the export has left out. */
export interface SkippedEntry {
  readonly folder: string;
  readonly key: string;
}

/** Version 3 is written only if entries were skipped: a CLI that does not know it then refuses to prune, instead of deleting them. */
const FORMATS: readonly unknown[] = ['confman-export-1', 'confman-export-2', 'confman-export-3'];

export interface Manifest {
  /** Scope of the export: `namespace NAME`, `prefix NAME` or `all`; null if unknown, or after several exports. */
  readonly scope: string | null;
  /** Files by their path within the tree, with `/`. Version 1 lists only files that have such properties. */
  readonly files: ReadonlyMap<string, ManifestFile>;
  /** Whether every exported file is listed, so that any other file was added later. */
  readonly complete?: boolean | undefined;
  readonly skipped?: readonly SkippedEntry[] | undefined;
}

/** Returns the folder, the key and the stated type of a file in a tree. */
export function entryOfPath(
  path: string,
  manifest: Manifest | null,
): Pick<ManifestFile, 'description' | 'restricted' | 'masked'> & {
  readonly folder: string;
  readonly key: string;
  readonly type: EntryType | null;
} {
  const slash = path.lastIndexOf('/');
  const [folder, name] = [path.slice(0, Math.max(0, slash)), path.slice(slash + 1)];
  // Some file systems return names with their accents as separate characters.
  const listed = manifest?.files.get(path) ?? manifest?.files.get(path.normalize('NFC'));
  if (listed !== undefined)
    return { ...listed, folder: listed.folder ?? folder, key: listed.key ?? name.normalize('NFC'), type: listed.type ?? typeOfName(path) };
  // A file that was added to an export is escaped like its neighbours.
  const escaped = manifest?.complete === true && /%2F/i.test(name);
  return { folder, key: escaped ? name.replaceAll(/%2[F5]/gi, (code) => decodeURIComponent(code)) : name, type: null };
}

/** Parses a manifest; null if no export has written the text. */
export function parseManifest(text: string): Manifest | null {
  let content: unknown;
  try {
    content = jsonData(text);
  } catch {
    return null;
  }
  if (!isRecord(content) || !FORMATS.includes(content['format'])) return null;
  const { scope, files, skipped = [] } = content;
  if (!isRecord(files) || !Object.values(files).every(isFile) || !Array.isArray(skipped) || !skipped.every(isSkipped)) return null;
  return {
    scope: typeof scope === 'string' ? scope : null,
    files: new Map(Object.entries(files as Record<string, ManifestFile>)),
    complete: content['format'] !== 'confman-export-1',
    ...(skipped.length === 0 ? {} : { skipped }),
  };
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function isFile(value: unknown): value is ManifestFile {
  if (!isRecord(value)) return false;
  const { folder = '', key = '', type = 'text', description = '', restricted = false } = value;
  return (
    typeof restricted === 'boolean' &&
    [folder, key, description].every((text) => typeof text === 'string') &&
    ENTRY_TYPES.includes(type as EntryType)
  );
}

function isSkipped(value: unknown): value is SkippedEntry {
  return isRecord(value) && typeof value['folder'] === 'string' && typeof value['key'] === 'string';
}

export function formatManifest({ scope, files, skipped = [] }: Manifest): string {
  const sorted = [...files].toSorted(([a], [b]) => (a < b ? -1 : 1));
  const content = { format: 'confman-export-2', scope, files: Object.fromEntries(sorted) };
  return `${JSON.stringify(skipped.length === 0 ? content : { ...content, format: 'confman-export-3', skipped }, null, 1)}\n`;
}
