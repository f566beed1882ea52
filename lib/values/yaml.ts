/** Parses YAML 1.2 by its source, to check it and to keep scalars as they are written. */
import {
  type CST,
  Composer,
  type Document,
  Lexer,
  type Node,
  Parser,
  type Scalar,
  type YAMLMap,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
} from 'yaml';
import { type ValueViolation, violationAt, isViolation } from './violation.ts';
import { type AliasTargets, CORE_TAG, checkMerges, isMergeKey } from './yaml-merges.ts';

/** Deepest nesting that is accepted: far more than people write, and safe for the stack of every parser. */
export const YAML_LEVELS_MAX = 100;
const NO_ANCHOR = 'no anchor with this name comes before this alias; text that begins with "*" needs quotes';
const COLLECTIONS: ReadonlySet<CST.Token['type']> = new Set(['block-map', 'block-seq', 'flow-collection']);

export type YamlDocument = Document.Parsed;

/** A text that has been parsed. */
export interface ParsedYaml {
  readonly text: string;
  readonly documents: readonly YamlDocument[];
  readonly targets: AliasTargets;
  /** New input with an invalid or repeated merge key is refused, but stored values may have one. */
  readonly mergeViolation: ValueViolation | null;
}

/** Returns the first error in a new text; null for valid YAML. */
export function yamlViolation(text: string): ValueViolation | null {
  const parsed = readYamlInput(text);
  return isViolation(parsed) ? parsed : null;
}

/** Parses a file or a new value. */
export function readYamlInput(text: string): ParsedYaml | ValueViolation {
  const parsed = readYaml(text);
  return isViolation(parsed) ? parsed : (parsed.mergeViolation ?? parsed);
}

/** Returns the documents of a value that may be stored already, or the first error in them. */
export function composeYaml(text: string): readonly YamlDocument[] | ValueViolation {
  const parsed = readYaml(text);
  return isViolation(parsed) ? parsed : parsed.documents;
}

/** Parses a value that may be stored already. Merge keys belong to YAML 1.1, but programs still read them. */
export function readYaml(text: string): ParsedYaml | ValueViolation {
  const tokens = parseYaml(text);
  if (isViolation(tokens)) return tokens;
  const documents: YamlDocument[] = [];
  const targets = new Map<Node, Node>();
  const maps: YAMLMap[] = [];
  // Equal keys are found in `repeatedKey`, since the composer compares each key with every other.
  const composer = new Composer({ uniqueKeys: false, prettyErrors: false, logLevel: 'silent', strict: true, merge: true });
  for (const document of composer.compose(tokens)) {
    const [error] = document.errors;
    if (error !== undefined) return violationAt(text, error.pos[0], withoutQuotedText(error.message) + hintAt(text, error.pos[0]));
    const fault = resolveNodes(document, targets, maps);
    if (fault !== null) return violationAt(text, fault.offset, fault.detail);
    documents.push(document);
  }
  const [fault] = maps.flatMap((map) => checkMerges(map, targets) ?? []);
  return { text, documents, targets, mergeViolation: fault === undefined ? null : violationAt(text, fault.offset, fault.detail) };
}

/** Whether a document has no content, as after a final `---`. */
export function isEmptyDocument({ contents: node }: YamlDocument): boolean {
  return node === null || (isScalar(node) && node.source === '' && node.tag === undefined && node.type === 'PLAIN');
}

/** Matches text that the parser's errors quote. It may be a password: `>hunter2` begins a block for YAML, `!hunter2` is a tag. */
const QUOTED_TEXT =
  /(?<=^(?:Not a YAML token|Block scalar header includes extra characters|Could not resolve tag|Not a valid tag|Unresolved tag)): [^]*|(?<=^(?:Invalid escape sequence|Unknown directive|Unsupported YAML version)) [^]*|(?<=^The) [^]*(?= tag has no suffix$)|(?<=^Verbatim tags aren't resolved), [^]*/;

function withoutQuotedText(message: string): string {
  return message.replace(QUOTED_TEXT, '');
}

/** Explains what looks right to people: white space that was copied from a web page, and the placeholders of templates. */
function hintAt(text: string, offset: number): string {
  const end = text.indexOf('\n', offset);
  const line = text.slice(text.lastIndexOf('\n', offset - 1) + 1, end === -1 ? text.length : end);
  if (line.includes('\u00a0')) return '; the line has a no-break space, which YAML treats as a letter';
  return line.includes('{{')
    ? '; the line belongs to a template, as of Helm: it is YAML only when it has been rendered, or with quotes'
    : '';
}

/** Returns the tokens of all documents, or an error if they are nested too deeply for the recursion that follows. */
export function parseYaml(text: string): readonly CST.Token[] | ValueViolation {
  const parser = new Parser();
  const tokens: CST.Token[] = [];
  for (const lexeme of new Lexer().lex(text)) {
    for (const token of parser.next(lexeme)) tokens.push(token);
    if (parser.stack.length > YAML_LEVELS_MAX && parser.stack.filter(({ type }) => COLLECTIONS.has(type)).length > YAML_LEVELS_MAX)
      return violationAt(text, parser.offset, `it is nested too deeply: at most ${YAML_LEVELS_MAX} levels`);
  }
  for (const token of parser.end()) tokens.push(token);
  return tokens;
}

/** Tests a node and those in it, in the order of the text. The library's `visit` is slower, because it copies the path at every level. */
export function someNode(root: unknown, test: (node: Node) => boolean): boolean {
  if (isPair(root)) return someNode(root.key, test) || someNode(root.value, test);
  return isNode(root) && (test(root) || (isCollection(root) && root.items.some((item) => someNode(item, test))));
}

interface Fault {
  readonly offset: number;
  readonly detail: string;
}

/** Resolves the aliases and standard tags of a document, and collects its maps. Stops at a repeated key, or an alias without an anchor. */
function resolveNodes(document: YamlDocument, targets: Map<Node, Node>, maps: YAMLMap[]): Fault | null {
  let fault: Fault | null = null;
  const anchors = new Map<string, Node>();
  someNode(document.contents, (node) => {
    if (isAlias(node)) {
      const target = anchors.get(node.source);
      if (target === undefined) fault = { offset: node.range?.[0] ?? 0, detail: NO_ANCHOR };
      else targets.set(node, target);
    } else if (node.anchor !== undefined) anchors.set(node.anchor, node);
    if (isScalar(node)) resolveTag(node);
    if (isMap(node)) {
      maps.push(node);
      fault = repeatedKey(node);
    }
    return fault !== null;
  });
  return fault;
}

/** Resolves `!!float 1` and `!!bool yes`, which the library leaves as strings. */
function resolveTag(node: Scalar): void {
  const { tag, value } = node;
  if (typeof value !== 'string') return;
  if (tag === `${CORE_TAG}float` && /^[-+]?\d+$/.test(value)) node.value = Number(value);
  if (tag === `${CORE_TAG}bool` && /^(?:y|yes|on|true)$/i.test(value)) node.value = true;
  if (tag === `${CORE_TAG}bool` && /^(?:n|no|off|false)$/i.test(value)) node.value = false;
}

/** Leaves `<<` to `checkMerges`. */
function repeatedKey(map: YAMLMap): Fault | null {
  const seen = new Set<string>();
  for (const { key } of map.items) {
    if (!isScalar(key) || isMergeKey(key) || key.value === '<<') continue;
    const name = `${typeof key.value} ${String(key.value)}`;
    if (seen.has(name)) return { offset: key.range?.[0] ?? 0, detail: `the key ${JSON.stringify(key.value)} occurs twice in this map` };
    seen.add(name);
  }
  return null;
}
