/** Takes the parts of a YAML text as they are written in it, for imports, exports and templates alike. */
import { type Node, type Scalar, type YAMLMap, type YAMLSeq, isAlias, isCollection, isMap, isPair, isScalar, visit } from 'yaml';
import { type ValueViolation, isViolation } from './violation.ts';
import { type ParsedYaml, YAML_LEVELS_MAX, composeYaml, readYaml, someNode } from './yaml.ts';
import { type AliasTargets, CORE_TAG, type YamlPair, isMergeKey, mergeSources } from './yaml-merges.ts';
import { changesInQuotes } from './yaml-scalars.ts';
import { yamlString } from './yaml-text.ts';

export const TOO_DEEP = `with its aliases written out it is nested too deeply: at most ${YAML_LEVELS_MAX} levels`;
/** Matches what can change its meaning at the start of a line or a text: markers of documents, and unusual white space. */
const MEANS_MORE_WHEN_MOVED = /^(?:---|\.\.\.|%)|[\t\ufeff]|\r(?!\n)/m;

/** A node as a document of its own. */
interface NodeText {
  /** It is incomplete if the node is too deep. */
  readonly text: string;
  readonly tooDeep: boolean;
}

/** Parses a stored value, so that its lines can be moved into another document. */
export function readStoredYaml(value: string): ParsedYaml | ValueViolation {
  return readYaml(value.replace(/^\ufeff/, '').replaceAll('\r\n', '\n'));
}

/** Returns a string or a number on one line, if writing only its value would change it for some parser; otherwise null. */
export function scalarText({ tag, type, source = '' }: Scalar): string | null {
  if (tag === undefined) return type === 'PLAIN' && changesInQuotes(source) ? source : null;
  return tag === `${CORE_TAG}str`
    ? null
    : `${tagText(tag)} ${/^[-+.]?\w[\w.+-]*$/.test(source) && type === 'PLAIN' ? source : yamlString(source, null)}`;
}

export class YamlSource {
  readonly #text: string;
  readonly #targets: AliasTargets;
  readonly #members = new Map<Node, ReadonlyMap<string, YamlPair>>();

  constructor({ text, targets }: ParsedYaml) {
    this.#text = text;
    this.#targets = targets;
  }

