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
  readonly #closers: (']' | '}')[] = [];
  #expected: Expectation = 'value';
  #offset = 0;
  violation: TextViolation | null = null;
  done = false;

  constructor(text: string, onToken: OnJsonToken) {
    this.#text = text;
    this.#onToken = onToken;
  }

  /** Reads one token, or records an error if it is not allowed here. */
  step(): void {
    this.#offset += this.#matchLength(BLANK, this.#offset);
    const character = this.#text[this.#offset];
    if (character === undefined) {
      this.#end();
      return;
    }
    if (this.#matchLength(COMMENT, this.#offset) > 0) {
      this.#fail('JSON has no comments');
      return;
    }
    switch (this.#expected) {
      case 'nothing':
        this.#fail('nothing may follow the value');
        return;
      case 'colon':
        if (character === ':') this.#takePunctuation(':', 'value');
        else this.#fail('a ":" is missing after the name');
        return;
      case 'name':
      case 'name-or-end':
        this.#readName(character);
        return;
      case 'comma-or-end':
        this.#readCommaOrEnd(character);
        return;
      case 'value':
      case 'value-or-end':
        this.#readValue(character);
    }
  }

  #end(): void {
    this.done = true;
    const closing = this.#closers.at(-1);
    if (this.#expected === 'nothing') return;
    this.#fail(closing === undefined ? 'a value is missing: the text ends here' : `the text ends before its "${closing}"`);
  }

  #readName(character: string): void {
    if (character === '"') this.#readString('name', 'colon');
    else if (character !== '}') this.#fail('a name in double quotes is missing');
    else if (this.#expected === 'name-or-end') this.#close('}');
    else this.#fail('there is one comma too many before this "}"');
  }

  #readCommaOrEnd(character: string): void {
    const closing = this.#closers.at(-1) ?? ']';
    if (character === closing) this.#close(closing);
    else if (character === ',') this.#takePunctuation(',', closing === ']' ? 'value' : 'name');
    else this.#fail(`a "," or "${closing}" is missing`);
  }

  #readValue(character: string): void {
    if (character === '{' || character === '[') {
      this.#closers.push(character === '{' ? '}' : ']');
      this.#takePunctuation(character, character === '{' ? 'name-or-end' : 'value-or-end');
    } else if (character === '"') {
      this.#readString('string', this.#expectedAfterValue());
    } else if (character === ']' && this.#closers.at(-1) === ']') {
      if (this.#expected === 'value-or-end') this.#close(']');
      else this.#fail('there is one comma too many before this "]"');
    } else {
      const length = this.#matchLength(NUMBER, this.#offset) || this.#matchLength(WORD, this.#offset);
      if (length > 0) this.#take('literal', length, this.#expectedAfterValue());
      else this.#fail(this.#invalidValueMessage(character));
    }
  }

  #invalidValueMessage(character: string): string {
    if (character === '\ufeff') return 'JSON has no byte order mark in front: save it as UTF-8 without one';
    const length = this.#matchLength(LOOSE_WORD, this.#offset);
    if (length === 0) return 'a value is missing';
    const word = this.#text.slice(this.#offset, this.#offset + length);
    return `a value is missing: ${FOREIGN_WORD.test(word) ? `"${word}" is not a JSON value` : 'text must be in double quotes'}`;
  }

  #readString(kind: 'name' | 'string', next: Expectation): void {
    let at = this.#offset + 1;
    for (;;) {
      at += this.#matchLength(STRING_PART, at);
      if (this.#text[at] === '"') break;
      const escape = this.#matchLength(ESCAPE, at);
      if (escape === 0) {
        this.#failString(at);
        return;
      }
      at += escape;
    }
    this.#take(kind, at + 1 - this.#offset, next);
  }

  #failString(at: number): void {
    this.#offset = at;
    const character = this.#text[at];
    if (character === undefined) this.#fail('the string is not closed');
    else if (character === '\\') this.#fail('JSON has no such escape');
    else
      this.#fail(character === '\n' || character === '\r' ? 'the string is not closed on its line' : 'a control character must be escaped');
  }

  #close(closing: ']' | '}'): void {
    this.#closers.pop();
    this.#takePunctuation(closing, this.#expectedAfterValue());
  }

  #expectedAfterValue(): Expectation {
    return this.#closers.length === 0 ? 'nothing' : 'comma-or-end';
  }

  #takePunctuation(kind: JsonTokenKind, next: Expectation): void {
    this.#take(kind, 1, next);
  }

  #take(kind: JsonTokenKind, length: number, next: Expectation): void {
    this.#onToken(kind, this.#offset, this.#offset + length);
    this.#offset += length;
    this.#expected = next;
  }

  /** Returns the length of a pattern's match at an offset. */
  #matchLength(pattern: RegExp, from: number): number {
    pattern.lastIndex = from;
    return pattern.exec(this.#text)?.[0].length ?? 0;
  }

  #fail(detail: string): void {
    this.violation = { offset: this.#offset, detail };
  }
}
