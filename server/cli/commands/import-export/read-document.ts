/** Reads a document, or the export of another system. */
import { readFileSync, statSync } from 'node:fs';
import { basename, isAbsolute, join, normalize, posix, resolve, sep } from 'node:path';
import { decodeText } from '../../../../lib/values/decode-text.ts';
import { formatOfExport } from '../../../../lib/values/documents.ts';
import { readKeptKeys } from '../../../../lib/values/kept-keys.ts';
import { type FoundSetting, SourceError, type SourceFile } from '../../../../lib/values/importers/types.ts';
import { type ConvertOptions, type Source as System, convertSource, isFormat } from '../../../../lib/values/importers/convert.ts';
import { hasRestrictedKeys } from '../../../../lib/values/restricted-keys.ts';
import { isReadable, sopsOutline } from '../../../../lib/values/sops.ts';
import { shellWord } from '../../../../lib/kernel/shell-word.ts';
import { UsageError } from '../../exit.ts';
import { withoutContent } from './declare-secrets.ts';
import { walkFolder } from './walk.ts';
import type { Io } from '../../io.ts';
import type { Source } from '../../plan/source.ts';

export interface SecretFiles {
  /** Whether `--secrets` names a file. */
  readonly isDeclared: (file: string) => boolean;
  /** Whether the keys of such a file are enough, because nothing is written or saved. */
  readonly mayBeEncrypted: boolean;
}

type DocumentOptions = ConvertOptions & { readonly secrets: SecretFiles };

const KUBERNETES_SECRET = /\bkind"?: *["']?Secret/;

const EMPTY_SOURCE: Source = {
  files: [],
  entries: [],
  namespaces: [],
  prefix: null,
  ignores: () => false,
  kept: [],
  emptyFiles: [],
  refused: [],
  notes: [],
};

/** @param path a file, `-` for standard input, or a folder for systems that have one file per secret or application */
export async function readDocument(io: Io, system: System, path: string, options: DocumentOptions): Promise<Source> {
  const hasFolders = system === 'vault' || system === 'spring';
  if (path === '-' && hasFolders) throw new UsageError(`--from ${system} takes keys from file names, so it cannot read standard input`);
  if (path === '-') {
    const bytes = await io.stdin.readAll();
    // The command before the pipe has probably failed, and --prune would empty the namespace.
    if (bytes.length === 0) throw new UsageError('standard input is empty');
    return parseSource(system, [{ path: 'stdin', bytes }], 'stdin', options);
  }
  const root = resolve(io.cwd, path);
  if (!statSync(root).isDirectory()) return parseSource(system, [{ path: nameOf(path), bytes: readFileSync(root) }], path, options);
  if (!hasFolders) throw new UsageError(`${path} is a folder: --from ${system} takes a file; for a folder of documents, use --documents`);
  const { paths, refused } = walkFolder(root);
  const shouldRead = (file: string): boolean => system !== 'vault' || file.endsWith('.json');
  // The folder belongs to the path of each secret, as it does when a single file in it is named.
  const folder = system === 'vault' ? nameOf(path) : '';
  const files = paths.filter(shouldRead).map((file) => ({ path: posix.join(folder, file), bytes: readFileSync(join(root, file)) }));
  const source = await parseSource(system, files, path, options);
  const skipped = [
    ...refused,
    ...paths.filter((file) => !shouldRead(file)).map((file) => ({ path: file, reason: 'it is not a .json file' })),
  ];
  const notes = [...source.notes, ...skipped.map((each) => ({ path: each.path, text: `left out: ${each.reason}` }))];
  return { ...source, notes };
}

