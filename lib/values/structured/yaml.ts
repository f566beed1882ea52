/** Writes entries as YAML, for exports and templates alike. YAML entries keep their source, so each parser reads what it read before. */
import { CST, Lexer, isCollection, isScalar, visit } from 'yaml';
import { isViolation } from '../violation.ts';
import { jsonChildren } from '../format-json.ts';
import { YAML_LEVELS_MAX, composeYaml, isEmptyDocument } from '../yaml.ts';
import { YamlSource, readStoredYaml } from '../yaml-source.ts';
import { numberAsYaml } from '../yaml-scalars.ts';
import { yamlString } from '../yaml-text.ts';
import type { ParsedEntry } from '../entry.ts';
import type { Members, Tree } from './tree.ts';

const MARKER = /^(?:---|\.\.\.)(?:\s|$)/m;
/** Parsers look no further than 1,024 characters for the colon behind a key. */
const NAME_CHARS_MAX = 1000;

/** The names of the anchors in one file. */
export type AnchorNames = Set<string>;

export function writeYaml(members: Members): string {
  return `${withDistinctAnchors(treeText({ kind: 'map', members }, 0).slice(1), new Set())}\n`;
}

/** Writes a part of a file, without a final line end. @param indent column of the lines after the first */
export function yamlFragment(tree: Tree, indent: number, anchors: AnchorNames): string {
  const isText = tree.kind === 'entry' && tree.entry.type === 'text';
  // The lines of a text must be further to the right than the key in front of it.
  const margin = isText ? Math.max(indent, 2) - 1 : indent;
  const text = withDistinctAnchors(withClosedEnd(treeText(tree, isText ? 1 : 0).slice(1)), anchors);
  return text.replaceAll(/\n(?=[^\n])/g, `\n${' '.repeat(margin)}`);
}

/** Returns what follows a colon or a dash: a space and a value, or lines that are indented to `column`. */
function treeText(tree: Tree, column: number): string {
  if (tree.kind === 'entry') return entryText(tree.entry, column);
  const start = `\n${' '.repeat(column)}`;
  if (tree.kind === 'map') {
    const lines = tree.members.map(([name, member]) => {
      const key = yamlString(name, null);
      return `${start}${key.length > NAME_CHARS_MAX ? `? ${key}${start}` : key}:${treeText(member, column + 2)}`;
    });
    return lines.join('') || ' {}';
  }
  const lines = tree.items.map((item) => {
    const text = treeText(item, column + 2);
    // A comment keeps its own line, and so do lines that a value has indented itself.
    return `${start}-${text.startsWith('\n') && /[^\s#]/.test(text.charAt(column + 3)) ? text.slice(column + 2) : text}`;
  });
  return lines.join('') || ' []';
}

function entryText({ type, value }: ParsedEntry, column: number): string {
  if (type === 'text') return ` ${yamlString(value, column)}`;
  if (type !== 'yaml') return jsonText(value.trim(), column);
  const parsed = readStoredYaml(value);
  const documents = isViolation(parsed) ? [] : parsed.documents.filter((document) => !isEmptyDocument(document));
  // Several documents cannot be part of one.
  if (isViolation(parsed) || documents.length > 1) return ` ${yamlString(value, column)}`;
  const node = documents[0]?.contents ?? null;
  const whole = parsed.text.replace(/^---[ \t]*\n/, '');
  const isMovable = !MARKER.test(whole) && !(isScalar(node) && node.type?.startsWith('BLOCK') === true);
  const source = (isMovable ? whole : node === null ? '' : new YamlSource(parsed).blockOf(node)).replace(/\n$/, '');
  if (source === '') return '';
  if (!source.includes('\n') && !(isCollection(node) && node.flow !== true)) return ` ${source}`;
  return source
    .split('\n')
    .map((line) => (line === '' ? '\n' : `\n${' '.repeat(column)}${line}`))
    .join('');
}

/** Parsers of YAML 1.1 misread some JSON: escapes of surrogates, Unicode's line breaks, and `1e3`, which needs a point and a sign. */
function jsonText(json: string, column: number): string {
  if (json.startsWith('"')) return ` ${yamlString(JSON.parse(json) as string, column)}`;
  if (!/^[{[]/.test(json)) return ` ${numberAsYaml(json)}`;
  // The depth of JSON has no limit, unlike that of the stack.
  if (column > 2 * YAML_LEVELS_MAX) return ` ${json.replaceAll(/[\t\r\n]/g, ' ')}`;
  const children = (jsonChildren(json) ?? []).map(
    ({ name, value }) => [String(name), { kind: 'entry', entry: { key: '', type: 'json', value } }] as const,
  );
  // Of equal names the last one counts.
  const tree: Tree = json.startsWith('[')
    ? { kind: 'list', items: children.map(([, item]) => item) }
    : { kind: 'map', members: [...new Map(children)] };
  return treeText(tree, column);
}

/** Renames the anchors that several values have brought along, because PyYAML refuses a name that occurs twice. */
function withDistinctAnchors(text: string, used: AnchorNames): string {
  if (!text.includes('&')) return text;
  const renamed = new Map<string, string>();
  const parts: string[] = [];
  let isInScalar = false;
  for (const lexeme of new Lexer().lex(text)) {
    const type: CST.TokenType | null = isInScalar ? null : CST.tokenType(lexeme);
    isInScalar = type === 'scalar';
    const name = lexeme.slice(1);
    if (type === 'anchor') {
      let distinct = name;
      for (let suffix = used.size + 1; used.has(distinct); suffix += 1) distinct = `${name}-${suffix}`;
      used.add(distinct);
      renamed.set(name, distinct);
    }
    if (type === 'anchor' || type === 'alias') parts.push(lexeme.charAt(0) + (renamed.get(name) ?? name));
    // These three are signals of the lexer, and not in the text.
    else if (type !== 'scalar' && type !== 'doc-mode' && type !== 'flow-error-end') parts.push(lexeme);
  }
  return parts.join('');
}

/** Quotes a final block scalar that keeps its empty lines, because it would take those of the template too. */
function withClosedEnd(text: string): string {
  const documents = /[|>]\d?\+/.test(text) ? composeYaml(`${text}\n`) : [];
  let closed = text;
  for (const document of isViolation(documents) ? [] : documents)
    visit(document, {
      Scalar(_, { range, source = '' }) {
        const [start = 0, end = 0] = range ?? [];
        if (end >= text.length && /^[|>]\d?\+/.test(text.slice(start, start + 3))) closed = text.slice(0, start) + yamlString(source, null);
      },
    });
  return closed;
}
