/**
 * Renders templates in the Liquid language. They cannot run JavaScript, see nothing but the settings and the variables that they are given,
 * and include only files from their own folder.
 */
import { existsSync, realpathSync } from 'node:fs';
import { dirname, resolve, sep } from 'node:path';
import { type FS, Liquid, LiquidError, type Template } from 'liquidjs';
import { readTextFile } from '../../../../libraries/config/text-file.ts';
import { type Settings, mergeSettings } from '../subscription/settings.ts';
import { operators, registerConditions } from './conditions.ts';
import { dataOf, toJson, toYaml, withSettings, WrittenNumber, WrittenText } from './data.ts';
import { shellWord } from '../../../../../lib/kernel/shell-word.ts';
import { type TemplateEnv, unnamedVariableText } from './template-env.ts';
import { isPlainObject, registerStrictTags, StrictContext } from './strict-liquid.ts';

/** Maximum number of characters of a template, together with everything that it includes. */
const templateCharsMax = 10_000_000;
const renderMsMax = 5000;
/** Maximum number of characters and items that Liquid counts itself. This does not limit the memory of the process. */
const liquidMemoryMax = 20_000_000;

/** Data for templates. It is prepared once per change, for all templates together. */
export interface TemplateData {
  readonly config: Readonly<Record<string, unknown>>;
  readonly entries: readonly unknown[];
  /** Liquid calls it when a template uses it. */
  readonly checksum?: () => string;
}

/** @param readKeys receives the keys that templates look up, and `*` if they enumerate them */
export function templateData(settings: Settings, readKeys: Set<string> = new Set()): TemplateData {
  const sortedSettings = [...mergeSettings(settings).values()].toSorted((a, b) => (a.key < b.key ? -1 : 1));
  const config: Record<string, unknown> = Object.create(null) as Record<string, unknown>;
  const entries = sortedSettings.map((setting) => {
    const data = dataOf(setting);
    printAsJson(data);
    config[setting.key] = data;
    const { key, namespace, type, value } = setting;
    return { key, namespace, type, value, data };
  });
  const recordRead = <T>(key: string | symbol, result: T): T => {
    if (typeof key === 'string') readKeys.add(key);
    return result;
  };
  return {
    // Liquid tests whether a property is an own one before it reads it.
    config: withSettings(
      new Proxy(config, {
        getOwnPropertyDescriptor: (target, key) => recordRead(key, Reflect.getOwnPropertyDescriptor(target, key)),
        ownKeys: (target) => recordRead('*', Reflect.ownKeys(target)),
      }),
      () => recordRead('*', sortedSettings),
    ),
    entries: new Proxy(entries, { get: (target, key): unknown => recordRead<unknown>('*', Reflect.get(target, key)) }),
  };
}

/** Makes filters such as `join` and `append` print the objects in a value as JSON, and not as `[object Object]`. */
function printAsJson(value: unknown): void {
  if (Array.isArray(value)) for (const item of value) printAsJson(item);
  if (!isPlainObject(value) || Symbol.toPrimitive in value) return;
  Object.defineProperty(value, Symbol.toPrimitive, { value: () => toJson(value) });
  printAsJson(Object.values(value));
}

/**
 * Returns the names that a template reads as `env.NAME`, unless `env` is its own variable there.
 *
 * @throws Error if it cannot be read or parsed
 */
export function checkTemplate(file: string): readonly string[] {
  return withTemplate(file, (liquid, parsed) => {
    try {
      const reads = liquid.analyzeSync(parsed).globals['env'] ?? [];
      return [...new Set(reads.flatMap(({ segments: [, name] }) => (typeof name === 'string' ? [name] : [])))];
    } catch {
      // The analysis opens every included file, also one that rendering never reaches.
      return [];
    }
  });
}

/** Makes reading an unnamed variable an error, also in a condition or before `default`, where it would look like an unset one. */
function guarded(env: TemplateEnv): TemplateEnv {
  return new Proxy(env, {
    getOwnPropertyDescriptor: (target, name) => {
      if (typeof name === 'string' && !Object.hasOwn(target, name)) throw new Error(unnamedVariableText(name));
      return Reflect.getOwnPropertyDescriptor(target, name);
    },
  });
}

/**
 * Renders a template.
 *
 * @throws Error that names the file and the line, and the key if one is missing
 */
