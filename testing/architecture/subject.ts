import { type EntryPoints, buildGraph } from './import-graph.ts';
import type { Subject } from './rule.ts';
import type { SourceTree } from './source-tree.ts';

interface PackageJson {
  readonly dependencies?: Readonly<Record<string, string>>;
  /** Development dependencies that the build includes in its bundles. */
  readonly bundled?: readonly string[];
}

/** Parses a tree once for all rules. A made-up tree need not contain the configuration files. */
export function subjectOf(tree: SourceTree): Subject {
  const settings = (path: string): unknown => JSON.parse(tree.get(path) ?? '{}');
  const { dependencies = {}, bundled = [] } = settings('package.json') as PackageJson;
  return {
    tree,
    graph: buildGraph(tree, settings('scripts/entry-points.json') as EntryPoints),
    runtimePackages: new Set([...Object.keys(dependencies), ...bundled]),
  };
}
