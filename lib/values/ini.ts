/** Reads INI files: the syntax that Python's configparser, PHP, git and MySQL share, and continuation lines. */
import type { ParsedEntry } from './entry.ts';

const SECTION = /^\[([^\]]+)\]\s*(?:[#;].*)?$/;
const QUOTED = /^(?:"((?:[^"\\]|\\.)*)"|'([^']*)')\s*(?:[#;].*)?$/;

/**
 * @param separator joins section and name to a key
 * @throws Error naming the first invalid line
 */
export function readIni(text: string, separator: string): readonly ParsedEntry[] {
  const entries: ParsedEntry[] = [];
  let prefix = '';
  /** Indentation of the last key. A line that is indented further continues its value. */
  let keyIndent = Number.POSITIVE_INFINITY;
  for (const [at, whole] of text.split('\n').entries()) {
    const content = whole.trim();
    if (content === '' || /^[#;]/.test(content)) continue;
    const indent = whole.search(/\S/);
    const section = SECTION.exec(content)?.[1];
    const continued = indent > keyIndent && section === undefined ? entries.pop() : undefined;
    if (continued !== undefined) {
      const value = continued.value === '' ? content : `${continued.value}\n${content}`;
      entries.push({ ...continued, value, note: 'the indented lines below it are part of its value' });
    } else if (section === undefined) {
      const end = content.search(/[=:]/);
      // A name alone is a switch, such as MySQL's `skip-networking`.
      if (end === 0 || content.startsWith('[') || (end < 0 && !/^[\w.-]+$/.test(content)))
        throw new Error(`line ${at + 1} is neither [section] nor name = value`);
      const [name, rest] = end < 0 ? [content, ''] : [content.slice(0, end).trimEnd(), content.slice(end + 1)];
      entries.push({ key: prefix + name, type: 'text', line: at + 1, ...valueOf(rest) });
      keyIndent = indent;
    } else {
      // git writes a subsection as [remote "origin"].
      prefix = section.trim().replace(/^(\S+) +"(.*)"$/, (_, outer: string, inner: string) => outer + separator + inner) + separator;
      keyIndent = Number.POSITIVE_INFINITY;
    }
  }
  return entries;
}

function valueOf(rest: string): Pick<ParsedEntry, 'value' | 'note'> {
  const [, double, single] = QUOTED.exec(rest.trim()) ?? [];
  const quoted = double?.replaceAll('\\"', '"') ?? single;
  if (quoted !== undefined) return { value: quoted };
  // `colour = #fff` has no comment.
  const comment = rest.search(/\s(?:;|#(?:\s|$))/);
  if (comment < 0) return { value: rest.trim() };
  return { value: rest.slice(0, comment).trim(), note: 'the end of its line is read as a comment: quote the value to keep it' };
}
