/** INI as `git config` reads it. Names keep their case, and includes are not followed. */
import { lineFinder } from '../violation.ts';
import {
  type Dialect,
  type Setting,
  splitAroundSubsection,
  assignment,
  inQuotes,
  invalidLineError,
  outsideSectionError,
} from './dialect.ts';

/** Matches white space, a comment, a section header, or a name with its equals sign. */
const STATEMENT =
  /[ \t\r\n]+|[#;][^\n]*|\[([A-Za-z\d.-]+)(?:[ \t]+"((?:[^"\\\n]|\\[^\n])*)")?\]|([A-Za-z][A-Za-z\d-]*)[ \t]*(?:(=)|(?=\n|$))/y;
const ESCAPED: Readonly<Record<string, string>> = { '\n': '', n: '\n', t: '\t', b: '\b', '\\': '\\', '"': '"' };

function read(text: string): readonly Setting[] {
  const lineAt = lineFinder(text);
  const settings: Setting[] = [];
  let section: readonly string[] | undefined;
  for (let at = 0; at < text.length;) {
    const line = lineAt(at);
    STATEMENT.lastIndex = at;
    const [whole, outer, inner, name, equals] = STATEMENT.exec(text) ?? [];
    if (whole === undefined) throw invalidLineError(line);
    at += whole.length;
    if (outer !== undefined) section = inner === undefined ? [outer] : [outer, inner.replaceAll(/\\(.)/gs, '$1')];
    if (name === undefined) continue;
    if (section === undefined) throw outsideSectionError(line);
    const { value, end } = equals === undefined ? { value: true, end: at } : valueAt(text, at, line);
    settings.push({ path: [...section, name], value, line });
    at = end;
  }
  return settings;
}

function valueAt(text: string, start: number, line: number): { readonly value: string; readonly end: number } {
  let value = '';
  /** White space outside quotes, which counts only if something follows it. */
  let pendingSpace = '';
  let isQuoted = false;
  let at = start;
  for (; at < text.length && text[at] !== '\n'; at += 1) {
    const letter = text.charAt(at);
    if (!isQuoted && '#;'.includes(letter)) break;
    if (!isQuoted && ' \t\r'.includes(letter)) {
      if (value !== '') pendingSpace += letter;
      continue;
    }
    if (letter === '"') isQuoted = !isQuoted;
    if (letter === '\\') at += 1;
    const decoded = letter === '\\' ? ESCAPED[text[at] ?? '\n'] : letter === '"' ? '' : letter;
    if (decoded === undefined) throw new Error(`line ${line} has an escape that git does not know: a backslash is written \\\\`);
    value += pendingSpace + decoded;
    pendingSpace = '';
  }
  if (isQuoted) throw new Error(`the quote " in line ${line} is not closed`);
  return { value, end: at };
}

export const GIT: Dialect = {
  title: 'git',
  read,
  repeats: () => 'may',
  divide: splitAroundSubsection,
  precedence: {
    // Only a subsection is case-sensitive.
    options: (path) => [path.map((part, at) => (at === 1 && path.length === 3 ? part : part.toLowerCase())).join('.')],
    isInclude: ([section = '']) => /^include(?:if)?$/i.test(section),
  },
  spellings: (name, value) => {
    const quoted = inQuotes(String(value)).replaceAll('\n', '\\n').replaceAll('\t', '\\t');
    return [assignment(name, quoted.slice(1, -1)), assignment(name, quoted)];
  },
};
