/** Reads and writes documents that hold many entries: exports, and plain maps of keys to values. */
import { ENTRY_TYPES, type EntryType } from '../contract/model.ts';
import { checkValue } from './check-value.ts';
import type { DocumentNote, OnNote, ParsedEntry } from './entry.ts';
import { writeEnv, readEnv } from './env.ts';
import { type ValueViolation, violationAt, isViolation } from './violation.ts';
import { typeOfFile } from './file-type.ts';
import { jsonEntries } from './json-entries.ts';
import { withoutComments } from './json.ts';
import { withAnnotatedTypes, writeComments } from './annotations.ts';
import type { FoundSettings } from './importers/types.ts';
import { plainViolation } from './plain-violation.ts';
import { propertiesDocuments, readProperties, writeProperties } from './properties.ts';
import { withRestrictedEntries, withRestrictedKeys } from './restricted-keys.ts';
import type { Shape } from './shape.ts';
import { mergeProfiles, SPRING_SHAPE } from './spring.ts';
import { unreadableReason } from './unreadable-file.ts';
import { CONFLICT, conflictLine, isSection } from './whole-file.ts';
import { isKeptAsWritten, numberAsYaml, scalarAsJson } from './yaml-scalars.ts';
import { yamlString } from './yaml-text.ts';

export const TRANSFER_FORMATS = ['json', 'yaml', 'env', 'properties'] as const;
export type TransferFormat = (typeof TRANSFER_FORMATS)[number];
/** Formats that can be read. Only `TRANSFER_FORMATS` can hold every entry with its type. */
export const IMPORT_FORMATS = [...TRANSFER_FORMATS, 'toml', 'ini'] as const;
export type ImportFormat = (typeof IMPORT_FORMATS)[number];

export type ParseResult =
  | {
      readonly kind: 'entries';
      readonly entries: readonly ParsedEntry[];
      /** The namespace that an export names; absent in other documents. */
      readonly namespace?: string | undefined;
      readonly notes?: readonly DocumentNote[] | undefined;
    }
  /** The document as a whole is invalid. */
  | { readonly kind: 'error'; readonly message: string };

/** Key that marks documents written by an export, so that values and types come back unchanged. */
const DOCUMENT_MARK = 'confman';
/** Version of the format, written for later readers. */
const FORMAT_VERSION = 1;

const OLD_LINE_BREAK = 'parsers of YAML 1.1 read U+0085, U+2028 and U+2029 as line breaks: write them as escapes in double quotes';
const CONSUL_NOTE =
  'this list is read as an export of Consul, so its values are decoded from base64: if they are plain, write a map of keys to values';
const NO_MAP: ParseResult = { kind: 'error', message: 'it must be a map of keys to values, or what an export has written' };

/** Returns the format that a file name suggests; null if it suggests none. */
export function formatOfName(name: string): ImportFormat | null {
  if (/\.toml$/i.test(name)) return 'toml';
  if (/\.(?:ini|cnf)$/i.test(name)) return 'ini';
  if (/\.json$/i.test(name)) return 'json';
  if (/\.ya?ml$/i.test(name)) return 'yaml';
  if (/\.properties$/i.test(name)) return 'properties';
  return /(?:^|\/)[^/]*\.env$|(?:^|\/)\.env[^/]*$/i.test(name) ? 'env' : null;
}

