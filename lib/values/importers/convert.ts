/** Converts the configuration of other systems into entries. */
import { keyError, namespaceError } from '../../contract/names.ts';
import { newEntryNameOf } from '../../contract/paths.ts';
import { ROOT_NAMESPACE } from '../../contract/hierarchy.ts';
import { decodeText } from '../decode-text.ts';
import { IMPORT_FORMATS, type ImportFormat, documentError, parseDocument } from '../documents.ts';
import { REPEATED_NOTE, lastOfEachKey } from '../repeated-keys.ts';
import type { Shape } from '../shape.ts';
import { parseJson, readConsul, readEtcd, readKubernetes, readVault } from './api-output.ts';
import { readApollo } from './apollo.ts';
import { readNacos, unzip } from './archives.ts';
import { type FoundSettings, type FoundSetting, type Remark, SourceError, type SourceFile } from './types.ts';

export const SOURCES = ['consul', 'etcd', 'vault', 'kubernetes', 'apollo', 'nacos', 'spring', ...IMPORT_FORMATS] as const;
export type Source = (typeof SOURCES)[number];

/** Folder in which Spring looks for configuration by default. */
const SPRING_NAMESPACE = 'config';
const CIPHER_NOTE = "Spring's config server decrypts its {cipher} values, but Confman serves them as they are written";

export interface ConvertOptions extends Shape {
  /** Namespace that all entries go into or below; null for none. */
  readonly namespace: string | null;
  /** Number of segments of a path that form the namespace; null to divide it as the key-value protocol of Consul does. */
  readonly split: number | null;
  /** Namespaces that the cluster has already. */
  readonly existing: ReadonlySet<string>;
  /** Namespace below which all namespaces are put. */
  readonly prefix?: string | null | undefined;
}

export interface ConvertedEntry extends Omit<FoundSetting, 'path'> {
  readonly namespace: string;
  readonly key: string;
}

export interface Conversion {
  /** Namespace of a document, even if it is empty; null for other sources. */
  readonly namespace: string | null;
  readonly entries: readonly ConvertedEntry[];
  readonly skipped: readonly Remark[];
  readonly refused: readonly Remark[];
}

/**
 * Reads files of another system and chooses namespace and key of each setting.
 *
 * @param files one file, or those of a folder for systems that keep many
 * @throws SourceError when the files are not in the format of the system
 */
export async function convertSource(source: Source, files: readonly SourceFile[], options: ConvertOptions): Promise<Conversion> {
  const { found, namespace } = await readSource(source, files, options);
  const baseNamespace = options.namespace ?? namespace;
  const target = { ...options, namespace: baseNamespace === null ? null : joinedPath(options.prefix, baseNamespace) };
  if (baseNamespace === null && (source === 'nacos' || source === 'kubernetes' || isFormat(source)))
    throw new SourceError('it does not name a namespace: give --namespace');
  const entries: ConvertedEntry[] = [];
  const refused = [...found.refused];
  const originByName = new Map<string, string>();
  for (const setting of found.settings) {
    const entryName = entryNameOf(setting, target);
    const reason = typeof entryName === 'string' ? entryName : (namespaceError(entryName.namespace) ?? keyError(entryName.key));
    if (typeof entryName === 'string' || reason !== null) refused.push({ at: setting.at, line: setting.line, text: reason ?? '' });
    else {
      const name = `${entryName.namespace} ${entryName.key}`;
      const other = originByName.get(name);
      originByName.set(name, other ?? setting.at);
      if (other === undefined) entries.push({ ...setting, ...entryName });
      else refused.push({ at: setting.at, text: `${other} would be the same entry, ${name}` });
    }
  }
  return { namespace: isFormat(source) ? target.namespace : null, entries, skipped: found.skipped, refused };
}

export function isFormat(source: Source): source is ImportFormat {
  return (IMPORT_FORMATS as readonly string[]).includes(source);
}

async function readSource(
  source: Source,
  files: readonly SourceFile[],
  shape: Shape,
): Promise<{ readonly found: FoundSettings; readonly namespace: string | null }> {
  const [firstFile] = files;
  if (firstFile === undefined) throw new SourceError('there is nothing in it');
  if (isFormat(source)) return readFormat(source, firstFile, shape);
  return { found: readSystem(source, files, firstFile), namespace: source === 'spring' ? SPRING_NAMESPACE : null };
}

