/** Resolves settings from flags, variables, a file and defaults, in this order of precedence. Each value is returned with its origin. */
import { dirname, isAbsolute, join } from 'node:path';
import { hidePasswords } from '../../../lib/kernel/hide-passwords.ts';
import { readTextFile } from './text-file.ts';
import { NotationError } from './units.ts';
import type { Setting, SettingTable, Values } from './setting.ts';

/** Field of a settings file that says where its relative paths start: in the working directory (`cwd`), or in its own folder (`file`). */
export const PATHS_FIELD = 'paths-relative-to';

export type Origin =
  | { readonly kind: 'flag'; readonly name: string }
  | { readonly kind: 'variable'; readonly name: string }
  | { readonly kind: 'file'; readonly path: string; readonly field: string }
  | { readonly kind: 'default' };

/** Some settings cannot be used. The message has one sentence for each error, which names the setting and where it was set. */
export class SettingsError extends Error {
  override readonly name = 'SettingsError';
  readonly faults: readonly string[];
  constructor(faults: readonly string[], options?: ErrorOptions) {
    super(faults.join('\n'), options);
    this.faults = faults;
  }
}

/** Reads a file as UTF-8. It is injected, so that settings can be tested without a disk. */
export type ReadText = (path: string) => string;

export interface Sources {
  /** Texts of the flags by setting name. `<name>-file` belongs to a secret, and `config` names the settings file. */
  readonly flags: Readonly<Record<string, string>>;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly readText?: ReadText | undefined;
  /** Parses YAML or JSON. It is injected, so that commands without a settings file need not load the parser. */
  readonly parseYaml: (text: string) => unknown;
  /** Names besides those of the table that the file and the environment may contain. */
  readonly otherNames?: readonly string[] | undefined;
}

export interface ResolvedSettings<T> {
  readonly values: Values<T>;
  readonly origins: { readonly [K in keyof T]: Origin };
  /** For each secret that was given as `<name>-file`, that file. */
  readonly files: { readonly [K in keyof T]?: string };
  /** CONFMAN_ variables that belong to no known setting. They are probably misspelt, but may be meant for something else. */
  readonly unknownVariables: readonly string[];
}

/** Returns the variable for a setting: `CONFMAN_PEER_LISTEN` for `peer-listen`. */
export function variableName(setting: string): string {
  return `CONFMAN_${setting.replaceAll('-', '_').toUpperCase()}`;
}

export function describeOrigin(origin: Origin): string {
  switch (origin.kind) {
    case 'flag':
      return `flag --${origin.name}`;
    case 'variable':
      return `variable ${origin.name}`;
    case 'file':
      return `field ${origin.field} of ${origin.path}`;
    case 'default':
      return 'default';
  }
}

interface RawSetting {
  readonly text: string;
  readonly origin: Origin;
  readonly file?: string;
}

/** Returns all names that a table allows: its settings, and `<name>-file` for each secret. */
export function namesOf(table: SettingTable): readonly string[] {
  return Object.entries(table).flatMap(([name, setting]) => (setting.secret ? [name, `${name}-file`] : [name]));
}

/**
 * Resolves all settings of a table.
 *
 * @throws SettingsError with all validation errors
 */
export function resolveSettings<T extends SettingTable>(table: T, sources: Sources): ResolvedSettings<T> {
  const readText = sources.readText ?? readTextFile;
  const errors: string[] = [];
  const knownNames = new Set([...namesOf(table), ...(sources.otherNames ?? []), 'config']);
  const layers = [flagLayer(sources.flags), variableLayer(sources.env), fileLayer(table, sources, readText, knownNames, errors)];

  const values: Record<string, unknown> = {};
  const origins: Record<string, Origin> = {};
  const files: Record<string, string> = {};
  for (const [name, setting] of Object.entries(table)) {
    const rawSetting = findSetting(name, setting, layers, readText, errors);
    origins[name] = rawSetting?.origin ?? { kind: 'default' };
    if (rawSetting?.file !== undefined) files[name] = rawSetting.file;
    values[name] = rawSetting === null ? setting.fallback : parseSetting(name, setting, rawSetting, errors);
  }
  if (errors.length > 0) throw new SettingsError(errors);
  const variables = new Set([...knownNames].map(variableName));
  const unknownVariables = Object.keys(sources.env).filter((name) => name.startsWith('CONFMAN_') && !variables.has(name));
  // `values` and `origins` have exactly the names of `table`, from which the types are derived.
  return {
    values: values as Values<T>,
    origins: origins as { readonly [K in keyof T]: Origin },
    files,
    unknownVariables: unknownVariables.toSorted(),
  };
}

type Layer = (name: string) => RawSetting | null;

