/** Reads the files of an archive that Apollo's portal exports. */
import { decodeText } from '../decode-text.ts';
import { readProperties } from '../properties.ts';
import { type FoundSettings, type FoundSetting, type Remark, SourceError, type SourceFile } from './types.ts';

/** Key under which Apollo keeps the content of a namespace that has another format than properties. */
const CONTENT_KEY = 'content';
const DEFAULT_CLUSTER = 'default';
/** The definition of a namespace: `app+namespace.appnamespace.metadata`. Only an export of all applications has these. */
const DEFINITION = /([^/+]+)\+([^/+]+)\.appnamespace\.metadata$/;

const EXPORT_NOTE =
  'its exports include edits that are not released, and lack grayscale releases and the values that an application gets from public namespaces: compare the entries with what Apollo serves';
const FALLBACK_NOTE = 'left out, because it is empty. Unless it was released, Apollo serves that of the default cluster: copy those values';

interface Item {
  readonly key: string;
  readonly value: string;
}

/**
 * Reads a file of Apollo 2, which holds the rows of its database as JSON, whatever its name says. Returns null if it is the text itself, as in
 * archives of earlier versions.
 */
function rowsOf(text: string): readonly Item[] | null {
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

interface Location {
  readonly app: string;
  readonly environment: string;
  readonly cluster: string;
  /** The namespace, with the extension of its format. */
  readonly file: string;
}

/** Parses `owner/app/ENV/app+cluster+namespace.properties`. An export of one application has no owner. */
function locationOf(path: string): Location | null {
  const segments = path.split('/');
  const [app, environment, name] = segments.slice(-3);
  const [appInName, cluster, file, ...more] = name?.split('+') ?? [];
  if (app === undefined || environment === undefined || cluster === undefined || file === undefined || more.length > 0) return null;
  return segments.length === 4 || appInName === app ? { app, environment, cluster, file } : null;
}

/** @throws Error if the file cannot be read */
function settingsOf({ path, bytes }: SourceFile, { app, environment, cluster, file }: Location): readonly FoundSetting[] {
  const { text, fault } = decodeText(bytes);
  if (fault !== null) throw new Error(fault);
  const segments = [app, environment, ...(cluster === DEFAULT_CLUSTER ? [] : [cluster])];
  const rows = rowsOf(text);
  if (!file.endsWith('.properties')) {
    const value = rows?.find(({ key }) => key === CONTENT_KEY)?.value ?? text;
    // Apollo writes an empty file for a namespace that has never been filled.
    return text === '' ? [] : [{ at: path, namespace: segments.join('/'), path: file, value, type: null }];
  }
  const name = file.slice(0, -'.properties'.length);
  const namespace = [...segments, ...(name === 'application' ? [] : [name])].join('/');
  return (rows ?? readProperties(text)).map(({ key, value }) => ({ at: `${path}: ${key}`, namespace, path: key, value, type: null }));
}

/** Returns a function that finds the other application whose public namespace a file overrides. */
function ownerFinder(files: readonly SourceFile[]): (location: Location) => string | undefined {
  const defined = new Set<string>();
  const publicOwners = new Map<string, string>();
  for (const { path, bytes } of files) {
    const [, app, name] = DEFINITION.exec(path) ?? [];
    if (app === undefined || name === undefined) continue;
    defined.add(`${app}+${name}`);
    if (/"isPublic":\s*true/.test(decodeText(bytes).text ?? '')) publicOwners.set(name, app);
  }
  return ({ app, file }) => {
    const name = file.replace(/\.properties$/, '');
    return defined.has(`${app}+${name}`) ? undefined : publicOwners.get(name);
  };
}

export function readApollo(files: readonly SourceFile[]): FoundSettings {
  const found = { settings: [] as FoundSetting[], skipped: [{ at: 'Apollo', text: EXPORT_NOTE }] as Remark[], refused: [] as Remark[] };
  const ownerOf = ownerFinder(files);
  for (const file of files) {
    const [at, location] = [file.path, locationOf(file.path)];
    if (location === null) {
      if (!at.endsWith('.metadata')) found.refused.push({ at, text: 'it is not named app/ENV/app+cluster+namespace' });
      continue;
    }
    try {
      const settings = settingsOf(file, location);
      for (const setting of settings) found.settings.push(setting);
      if (settings.length === 0 && location.cluster !== DEFAULT_CLUSTER) found.skipped.push({ at, text: FALLBACK_NOTE });
      else if (settings.length === 0) found.skipped.push({ at, text: 'left out, because it is empty' });
    } catch (error) {
      found.refused.push({ at, text: error instanceof Error ? error.message : String(error) });
    }
    const owner = ownerOf(location);
    if (owner !== undefined)
      found.skipped.push({ at, text: `it has only the overrides of a public namespace of ${owner}: inherit or copy the other values` });
  }
  if (found.settings.length + found.refused.length === 0) throw new SourceError('it holds no configuration from Apollo');
  return found;
}