function readSystem(source: Exclude<Source, ImportFormat>, files: readonly SourceFile[], firstFile: SourceFile): FoundSettings {
  switch (source) {
    case 'consul':
      return readConsul(parseJson(textOf(firstFile)));
    case 'etcd':
      return readEtcd(parseJson(textOf(firstFile)));
    case 'kubernetes':
      return readKubernetes(textOf(firstFile));
    case 'vault':
      return files.length === 1 ? readVaultFile(firstFile) : mergeSettings(files.map(tryVaultFile));
    case 'apollo':
      return readApollo(unzip(firstFile));
    case 'nacos':
      return readNacos(unzip(firstFile));
    case 'spring':
      return mergeSettings(files.map(readSpringFile));
  }
}

function readVaultFile(file: SourceFile): FoundSettings {
  return readVault(textOf(file), file.path.replace(/\.json$/i, ''));
}

/** Reads one secret of a folder. One that cannot be read is refused by its name, so that the others can be imported. */
function tryVaultFile(file: SourceFile): FoundSettings {
  try {
    return readVaultFile(file);
  } catch (error) {
    if (!(error instanceof SourceError)) throw error;
    return { settings: [], skipped: [], refused: [{ at: file.path, text: error.message }] };
  }
}

/** Keeps a file of Spring as one entry, with its comments, since Spring reads whole files. */
function readSpringFile({ path, bytes }: SourceFile): FoundSettings {
  const { text, fault } = decodeText(bytes);
  if (fault !== null) return { settings: [], skipped: [], refused: [{ at: path, text: fault }] };
  const note = path.includes('/')
    ? 'its key keeps the subfolder, where Spring does not look by default: move the file to the top, or add the folder to spring.cloud.consul.config.prefixes'
    : undefined;
  const skipped = text.includes('{cipher}') ? [{ at: path, text: CIPHER_NOTE }] : [];
  return { settings: [{ at: path, path, value: text, type: null, note }], skipped, refused: [] };
}

function mergeSettings(parts: readonly FoundSettings[]): FoundSettings {
  return {
    settings: parts.flatMap(({ settings }) => settings),
    skipped: parts.flatMap(({ skipped }) => skipped),
    refused: parts.flatMap(({ refused }) => refused),
  };
}

function textOf({ path, bytes }: SourceFile): string {
  const { text, fault } = decodeText(bytes);
  if (text === null) throw new SourceError(`${path} cannot be read: ${fault}`);
  return text;
}

async function readFormat(
  format: ImportFormat,
  file: SourceFile,
  shape: Shape,
): Promise<{ readonly found: FoundSettings; readonly namespace: string | null }> {
  const text = textOf(file);
  const parsed = await parseDocument(format, text, shape);
  const unreadable = documentError(text, parsed);
  if (unreadable !== null) throw new SourceError(unreadable);
  if (parsed.kind === 'error') throw new SourceError(parsed.message);
  const { last, repeated } = lastOfEachKey(parsed.entries.filter(({ fault }) => fault === undefined));
  const found = {
    settings: last.map(({ key, explicitType = false, ...entry }): FoundSetting => ({
      ...entry,
      explicitType,
      at: key,
      namespace: '',
      path: key,
    })),
    skipped: [
      ...repeated.map(({ key, line }) => ({ at: key, line, text: REPEATED_NOTE })),
      ...(parsed.notes ?? []).map((note) => ({ at: file.path, ...note })),
    ],
    refused: parsed.entries.flatMap(({ key, line, fault }) => (fault === undefined ? [] : [{ at: key, line, text: fault }])),
  };
  return { found, namespace: parsed.namespace ?? null };
}

/** Returns namespace and key of a setting, or why it cannot have any. */
function entryNameOf(
  setting: FoundSetting,
  { namespace, prefix = null, split, existing }: ConvertOptions,
): { readonly namespace: string; readonly key: string } | string {
  const qualify = (inner: string): string => joinedPath(namespace ?? prefix, inner);
  if (setting.namespace !== undefined) return { namespace: qualify(setting.namespace), key: setting.path };
  if (split !== null) {
    const segments = setting.path.split('/');
    if (segments.length <= split) return `its path has ${segments.length} segments, and ${split} are to be the namespace: no key is left`;
    return { namespace: qualify(segments.slice(0, split).join('/')), key: segments.slice(split).join('/') };
  }
  if (namespace !== null) return { namespace, key: setting.path };
  const entryName = newEntryNameOf(setting.path, (name) => existing.has(qualify(name))) ?? { namespace: ROOT_NAMESPACE, key: setting.path };
  return {
    namespace: prefix !== null && entryName.namespace === ROOT_NAMESPACE ? prefix : qualify(entryName.namespace),
    key: entryName.key,
  };
}

function joinedPath(outer: string | null | undefined, inner: string): string {
  return [outer ?? '', inner].filter((part) => part !== '').join('/');
}
