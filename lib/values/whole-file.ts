/** Recognises texts that are not a single list of names and values, and says why no entries can be taken from them. */
import { violationAt } from './violation.ts';

const ADVICE = 'import it as a file, which stays as it is';
const SECTION = /^\s*\[{1,2}[A-Za-z_][^\]\n=,"']*\]{1,2}\s*(?:[#;].*)?$/;

/** Whether a line begins a section of INI or TOML. Equal names in two sections are different settings. */
export function isSection(line: string): boolean {
  return SECTION.test(line);
}

export function sectionError(line: number): string {
  return `line ${line} begins a section, as in INI and TOML, where names mean nothing without it: choose one of these formats, or ${ADVICE}`;
}

export function multiDocumentError(count: number, text: string): string {
  const profiles = /^[ \t]*spring[.:]/m.test(text) ? 'choose the profiles of Spring (--spring-profile), or ' : '';
  return `it holds ${count} documents, and entries are taken from one only: ${profiles}${ADVICE}`;
}

export const CONFLICT = 'it contains the markers of a merge conflict';

/** Returns the line on which a merge conflict begins; null if there is none. */
export function conflictLine(text: string): number | null {
  const start = text.search(/^<{7} /m);
  return start >= 0 && /^>{7} /m.test(text) ? violationAt(text, start, '').line : null;
}
