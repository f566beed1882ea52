/** Writes strings in YAML so that every version of YAML reads them unchanged. */

/**
 * Matches strings that need no quotes. Apart from a few words, no number, time, boolean or null of YAML 1.1 or 1.2 begins with a letter.
 */
const PLAIN = /^[A-Za-z](?:[\w./@+-]|[ :](?=[\w./@+-]))*$/;
const WORDS = /^(?:y|n|yes|no|on|off|true|false|null)$/i;
// Matches characters that JSON does not escape, but YAML parsers refuse or treat as a line break.
const UNPRINTABLE = /[\u007f-\u009f\u2028\u2029\ufeff\ufffe\uffff]/g;
/** Matches lines that can be in a block scalar unchanged. */
const BLOCK = /^[!-~\u00a0-\u2027\u202a-\ud7ff\ue000-\ufefe\uff00-\ufffd\u{10000}-\u{10ffff}][^]*$/u;
const NOT_IN_BLOCK = /[^\n\t -~\u00a0-\u2027\u202a-\ud7ff\ue000-\ufefe\uff00-\ufffd\u{10000}-\u{10ffff}]|^[ \t]+$|[ \t]$/mu;

/**
 * Writes a string.
 *
 * @param indent column of the lines after the first; null to write a single line
 */
export function yamlString(text: string, indent: number | null): string {
  if (PLAIN.test(text) && !WORDS.test(text)) return text;
  if (indent !== null && text.includes('\n') && BLOCK.test(text) && !NOT_IN_BLOCK.test(text)) return block(text, ' '.repeat(indent));
  return JSON.stringify(text).replaceAll(UNPRINTABLE, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

function block(text: string, indent: string): string {
  const ending = text.endsWith('\n\n') ? '+' : text.endsWith('\n') ? '' : '-';
  const lines = (text.endsWith('\n') ? text.slice(0, -1) : text).split('\n');
  return [`|${ending}`, ...lines.map((line) => (line === '' ? '' : indent + line))].join('\n');
}
