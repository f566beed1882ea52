/** INI as Python's configparser reads it with its default options. Names keep their case, and nothing is interpolated. */
import { type Dialect, type Setting, assignment, invalidLineError, outsideSectionError } from './dialect.ts';

const INTERPOLATED_NOTE = 'it is stored as written, though configparser interpolates % in it';

/** A section header or an assignment, with the lines that continue it. All of them are trimmed. */
export interface Statement {
  readonly line: number;
  readonly head: string;
  readonly rest: string[];
}

/** Divides a text into statements. A line that is indented further than an assignment continues it, whatever it looks like. */
export function statementsOf(text: string): readonly Statement[] {
  const statements: Statement[] = [];
  let keyIndent = Number.POSITIVE_INFINITY;
  let blanks = 0;
  for (const [at, rawLine] of text.split('\n').entries()) {
    const content = rawLine.trim();
    if (content === '') blanks += 1;
    if (content === '' || /^[#;]/.test(content)) continue;
    const indent = rawLine.search(/\S/);
    if (indent > keyIndent) statements.at(-1)?.rest.push('\n'.repeat(blanks) + content);
    else {
      statements.push({ line: at + 1, head: content, rest: [] });
      keyIndent = content.startsWith('[') ? Number.POSITIVE_INFINITY : indent;
    }
    blanks = 0;
  }
  return statements;
}

export function multilineAssignment(name: string, value: string): string {
  return assignment(name, value.replaceAll(/\n(?=[^\n])/g, '\n    '));
}

function read(text: string): readonly Setting[] {
  let section: string | undefined;
  return statementsOf(text).flatMap(({ line, head, rest }) => {
    const end = head.search(/[=:]/);
    if (head.startsWith('[')) {
      section = /^\[(.+)\]/s.exec(head)?.[1];
      if (section === undefined) throw invalidLineError(line);
      return [];
    }
    if (end <= 0) throw invalidLineError(line);
    if (section === undefined) throw outsideSectionError(line);
    const value = [head.slice(end + 1).trim(), ...rest].join('\n');
    return [{ path: [section, head.slice(0, end).trimEnd()], value, line, note: /%[(%]/.test(value) ? INTERPOLATED_NOTE : undefined }];
  });
}

export const PYTHON: Dialect = {
  title: 'configparser',
  read,
  repeats: () => 'never',
  divide: (segments, separator) => (segments.length < 3 ? segments : [segments.slice(0, -1).join(separator), segments.at(-1) ?? '']),
  spellings: (name, value) => [multilineAssignment(name, String(value))],
};
