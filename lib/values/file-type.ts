/** Determines the type of a file that becomes one entry. */
import type { EntryType } from '../contract/model.ts';
import type { ValueViolation } from './violation.ts';

/** Files and folders that tools and systems create and that are never configuration. */
const IGNORED_NAMES: ReadonlySet<string> = new Set(
  '.git .gitattributes .gitignore .gitkeep .gitmodules .github .hg .svn .idea .terraform .vscode .DS_Store __MACOSX Thumbs.db desktop.ini'.split(
    ' ',
  ),
);

export function isIgnoredName(name: string): boolean {
  // A file system without the attributes of macOS has them in a file of their own, `._name`.
  return IGNORED_NAMES.has(name) || name.startsWith('._');
}

/** Returns the type that a file name suggests. The content may not fit it. */
export function typeOfName(name: string): EntryType {
  const extension = /\.([A-Za-z]+)$/.exec(name)?.[1]?.toLowerCase();
  if (extension === 'json') return 'json';
  return extension === 'yaml' || extension === 'yml' ? 'yaml' : 'text';
}

/** Converts the text of a file into a value, without a byte order mark or final line end that the type does not allow. */
export function valueOfFile(type: EntryType, text: string): string {
  if (type === 'text' || type === 'yaml') return text;
  return text.replaceAll(type === 'json' ? /^\ufeff/g : /^\ufeff|\r?\n$/g, '');
}

export interface FileType {
  readonly type: EntryType;
  /** A remark for the user when the content does not fit the type that the name suggests. */
  readonly note: string | null;
}

/** Returns the type of a file: the one that its name suggests if the content fits, else text. */
export async function typeOfFile(
  name: string,
  text: string,
  validate: (type: EntryType, value: string) => Promise<ValueViolation | null> | ValueViolation | null,
): Promise<FileType> {
  const type = typeOfName(name);
  const value = valueOfFile(type, text);
  const violation = await validate(type, value);
  if (violation !== null)
    return {
      type: 'text',
      note: `not valid ${type} (line ${violation.line}, column ${violation.column}: ${violation.detail}), so it is kept as text`,
    };
  return { type, note: value === text ? null : 'stored without its byte order mark, which JSON does not allow' };
}
