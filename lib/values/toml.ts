/** Reads the entries of a TOML document. Tables and arrays become JSON, or YAML if they hold what JSON lacks, such as a date. */
import { type AST, ParseError, getStaticTOMLValue, parseTOML } from 'toml-eslint-parser';
import { violationAt } from './violation.ts';
import { jsonValue } from './json-entries.ts';
import { JSON_NUMBER } from './plain-violation.ts';
import { type Shape, childKey, flattens, separatorNote } from './shape.ts';
import type { Tree } from './structured/tree.ts';
import { yamlFragment } from './structured/yaml.ts';
import type { ParsedEntry } from './entry.ts';

/** A table (children by name), an array (children by index) or a scalar. */
interface Item {
  readonly line: number;
  readonly children: Map<string | number, Item>;
  /** The item's text, if it has no children. */
  leaf: string;
  /** Whether the leaf is YAML, because JSON lacks its type. */
  isYaml?: boolean;
}

/** @throws Error naming the first invalid line */
export function readToml(text: string, shape: Shape): readonly ParsedEntry[] {
  const root: Item = { line: 1, children: new Map(), leaf: '{}' };
  const entriesOf = ({ children }: Item, parent: string | null, depth = 1): readonly ParsedEntry[] =>
    [...children].flatMap(([name, item]) => {
      const key = parent === null ? String(name) : childKey(parent, name, shape);
      if (item.children.size > 0 && flattens(item.children.has(0) ? 'list' : 'map', shape)) return entriesOf(item, key, depth + 1);
      return [{ key, line: item.line, ...separatorNote(key, depth, shape), ...valueOf(item) }];
    });
  try {
    fill(root, parseTOML(text, { tomlVersion: '1.1' }).body[0]);
    return entriesOf(root, null);
  } catch (cause) {
    if (cause instanceof ParseError) throw new Error(messageOf(text, cause), { cause });
    throw cause instanceof RangeError ? new Error('it is nested too deeply, or a string in it is too long', { cause }) : cause;
  }
}

function messageOf(text: string, { index, message }: ParseError): string {
  // The parser reports a missing value at the next token, which is on a later line.
  const { line, column } = violationAt(
    text,
    /Unspecified values|same line/.test(message) ? text.slice(0, index).trimEnd().length : index,
    message,
  );
  return `line ${line}, column ${column}: ${message}`;
}

function fill(item: Item, node: AST.TOMLTopLevelTable | AST.TOMLTable | AST.TOMLContentNode): void {
  if (node.type === 'TOMLValue') {
    Object.assign(item, leafOf(node));
  } else if (node.type === 'TOMLArray') {
    item.leaf = '[]';
    for (const [at, element] of node.elements.entries()) fill(itemAt(item, [at], element), element);
  } else {
    for (const member of node.body) {
      if (member.type === 'TOMLTable') fill(itemAt(item, member.resolvedKey, member), member);
      else fill(itemAt(item, getStaticTOMLValue(member.key), member), member.value);
    }
  }
}

/** Returns the item at a path, and creates what is missing. */
function itemAt(from: Item, path: readonly (string | number)[], { loc }: AST.TOMLNode): Item {
  let item = from;
  for (const name of path) {
    const child = item.children.get(name) ?? { line: loc.start.line, children: new Map(), leaf: '{}' };
    item.children.set(name, child);
    item = child;
  }
  return item;
}

function leafOf(node: AST.TOMLValue): Pick<Item, 'leaf' | 'isYaml'> {
  if (node.kind === 'string' || node.kind === 'boolean') return { leaf: JSON.stringify(node.value) };
  if (node.kind === 'integer') return { leaf: String(node.bigint) };
  // YAML and TOML 1.0 need the seconds of a time.
  if (node.kind !== 'float') return { leaf: node.datetime.toUpperCase().replace(/(?<=(?:^|[T ])\d\d:\d\d)(?!:)/, ':00'), isYaml: true };
  const digits = node.number.replaceAll(/^\+|_/g, '');
  return JSON_NUMBER.test(digits)
    ? { leaf: digits }
    : { leaf: digits.endsWith('nan') ? '.nan' : digits.replace('inf', '.inf'), isYaml: true };
}

function valueOf(item: Item): Omit<ParsedEntry, 'key'> {
  if (!holdsYaml(item)) return jsonValue(jsonOf(item));
  const value = item.children.size === 0 ? item.leaf : `${yamlFragment(treeOf(item), 0, new Set())}\n`;
  return { value, type: 'yaml', explicitType: true };
}

function holdsYaml({ children, isYaml }: Item): boolean {
  return isYaml === true || [...children.values()].some(holdsYaml);
}

function treeOf({ children, leaf, isYaml }: Item): Tree {
  if (children.size === 0) return { kind: 'entry', entry: { key: '', type: isYaml === true ? 'yaml' : 'json', value: leaf } };
  if (children.has(0)) return { kind: 'list', items: Array.from(children.values(), treeOf) };
  return { kind: 'map', members: Array.from(children, ([name, child]) => [String(name), treeOf(child)]) };
}

function jsonOf({ children, leaf }: Item): string {
  if (children.size === 0) return leaf;
  if (children.has(0)) return `[${Array.from(children.values(), jsonOf).join(',')}]`;
  return `{${Array.from(children, ([name, child]) => `${JSON.stringify(name)}:${jsonOf(child)}`).join(',')}}`;
}
