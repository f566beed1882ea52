/** INI as PHP reads `php.ini`. Constants, expressions and variables are not evaluated. */
import { lineFinder } from '../violation.ts';
import { type Dialect, type Setting, splitAfterSection, assignment, inQuotes, invalidLineError } from './dialect.ts';

/** Matches white space, a comment, a section header, or a name with its equals sign. */
const STATEMENT = /\s+|[#;][^\n]*|\[([^\]\n]+)\]|([^=;"[\n]+(?:\[[^\]\n]*\][ \t]*)?)=[ \t]*/y;
/** Matches a string in quotes or a run of other characters. `\"` at the end of a line closes a string, as in `"C:\php\"`. */
const PIECE = /"((?:[^"\\]|\\(?!"(?:\n|$))[^])*\\?)"|'([^']*)'|([^"';=\n]+)/y;
const WORDS: readonly (readonly [RegExp, string | boolean])[] = [
  [/^(?:on|yes|true)$/i, true],
  [/^(?:off|no|false)$/i, false],
  [/^(?:none|null)$/i, ''],
];
/** Matches what an export writes without quotes, so that PHP evaluates it: constants such as `E_ALL`, and bitwise operations. */
const EXPRESSION = /^(?=.*(?:\b[A-Z]+_[A-Z]|\d *[&|^]|~\d))[A-Z\d_ &|^~!()-]+$/;
const EVALUATED_NOTE = 'it is stored as written, though PHP evaluates it';
const LOOKS_EVALUATED = 'it looks like a constant of PHP, so an export writes it without its quotes';

function read(text: string): readonly Setting[] {
  const lineAt = lineFinder(text);
  const settings: Setting[] = [];
  let section: readonly string[] = [];
  for (let at = 0; at < text.length;) {
    const line = lineAt(at);
    STATEMENT.lastIndex = at;
    const [whole, header, name] = STATEMENT.exec(text) ?? [];
    if (whole === undefined) throw invalidLineError(line);
    at += whole.length;
    if (header !== undefined) section = [header];
    if (name === undefined) continue;
    const pieces: RegExpExecArray[] = [];
    const start = at;
    PIECE.lastIndex = at;
    for (let piece = PIECE.exec(text); piece !== null; piece = PIECE.exec(text)) {
      if (piece[0].trim() !== '') pieces.push(piece);
      at = PIECE.lastIndex;
    }
    if (/["'=]/.test(text.charAt(at))) throw new Error(`line ${line} has an open quote, or a second = outside quotes`);
    settings.push({ path: [...section, name.trim()], line, ...valueOf(pieces, text.slice(start, at).trim()) });
  }
  return settings;
}

function valueOf(pieces: readonly RegExpExecArray[], source: string): Pick<Setting, 'value' | 'note'> {
  if (pieces.length > 1) return { value: source, note: 'it is stored as written, though PHP joins its parts: write it as one string' };
  const [, double, single] = pieces[0] ?? [];
  const quoted = double?.replaceAll(/\\([\\"$])/g, '$1') ?? single;
  if (quoted !== undefined)
    return { value: quoted, note: quoted.includes('${') ? EVALUATED_NOTE : isExpression(quoted) ? LOOKS_EVALUATED : undefined };
  const value = WORDS.find(([pattern]) => pattern.test(source))?.[1] ?? source;
  return { value, note: /[&|^~!($]|(?:^|\s)[A-Z]+_[A-Z\d_]+(?:\s|$)/.test(source) ? EVALUATED_NOTE : undefined };
}

function isExpression(text: string): boolean {
  return text.length <= 1000 && EXPRESSION.test(text);
}

/** A name has no equals sign, so `PATH=` begins a section for a directory, which reaches to the last separator. */
function divide(segments: readonly string[], separator: string): readonly string[] {
  const isDirectory = segments.length > 1 && /^PATH=/i.test(segments[0] ?? '');
  return isDirectory ? [segments.slice(0, -1).join(separator), ...segments.slice(-1)] : splitAfterSection(segments, separator);
}

const LIST_NAME = /^(?:zend_)?extension$|\[\]$/;

/** PHP ignores sections, except those for a directory or a host. */
function optionsOf(path: readonly string[]): readonly string[] {
  const name = path.at(-1) ?? '';
  return LIST_NAME.test(name) || /^(?:PATH|HOST)=/i.test(path[0] ?? '') ? [] : [name];
}

export const PHP: Dialect = {
  title: 'PHP',
  read,
  repeats: (name) => (LIST_NAME.test(name) ? 'always' : 'never'),
  divide,
  precedence: { options: optionsOf, isInclude: () => false },
  spellings: (name, value) => {
    if (typeof value === 'boolean') return [assignment(name, value ? 'On' : 'Off')];
    const isBare = /^(?:-?\d+(?:\.\d+)?[KMG]?)?$/i.test(value) || isExpression(value);
    return [...(isBare ? [value] : []), inQuotes(value), `'${value}'`].map((written) => assignment(name, written));
  },
};
