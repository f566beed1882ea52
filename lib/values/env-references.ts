/** Expands variable references in the values of `.env` files, as shells and Compose do. */

/** The largest value that any node accepts. References can double a value with each line. */
const EXPANDED_CHARS_MAX = 8 * 1024 * 1024;
const ESCAPED: Readonly<Record<string, string>> = { n: '\n', r: '\r' };
/** Matches an escape, `$NAME`, `${NAME}`, the start of `${NAME:-word}`, another form with `$`, a brace or a quote. */
const TOKEN = /\\([^])|\$([A-Za-z_]\w*)|\$\{([A-Za-z_]\w*)(\}|:?[-+=?])|\$[-$\d@*#?![{(]|[{}"']/g;
/** Matches the operators whose word becomes the value. */
const HAS_WORD = /[-+=]$/;

export interface Expansion {
  readonly text: string;
  /** Whether the text still contains a reference, a special parameter or a command substitution. */
  readonly unresolved: boolean;
  readonly usesDefault?: boolean | undefined;
  /** Whether a default or an alternative was decided by a variable that is not known, and that a machine may set. */
  readonly needsEnvironment?: boolean | undefined;
}

/** An open brace, with the expanded text that has followed it so far. */
interface Frame {
  readonly opening: string;
  readonly name: string;
  readonly operator: string;
  text: string;
  unresolved: boolean;
  usesDefault?: boolean | undefined;
  needsEnvironment?: boolean | undefined;
  /** The quote that is open in its word, if any. */
  quote?: string | undefined;
}

/**
 * Expands references to `variables`. Other references stay as they are written.
 *
 * @param hasEscapes whether backslash escapes apply, as between double quotes; otherwise only `\$` is one
 * @throws Error if the result is larger than any value may be
 */
export function expandReferences(source: string, variables: Map<string, string>, hasEscapes: boolean): Expansion {
  const root: Frame = { opening: '', name: '', operator: '', text: '', unresolved: false };
  const openFrames: Frame[] = [];
  const add = (text: string, unresolved = false): void => {
    const frame = openFrames.at(-1) ?? root;
    frame.text += text;
    frame.unresolved ||= unresolved;
    if (frame.text.length > Math.max(EXPANDED_CHARS_MAX, source.length)) throw new Error('a variable expands to more than 8 MiB');
  };
  /** A quote opens only if another one and a brace follow it. */
  const lastQuotes = new Map(
    ['"', ...(hasEscapes ? [] : ["'"])].map((quote) => [quote, source.lastIndexOf(quote, source.lastIndexOf('}'))]),
  );
  let at = 0;
  for (const match of source.matchAll(TOKEN)) {
    const [token, letter, plain, braced, operator = ''] = match;
    const name = plain ?? braced ?? '';
    add(source.slice(at, match.index));
    at = match.index + token.length;
    const frame = openFrames.at(-1) ?? root;
    if (token === frame.quote) frame.quote = undefined;
    else if (frame.quote === "'" || (frame.quote !== undefined && /^[{}']$/.test(token))) add(token);
    else if (HAS_WORD.test(frame.operator) && match.index < (lastQuotes.get(token) ?? 0)) frame.quote = token;
    else if (token === '}' && frame !== root) {
      openFrames.pop();
      const word = resolve(frame, variables);
      passOnDefaults(word, openFrames.at(-1) ?? root);
      add(word.text, word.unresolved);
    } else if (letter !== undefined) add(unescaped(letter, hasEscapes));
    else if (plain !== undefined || operator === '}') add(variables.get(name) ?? token, !variables.has(name));
    else if (token.includes('{')) openFrames.push({ opening: token, name, operator, text: '', unresolved: token === '${' });
    else add(token, token.startsWith('$'));
  }
  add(source.slice(at));
  for (const frame of openFrames.splice(0)) add(frame.opening + frame.text, frame.unresolved || frame.name !== '');
  return root;
}

function passOnDefaults(word: Expansion, outer: Frame): void {
  outer.usesDefault ||= word.usesDefault;
  outer.needsEnvironment ||= word.needsEnvironment;
}

function unescaped(letter: string, hasEscapes: boolean): string {
  return letter === '$' || (hasEscapes && /[\\"`nr]/.test(letter)) ? (ESCAPED[letter] ?? letter) : `\\${letter}`;
}

function resolve(word: Frame, variables: Map<string, string>): Expansion {
  const { opening, name, operator } = word;
  const literal = `${opening}${word.text}}`;
  if (name === '') return { ...word, text: literal };
  const value = variables.get(name);
  const isSet = value !== undefined && (value !== '' || !operator.startsWith(':'));
  if (operator.endsWith('+')) return isSet ? word : { text: '', unresolved: false, needsEnvironment: value === undefined };
  if (isSet) return { text: value, unresolved: false };
  if (operator.endsWith('=')) variables.set(name, word.text);
  if (operator.endsWith('?')) return { text: literal, unresolved: true };
  return { ...word, usesDefault: true, needsEnvironment: value === undefined || word.needsEnvironment };
}
