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
    const value = [first.value, ...rest].join('\n').replace(/^\n+/, '');
    return [{ path, line, value, note: 'the indented lines below it are part of its value' }];
  });
}

function valueOf(rest: string): { readonly value: string; readonly note?: string | undefined } {
  const [, double, single] = QUOTED.exec(rest.trim()) ?? [];
  const quoted = double?.replaceAll(/\\([\\"])/g, '$1') ?? single;
  if (quoted !== undefined) return { value: quoted };
  // `colour = #fff` has no comment.
  const comment = rest.search(/\s(?:;|#(?:\s|$))/);
  if (comment >= 0)
    return { value: rest.slice(0, comment).trim(), note: 'the end of its line is read as a comment: quote the value to keep it' };
  const value = rest.trim();
  if (/\s#/.test(value)) return { value, note: 'the # in it is part of the value: a comment needs a space after the #' };
  return {
    value,
    note: value.endsWith('\\') ? 'the backslash at its end is part of the value, where git would join the next line' : undefined,
  };
}

export const COMMON: Dialect = {
  title: 'INI',
  read,
  repeats: () => 'never',
  divide: splitAroundSubsection,
  spellings: (name, value) => [multilineAssignment(name, String(value)), assignment(name, inQuotes(String(value)))],
};
