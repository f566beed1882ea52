/** Reads the archives that the consoles of Apollo and Nacos export. */
import { unzipSync } from 'fflate';
import { decodeText } from '../decode-text.ts';
import { valueViolation } from '../value-violation.ts';
import { yamlData } from '../yaml-entries.ts';
import { readApollo } from './apollo.ts';
import { type FoundSettings, type FoundSetting, type Remark, SourceError, type SourceFile } from './types.ts';

/** Largest size of an archive when unpacked; ordinary ones hold texts of a few kilobytes each. */
const ARCHIVE_BYTES_MAX = 256 * 1024 * 1024;
const ARCHIVE_FILES_MAX = 100_000;
const NACOS_NOTE = 'its exports lack beta releases, so the clients that have one get other values than these';
/** Nacos encrypts the configurations whose `dataId` begins like this. */
const NACOS_SECRET = /\/cipher-[^/]+$/;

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

/** Reads an archive of either system, which its file names identify. */
export function readArchive(file: SourceFile): FoundSettings {
  const files = unzip(file);
  return files.some(({ path }) => /\/[^/+]+\+[^/+]+\+[^/+]+$/.test(path)) ? readApollo(files) : readNacos(files);
}

/** Reads an archive of Nacos: `GROUP/dataId`. The archive does not contain the name of the namespace. */
export function readNacos(files: readonly SourceFile[]): FoundSettings {
  const found = { settings: [] as FoundSetting[], skipped: [{ at: 'Nacos', text: NACOS_NOTE }], refused: [] as Remark[] };
  const types = nacosTypes(files);
  for (const { path, bytes } of files) {
    if (path === '.metadata.yml' || path === '.meta.yml') continue;
    const { text, fault } = decodeText(bytes);
    if (fault !== null) found.refused.push({ at: path, text: fault });
    else {
      const type = types.get(path) ?? null;
      const secrecy = NACOS_SECRET.test(path) ? ({ isSecret: true, secretIn: 'Nacos' } as const) : {};
      const validType = type !== null && valueViolation(type, text) === null ? type : null;
      found.settings.push({ at: path, path, value: text, type: validType, ...secrecy });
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