function flagLayer(flags: Sources['flags']): Layer {
  return (name) => {
    const text = flags[name];
    return text === undefined ? null : { text, origin: { kind: 'flag', name } };
  };
}

/**
 * Looks settings up in the environment. An empty variable counts as not set, because compose files and shells leave a variable out in this
 * way.
 */
function variableLayer(env: Sources['env']): Layer {
  return (name) => {
    const variable = variableName(name);
    const text = env[variable];
    return text === undefined || text === '' ? null : { text, origin: { kind: 'variable', name: variable } };
  };
}

function fileLayer(table: SettingTable, sources: Sources, readText: ReadText, knownNames: ReadonlySet<string>, errors: string[]): Layer {
  const path = sources.flags['config'] ?? (sources.env['CONFMAN_CONFIG'] || undefined);
  if (path === undefined) return () => null;
  const fields = readFields(path, (file) => sources.parseYaml(readText(file)), errors);
  const byName = new Map<string, RawSetting>();
  for (const [field, content] of Object.entries(fields)) {
    const name = field.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
    const text = fieldText(content);
    if ((!knownNames.has(name) && name !== PATHS_FIELD) || name === 'config')
      errors.push(`${path}: there is no setting ${JSON.stringify(field)}`);
    else if (text === null) errors.push(`${path}: field ${field} must be text, a number, true or false, a list or a map of these`);
    else if (byName.has(name)) errors.push(`${path}: ${field} is set twice`);
    else byName.set(name, { text, origin: { kind: 'file', path, field } });
  }
  const base = byName.get(PATHS_FIELD)?.text ?? 'cwd';
  if (base !== 'cwd' && base !== 'file') errors.push(`${path}: ${PATHS_FIELD} is cwd or file`);
  return (name) => {
    const found = byName.get(name) ?? null;
    if (found === null || base !== 'file' || !isPath(table, name) || found.text === '' || isAbsolute(found.text)) return found;
    return { ...found, text: join(dirname(path), found.text) };
  };
}

function isPath(table: SettingTable, name: string): boolean {
  return name.endsWith('-file') || ['FILE', 'DIR'].includes(table[name]?.placeholder ?? '');
}

function readFields(path: string, read: (path: string) => unknown, errors: string[]): Readonly<Record<string, unknown>> {
  try {
    const content = read(path) ?? {};
    if (typeof content === 'object' && content !== null && !Array.isArray(content)) return { ...content };
    errors.push(`${path}: expected a map of settings at the top`);
  } catch (error) {
    errors.push(`${path}: ${error instanceof Error ? error.message : String(error)}`);
  }
  return {};
}

/** Converts a field of the file to the notation of flags: lists with commas, and maps as `key=value`. */
function fieldText(content: unknown): string | null {
  if (typeof content === 'string') return content;
  if (typeof content === 'number' || typeof content === 'boolean') return String(content);
  if (typeof content !== 'object' || content === null) return null;
  const parts = Array.isArray(content)
    ? content.map(fieldText)
    : Object.entries(content).map(([key, inner]) => keyValueText(key, fieldText(inner)));
  return parts.includes(null) ? null : parts.join(',');
}

function keyValueText(key: string, text: string | null): string | null {
  return text === null ? null : `${key}=${text}`;
}

function findSetting(
  name: string,
  { secret, keepsMark = false }: Setting<unknown>,
  layers: readonly Layer[],
  readText: ReadText,
  errors: string[],
): RawSetting | null {
  for (const layer of layers) {
    const direct = layer(name);
    const byFile = secret ? layer(`${name}-file`) : null;
    if (direct !== null && byFile !== null)
      errors.push(`${name}: both ${describeOrigin(direct.origin)} and ${describeOrigin(byFile.origin)} are set`);
    if (direct !== null) return direct;
    if (byFile === null) continue;
    try {
      const text = readText(byFile.text);
      return { text: secretIn(keepsMark ? text : text.replace(/^\ufeff/, '')), origin: byFile.origin, file: byFile.text };
    } catch (error) {
      errors.push(`${describeOrigin(byFile.origin)}: ${error instanceof Error ? error.message : String(error)}`);
      return null;
    }
  }
  return null;
}

/** Returns the secret in the text of a file: everything but the last line end. */
export function secretIn(text: string): string {
  return text.replace(/\r?\n$/, '');
}

function parseSetting(name: string, setting: Setting<unknown>, rawSetting: RawSetting, errors: string[]): unknown {
  try {
    return setting.parse(rawSetting.text);
  } catch (error) {
    if (!(error instanceof NotationError)) throw error;
    const shown = setting.secret ? '' : ` ${JSON.stringify(hidePasswords(rawSetting.text))}`;
    errors.push(`${name}${shown}: ${error.message} (${describeOrigin(rawSetting.origin)})`);
    return setting.fallback;
  }
}
