/** What the dialects of INI have in common. */

/** One assignment of an INI file. */
export interface Setting {
  /** The section, git's subsection and the name, as far as it has them. */
  readonly path: readonly string[];
  /** A boolean stands for a name without a value, or for a word that the program converts. */
  readonly value: string | boolean;
  readonly line: number;
  readonly note?: string | undefined;
  /** Without a dialect: whether the end of a line was left out as a comment. */
  readonly isCut?: boolean | undefined;
}

/** What the order of settings means to a program that takes the last value of an option. */
export interface Precedence {
  /** Identifies the option that a setting sets, once for each kind of program that reads it. */
  readonly options: (path: readonly string[]) => readonly string[];
  /** Whether a setting reads a file at its position, which may set any option. */
  readonly isInclude: (path: readonly string[]) => boolean;
}

export interface Dialect {
  /** The program, for messages. */
  readonly title: string;
  /** @throws Error naming the first invalid line */
  readonly read: (text: string) => readonly Setting[];
  /** Whether all values of a name count, instead of the last one: `always` makes even one value a list. */
  readonly repeats: (name: string) => 'always' | 'may' | 'never';
  /** Divides the segments of a key into section, subsection and name. */
  readonly divide: (segments: readonly string[], separator: string) => readonly string[];
  readonly precedence?: Precedence;
  /** Ways to write an assignment, best first. The writer takes the first one that `read` gives back. */
  readonly spellings: (name: string, value: string | boolean) => readonly string[];
}

export function invalidLineError(line: number): Error {
  return new Error(`line ${line} is neither [section] nor name = value`);
}

export function outsideSectionError(line: number): Error {
  return new Error(`line ${line} comes before the first [section]`);
}

export function assignment(name: string, value: string): string {
  return value === '' || value.startsWith('\n') ? `${name} =${value}` : `${name} = ${value}`;
}

/** Puts a text in double quotes, and escapes backslashes and double quotes. */
export function inQuotes(text: string): string {
  return `"${text.replaceAll(/[\\"]/g, '\\$&')}"`;
}

/** Takes the first segment as the section, and the others as the name. */
export function splitAfterSection([first = '', ...others]: readonly string[], separator: string): readonly string[] {
  return others.length === 0 ? [first] : [first, others.join(separator)];
}

/** Takes the segments between the first and the last as the subsection. */
export function splitAroundSubsection(segments: readonly string[], separator: string): readonly string[] {
  return segments.length < 3 ? segments : [segments[0] ?? '', segments.slice(1, -1).join(separator), segments.at(-1) ?? ''];
}
