/** Reads the archives that the consoles of Apollo and Nacos export. */
import { unzipSync } from 'fflate';
import { decodeText } from '../decode-text.ts';
import { readProperties } from '../properties.ts';
import { valueViolation } from '../value-violation.ts';
import { yamlData } from '../yaml-entries.ts';
import { type FoundSettings, type FoundSetting, type Remark, SourceError, type SourceFile } from './types.ts';

/** Largest size of an archive when unpacked; ordinary ones hold texts of a few kilobytes each. */
const ARCHIVE_BYTES_MAX = 256 * 1024 * 1024;
const ARCHIVE_FILES_MAX = 100_000;

/** @throws SourceError when the file is not an archive, or too large */
export function unzip({ path, bytes }: SourceFile): readonly SourceFile[] {
  let [size, files] = [0, 0];
  const tooLargeError = new SourceError(
    `${path} unpacks to more than ${ARCHIVE_BYTES_MAX / 1024 / 1024} MiB or ${ARCHIVE_FILES_MAX} files`,
  );
  try {
    const found = unzipSync(bytes, {
      filter: ({ originalSize }) => {
        size += originalSize;
        files += 1;
        if (size > ARCHIVE_BYTES_MAX || files > ARCHIVE_FILES_MAX) throw tooLargeError;
        return true;
      },
    });
    // The portal uses the path separator of its operating system.
    const items = Object.entries(found).map(([name, content]) => ({ path: name.replaceAll('\\', '/'), bytes: content }));
    return items.filter((item) => !item.path.endsWith('/')).toSorted((a, b) => (a.path < b.path ? -1 : 1));
  } catch (cause) {
    if (cause === tooLargeError) throw cause;
    throw new SourceError(`${path} is not a zip archive, or is damaged`, { cause });
  }
}

/** Key under which Apollo keeps the content of a namespace that has another format than properties. */
const APOLLO_CONTENT = 'content';

/**
 * Reads a file of Apollo 2, which holds the rows of its database as JSON, whatever its name says. Returns null if it is the text itself, as in
 * archives of earlier versions.
 */
function apolloItems(text: string): readonly { readonly key: string; readonly value: string }[] | null {
  if (!text.startsWith('[')) return null;
  try {
    const rows = JSON.parse(text) as readonly unknown[];
    const items = rows.map((row) => {
      if (typeof row !== 'object' || row === null || !('namespaceId' in row) || !('key' in row)) throw new SyntaxError('not a row');
      return { key: String(row.key), value: 'value' in row ? String(row.value) : '' };
    });
    // Rows without a key are comments and empty lines.
    return items.filter(({ key }) => key !== '');
  } catch {
    return null;
  }
}

/** Reads an archive of Apollo: `owner/app/ENV/app+cluster+namespace.properties`. Other formats keep their extension in the namespace. */
export function readApollo(files: readonly SourceFile[]): FoundSettings {
  const found = { settings: [] as FoundSetting[], skipped: [] as Remark[], refused: [] as Remark[] };
  for (const { path, bytes } of files) {
    const [, app, environment, name, ...more] = path.split('/');
    const [, cluster, item, ...parts] = name?.split('+') ?? [];
    if (app === undefined || environment === undefined || cluster === undefined || item === undefined || more.length + parts.length > 0) {
      if (!path.endsWith('.metadata')) found.refused.push({ at: path, text: 'it is not named owner/app/ENV/app+cluster+namespace' });
      continue;
    }
    const { text, fault } = decodeText(bytes);
    if (text === null || fault !== null) {
      found.refused.push({ at: path, text: fault ?? '' });
      continue;
    }
    const segments = [app, environment, ...(cluster === 'default' ? [] : [cluster])];
    const items = apolloItems(text);
    if (!item.endsWith('.properties')) {
      const value = items?.find(({ key }) => key === APOLLO_CONTENT)?.value ?? text;
      found.settings.push({ at: path, namespace: segments.join('/'), path: item, value, type: null });
      continue;
    }
    const baseName = item.slice(0, -'.properties'.length);
    const namespace = [...segments, ...(baseName === 'application' ? [] : [baseName])].join('/');
    try {
      for (const { key, value } of items ?? readProperties(text))
        found.settings.push({ at: `${path}: ${key}`, namespace, path: key, value, type: null });
    } catch (error) {
      found.refused.push({ at: path, text: error instanceof Error ? error.message : String(error) });
    }
  }
  if (found.settings.length + found.refused.length === 0) throw new SourceError('it holds no configuration from Apollo');
  return found;
}

/** Reads an archive of either system, which its file names identify. */
export function readArchive(file: SourceFile): FoundSettings {
  const files = unzip(file);
  return files.some(({ path }) => /\/[^/+]+\+[^/+]+\+[^/+]+$/.test(path)) ? readApollo(files) : readNacos(files);
}

/** Reads an archive of Nacos: `GROUP/dataId`. The archive does not contain the name of the namespace. */
export function readNacos(files: readonly SourceFile[]): FoundSettings {
  const found = { settings: [] as FoundSetting[], skipped: [] as Remark[], refused: [] as Remark[] };
  const types = nacosTypes(files);
  for (const { path, bytes } of files) {
    if (path === '.metadata.yml' || path === '.meta.yml') continue;
    const { text, fault } = decodeText(bytes);
    if (text === null || fault !== null) found.refused.push({ at: path, text: fault ?? '' });
    else {
      const type = types.get(path) ?? null;
      found.settings.push({ at: path, path, value: text, type: type !== null && valueViolation(type, text) === null ? type : null });
    }
  }
  return found;
}

/** Returns the types that Nacos has recorded for contents whose `dataId` has no known extension. */
function nacosTypes(files: readonly SourceFile[]): ReadonlyMap<string, 'json' | 'yaml'> {
  const metadata = files.find(({ path }) => path === '.metadata.yml');
  const content = metadata === undefined ? null : yamlData(decodeText(metadata.bytes).text ?? '');
  const items =
    typeof content === 'object' && content !== null && 'metadata' in content && Array.isArray(content.metadata) ? content.metadata : [];
  const types = new Map<string, 'json' | 'yaml'>();
  for (const item of items as readonly unknown[]) {
    if (typeof item !== 'object' || item === null) continue;
    const { group, dataId, type } = item as { readonly [name in 'group' | 'dataId' | 'type']?: unknown };
    if (type === 'json' || type === 'yaml') types.set(`${String(group)}/${String(dataId)}`, type);
  }
  return types;
}
