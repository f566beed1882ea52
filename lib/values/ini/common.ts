/** INI without a dialect: the syntax that Python's configparser, PHP, git and MySQL share, and continuation lines. */
import { type Dialect, type Setting, splitAroundSubsection, assignment, inQuotes, invalidLineError } from './dialect.ts';
import { multilineAssignment, statementsOf } from './python.ts';

const SECTION = /^\[([^\]]+)\]\s*(?:[#;].*)?$/;
const QUOTED = /^(?:"((?:[^"\\]|\\.)*)"|'([^']*)')\s*(?:[#;].*)?$/;

function read(text: string): readonly Setting[] {
  let section: readonly string[] = [];
  return statementsOf(text).flatMap(({ line, head, rest }) => {
    const header = SECTION.exec(head)?.[1]?.trim();
    if (header !== undefined) {
      // git writes a subsection as [remote "origin"].
      section = /^(\S+) +"(.*)"$/.exec(header)?.slice(1) ?? [header];
      return [];
    }
    const end = head.search(/[=:]/);
    // A name alone is a switch, such as MySQL's `skip-networking`.
    if (end === 0 || head.startsWith('[') || (end < 0 && !/^[\w.-]+$/.test(head))) throw invalidLineError(line);
    const path = [...section, end < 0 ? head : head.slice(0, end).trimEnd()];
    const first = valueOf(end < 0 ? '' : head.slice(end + 1));
    if (rest.length === 0) return [{ path, line, ...first }];
    const parts = [first, ...rest.map(continuationOf)];
    const value = parts
      .map((part) => part.value)
      .join('\n')
      .replace(/^\n+/, '');
    const notes = new Set(['the indented lines below it are part of its value', ...parts.flatMap(({ note }) => note ?? [])]);
    return [{ path, line, value, note: [...notes].join('; '), isCut: parts.some(({ isCut }) => isCut === true) }];
  });
}

interface LineValue extends Pick<Setting, 'note' | 'isCut'> {
  readonly value: string;
}

/** Reads a line that continues a value, after any empty lines. It keeps its quotes, which may be those of an item in a list. */
function continuationOf(text: string): LineValue {
  const content = text.trimStart();
  const [, double, single] = QUOTED.exec(content) ?? [];
  const quoted = double ?? single;
  const kept = quoted === undefined ? '' : content.slice(0, quoted.length + 2);
  const part = quoted === undefined ? unquotedValueOf(content) : { value: kept, isCut: kept !== content };
  return { ...part, value: text.slice(0, text.length - content.length) + part.value };
}

function valueOf(rest: string): LineValue {
  const [, double, single] = QUOTED.exec(rest.trim()) ?? [];
  const quoted = double?.replaceAll(/\\([\\"])/g, '$1') ?? single;
  return quoted === undefined ? unquotedValueOf(rest) : { value: quoted };
}

function unquotedValueOf(rest: string): LineValue {
  // `colour = #fff` has no comment.
  const comment = rest.search(/\s(?:;|#(?:\s|$))/);
  if (comment >= 0) return { value: rest.slice(0, comment).trim(), isCut: true };
  const value = rest.trim();
  return { value, note: /\s#/.test(value) ? 'the # in it is part of the value: a comment needs a space after the #' : undefined };
}

export const COMMON: Dialect = {
  title: 'INI',
  read,
  repeats: () => 'never',
  divide: splitAroundSubsection,
  spellings: (name, value) => [multilineAssignment(name, String(value)), assignment(name, inQuotes(String(value)))],
};
