/** Converts entries to environment variables. */
import { variableValue } from '../../../../../lib/values/env-variables.ts';
import { type Setting, type Settings, layersOf, mergeSettings } from '../subscription/settings.ts';
import { isBlocked } from './blocked-names.ts';
import { type Naming, namedSettings } from './variable-names.ts';

export interface EnvironmentOptions extends Naming {
  /** Patterns of the keys to include, with `*` for any characters. If there are none, all keys are included. */
  readonly only: readonly string[];
  /** Variables with a name of their own, with the key for each. */
  readonly map: ReadonlyMap<string, string>;
  /** Whether variables that exist already are kept. */
  readonly keep: boolean;
  /** Patterns of names that are set although they are blocked. */
  readonly allow?: readonly string[];
}

export interface Variables {
  /** Variables, sorted by name. */
  readonly variables: Readonly<Record<string, string>>;
  /** Key of each variable. */
  readonly sources: ReadonlyMap<string, string>;
  /** What the program does not get, although its user may expect it. */
  readonly warnings: readonly string[];
  /** Reasons why the entries cannot become environment variables; empty if they can. */
  readonly errors: readonly string[];
}

/** Maximum bytes of one variable on Linux, including its name, `=` and a NUL: `MAX_ARG_STRLEN`, execve(2). */
const variableBytesMax = 131_072;

/** Converts settings to variables. @param base the existing environment */
export function variablesOf(
  settings: Settings,
  options: EnvironmentOptions,
  base: Readonly<Record<string, string | undefined>>,
): Variables {
  const mappedKeys = new Set(options.map.values());
  const only = options.only.map(patternOf);
  const isSelected = ({ key }: Setting): boolean =>
    !mappedKeys.has(key) && (only.length === 0 || only.some((pattern) => pattern.test(key)));
  const layers = layersOf(settings).map((layer) => layer.filter(isSelected));
  const { byName, errors, warnings } = namedSettings(layers, options);
  const leftOut = removeBlocked(byName, (options.allow ?? []).map(patternOf));
  const merged = mergeSettings(settings);
  for (const [name, key] of options.map) {
    const setting = merged.get(key);
    if (setting === undefined) errors.push(`--map ${name}: there is no key ${key}`);
    else byName.set(name, setting);
  }
  const variables = new Map<string, string>();
  const errorByKey = new Map<string, string>();
  for (const [name, setting] of [...byName].toSorted(([a], [b]) => (a < b ? -1 : 1))) {
    if (options.keep && typeof base[name] === 'string') continue;
    const value = variableValue(setting);
    const error = validationErrorOf(name, value);
    if (error === null) variables.set(name, value);
    else if (!errorByKey.has(setting.key)) errorByKey.set(setting.key, error);
  }
  for (const [key, error] of errorByKey)
    errors.push(`${key}: ${error}; select the other keys with --only, and put this one in a file with --template or --document`);
  const keys = [...merged.keys()];
  for (const pattern of options.only.filter((_, at) => !keys.some((key) => only[at]?.test(key) === true)))
    warnings.push(`--only '${pattern}' matches no key; it selects keys such as db/url, not variable names`);
  if (leftOut.length > 0)
    warnings.push(`left out, because they change how programs are loaded (override with --allow NAME): ${leftOut.join(', ')}`);
  const sources = new Map([...byName].map(([name, { key }]) => [name, key]));
  return { variables: Object.fromEntries(variables), sources, warnings, errors };
}

/** Returns the names, in upper case, of the settings that have no variable left. */
function removeBlocked(byName: Map<string, Setting>, allowed: readonly RegExp[]): readonly string[] {
  const isAllowed = (name: string): boolean => allowed.some((pattern) => pattern.test(name) || pattern.test(name.toUpperCase()));
  const blocked = [...byName].filter(([name, setting]) => isBlocked(name, variableValue(setting)) && !isAllowed(name));
  for (const [name] of blocked) byName.delete(name);
  const passed = new Set(byName.values());
  return [...new Set(blocked.flatMap(([name, setting]) => (passed.has(setting) ? [] : name.toUpperCase())))].toSorted();
}

function validationErrorOf(name: string, value: string): string | null {
  if (value.includes('\0')) return 'a variable may not contain the character NUL';
  const bytes = Buffer.byteLength(name) + Buffer.byteLength(value) + 2;
  return bytes > variableBytesMax ? `a variable may have at most 128 KiB with its name, and ${name} has ${bytes} bytes` : null;
}

export function patternOf(pattern: string): RegExp {
  return new RegExp(`^${pattern.replaceAll(/[\\^$.+?()[\]{}|]/g, String.raw`\$&`).replaceAll(/\*+/g, '.*')}$`, 'su');
}
