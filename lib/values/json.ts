/**
 * Parses JSON (RFC 8259) by its source text, to find the position of an error and the tokens. `JSON.parse` gives neither, and rounds
 * numbers.
 */
import type { TextViolation } from './violation.ts';

export type JsonTokenKind = '{' | '}' | '[' | ']' | ',' | ':' | 'name' | 'string' | 'literal';

/** Called with every token in order; `end` is the offset after it. */
export type OnJsonToken = (kind: JsonTokenKind, start: number, end: number) => void;

const BLANK = /[ \t\n\r]*/y;
// oxlint-disable-next-line no-control-regex -- that a string has none of these is the rule
const STRING_PART = /[^"\\\u0000-\u001f]*/y;
const ESCAPE = /\\(?:["\\/bfnrt]|u[0-9a-fA-F]{4})/y;
const NUMBER = /-?(?:0|[1-9][0-9]*)(?:\.[0-9]+)?(?:[eE][+-]?[0-9]+)?/y;
const WORD = /true|false|null/y;
const COMMENT = /\/[/*]|#\s/y;
const LOOSE_WORD = /[^\s,:[\]{}"]+/y;
/**
 * Matches words that other languages have as values, and the fence around code in Markdown. An error may repeat these, but no other word:
 * it may be a password without quotes.
 */
const FOREIGN_WORD = /^(?:yes|no|on|off|true|false|null|none|nil|undefined|nan|[-+]?infinity|```(?:json)?)$/i;

/** Tokens that the grammar allows next. */
type Expectation = 'value' | 'value-or-end' | 'name' | 'name-or-end' | 'colon' | 'comma-or-end' | 'nothing';

/** Returns the first error of a text that should be one JSON document; null for valid JSON. Nesting does not use the stack. */
export function readJson(text: string, onToken?: OnJsonToken): TextViolation | null {
  const scanner = new JsonScanner(text, onToken ?? (() => undefined));
  while (scanner.violation === null && !scanner.done) scanner.step();
  return scanner.violation;
}

const STRING_OR_COMMENT = /"[^"\\]*(?:\\[^][^"\\]*)*"|\/\/.*|\/\*[^]*?\*\//g;
const STRING_OR_LAST_COMMA = /"[^"\\]*(?:\\[^][^"\\]*)*"|,(?=\s*[\]}])/g;

/**
 * Replaces comments, and commas after the last item, by spaces. .NET and many tools allow them in their settings. Everything else keeps its
 * offset.
 */
export function withoutComments(text: string): string {
  const blank = (found: string): string => (found.startsWith('"') ? found : found.replaceAll(/[^\r\n]/g, ' '));
  return text.replaceAll(STRING_OR_COMMENT, blank).replaceAll(STRING_OR_LAST_COMMA, blank);
}

class JsonScanner {
  readonly #text: string;
  readonly #onToken: OnJsonToken;
  readonly #open: (']' | '}')[] = [];
  #expected: Expectation = 'value';
  #at = 0;
  violation: TextViolation | null = null;
  done = false;

  constructor(text: string, onToken: OnJsonToken) {
    this.#text = text;
    this.#onToken = onToken;
  }

  /** Reads one token, or records an error if it is not allowed here. */
  step(): void {
    this.#at += this.#length(BLANK, this.#at);
    const character = this.#text[this.#at];
    if (character === undefined) {
      this.#end();
      return;
    }
    if (this.#length(COMMENT, this.#at) > 0) {
      this.#fail('JSON has no comments');
      return;
    }
    switch (this.#expected) {
      case 'nothing':
        this.#fail('nothing may follow the value');
        return;
      case 'colon':
        if (character === ':') this.#punctuation(':', 'value');
        else this.#fail('a ":" is missing after the name');
        return;
      case 'name':
      case 'name-or-end':
        this.#name(character);
        return;
      case 'comma-or-end':
        this.#commaOrEnd(character);
        return;
      case 'value':
      case 'value-or-end':
        this.#value(character);
    }
  }

  #end(): void {
    this.done = true;
    const closing = this.#open.at(-1);
    if (this.#expected === 'nothing') return;
    this.#fail(closing === undefined ? 'a value is missing: the text ends here' : `the text ends before its "${closing}"`);
  }

  #name(character: string): void {
    if (character === '"') this.#string('name', 'colon');
    else if (character !== '}') this.#fail('a name in double quotes is missing');
    else if (this.#expected === 'name-or-end') this.#close('}');
    else this.#fail('there is one comma too many before this "}"');
  }

  #commaOrEnd(character: string): void {
    const closing = this.#open.at(-1) ?? ']';
    if (character === closing) this.#close(closing);
    else if (character === ',') this.#punctuation(',', closing === ']' ? 'value' : 'name');
    else this.#fail(`a "," or "${closing}" is missing`);
  }

  #value(character: string): void {
    if (character === '{' || character === '[') {
      this.#open.push(character === '{' ? '}' : ']');
      this.#punctuation(character, character === '{' ? 'name-or-end' : 'value-or-end');
    } else if (character === '"') {
      this.#string('string', this.#afterValue());
    } else if (character === ']' && this.#open.at(-1) === ']') {
      if (this.#expected === 'value-or-end') this.#close(']');
      else this.#fail('there is one comma too many before this "]"');
    } else {
      const length = this.#length(NUMBER, this.#at) || this.#length(WORD, this.#at);
      if (length > 0) this.#take('literal', length, this.#afterValue());
      else this.#fail(this.#invalidValueMessage(character));
    }
  }

  #invalidValueMessage(character: string): string {
    if (character === '\ufeff') return 'JSON has no byte order mark in front: save it as UTF-8 without one';
    const length = this.#length(LOOSE_WORD, this.#at);
    if (length === 0) return 'a value is missing';
    const word = this.#text.slice(this.#at, this.#at + length);
    return `a value is missing: ${FOREIGN_WORD.test(word) ? `"${word}" is not a JSON value` : 'text must be in double quotes'}`;
  }

  #string(kind: 'name' | 'string', next: Expectation): void {
    let at = this.#at + 1;
    for (;;) {
      at += this.#length(STRING_PART, at);
      if (this.#text[at] === '"') break;
      const escape = this.#length(ESCAPE, at);
      if (escape === 0) {
        this.#failString(at);
        return;
      }
      at += escape;
    }
    this.#take(kind, at + 1 - this.#at, next);
  }

  #failString(at: number): void {
    this.#at = at;
    const character = this.#text[at];
    if (character === undefined) this.#fail('the string is not closed');
    else if (character === '\\') this.#fail('JSON has no such escape');
    else
      this.#fail(character === '\n' || character === '\r' ? 'the string is not closed on its line' : 'a control character must be escaped');
  }

  #close(closing: ']' | '}'): void {
    this.#open.pop();
    this.#punctuation(closing, this.#afterValue());
  }

  #afterValue(): Expectation {
    return this.#open.length === 0 ? 'nothing' : 'comma-or-end';
  }

  #punctuation(kind: JsonTokenKind, next: Expectation): void {
    this.#take(kind, 1, next);
  }

  #take(kind: JsonTokenKind, length: number, next: Expectation): void {
    this.#onToken(kind, this.#at, this.#at + length);
    this.#at += length;
    this.#expected = next;
  }

  /** Returns the length of a pattern's match at an offset. */
  #length(pattern: RegExp, from: number): number {
    pattern.lastIndex = from;
    return pattern.exec(this.#text)?.[0].length ?? 0;
  }

  #fail(detail: string): void {
    this.violation = { offset: this.#at, detail };
  }
}