export function renderTemplate(file: string, data: TemplateData, env?: TemplateEnv): string {
  const globals = env === undefined ? {} : { env: guarded(env) };
  return withTemplate(file, (liquid, parsed) =>
    String(liquid.renderSync(parsed, new StrictContext({ ...data }, liquid.options, { sync: true, globals }, { liquid }))),
  );
}

function withTemplate<T>(file: string, work: (liquid: Liquid, parsed: Template[]) => T): T {
  const folder = dirname(resolve(file));
  const text = readTemplate(file);
  /** Files by their text: the template and what it includes. */
  const files = new Map([[text, resolve(file)]]);
  const readFileSync = (included: string): string => {
    const part = readTemplate(included);
    files.set(part, included);
    return part;
  };
  const liquid = new Liquid({
    fs: { ...confinedFs, readFileSync },
    root: [folder],
    partials: [folder],
    layouts: [folder],
    ownPropertyOnly: true,
    strictVariables: true,
    strictFilters: true,
    // A missing variable is allowed in the condition of `if`, and before `default`.
    lenientIf: true,
    parseLimit: templateCharsMax,
    renderLimit: renderMsMax,
    memoryLimit: liquidMemoryMax,
    outputEscape: plainText,
    operators,
  });
  registerStrictTags(liquid);
  registerConditions(liquid);
  liquid.registerFilter('default', (value: unknown, fallback: unknown) => (isAbsent(value) ? fallback : value));
  liquid.registerFilter('json', (value: unknown, indent?: unknown) => toJson(value, indentWidth(indent)));
  const anchors = new Set<string>();
  liquid.registerFilter('yaml', (value: unknown, indent?: unknown) => toYaml(value, indentWidth(indent), anchors));
  liquid.registerFilter('sh', (value: unknown) => shellWord(plainText(value)));
  try {
    return work(liquid, liquid.parse(text, resolve(file)));
  } catch (error) {
    const named = withFileName(error, files);
    if (named instanceof Error) named.message += undefinedVariableHint(named.message);
    throw named;
  }
}

/** Says what to write in place of a name that templates do not know. A missing key or field gets no hint. */
function undefinedVariableHint(message: string): string {
  const name = /^undefined variable: ([\w-]+),/.exec(message)?.[1];
  if (name === undefined) return '';
  return name === 'env' ? `; ${unnamedVariableText('NAME')}` : "; an entry is read as config['KEY']";
}

/** Whether `default` replaces a value. Liquid would replace `false` too, and so switch on what an entry switches off. */
function isAbsent(value: unknown): boolean {
  return value === undefined || value === null || value === '' || (Array.isArray(value) && value.length === 0);
}

/** Reads a template without its byte order mark, which programs would find in the middle of their files, or in front of the first word. */
function readTemplate(file: string): string {
  return readTextFile(file).replace(/^\ufeff/, '');
}

/** Adds the file to an error of Liquid that only names the line, as for an undefined variable. */
function withFileName(error: unknown, files: ReadonlyMap<string, string>): unknown {
  if (!LiquidError.is(error) || error.token.file !== undefined) return error;
  const file = files.get(error.token.input);
  return file === undefined
    ? error
    : new Error(
        error.message.replace(/, line:\d+, col:\d+$/, (position) => `, file:${file}${position}`),
        { cause: error },
      );
}

/** Formats a value for output. Data is printed as JSON, because `[object Object]` would be useless. */
function plainText(value: unknown): string {
  if (typeof value === 'string') return value;
  if (value instanceof WrittenNumber || value instanceof WrittenText) return value.valueOf();
  return value === null || value === undefined ? '' : toJson(value);
}

function indentWidth(indent: unknown): number {
  return typeof indent === 'number' && indent >= 0 && indent <= 40 ? Math.floor(indent) : 0;
}

const confinedFs: FS = {
  sep,
  dirname,
  existsSync,
  exists: (file) => Promise.resolve(existsSync(file)),
  readFileSync: readTemplate,
  readFile: (file) => Promise.resolve(readTemplate(file)),
  resolve: (folder, file, extension) => resolve(folder, file.includes('.') ? file : `${file}${extension}`),
  containsSync: isInside,
  contains: (folder, file) => Promise.resolve(isInside(folder, file)),
};

function isInside(folder: string, file: string): boolean {
  return existsSync(file) && realpathSync(file).startsWith(`${realpathSync(folder)}${sep}`);
}
