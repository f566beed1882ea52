/** Finds the line of a file that holds a member of an entry's value. The stored value is reformatted, so its own lines say little. */
import { resolve } from 'node:path';
import { isMap, isNode, isScalar, isSeq, visit } from 'yaml';
import { isViolation, lineFinder } from '../../../../lib/values/violation.ts';
import { withoutComments } from '../../../../lib/values/json.ts';
import { composeYaml } from '../../../../lib/values/yaml.ts';
import { readTextFile } from '../../../libraries/config/text-file.ts';
import type { Change } from '../../plan/plan.ts';

export interface ValueLocation {
  readonly valuePointer?: string | undefined;
  readonly line?: number | undefined;
}

/** Returns the line of a member, given the line of its entry. */
type Finder = (line: number, steps: readonly string[], valueLine: number) => number;

/** For JSON and YAML. A path that leads through an alias or a masked name ends there. */
function documentFinder(text: string): Finder | null {
  const documents = composeYaml(text);
  if (isViolation(documents)) return null;
  const lineAt = lineFinder(text);
  const lineOf = (node: unknown): number | null => (isNode(node) && node.range ? lineAt(node.range[0]) : null);
  const values = new Map<number | null, unknown>();
  for (const document of documents)
    visit(document, {
      Pair(_, { key, value }) {
        if (!values.has(lineOf(key))) values.set(lineOf(key), value);
      },
    });
  return (line, steps, valueLine) => {
    let [node, bestLine] = [values.get(line), line];
    if (isScalar(node) && node.type === 'BLOCK_LITERAL' && steps.length > 0) return line + valueLine;
    for (const step of steps) {
      const pair = isMap(node) ? node.items.find(({ key }) => isScalar(key) && String(key.value) === step) : undefined;
      node = isSeq(node) ? node.items[Number(step)] : pair?.value;
      bestLine = lineOf(pair?.key ?? node) ?? bestLine;
    }
    return bestLine;
  };
}

/** For TOML: the next lines that open the tables of the path, and assign its last name. */
function tableFinder(text: string): Finder {
  const names = text.split('\n').map((line) => /^(?:\[{1,2}([^\]]*)\]|([^=#]*)=)/.exec(line.trimStart()) ?? []);
  const lastNames = names.map(([, table, name]) =>
    (table ?? name)
      ?.split('.')
      .at(-1)
      ?.replaceAll(/["'\s]/g, ''),
  );
  return (line, steps) => {
    let at = line - 1;
    for (const step of steps) {
      const next = lastNames.indexOf(step, at);
      if (next === -1 || (names[at]?.[1] === undefined && next !== at)) break;
      at = next;
    }
    return at + 1;
  };
}

function finderOf(file: string): Finder | null {
  let text: string;
  try {
    text = readTextFile(file);
  } catch {
    // Standard input cannot be read again.
    return null;
  }
  if (file.endsWith('.toml')) return tableFinder(text);
  return /\.(?:json|ya?ml)$/i.test(file) ? documentFinder(file.endsWith('.json') ? withoutComments(text) : text) : null;
}

export type LineOf = (change: Change, location: ValueLocation) => number | undefined;

/** Returns a function that parses each file at most once. Where it finds no better line, it gives that of the entry. */
export function lineFinderIn(cwd: string): LineOf {
  const finders = new Map<string, Finder | null>();
  return ({ file, line, wholeFile }, { valuePointer = '', line: valueLine }) => {
    if (wholeFile === true) return valueLine;
    if (file === undefined || line === undefined || valuePointer === '') return line;
    if (!finders.has(file)) finders.set(file, finderOf(resolve(cwd, file)));
    const steps = valuePointer
      .split('/')
      .slice(1)
      .map((step) => step.replaceAll('~1', '/').replaceAll('~0', '~'));
    return finders.get(file)?.(line, steps, valueLine ?? 1) ?? line;
  };
}