/** @param file what the user has named, for messages */
export async function parseSource(system: System, files: readonly SourceFile[], file: string, options: DocumentOptions): Promise<Source> {
  const [isDeclared, { mayBeEncrypted }] = [options.secrets.isDeclared(file), options.secrets];
  const outline = isFormat(system) && (isDeclared || mayBeEncrypted) ? await sopsOutline(system, textOf(files[0]), options) : null;
  if (outline === null) return parseFiles(system, files, file, options);
  const refuse = (reason: string): Source => ({ ...EMPTY_SOURCE, files: [file], refused: [{ path: file, reason }] });
  const [pattern, decryption] = file === 'stdin' ? ['-', ''] : [shellWord(file), ` --in-place ${shellWord(file)}`];
  if (!mayBeEncrypted)
    return refuse(
      `it is still encrypted with SOPS, which only plan without --out accepts: decrypt it first, with sops decrypt${decryption}`,
    );
  if (!isDeclared) return refuse(`it is still encrypted with SOPS: decrypt it first, or plan its keys with --secrets ${pattern}`);
  if ('fault' in outline) return refuse(outline.fault);
  const source = await parseFiles(system, [{ path: files[0]?.path ?? file, bytes: Buffer.from(outline.text) }], file, options);
  return {
    ...source,
    entries: source.entries.map((entry) => ({ ...entry, isEncrypted: true, isReadable: isReadable(entry.read()) })),
    notes: [...source.notes, ...outline.notes.map((text) => ({ path: file, text }))],
  };
}

async function parseFiles(system: System, files: readonly SourceFile[], file: string, options: ConvertOptions): Promise<Source> {
  try {
    const { entries, namespace, skipped, refused } = await convertSource(system, files, options);
    const content = textOf(files[0]);
    const isExported = formatOfExport(content.slice(0, 256).replace(/^\ufeff/, '')) !== null;
    const lines = namespace === null || isExported ? [] : content.split(/\r\n?|\n/);
    return {
      ...EMPTY_SOURCE,
      files: [file],
      ...(namespace === null ? {} : documentMetadata(namespace, file, files)),
      entries: entries.map(({ at, value, type, ...entry }) => ({
        ...entry,
        ...(type === null ? {} : { type, explicitType: entry.explicitType ?? true }),
        path: at,
        file,
        isExported,
        isBareName: isBareName({ value, type, explicitType: entry.explicitType }, lines[(entry.line ?? 0) - 1]),
        read: () => value,
      })),
      notes: skipped.map(({ at, line, text }) => ({ path: at, file, line, text })),
      refused: refused.map(({ at, line, text }) => ({ path: at, file, line, reason: text })),
    };
  } catch (error) {
    if (!(error instanceof SourceError)) throw error;
    const line = /\bline (\d+)/.exec(error.message)?.[1];
    const refused = { path: file, line: line === undefined ? undefined : Number(line), reason: error.message };
    const text = textOf(files[0]);
    const hasSecrets = system === 'vault' || KUBERNETES_SECRET.test(text) || hasRestrictedKeys(text);
    return { ...EMPTY_SOURCE, files: [file], refused: [hasSecrets ? withoutContent(refused) : refused] };
  }
}

function textOf(file: SourceFile | undefined): string {
  return decodeText(file?.bytes ?? new Uint8Array()).text ?? '';
}

function isBareName(
  { value, type, explicitType }: Pick<FoundSetting, 'value' | 'type' | 'explicitType'>,
  line: string | undefined,
): boolean {
  if (line === undefined) return false;
  if (value === '=') return line.trimEnd().endsWith('==');
  return value === '' && (explicitType === true ? type === 'yaml' : !/[=:]/.test(line));
}

function documentMetadata(
  namespace: string,
  file: string,
  [onlyFile]: readonly SourceFile[],
): Pick<Source, 'namespaces' | 'kept' | 'emptyFiles'> {
  const text = textOf(onlyFile);
  return {
    namespaces: [namespace],
    kept: readKeptKeys(text).map(({ pattern, line }) => ({ namespace, pattern, path: pattern, file, line })),
    emptyFiles: text.trim() === '' ? [{ namespace, path: file }] : [],
  };
}

/** Returns the path of a secret: the path as it was typed, or only the name if that is absolute or leads out of the working directory. */
function nameOf(path: string): string {
  const normalized = normalize(path);
  return isAbsolute(normalized) || normalized.startsWith('..') ? basename(normalized) : normalized.replaceAll(sep, '/');
}
