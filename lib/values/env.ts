/** Reads and writes `.env` files as shells, Node.js, dotenv and Compose do. Where these disagree, a value is never cut or executed. */
import { joinTruncated } from '../kernel/truncate.ts';
import type { OnNote, ParsedEntry } from './entry.ts';
import { type Expansion, expandReferences } from './env-references.ts';
import { isVariable, variableOf, variableValue } from './env-variables.ts';
import { type Annotation, WARNING_PREFIX, annotatedEntry, readComments, statedType, writeComments } from './annotations.ts';
import { isSection, sectionError } from './whole-file.ts';

const NAME = /[^\S\n]*(?:export[^\S\n]+)?(\w[\w.\-/]*)[^\S\n]*=/y;
const LATER_NAME = new RegExp(`\\n${NAME.source}`, 'g');
const BLANK = /[^\S\n]*/y;
const QUOTES: readonly string[] = ['"', "'", '`'];
/** Matches the rest of a line after a value: the `;` of a shell, or a comment. */
const LINE_END = /[^\S\n]*;?[^\S\n]*(?:\n|$)|[^\S\n]+#/y;
/** Matches a line that has no value, and passes on what other lines have set. */
const EXPORT = /^\s*export(?:[^\S\n]+[A-Za-z_]\w*)+[^\S\n]*;?[^\S\n]*(?:#.*)?$/;
const LINES_SHOWN_MAX = 20;
const UNRESOLVED = 'it refers to a variable that no line above sets, or to a shell feature: the reference is stored as written';
const SHELL_DIFFERS =
  'a shell reads this value differently: put it in single quotes if it is meant as written, or in double quotes to expand references';
const LINE_BREAK = 'in double quotes, \\n and \\r are stored as line breaks, which a shell would not do';
/** Matches what a shell acts on outside quotes, and we do not: escapes, quotes, operators, `~`, and white space. */
const BARE_SYNTAX = /\\(?!\$)|\\\\|['"`;&|<>()]|(?:^|:)~|\s/;
/** Matches a default or an alternative whose quotes we read as a shell does. */
const QUOTED_WORD = /\$\{\w+:?[-+=](?:"[^"'\\`]*"|'[^"'\\]*')\}/g;

/** @throws Error naming the first invalid line */
export function readEnv(source: string, onNote?: OnNote): readonly ParsedEntry[] {
  const text = source.replaceAll('\r\n', '\n');
  const entries: ParsedEntry[] = [];
  const variables = new Map<string, string>();
  /** Key of the entry that each variable has become. */
  const keys = new Map<string, string>();
  const linesNeedingEnvironment: number[] = [];
  let comments: string[] = [];
  let line = 1;
  for (let at = 0; at < text.length;) {
    let end = endOfLine(text, at);
    const firstLine = text.slice(at, end);
    if (/^\s*(?:#|$)/.test(firstLine)) comments.push(firstLine);
    // An empty comment keeps the distance between an annotation and its line.
    else if (EXPORT.test(firstLine)) comments.push('#');
    else {
      const nameLength = matchLength(NAME, text, at);
      if (nameLength === 0) throw new Error(isSection(firstLine) ? sectionError(line) : `line ${line} is not NAME=value`);
      const scanned = readValue(text, at + nameLength, line);
      end = endOfLine(text, scanned.end);
      const key = /\w[\w.\-/]*(?=[^\S\n]*=$)/.exec(text.slice(at, at + nameLength))?.[0] ?? '';
      const pieces = scanned.pieces.map((piece) => expand(piece, variables));
      const value = pieces.map((piece) => piece.text).join('');
      const isDetached = value !== '' && /\S=\s$/.test(text.slice(at, at + nameLength + 1));
      const differs = isDetached || scanned.isLoose === true || scanned.pieces.some(shellDiffers);
      const shellNote = differs ? SHELL_DIFFERS : scanned.pieces.some(hasEscapedLineBreak) ? LINE_BREAK : undefined;
      const note = pieces.some(({ unresolved }) => unresolved) ? UNRESOLVED : shellNote;
      const annotation = readComments(comments, {
        line,
        onNote,
        sets: (annotatedKey, each) => exportsAs(annotatedKey, each, key, variables),
      });
      variables.set(key, value);
      const entry = annotatedEntry({ key, value, source: text.slice(at + nameLength, scanned.end) }, annotation, (stored) =>
        quoteValue(variableValue({ type: annotation.type ?? 'text', value: stored })),
      );
      const expands = scanned.pieces.flatMap(referencesIn).flatMap((used) => keys.get(used) ?? []);
      keys.set(key, entry.key);
      const usesDefault = pieces.some((piece) => piece.usesDefault === true) || undefined;
      if (pieces.some((piece) => piece.needsEnvironment === true)) linesNeedingEnvironment.push(line);
      const enclosedNames = Array.from(text.slice(at, scanned.end).matchAll(LATER_NAME), ([, name = '']) => name);
      entries.push({
        ...entry,
        line,
        note,
        usesDefault,
        ...(scanned.dropsQuotes === true && { dropsQuotes: true }),
        ...(expands.length > 0 && { expands }),
        ...(enclosedNames.length > 0 && { enclosedNames }),
      });
      comments = [];
    }
    for (let each = text.indexOf('\n', at); each !== -1 && each <= end; each = text.indexOf('\n', each + 1)) line += 1;
    at = end + 1;
  }
  if (linesNeedingEnvironment.length > 0) throw environmentError(linesNeedingEnvironment);
  return entries;
}

/** It does not name the variable, which may be a part of a password. */
function environmentError([first, ...others]: readonly number[]): Error {
  const more = others.length === 0 ? '' : ` (also in line ${joinTruncated(others.map(String), LINES_SHOWN_MAX)})`;
  return new Error(
    `line ${first} has a form such as \${NAME:-default} for a variable that no line above sets, so its value depends on the machine${more}: ` +
      "write the value itself, set the variable in a line above, or use single quotes to keep the text. With run --keep-env, a machine's own variables win",
  );
}

function referencesIn({ quote, text }: Piece): readonly string[] {
  return quote === '' || quote === '"' ? Array.from(text.matchAll(/\$\{?([A-Za-z_]\w*)/g), ([, name = '']) => name) : [];
}

/** Whether an export writes a key as the variable `name`. */
function exportsAs(key: string, annotation: Annotation, name: string, earlierVariables: ReadonlyMap<string, string>): boolean {
  if (annotation.name !== undefined) return annotation.name === name;
  const plain = plainName(key);
  // Earlier exports did not record numbered names. Such a name follows the variable that has taken the plain one.
  return name === plain || name === key || (name.replace(/_\d+$/, '') === plain && (plain === '_' || earlierVariables.has(plain)));
}

/** Whether a shell gives a piece another meaning than we do, or than dotenv does. */
function shellDiffers({ quote, text }: Piece): boolean {
  if (quote === '') return BARE_SYNTAX.test(text.replaceAll(QUOTED_WORD, ''));
  if (quote !== '"') return quote === '`' || text.includes("\\'");
  const hidesBrace = /\$\{\w+:?[-+=]/.test(text) && /'[^'}]*\}[^']*'/.test(text);
  return hidesBrace || /\\\n|`/.test(text.replaceAll(/\\[\\`]/g, ''));
}

function hasEscapedLineBreak({ quote, text }: Piece): boolean {
  return quote === '"' && /\\[nr]/.test(text.replaceAll('\\\\', ''));
}

function endOfLine(text: string, from: number): number {
  const end = text.indexOf('\n', from);
  return end === -1 ? text.length : end;
}

function matchLength(pattern: RegExp, text: string, from: number): number {
  pattern.lastIndex = from;
  return pattern.exec(text)?.[0].length ?? 0;
}

function isLineEndAt(text: string, at: number): boolean {
  LINE_END.lastIndex = at;
  return LINE_END.test(text);
}

/** A part of a value with the quote around it; empty for none. */
interface Piece {
  readonly quote: string;
  readonly text: string;
}

interface ScannedValue {
  readonly pieces: readonly Piece[];
  /** Offset after the value. */
  readonly end: number;
  /** Whether a shell would end the value elsewhere. */
  readonly isLoose?: boolean;
  readonly dropsQuotes?: boolean;
}

function readValue(text: string, from: number, line: number): ScannedValue {
  const start = from + matchLength(BLANK, text, from);
  const quote = text[start] ?? '';
  if (!QUOTES.includes(quote)) return bareValue(text, from);
  const whole = quotedValue(text, start, quote);
  if (whole !== null && isLineEndAt(text, whole.end)) return whole;
  const joined = quote === '`' ? null : joinedValue(text, start);
  if (joined !== null) return joined;
  // dotenv takes everything between quotes at the two ends of a line, other quotes included.
  const rest = text.slice(start, endOfLine(text, start)).trimEnd();
  if (rest.length > 1 && rest.endsWith(quote)) {
    const inner = rest.slice(1, -1);
    return { pieces: [{ quote, text: inner }], end: start + rest.length, isLoose: inner.replaceAll(QUOTED_WORD, '').includes(quote) };
  }
  throw new Error(
    whole === null ? `the quote ${quote} in line ${line} is not closed` : `line ${line} continues after the quote that closes its value`,
  );
}

function bareValue(text: string, from: number): ScannedValue {
  const end = endOfLine(text, from);
  const value = text
    .slice(from, end)
    .replace(/\s#.*$/, '')
    .trim();
  return { pieces: [{ quote: '', text: value }], end: from + text.slice(from, end).trimEnd().length };
}

/**
 * Reads a quoted value. A quote after a backslash belongs to the value. Only at the end of a line may it close the value: `'C:\'` is a
 * folder.
 */
function quotedValue(text: string, start: number, quote: string): ScannedValue | null {
  let fallbackEnd: number | null = null;
  for (let at = start + 1; at < text.length; at += 1) {
    const escaped = text[at] === '\\' && text[at + 1] === quote;
    if (text[at] === quote)
      return fallbackEnd !== null && !isLineEndAt(text, at + 1)
        ? valueBetween(text, start, fallbackEnd, quote)
        : valueBetween(text, start, at, quote);
    if (escaped && isLineEndAt(text, at + 2)) {
      if (quote !== '"') return valueBetween(text, start, at + 1, quote);
      fallbackEnd ??= at + 1;
    }
    if (escaped || (quote === '"' && text[at] === '\\')) at += 1;
  }
  return fallbackEnd === null ? null : valueBetween(text, start, fallbackEnd, quote);
}

function valueBetween(text: string, start: number, end: number, quote: string): ScannedValue {
  return { pieces: [{ quote, text: text.slice(start + 1, end) }], end: end + 1 };
}

/** Reads one word of a shell, made of quoted and unquoted pieces; null if there is none. */
function joinedValue(text: string, start: number): ScannedValue | null {
  const part = /'([^']*)'|"((?:[^"\\]|\\[^])*)"|\\([^\n])|([^\s'"\\#;&|<>()][^\s'"\\;&|<>()]*)/y;
  const pieces: Piece[] = [];
  let end = start;
  let dropsQuotes = false;
  let previous = '';
  for (;;) {
    part.lastIndex = end;
    const match = part.exec(text);
    if (match === null) return isLineEndAt(text, end) ? { pieces, end, dropsQuotes } : null;
    const [all, single, double, letter, bare] = match;
    // An escaped quote and a change of quotes are how shells write a quote within a value. Other joints may be part of a password.
    dropsQuotes ||= letter === undefined ? bare !== undefined || all[0] === previous[0] : !QUOTES.includes(letter);
    previous = all;
    pieces.push(
      double === undefined ? { quote: bare === undefined ? "'" : '', text: single ?? letter ?? bare ?? '' } : { quote: '"', text: double },
    );
    end += all.length;
  }
}

/**
 * Returns the text that a piece stands for. As in shells and Compose, a variable that the lines above have set is replaced by its value,
 * except between single quotes.
 */
function expand({ quote, text }: Piece, variables: Map<string, string>): Expansion {
  if (quote !== '' && quote !== '"') return { text: text.replaceAll(`\\${quote}`, quote), unresolved: false };
  return expandReferences(text, variables, quote === '"');
}

/** Writes entries as a `.env` file: `db/url` becomes `DB_URL`, with a comment above that keeps the original key. */
export function writeEnv(entries: readonly ParsedEntry[]): string {
  // Shells overwrite the variable `_` with every command.
  const usedNames = new Set(['_', ...entries.map(({ key }) => key).filter(isVariable)]);
  return entries.map((entry) => formatVariable(entry, isVariable(entry.key) ? entry.key : freeName(entry.key, usedNames))).join('');
}

/**
 * Where keys of several layers are one variable in `run`, gives all of them the value of the last layer.
 *
 * @param layers the sources, and then the consumer
 */
export function withVariablePrecedence<E extends { readonly namespace: string; readonly key: string }>(
  entries: readonly E[],
  layers: readonly string[],
): readonly E[] {
  const ordered = entries.toSorted((a, b) => layers.indexOf(a.namespace) - layers.indexOf(b.namespace));
  const winners = new Map(ordered.map((entry) => [variableOf(entry.key, ''), entry]));
  return entries.map((entry) => {
    const winner = winners.get(variableOf(entry.key, '')) ?? entry;
    return winner.namespace === entry.namespace ? entry : { ...winner, key: entry.key };
  });
}

function plainName(key: string): string {
  if (isVariable(key)) return key;
  return key
    .toUpperCase()
    .replaceAll(/[^A-Z0-9_]/g, '_')
    .replace(/^(?=\d)/, '_');
}

function freeName(key: string, usedNames: Set<string>): string {
  const plain = plainName(key);
  let name = plain;
  for (let suffix = 2; usedNames.has(name); suffix += 1) name = `${plain}_${suffix}`;
  usedNames.add(name);
  return name;
}

function formatVariable(entry: ParsedEntry, name: string): string {
  const { key, value } = entry;
  const line = `${name}=${quoteValue(variableValue(entry))}\n`;
  const roundTrips = readEnv(line)[0]?.value === value;
  const annotation = {
    ...(name === key ? {} : { key }),
    ...(name === plainName(key) ? {} : { name }),
    ...statedType(entry),
    ...(roundTrips ? {} : { value }),
  };
  const programs = misreaders(variableValue(entry));
  const note = programs.length === 0 ? '' : `${WARNING_PREFIX}${programs.join(', ')}.\n`;
  return `${note}${writeComments(entry, annotation)}${line}`;
}

/** Quotes a value so that most programs read it unchanged and no shell executes it. */
function quoteValue(value: string): string {
  if (/^[\w@%+:,./=-]*$/.test(value)) return value;
  if (!value.includes("'") && !value.endsWith('\\')) return `'${value}'`;
  return `"${value.replaceAll(/[\\"$`]/g, '\\$&')}"`;
}

/** Names the programs that read the result of `quoteValue` as another value. */
function misreaders(value: string): readonly string[] {
  if (value.includes('\0')) return ['everything: no variable can hold it'];
  if (value.includes('\r')) return ['Node.js', 'dotenv', 'python-dotenv'];
  if (!value.includes("'") && !value.endsWith('\\')) return /\\\\|\$\{/.test(value) ? ['python-dotenv'] : [];
  if (!/[\\"$`]/.test(value)) return [];
  if (value.includes('`')) return ['Node.js', 'dotenv', 'python-dotenv', 'Compose'];
  return /\$|\\$/.test(value) ? ['Node.js', 'dotenv', 'python-dotenv'] : ['Node.js', 'dotenv'];
}
