import type { ImportGraph } from './import-graph.ts';
import type { SourceTree } from './source-tree.ts';

/** Input of the rules: the whole tree as text, and as a graph of imports. */
export interface Subject {
  readonly tree: SourceTree;
  readonly graph: ImportGraph;
  /** Names under `dependencies` and `bundled` in package.json, which exist at run time. */
  readonly runtimePackages: ReadonlySet<string>;
}

/** One violation of a rule. */
export interface Violation {
  readonly path: string;
  /** Line of the violation, from 1; 0 if it concerns the whole file. */
  readonly line: number;
  readonly what: string;
}

/** A rule for the source tree. */
export interface Rule {
  readonly name: string;
  /** What to do instead, in one sentence. */
  readonly instead: string;
  readonly check: (subject: Subject) => Iterable<Violation>;
}

/** Returns one line for each violation, in a form from which editors can open the location. */
export function report(rule: Rule, subject: Subject): string[] {
  return Array.from(rule.check(subject), ({ path, line, what }) => `${path}:${line} ${what} [${rule.name}] ${rule.instead}`.trimEnd());
}
