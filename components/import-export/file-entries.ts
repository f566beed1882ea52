import { append } from '../../lib/kernel/append.ts';
import { type ImportRow, planImport } from '../../lib/changes/plan-import.ts';
import type { Entry } from '../../lib/contract/model.ts';
import { decodeText } from '../../lib/values/decode-text.ts';
import { entriesOfSettings } from '../../lib/values/documents.ts';
import type { OnNote, ParsedEntry } from '../../lib/values/entry.ts';
import { isIgnoredName, typeOfFile, valueOfFile } from '../../lib/values/file-type.ts';
import { entryOfPath, MANIFEST_NAME, parseManifest } from '../../lib/values/manifest.ts';
import { pointerReason } from '../../lib/values/unreadable-file.ts';
import { checkValue } from '../ui/editor/check-value.ts';

/** A file that was selected or dropped. */
export interface TextFile {
  /** Path of the file, with its folders if the browser provides them. */
  readonly path: string;
  /** Content of the file; null if it is not readable text. */
  readonly text: string | null;
  /** Why the content cannot be used as a value, and what to do. */
  readonly fault?: string | null | undefined;
  /** Content of a zip archive, as the consoles of other systems export it. */
  readonly archive?: Uint8Array | undefined;
}

/** Converts each file to an entry. Its path is the key, and its extension determines the type if the content is valid for it. */
export async function fileEntries(files: readonly TextFile[], onNote?: OnNote): Promise<readonly ParsedEntry[]> {
  const manifest = parseManifest(files.find(({ path }) => path === MANIFEST_NAME)?.text ?? '');
  const entries: ParsedEntry[] = [];
  for (const { path, text, fault, archive } of files) {
    if (archive !== undefined) {
      append(entries, await archiveEntries(path, archive, onNote));
      continue;
    }
    const manifestEntry = manifest?.files.get(path);
    if ((manifest !== null && path === MANIFEST_NAME) || (manifestEntry === undefined && path.split('/').some(isIgnoredName))) continue;
    const { folder, key: name, type: statedType, description, restricted: isSecret, masked: isMasked } = entryOfPath(path, manifest);
    const key = (folder === '' ? name : `${folder}/${name}`).normalize('NFC');
    if (text === null) {
      entries.push({ key, value: '', type: 'text', fault: fault ?? 'it is not UTF-8 text: save it as UTF-8' });
      continue;
    }
    const type = statedType ?? (await typeOfFile(path, text, checkValue)).type;
    entries.push({ key, value: valueOfFile(type, text), type, explicitType: statedType !== null, description, isSecret, isMasked });
  }
  return entries;
}

/** Plans the entries of files, and refuses pointers of Git LFS. */
export async function planFiles(
  entries: readonly ParsedEntry[],
  ownEntries: readonly Entry[],
  inherited: readonly Entry[] = [],
): Promise<readonly ImportRow[]> {
  const current = new Map([...inherited, ...ownEntries].map((entry) => [entry.key, entry]));
  const checked = entries.map((entry) => ({
    ...entry,
    fault: entry.fault ?? pointerReason(entry.value, current.get(entry.key)?.value) ?? undefined,
  }));
  return planImport(checked, ownEntries, {}, inherited);
}

/** Converts the settings in an archive to entries, whose keys are their whole paths. */
async function archiveEntries(path: string, bytes: Uint8Array, onNote?: OnNote): Promise<readonly ParsedEntry[]> {
  const { readArchive } = await import('../../lib/values/importers/archives.ts');
  try {
    return await entriesOfSettings(readArchive({ path, bytes }), onNote);
  } catch (error) {
    return [{ key: path, value: '', type: 'text', fault: error instanceof Error ? error.message : String(error) }];
  }
}

export function readTextFile(path: string, bytes: ArrayBuffer): TextFile {
  if (/\.zip$/i.test(path)) return { path, text: null, archive: new Uint8Array(bytes) };
  return { path, ...decodeText(new Uint8Array(bytes)) };
}
