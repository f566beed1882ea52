/** Reads and writes `.properties` files as `java.util.Properties` does. */
import type { OnNote, ParsedEntry } from './entry.ts';
import { annotatedEntry, readComments, statedType, writeComments } from './annotations.ts';
import { variableValue } from './env-variables.ts';
import { multiDocumentError, isSection, sectionError } from './whole-file.ts';

const BLANK = /^[ \t\f]*/;
/** Matches the key, up to the first separator without a backslash before it, and the separator. */
const KEY = /^((?:\\[^]|[^\\=: \t\f])*)[ \t\f]*[=:]?[ \t\f]*/;
/** Matches the line with which Spring separates documents, for example for several profiles. */
const SEPARATOR = /^[#!]---[ \t]*$/;
const CONTROLS: Readonly<Record<string, string>> = { t: '\t', n: '\n', r: '\r', f: '\f' };

/** @throws Error naming the first invalid line, or if there are several documents */
export function readProperties(source: string, onNote?: OnNote): readonly ParsedEntry[] {
  const documents = propertiesDocuments(source, onNote);
  if (documents.length > 1) throw new Error(multiDocumentError(documents.length, source));
  return documents[0] ?? [];
}

/** Returns the entries of each document that has any. @throws Error naming the first invalid line */
export function propertiesDocuments(source: string, onNote?: OnNote): readonly (readonly ParsedEntry[])[] {
  const lines = source.split(/\r\n|\n|\r/);
  const documents: ParsedEntry[][] = [[]];
  let comments: string[] = [];
  for (let at = 0; at < lines.length; at += 1) {
    const firstLine = at + 1;
    if (SEPARATOR.test(lines[at] ?? '')) documents.push([]);
    let text = (lines[at] ?? '').replace(BLANK, '');
    // A backslash alone continues nothing, so the next line may still be a comment.
    if (text === '' || text === '\\' || text.startsWith('#') || text.startsWith('!')) {
      comments.push(text);
      continue;
    }
    const parts = [];
    // An odd number of backslashes at the end continues the line.
    for (; /(?<!\\)(?:\\\\)*\\$/.test(text); text = (lines[at] ?? '').replace(BLANK, '')) {
      parts.push(text.slice(0, -1));
      at += 1;
    }
    const logicalLine = [...parts, text].join('');
    if (isSection(logicalLine)) throw new Error(sectionError(firstLine));
    const [head = '', name = ''] = KEY.exec(logicalLine) ?? [];
    const [key, value] = [unescaped(name, firstLine), logicalLine.slice(head.length)];
    const annotation = readComments(comments, { line: firstLine, onNote, sets: (annotatedKey) => annotatedKey === key });
    const formatValue = (stored: string): string => escapedValue(variableValue({ type: annotation.type ?? 'text', value: stored }));
    const entry = annotatedEntry({ key, value: unescaped(value, firstLine), source: value }, annotation, formatValue);
    documents.at(-1)?.push({ ...entry, line: firstLine });
    comments = [];
  }
  return documents.filter((entries) => entries.length > 0);
}

function unescaped(text: string, line: number): string {
  return text.replaceAll(/\\(?:u([0-9a-fA-F]{4})|([^]|$))/g, (_, code: string | undefined, letter: string | undefined) => {
    if (code !== undefined) return String.fromCharCode(Number.parseInt(code, 16));
    if (letter === 'u') throw new Error(`line ${line} has \\u without four hexadecimal digits: in this format a backslash is written \\\\`);
    return CONTROLS[letter ?? ''] ?? letter ?? '';
  });
}

/** Writes entries as a properties file, in characters that Java reads in every encoding. */
export function writeProperties(entries: readonly ParsedEntry[]): string {
  return entries
    .map((entry) => {
      const written = variableValue(entry);
      const comments = writeComments(entry, { ...statedType(entry), ...(written !== entry.value && { value: entry.value }) });
      return `${comments}${escaped(entry.key).replaceAll(/[ =:]/g, '\\$&')}=${escapedValue(written)}\n`;
    })
    .join('');
}

function escapedValue(value: string): string {
  return escaped(value).replace(/^ /, '\\ ');
}

const ESCAPES: Readonly<Record<string, string>> = { '\t': '\\t', '\n': '\\n', '\r': '\\r', '\f': '\\f', '\\': '\\\\' };

function escaped(text: string): string {
  return text
    .replaceAll(/[^ -[\]-~]/g, (character) => ESCAPES[character] ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`)
    .replace(/^[#!]/, '\\$&');
}
