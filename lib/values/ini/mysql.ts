/** INI as MySQL and MariaDB read their option files. An include is a setting outside all sections, and is not followed. */
import { type Dialect, type Setting, splitAfterSection, assignment, inQuotes, invalidLineError, outsideSectionError } from './dialect.ts';

/** Matches the name of a directive, which only this dialect has. */
export const INCLUDE = /^(!include(?:dir)?)(?=[ \t]|$)/m;
const NOT_FOLLOWED = 'the directive is stored, but the files that it names are not read';
/** Matches a line up to its comment. A quote that is not closed reaches to the end of the line. */
const BEFORE_COMMENT = /^(?:[^#"']+|"(?:[^"\\]+|\\.?)*"?|'(?:[^'\\]+|\\.?)*'?)*/s;
const ESCAPED: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', b: '\b', s: ' ' };

function read(text: string): readonly Setting[] {
  let section: string | undefined;
  return text.split('\n').flatMap((whole, at): readonly Setting[] => {
    const [content, line] = [whole.trim(), at + 1];
    if (content === '' || /^[#;]/.test(content)) return [];
    const directive = INCLUDE.exec(content)?.[1];
    if (directive !== undefined && content.startsWith(directive))
      return [{ path: [directive], value: content.slice(directive.length).trim(), line, note: NOT_FOLLOWED }];
    if (content.startsWith('[')) {
      section = /^\[([^\]]+)\]/.exec(content)?.[1]?.trimEnd();
      if (section === undefined) throw invalidLineError(line);
      return [];
    }
    const [, name, rest] = /^([\w.-]+)\s*(?:=(.*))?$/s.exec(BEFORE_COMMENT.exec(content)?.[0] ?? '') ?? [];
    if (name === undefined) throw invalidLineError(line);
    if (section === undefined) throw outsideSectionError(line);
    return [{ path: [section, name], value: rest === undefined ? true : valueOf(rest.trim()), line }];
  });
}

function valueOf(text: string): string {
  return text.replace(/^(["'])(.*)\1$/s, '$2').replaceAll(/\\([ntrbs"'\\])/g, (_, letter: string) => ESCAPED[letter] ?? letter);
}

const SERVER_GROUP = /^(?:mysqld(?!ump)|server|galera|embedded|mariadbd?(?:-\d|-safe|_|$))/i;

/** A program reads several groups, and an option has several spellings. */
function optionsOf([group = '', name = '']: readonly string[]): readonly string[] {
  const option = name.replaceAll('_', '-').replace(/^(?:(?:loose|skip|disable|enable)-)+/, '');
  const programs = /^client-server$/i.test(group) ? ['client', 'server'] : [SERVER_GROUP.test(group) ? 'server' : 'client'];
  return programs.map((program) => `${program} ${option}`);
}

export const MYSQL: Dialect = {
  title: 'MySQL',
  read,
  repeats: () => 'may',
  divide: splitAfterSection,
  precedence: { options: optionsOf, isInclude: (path) => path.length === 1 },
  spellings: (name, value) => {
    if (value === true) return [name];
    if (INCLUDE.test(name)) return [`${name} ${value}`];
    const text = String(value);
    return [assignment(name, text), assignment(name, inQuotes(text).replaceAll('\n', '\\n').replaceAll('\r', '\\r'))];
  },
};
