/** Formats YAML: only indentation and the spaces between tokens and at line ends change. */
import { type CST, isScalar, visit } from 'yaml';
import { isViolation } from './violation.ts';
import { composeYaml, parseYaml } from './yaml.ts';

const INDENT_STEP = 2;

type SourceToken = CST.SourceToken;

/** Returns the formatted text; null when the source is not YAML, or when its meaning would change. */
export function formatYaml(source: string): string | null {
  // A byte order mark would count as a column of the first line.
  const text = source.replace(/^\ufeff/, '');
  const formatted = layOutKeepingLineEnds(text);
  return formatted === null ? null : source.slice(0, source.length - text.length) + formatted;
}

function layOutKeepingLineEnds(source: string): string | null {
  if (!source.includes('\r\n')) return layOut(source);
  return layOut(source.replaceAll('\r\n', '\n'))?.replaceAll('\n', '\r\n') ?? null;
}

function layOut(text: string): string | null {
  const tokens = parseYaml(text);
  const originalContent = contentOf(text);
  if (isViolation(tokens) || originalContent === null) return null;
  const printer = new Printer();
  for (const token of tokens) printer.writeToken(token, 0);
  const printed = printer.text();
  // The last line break is kept if it belongs to a block scalar.
  for (const candidate of [`${printed.replace(/\n+$/, '')}\n`, printed])
    if (contentOf(candidate) === originalContent && withoutSpace(candidate) === withoutSpace(text)) return candidate;
  return null;
}

function withoutSpace(text: string): string {
  return text.replaceAll(/[ \t\r\n]/g, '');
}

/** Returns all scalars, tags and anchors with their structure as one text, to compare two documents; null when the text is not YAML. */
function contentOf(text: string): string | null {
  const documents = composeYaml(text);
  if (isViolation(documents)) return null;
  const parts: unknown[] = [];
  for (const document of documents) {
    visit(document, (key, node, path) => {
      if (node === null || typeof node !== 'object') return;
      const { tag, anchor } = node as { readonly tag?: string; readonly anchor?: string };
      parts.push([
        typeof key === 'string' ? key : '',
        path.length,
        tag,
        anchor,
        isScalar(node) ? [node.source, node.type] : node.constructor.name,
      ]);
    });
  }
  return JSON.stringify(parts);
}

class Printer {
  #lines: string[] = [];
  /** Spaces before the next token on its line. */
  #space = '';
  #line = '';

  text(): string {
    return [...this.#lines, this.#line].join('\n');
  }

  /**
   * Writes a token.
   *
   * @param start column of the token if it begins a line
   * @param parent column of the block around it
   */
  writeToken(token: CST.Token, start: number, parent = start): void {
    switch (token.type) {
      case 'document':
        this.#writeSourceTokens(token.start, start);
        if (token.value !== undefined) this.writeToken(token.value, start);
        this.#writeSourceTokens(token.end, start);
        return;
      case 'doc-end':
      case 'alias':
      case 'scalar':
      case 'single-quoted-scalar':
      case 'double-quoted-scalar':
        this.#writeFlowScalar(token.source, start, parent + INDENT_STEP);
        this.#writeSourceTokens(token.end, start);
        return;
      case 'block-scalar':
        this.#writeBlockScalar(token, parent);
        return;
      case 'block-map':
      case 'block-seq':
        this.#writeBlock(token, this.#line === '' ? start : this.#column());
        return;
      case 'flow-collection':
        this.#writeFlow(token, start);
        return;
      case 'directive':
      case 'error':
        this.#put(token.source, 0);
        return;
      default:
        this.#writeSourceToken(token, start);
    }
  }

  #writeBlock(block: CST.BlockMap | CST.BlockSequence, indent: number): void {
    for (const { start, key, sep, value } of block.items) {
      this.#writeSourceTokens(start, indent);
      if (key) this.writeToken(key, indent);
      const valueMark = sep?.findIndex(({ type }) => type === 'map-value-ind') ?? -1;
      this.#writeSourceTokens(sep?.slice(0, valueMark + 1), indent);
      // A list may be in the same column as its key.
      const level =
        block.type === 'block-map' && value?.type === 'block-seq' && value.indent === block.indent ? indent : indent + INDENT_STEP;
      this.#writeSourceTokens(sep?.slice(valueMark + 1), level);
      if (value) this.writeToken(value, level, indent);
    }
  }

  #writeFlow(flow: CST.FlowCollection, column: number): void {
    const indent = this.#line === '' ? column : indentOf(this.#line);
    this.#writeSourceToken(flow.start, indent);
    const inner = indent + INDENT_STEP;
    for (const { start, key, sep, value } of flow.items) {
      this.#writeSourceTokens(start, inner);
      if (key) this.writeToken(key, inner);
      this.#writeSourceTokens(sep, inner);
      if (value) this.writeToken(value, inner);
    }
    this.#writeSourceTokens(flow.end, indent);
  }

  /** Writes a scalar of several lines. Its line breaks are folded, so the indentation of later lines may change. */
  #writeFlowScalar(source: string, start: number, nextIndent: number): void {
    const [first = '', ...rest] = source.split(/\r?\n/);
    this.#put(first, start);
    for (const line of rest) {
      this.#break();
      const words = line.replace(/^[ \t]+/, '');
      if (words !== '') this.#line = `${' '.repeat(nextIndent)}${words}`;
    }
  }

  /** Writes a block scalar and moves all its lines by the same number of columns. */
  #writeBlockScalar({ props, source, indent: old }: CST.BlockScalar, indent: number): void {
    for (const prop of props) this.writeToken(prop, indent);
    const lines = source.split('\n');
    const header = props.map((prop) => (prop.type === 'block-scalar-header' ? prop.source : '')).join('');
    const first = lines.find((line) => /[^ \r]/.test(line)) ?? '';
    const explicit = /[1-9]/.exec(header)?.[0];
    const oldIndent = explicit === undefined ? indentOf(first) : old + Number(explicit);
    const newIndent = explicit === undefined ? indent + INDENT_STEP : indent + Number(explicit);
    for (const [at, line] of lines.entries()) {
      if (at > 0) this.#lines.push(this.#line);
      this.#line = /^ *$/.test(line) && line.length <= oldIndent ? '' : ' '.repeat(newIndent) + line.slice(oldIndent);
    }
  }

  #writeSourceTokens(tokens: readonly SourceToken[] | undefined, indent: number): void {
    for (const token of tokens ?? []) this.#writeSourceToken(token, indent);
  }

  #writeSourceToken({ type, source }: SourceToken, indent: number): void {
    if (type === 'newline') this.#break();
    else if (type === 'space') this.#space = source;
    else this.#put(source, type === 'doc-start' ? 0 : indent, type === 'comment');
  }

  #put(source: string, indent: number, keepsDistance = false): void {
    if (this.#line === '') this.#line = ' '.repeat(indent);
    else if (this.#space !== '') this.#line += keepsDistance ? this.#space : ' ';
    this.#line += source;
    this.#space = '';
  }

  #break(): void {
    this.#lines.push(this.#line.replace(/[ \t]+$/, ''));
    this.#line = '';
    this.#space = '';
  }

  #column(): number {
    return this.#line.length + (this.#space === '' ? 0 : 1);
  }
}

/** Returns the number of spaces at the start of a line. YAML treats other white space as text. */
function indentOf(line: string): number {
  return /^ */.exec(line)?.[0].length ?? 0;
}
