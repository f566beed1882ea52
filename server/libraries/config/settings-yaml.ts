/** Parses settings files, which are YAML or JSON. They contain secrets, so no error message repeats any of their text. */
import { LineCounter, parseDocument, visit } from 'yaml';

/**
 * Returns the content of a settings file.
 *
 * @throws Error if the text is not valid YAML, or if YAML would change the digits of a number
 */
export function parseSettingsYaml(text: string): unknown {
  const lineCounter = new LineCounter();
  const document = parseDocument(text, { lineCounter });
  const [error] = document.errors;
  if (error !== undefined) throw new Error(withoutContent(error.message), { cause: error });
  visit(document, {
    Scalar: (_, { value, source, range }) => {
      if (typeof value === 'number' && source !== undefined && losesDigits(value, source))
        throw new Error(`line ${lineCounter.linePos(range?.[0] ?? 0).line}: YAML changes the digits of this number: put it in quotes`);
    },
  });
  try {
    return document.toJS();
  } catch (cause) {
    throw new Error(withoutContent(cause instanceof Error ? cause.message : String(cause)), { cause });
  }
}

/** Whether parsing a number has changed its digits. Other notations of the same number, such as `0x10` and `1e6`, are accepted. */
function losesDigits(value: number, source: string): boolean {
  return String(value) !== source && (!Number.isSafeInteger(value) || /^[\d.]+$/.test(source));
}

/** Returns the first line of a parser's message without the text that it quotes. The other lines show parts of the file. */
function withoutContent(message: string): string {
  return (message.split('\n')[0] ?? '')
    .replace(/: ".*"(?= at line )/, '')
    .replace(/^(Unresolved alias[^:]*):.*$/, '$1')
    .replace(/:$/, '');
}
