/** Converts entries to environment variables. */
import { variableOf } from '../../../../../lib/values/env.ts';
import type { Settings } from '../subscription/settings.ts';

export interface EnvironmentOptions {
  readonly prefix: string;
  /** Patterns of the keys to include, with `*` for any characters. If there are none, all keys are included. */
  readonly only: readonly string[];
  /** Variables with a name of their own, with the key for each. */
  readonly map: ReadonlyMap<string, string>;
  /** Whether variables that exist already are kept. */
  readonly keep: boolean;
  /** Whether names keep the case of their keys. */
  readonly keepCase?: boolean;
  /** Patterns of names that are set although they are in `CODE_LOADING_NAMES`. */
  readonly allow?: readonly string[];
}

export interface Variables {
  /** Variables, sorted by name. */
  readonly variables: Readonly<Record<string, string>>;
  /** Key of each variable. */
  readonly sources: ReadonlyMap<string, string>;
  /** Patterns of `only` that match no key. */
  readonly unmatched: readonly string[];
  /** Names that are left out because they change how programs are loaded. */
  readonly leftOut: readonly string[];
  /** Reasons why the entries cannot become environment variables; empty if they can. */
  readonly errors: readonly string[];
}

/** Maximum bytes of one variable on Linux, including its name, `=` and a NUL: `MAX_ARG_STRLEN`, execve(2). */
const variableBytesMax = 131_072;

/**
 * Variables that make a program, an interpreter or a loader run additional code. They are left out, because the right to write entries must
 * not include the right to run code.
 */
export const CODE_LOADING_NAMES: readonly string[] = `
  PATH HOME SHELL IFS ENV BASH_ENV BASHOPTS SHELLOPTS PS4 PROMPT_COMMAND ZDOTDIR LD_* DYLD_* GCONV_PATH GLIBC_TUNABLES
  OPENSSL_CONF OPENSSL_ENGINES OPENSSL_MODULES NODE_OPTIONS NODE_PATH NPM_CONFIG_* BUN_* DENO_* PYTHON* PERL* RUBYOPT
  RUBYLIB GEM_* BUNDLE_* JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS JAVA_OPTS CLASSPATH DOTNET_STARTUP_HOOKS
  CORECLR_* COR_* PHPRC PHP_INI_SCAN_DIR LUA_* ERL_* R_PROFILE* R_ENVIRON* GIT_* EDITOR VISUAL PAGER BROWSER
`
  .trim()
  .split(/\s+/);

/** Common names of build metadata. They match a pattern above, but neither Git nor Bundler reads them. */
const harmlessNames = ['GIT_SHA', 'GIT_COMMIT', 'GIT_BRANCH', 'GIT_TAG', 'GIT_REF', 'GIT_REVISION', 'BUNDLE_ID'];

/** Converts settings to variables. @param base the existing environment */
export function variablesOf(
  settings: Settings,
  options: EnvironmentOptions,
  base: Readonly<Record<string, string | undefined>>,
): Variables {
  const entryByName = new Map<string, { readonly key: string; readonly value: string }>();
  const errors: string[] = [];
  const mappedKeys = new Set(options.map.values());
  const only = options.only.map(patternOf);
  const allowPatterns = (options.allow ?? []).map(patternOf);
  const values = new Map<string, string>();
  for (const { namespace, entries } of settings) {
    const keyByVariable = new Map<string, string>();
    // Entries come in the order of their layers, of which the later one wins, like a later namespace.
    for (const { key, value, namespace: layer = namespace } of entries.values()) {
      values.set(key, value);
      if (mappedKeys.has(key) || (only.length > 0 && !only.some((pattern) => pattern.test(key)))) continue;
      const name = variableOf(key, options.prefix, options.keepCase);
      const other = keyByVariable.get(`${layer} ${name}`);
      if (other !== undefined) errors.push(`${layer}: the keys ${other} and ${key} are both ${name}: name one of them with --map`);
      keyByVariable.set(`${layer} ${name}`, key);
      entryByName.set(name, { key, value });
    }
  }
  const leftOut = [...entryByName]
    .filter(([name]) => !allowPatterns.some((pattern) => pattern.test(name)))
    .flatMap(([name, { value }]) => (loadsCode(options.keepCase === true ? name.toUpperCase() : name, value) ? [name] : []));
  for (const name of leftOut) entryByName.delete(name);
  for (const [name, key] of options.map) {
    const value = values.get(key);
    if (value === undefined) errors.push(`--map ${name}: there is no key ${key}`);
    else entryByName.set(name, { key, value });
  }
  const variables = new Map<string, string>();
  for (const name of [...entryByName.keys()].toSorted()) {
    const { key, value } = entryByName.get(name) ?? { key: '', value: '' };
    if (options.keep && typeof base[name] === 'string') continue;
    const error = validationErrorOf(name, value);
    if (error === null) variables.set(name, value);
    else errors.push(`${key}: ${error}; select the other keys with --only, and put this one in a file with --template`);
  }
  const keys = [...values.keys()];
  const unmatched = options.only.filter((_, at) => !keys.some((key) => only[at]?.test(key) === true));
  const sources = new Map([...entryByName].map(([name, { key }]) => [name, key]));
  return { variables: Object.fromEntries(variables), sources, unmatched, leftOut: leftOut.toSorted(), errors };
}

function validationErrorOf(name: string, value: string): string | null {
  if (value.includes('\0')) return 'a variable may not contain the character NUL';
  const bytes = Buffer.byteLength(name) + Buffer.byteLength(value) + 2;
  return bytes > variableBytesMax ? `a variable may have at most 128 KiB with its name, and ${name} has ${bytes} bytes` : null;
}

const codeLoadingPatterns = CODE_LOADING_NAMES.map(patternOf);

function loadsCode(name: string, value: string): boolean {
  // Programs take their mode from it. Only an interactive shell takes it as a file's name, and expands that first.
  if (name === 'ENV') return !/^[\w-]*$/.test(value);
  return !harmlessNames.includes(name) && codeLoadingPatterns.some((pattern) => pattern.test(name));
}

export function patternOf(pattern: string): RegExp {
  return new RegExp(`^${pattern.replaceAll(/[\\^$.+?()[\]{}|]/g, String.raw`\$&`).replaceAll(/\*+/g, '.*')}$`, 'su');
}