  resolveAlias(node: Node | null): Node | null {
    return node === null ? null : (this.#targets.get(node) ?? node);
  }

  /** Returns the text of a key: `01` stays `01`. A key that is a map or a list gives the empty name, which no entry may have. */
  nameOf(node: Node): string {
    const key = this.resolveAlias(node);
    if (!isScalar(key)) return '';
    return typeof key.value === 'string' ? key.value : (key.source ?? '');
  }

  /** Returns the pairs of a map by their names, with merge keys resolved: its own pairs win, and then the first merged one. */
  membersOf(map: YAMLMap): ReadonlyMap<string, YamlPair> {
    const known = this.#members.get(map);
    if (known !== undefined) return known;
    const members = new Map<string, YamlPair>();
    for (const pair of map.items as YamlPair[]) {
      const isMerge = isMergeKey(pair.key);
      if (!isMerge) members.set(this.nameOf(pair.key), pair);
      for (const source of isMerge ? mergeSources(pair.value, this.#targets) : [])
        for (const [name, merged] of this.membersOf(source as YAMLMap)) if (!members.has(name)) members.set(name, merged);
    }
    this.#members.set(map, members);
    return members;
  }

  /** Returns the source of a node, or else writes it again with what it needs from the rest of the text. */
  textOf(node: Node): NodeText {
    const slice = this.#slice(node);
    return slice === null ? this.#rewritten(node) : { text: slice, tooDeep: false };
  }

  /** Returns a node with its members on lines of their own, to which a template can add more. @throws Error if it is too deep */
  blockOf(node: Node): string {
    const { text, tooDeep } = isCollection(node) && node.flow === true ? this.#rewritten(node) : this.textOf(node);
    if (tooDeep) throw new Error(TOO_DEEP);
    return text;
  }

  #rewritten(node: Node): NodeText {
    const expander = new AliasExpander(this.#text, this.#targets);
    return { text: expander.write(node), tooDeep: expander.tooDeep };
  }

  /** Returns the source of a collection as a separate document; null if it would have another meaning alone. */
  #slice(node: Node): string | null {
    if (!isCollection(node) || node.tag !== undefined || this.#hasExternalAlias(node)) return null;
    const [start, , end] = node.range ?? [0, 0, 0];
    const column = start - (this.#text.lastIndexOf('\n', start - 1) + 1);
    const lines = [...this.#commentsAbove(start - column, start), ...`${' '.repeat(column)}${this.#text.slice(start, end)}`.split('\n')];
    const moved = lines.map((line) => line.slice(Math.min(column, /^ */.exec(line)?.[0].length ?? 0)));
    const whole = moved.join('\n');
    const trimmed = `${whole.replace(/[ \n]+$/, '')}\n`;
    // A byte order mark takes no column.
    const isAligned = this.#text.charAt(start - column) !== '\ufeff';
    if (isAligned && !MEANS_MORE_WHEN_MOVED.test(whole) && this.#isSelfContained(node)) return trimmed;
    const original = fingerprintOf(node);
    return [trimmed, whole].find((candidate) => original === fingerprintOfText(candidate)) ?? null;
  }

  /** Whether the items of a collection depend neither on their column nor on the rest of the text. Then it needs no second parse. */
  #isSelfContained(root: YAMLMap | YAMLSeq): boolean {
    const [first = 0] = root.range ?? [];
    return !someNode(root, (node) => {
      const [start = 0, end = 0] = node.range ?? [];
      // The range of a map after `?` begins behind its first key.
      if (isAlias(node) || node.tag !== undefined || node.anchor !== undefined || start < first) return true;
      if (isCollection(node) && node.flow !== true) return false;
      const source = this.#text.slice(start, end);
      // `[a: 1]` contains a map without brackets.
      return source.includes('\n') || (isCollection(node) && !/^[[{]/.test(source));
    });
  }

  /** Returns the lines of comments directly above a collection, which are about its first item; none if it begins behind its key. */
  #commentsAbove(lineStart: number, start: number): readonly string[] {
    const comments: string[] = [];
    if (this.#text.slice(lineStart, start).trim() !== '') return comments;
    for (let end = lineStart - 1; end > 0;) {
      const before = this.#text.lastIndexOf('\n', end - 1);
      const line = this.#text.slice(before + 1, end);
      if (!/^ *#/.test(line)) break;
      comments.unshift(line);
      end = before;
    }
    return comments;
  }

  #hasExternalAlias(node: Node): boolean {
    const innerNodes = new Set<Node>();
    return someNode(node, (each) => {
      innerNodes.add(each);
      return isAlias(each) && !innerNodes.has(this.#targets.get(each) ?? each);
    });
  }
}

/** Returns scalars, tags and anchors with their structure as text, to compare two documents. */
function fingerprintOf(root: Node | null): string {
  const parts: unknown[] = [];
  visit(root, (key, node, path) => {
    if (node === null || typeof node !== 'object') return;
    const { tag, anchor, source, type } = node as { readonly [name in 'tag' | 'anchor' | 'source' | 'type']?: string };
    parts.push([typeof key === 'string' ? key : '', path.length, node === root ? '' : anchor, tag, source, type]);
  });
  return JSON.stringify(parts);
}

function fingerprintOfText(text: string): string | null {
  const documents = composeYaml(text);
  return isViolation(documents) || documents.length !== 1 ? null : fingerprintOf(documents[0]?.contents ?? null);
}

/**
 * Writes a node together with the nodes that its aliases refer to. The first alias is replaced by the content, and later ones refer to
 * that.
 */
class AliasExpander {
  readonly #text: string;
  readonly #targets: AliasTargets;
  readonly #anchorNames = new Map<Node, string>();
  readonly #aliasedNodes = new Set<Node>();
  tooDeep = false;

  constructor(text: string, targets: AliasTargets) {
    this.#text = text;
    this.#targets = targets;
  }

  write(node: Node): string {
    const written = this.#writeNode(node, 0).replace(/^[ \n]+/, '');
    // The anchor of the whole is needed only if the content refers to it.
    const name = this.#anchorNames.get(node);
    const mark = `&${name}`;
    const keepsAnchor = name === undefined || this.#aliasedNodes.has(node);
    return `${keepsAnchor ? written : written.slice(mark.length).replace(/^[ \n]+/, '')}${isScalar(node) ? '' : '\n'}`;
  }

  /** Writes a node. A collection with lines of its own begins with a line break; anything else follows its key or dash. */
  #writeNode(from: Node | null, level: number): string {
    if (from === null) return '';
    const node = this.#targets.get(from) ?? from;
    const anchorName = this.#anchorNames.get(node);
    if (anchorName !== undefined) {
      this.#aliasedNodes.add(node);
      return `*${anchorName}`;
    }
    if (level > YAML_LEVELS_MAX) {
      this.tooDeep = true;
      return '';
    }
    const prefix = this.#anchorAndTag(node);
    const content = isScalar(node) ? this.#writeScalar(node, level) : this.#writeCollection(node as YAMLMap | YAMLSeq, level);
    return content.startsWith('\n') ? prefix.trimEnd() + content : prefix + content;
  }

  #anchorAndTag(node: Node): string {
    const { tag, anchor } = node as { readonly tag?: string; readonly anchor?: string };
    let prefix = '';
    if (anchor !== undefined) {
      const usedNames = new Set(this.#anchorNames.values());
      let name = anchor;
      for (let suffix = 2; usedNames.has(name); suffix += 1) name = `${anchor}-${suffix}`;
      this.#anchorNames.set(node, name);
      prefix = `&${name} `;
    }
    return tag === undefined ? prefix : `${prefix}${tagText(tag)} `;
  }

  #writeScalar(node: Scalar, level: number): string {
    const [start, end] = node.range ?? [0, 0];
    const written = this.#text.slice(start, end);
    const onOneLine = !written.includes('\n') && node.type !== 'BLOCK_LITERAL' && node.type !== 'BLOCK_FOLDED';
    return onOneLine ? written : yamlString(node.source ?? '', level === 0 ? 2 : 2 * level);
  }

  #writeCollection(node: YAMLMap | YAMLSeq, level: number): string {
    if (node.items.length === 0) return isMap(node) ? '{}' : '[]';
    const indent = `\n${'  '.repeat(level)}`;
    return node.items
      .map((item) => {
        if (isMap(node)) return indent + this.#writePair(item as YamlPair, level);
        // The items of `!!omap` and `!!pairs` are pairs.
        const content = isPair(item) ? this.#writePair(item as YamlPair, level + 1) : this.#writeNode(item as Node, level + 1);
        return `${indent}-${afterIndicator(content)}`;
      })
      .join('');
  }

  #writePair({ key, value }: YamlPair, level: number): string {
    const written = this.#writeNode(key, level + 1);
    // In the first column, these would begin or end a document.
    const name = level === 0 && /^(?:---|\.\.\.)\s/.test(written) ? yamlString(written, null) : written;
    const head = name.includes('\n') ? `?${afterIndicator(name)}\n${'  '.repeat(level)}` : name + (name.startsWith('*') ? ' ' : '');
    return `${head}:${afterIndicator(this.#writeNode(value, level + 1))}`;
  }
}

function afterIndicator(content: string): string {
  return content === '' || content.startsWith('\n') ? content : ` ${content}`;
}

/** Writes a tag so that it needs no directive. */
function tagText(tag: string): string {
  if (tag.startsWith(CORE_TAG)) return `!!${tag.slice(CORE_TAG.length)}`;
  return tag.startsWith('!') ? tag : `!<${tag}>`;
}