/** Matches a name that no variable has. Files of Java properties have such names, though not always in their first line. */
const DOTTED_NAME = /^[ \t]*\w+(?:\.\w+)+[ \t]*=/m;
const IN_QUOTES = /=[ \t]*["']/;

/** Detects the format of a document by its first line; null if it may be YAML. */
export function formatOfText(text: string): TransferFormat | null {
  // JSON with comments may begin with one.
  const content = /^\s*\//.test(text) ? withoutComments(text) : text;
  const firstLine = content.split(/[\r\n]+/).find((line) => !/^\s*(?:[#!;]|$)/.test(line)) ?? '';
  if (isSection(firstLine)) return 'properties';
  if (/^\s*[{[]/.test(firstLine)) return 'json';
  // A quoted value rules out Java properties, which have no quotes. Variables of Terraform begin in this way.
  if (/^\s*(?:export\s+)?[A-Za-z_]\w*(?:=|\s*=\s*["'])/.test(firstLine))
    return DOTTED_NAME.test(text) && !IN_QUOTES.test(text) ? 'properties' : 'env';
  return /^\s*[\w./-]+\s*=/.test(firstLine) ? 'properties' : null;
}

/** Returns the format of a document that an export has written, by its beginning; null for any other text. */
export function formatOfExport(text: string): 'json' | 'yaml' | null {
  if (/^\s*\{\s*"confman":\s*\d+,\s*"namespace":/.test(text)) return 'json';
  return /^confman: \d+\r?\nnamespace: /.test(text) ? 'yaml' : null;
}

/** Returns why a document must not be imported, even if it parses; null if it may be. An export may hold encrypted files as values. */
export function documentError(source: string, parsed: ParseResult): string | null {
  const error = unreadableReason(source);
  if (error === null || parsed.kind === 'error') return error;
  // The value has to be of the same tool: the metadata of SOPS has a key that is encrypted with age or OpenPGP.
  return parsed.entries.some(({ key, value }) => key !== 'sops' && unreadableReason(value) === error) ? null : error;
}

/**
 * Parses a document into entries, whose values are copied from its text.
 *
 * @param shapeOrSeparator the shape, or only its separator
 */
export async function parseDocument(
  format: ImportFormat,
  source: string,
  shapeOrSeparator: Shape | string | null = null,
): Promise<ParseResult> {
  const shape = shapeOrSeparator === null || typeof shapeOrSeparator === 'string' ? { separator: shapeOrSeparator } : shapeOrSeparator;
  const text = normalizeLineEnds(source.replace(/^\ufeff/, ''));
  const notes: DocumentNote[] = [];
  const onNote: OnNote = (note) => void notes.push(note);
  const parsed = await parseText(format, text, shape, onNote);
  // Markers within a quoted value are part of it.
  const conflict = conflictLine(text);
  if (conflict !== null && (parsed.kind === 'error' || parsed.entries.some(({ line }) => line === conflict)))
    return { kind: 'error', message: `line ${conflict}: ${CONFLICT}` };
  if (parsed.kind === 'error') return parsed;
  const isFlattened = typeof shape.separator === 'string' && ['json', 'yaml', 'toml'].includes(format);
  // For Spring, the dotted and the nested form are one property, and the last one counts.
  const collision = isFlattened && shape.springProfiles === undefined ? collisionOf(parsed.entries) : null;
  if (collision !== null) return collision;
  const typed = format === 'env' || format === 'properties' ? parsed.entries : withAnnotatedTypes(parsed.entries, text, onNote);
  const entries = withRestrictedEntries(typed, text, shape);
  return { ...parsed, entries, ...(notes.length === 0 ? {} : { notes }) };
}

/** Finds two different settings to which flattening has given the same key. */
function collisionOf(entries: readonly ParsedEntry[]): ParseResult | null {
  const lines = new Map<string, number | undefined>();
  for (const { key, line } of entries) {
    const other = lines.get(key);
    if (other !== undefined) return { kind: 'error', message: `line ${line}: the key ${key} is also set in line ${other}` };
    lines.set(key, line);
  }
  return null;
}

async function parseText(format: ImportFormat, text: string, shape: Shape, onNote: OnNote): Promise<ParseResult> {
  if (text.trim() === '' && (format === 'json' || format === 'yaml')) return { kind: 'error', message: 'there is nothing in it' };
  const { springProfiles: profiles } = shape;
  switch (format) {
    case 'env':
      return tryParse(() => readEnv(text, onNote));
    case 'properties':
      return tryParse(() =>
        profiles === undefined ? readProperties(text, onNote) : mergeProfiles(propertiesDocuments(text, onNote), profiles, onNote),
      );
    case 'json':
      return parseJson(text, shape, onNote);
    case 'yaml': {
      const offset = text.search(/[\u0085\u2028\u2029]/);
      if (offset >= 0) onNote({ line: violationAt(text, offset, '').line, text: OLD_LINE_BREAK });
      if (profiles === undefined) return parseYaml(text, shape, onNote);
      const documents = (await import('./yaml-entries.ts')).yamlDocuments(text, { ...SPRING_SHAPE, springProfiles: profiles });
      if (documents === null) return NO_MAP;
      return isViolation(documents) ? failureOf(documents) : tryParse(() => mergeProfiles(documents, profiles, onNote));
    }
    case 'ini': {
      const { readIni } = await import('./ini/ini.ts');
      return tryParse(() => readIni(text, shape, onNote));
    }
    case 'toml': {
      const { readToml } = await import('./toml.ts');
      return tryParse(() => readToml(text, shape));
    }
  }
}

/** Replaces the line ends of Windows and of old Macs. */
function normalizeLineEnds(text: string): string {
  return text.includes('\n') ? text.replaceAll('\r\n', '\n') : text.replaceAll('\r', '\n');
}

function failureOf({ line, column, detail }: ValueViolation): ParseResult {
  return { kind: 'error', message: `line ${line}, column ${column}: ${detail}` };
}

function tryParse(read: () => readonly ParsedEntry[]): ParseResult {
  try {
    return { kind: 'entries', entries: read() };
  } catch (error) {
    return { kind: 'error', message: error instanceof Error ? error.message : String(error) };
  }
}

async function parseJson(source: string, shape: Shape, onNote: OnNote): Promise<ParseResult> {
  const text = plainViolation('json', source) === null ? source : withoutComments(source);
  const error = plainViolation('json', text);
  if (error !== null) return failureOf(error);
  const content: unknown = JSON.parse(text);
  const recognized = fromExport(content) ?? (await fromApiOutput(content, text, onNote));
  if (recognized !== null) return recognized;
  const entries = jsonEntries(text, shape);
  return entries === null ? NO_MAP : { kind: 'entries', entries };
}

async function parseYaml(text: string, shape: Shape, onNote: OnNote): Promise<ParseResult> {
  const { yamlData, yamlEntries } = await import('./yaml-entries.ts');
  const entries = yamlEntries(text, shape);
  if (entries === null) return NO_MAP;
  if (isViolation(entries) && /^kind: *(?:ConfigMap|Secret)\b/m.test(text)) {
    // Manifests often have several documents, which other maps may not have.
    const { readKubernetes } = await import('./importers/api-output.ts');
    const found = tryRead(() => readKubernetes(text));
    if (found !== null) return { kind: 'entries', entries: await entriesOfSettings(found, onNote) };
  }
  if (isViolation(entries)) return failureOf(entries);
  const keys = new Set(entries.map(({ key }) => key));
  const content = keys.has(DOCUMENT_MARK) || keys.has('apiVersion') ? yamlData(text) : null;
  return fromExport(content) ?? (await fromApiOutput(content, text, onNote)) ?? { kind: 'entries', entries };
}

/** Parses the API output of another system, each setting with its path; null if the content is not one. */
async function fromApiOutput(content: unknown, text: string, onNote: OnNote): Promise<ParseResult | null> {
  if (typeof content !== 'object' || content === null) return null;
  const { readApiOutput: readAnswer } = await import('./importers/api-output.ts');
  let output;
  try {
    output = readAnswer(content, text);
  } catch (error) {
    return { kind: 'error', message: error instanceof Error ? error.message : String(error) };
  }
  if (output === null) return null;
  // Secret managers export lists of the same shape, with plain values.
  if (output.system === 'Consul') onNote({ text: CONSUL_NOTE });
  return { kind: 'entries', entries: await entriesOfSettings(output.found, onNote) };
}

/** Returns what a reader finds; null if it cannot read the text. */
function tryRead(read: () => FoundSettings): FoundSettings | null {
  try {
    return read();
  } catch {
    return null;
  }
}

/** Converts the settings of another system to entries, whose keys are their whole paths. */
export async function entriesOfSettings({ settings, skipped, refused }: FoundSettings, onNote?: OnNote): Promise<readonly ParsedEntry[]> {
  for (const { at, text } of skipped) onNote?.({ text: `${at}: ${text}` });
  const entries: ParsedEntry[] = refused.map(({ at, text: fault }) => ({ key: at, value: '', type: 'text', fault }));
  for (const { namespace, path, value, type: statedType, isSecret, secretIn } of settings) {
    const key = namespace === undefined ? path : `${namespace}/${path}`;
    const type = statedType ?? (await typeOfFile(key, value, checkValue)).type;
    entries.push({ key, value, type, explicitType: statedType !== null, isSecret, secretIn });
  }
  return entries;
}

/** Parses the document of an export; null if no export has written it. */
function fromExport(content: unknown): ParseResult | null {
  if (typeof content !== 'object' || content === null || !(DOCUMENT_MARK in content)) return null;
  if (!('entries' in content) || !Array.isArray(content.entries)) return null;
  const entries: ParsedEntry[] = [];
  for (const [at, item] of (content.entries as readonly unknown[]).entries()) {
    if (!isEntry(item)) return { kind: 'error', message: `entry ${at + 1} needs a key, a value and a type, all of them text` };
    const { key, value, type, description, restricted = false, masked } = item;
    entries.push({
      key,
      value,
      type,
      description,
      explicitType: true,
      isSecret: restricted !== false || undefined,
      isMasked: masked === true || undefined,
    });
  }
  const namespace = 'namespace' in content && typeof content.namespace === 'string' ? content.namespace : undefined;
  return { kind: 'entries', entries, ...(namespace === undefined ? {} : { namespace }) };
}

function isEntry(item: unknown): item is ParsedEntry & { readonly restricted?: unknown; readonly masked?: unknown } {
  if (typeof item !== 'object' || item === null) return false;
  const { key, value, type, description = '' } = item as Partial<Record<keyof ParsedEntry, unknown>>;
  return [key, value, description].every((text) => typeof text === 'string') && ENTRY_TYPES.includes(type as EntryType);
}

/** Writes entries as a document from which `parseDocument` reads the same entries. */
export function writeDocument(format: TransferFormat, namespace: string, entries: readonly ParsedEntry[]): string {
  switch (format) {
    case 'json': {
      const content = {
        [DOCUMENT_MARK]: FORMAT_VERSION,
        namespace,
        entries: entries.map(({ key, type, isSecret, isMasked, description, value }) => ({
          key,
          type,
          restricted: isSecret === true || undefined,
          masked: isMasked === true || undefined,
          description,
          value,
        })),
      };
      return `${JSON.stringify(content, null, 2)}\n`;
    }
    case 'yaml': {
      const items = entries.map(({ key, type, isSecret, isMasked, description, value }) => {
        const fields = [
          `key: ${yamlString(key, null)}`,
          `type: ${type}`,
          isSecret === true ? 'restricted: true' : [],
          isMasked === true ? 'masked: true' : [],
          description === undefined ? [] : `description: ${yamlString(description, null)}`,
          `value: ${yamlString(value, 6)}`,
        ];
        return `  - ${fields.flat().join('\n    ')}\n`;
      });
      const list = items.length === 0 ? ' []\n' : `\n${items.join('')}`;
      return `${DOCUMENT_MARK}: ${FORMAT_VERSION}\nnamespace: ${yamlString(namespace, null)}\nentries:${list}`;
    }
    case 'env':
      return withRestrictedKeys(format, writeEnv(entries), entries);
    case 'properties':
      return withRestrictedKeys(format, writeProperties(entries), entries);
  }
}

/** Writes entries as a map of keys to values, for other programs. Scalars keep their types, and JSON and YAML documents become strings. */
export function writePlainDocument(format: 'json' | 'yaml', entries: readonly ParsedEntry[]): string {
  if (entries.length === 0) return '{}\n';
  if (format === 'yaml') return withRestrictedKeys(format, entries.map(plainYamlLines).join(''), entries);
  const members = entries.map(
    (entry) =>
      `${JSON.stringify(entry.key)}: ${!isBare(entry) ? JSON.stringify(entry.value) : entry.type === 'yaml' ? scalarAsJson(entry.value) : entry.value}`,
  );
  return `{\n  ${members.join(',\n  ')}\n}\n`;
}

function isBare({ type, value }: ParsedEntry): boolean {
  return type === 'yaml' ? isKeptAsWritten(value) : type === 'json' ? value === 'null' : type !== 'text';
}

/** An annotation states the type wherever an import would read another one from the line. */
function plainYamlLines(entry: ParsedEntry): string {
  const { key, type, value } = entry;
  const annotation = type === 'json' || (type === 'yaml' && !isBare(entry)) ? writeComments({ key }, { type }) : '';
  const written = !isBare(entry) ? yamlString(value, 2) : type === 'number' ? numberAsYaml(value) : value;
  return `${annotation}${yamlString(key, 2)}:${written === '' ? '' : ` ${written}`}\n`;
}
