/** Comments that an import reads: descriptions, and the annotations that state keys, types and values. */
import { ENTRY_TYPES, type EntryType } from '../contract/model.ts';
import { textError } from '../contract/names.ts';
import { isSecretKey } from '../contract/secrets.ts';
import type { OnNote, ParsedEntry } from './entry.ts';
import { valueOfFile } from './file-type.ts';
import { suggestType } from './suggest-type.ts';

const ANNOTATION_PREFIX = '# confman: ';
/** Start of an export's warning about a value. */
export const WARNING_PREFIX = '# The next value is read otherwise by ';
/** The same as in `lib/contract/schemas/common.ts`, which browsers do not load. */
const DESCRIPTION_CHARS_MAX = 2000;
/** Matches a commented-out assignment or a shebang. */
const CODE = /^(?:export\s+)?[\w./-]+\s*=|^!/;
/** Matches what ends a comment for some programs, which would then read the rest as an assignment. */
const OTHER_LINE_END = /[\r\u0085\u2028\u2029]/;

const ANY_ANNOTATION = /^\s*(?:#|;|\/\/) confman: (?=\{)/;
const INVALID_NOTE = `this annotation is ignored: it must be a JSON object, and its type one of ${ENTRY_TYPES.join(', ')}`;
const MISPLACED_NOTE = 'this annotation is ignored, because the line below it does not set its key: move, correct or delete it';

/** A comment about the line below it. It contains the value only if the line alone would not reproduce it. */
export interface Annotation {
  readonly key?: string | undefined;
  /** Name of the variable, if it does not follow from the key. */
  readonly name?: string | undefined;
  readonly type?: EntryType | undefined;
  readonly value?: string | undefined;
  readonly description?: string | undefined;
}

/** What the comments above an entry say. */
type Comments = Annotation & Pick<ParsedEntry, 'isCommented'>;

/** Returns the type for the annotation in a format without types, unless every import would choose it anyway. */
export function statedType({ type, value }: ParsedEntry): Annotation {
  return type === 'text' && suggestType(valueOfFile('number', value)) === 'text' ? {} : { type };
}

/**
 * Writes the comments above an entry. A description goes into the annotation if plain comments would not reproduce it, as above a
 * secret. Every annotation has the key, so that it cannot attach to another line when the file is edited.
 */
export function writeComments(
  { key, description = '', isSecret }: Pick<ParsedEntry, 'key' | 'description' | 'isSecret'>,
  fields: Annotation,
): string {
  const lines = description.split('\n').map((line) => `# ${line}`);
  const isPlain = isSecret !== true && !OTHER_LINE_END.test(description) && readComments(lines).description === description;
  const content = isPlain || description === '' ? fields : { ...fields, description };
  const annotation = Object.keys(content).length === 0 ? [] : [ANNOTATION_PREFIX + escapeNonAscii(JSON.stringify({ key, ...content }))];
  return [...(isPlain ? lines : []), ...annotation].map((line) => `${line}\n`).join('');
}

/** Escapes what a properties file cannot hold in every encoding. */
export function escapeNonAscii(json: string): string {
  return json.replaceAll(/[^ -~]/g, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** The line that follows comments. */
interface NextLine {
  readonly line: number;
  /** Whether this line sets the key of an annotation. */
  readonly sets: (key: string, annotation: Annotation) => boolean;
  readonly onNote: OnNote | undefined;
}

/** Reads the comments and blank lines before an entry. The prose directly above it is its description. */
export function readComments(lines: readonly string[], nextLine?: NextLine): Comments {
  let annotation: Annotation = {};
  let prose: string[] = [];
  for (const [at, line] of lines.entries()) {
    const text = line.replace(/^\s*(?:#+|!)/, '').trim();
    if (line.startsWith(ANNOTATION_PREFIX)) {
      const found = readAnnotation(line.slice(ANNOTATION_PREFIX.length));
      if (found !== null && (found.key === undefined || nextLine?.sets(found.key, found) === true)) annotation = found;
      else {
        nextLine?.onNote?.({ line: nextLine.line - lines.length + at, text: found === null ? INVALID_NOTE : MISPLACED_NOTE });
        if (found !== null) prose = [];
      }
    } else if (line.trim() === '' || CODE.test(text)) prose = [];
    else if (/[\p{L}\p{N}]/u.test(text) && !line.startsWith(WARNING_PREFIX)) prose.push(text);
  }
  const description = prose.join('\n');
  if (description === '' || annotation.description !== undefined) return annotation;
  // Descriptions are never masked, so a comment with a credential must not become one.
  const error =
    textError(description, DESCRIPTION_CHARS_MAX) ??
    (isSecretKey({ secret: [] }, '', description) ? 'it seems to contain a credential' : null);
  if (error === null) return { ...annotation, description, isCommented: true };
  nextLine?.onNote?.({ line: nextLine.line, text: `the comment above this line does not become a description: ${error}` });
  return annotation;
}

/** Applies the types that annotations state, in formats whose parsers skip comments. */
export function withAnnotatedTypes(entries: readonly ParsedEntry[], text: string, onNote: OnNote): readonly ParsedEntry[] {
  if (!text.includes(' confman: {')) return entries;
  const lines = text.split('\n');
  return entries.map((entry) => {
    const line = (entry.line ?? 0) - 1;
    const lineAbove = lines[line - 1] ?? '';
    if (!ANY_ANNOTATION.test(lineAbove)) return entry;
    const { type, key = entry.key } = readAnnotation(lineAbove.replace(ANY_ANNOTATION, '')) ?? {};
    if (type !== undefined && key === entry.key) return { ...entry, type, explicitType: true };
    onNote({ line, text: type === undefined ? INVALID_NOTE : MISPLACED_NOTE });
    return entry;
  });
}

/** Parses the JSON of an annotation; null if it is not valid. */
function readAnnotation(json: string): Annotation | null {
  try {
    const { key, name, type, value, description } = JSON.parse(json) as { readonly [field in keyof Annotation]?: unknown };
    if (type !== undefined && !ENTRY_TYPES.includes(type as EntryType)) return null;
    return {
      key: typeof key === 'string' ? key : undefined,
      name: typeof name === 'string' ? name : undefined,
      type: type as EntryType | undefined,
      value: typeof value === 'string' ? value : undefined,
      description: typeof description === 'string' ? description : undefined,
    };
  } catch {
    return null;
  }
}

/**
 * Builds an entry from its line and the comment above it.
 *
 * @param formatValue writes a value as the export does, to detect that the line was edited
 */
export function annotatedEntry(
  line: { readonly key: string; readonly value: string; readonly source: string },
  annotation: Comments,
  formatValue: (value: string) => string,
): ParsedEntry {
  const { key, type = 'text', value } = annotation;
  // An edited line takes precedence over the value in the comment.
  const isUnedited = value !== undefined && formatValue(value).replaceAll('\r\n', '\n') === line.source;
  return {
    key: key ?? line.key,
    value: isUnedited ? value : line.value,
    type,
    description: annotation.description,
    isCommented: annotation.isCommented,
    explicitType: annotation.type !== undefined,
  };
}
