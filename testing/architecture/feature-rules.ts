/** Rules for feature folders. Imports of types and dynamic imports count. Tests and their fixtures may import anything. */
import { FEATURE_NAMES, RUNTIMES, type Runtime, featureOf } from './features.ts';
import type { ImportEdge } from './import-graph.ts';
import type { Rule, Subject, Violation } from './rule.ts';
import { isTest } from './source-tree.ts';

/** One feature's dependency on another, with all imports that cause it. */
interface Dependency {
  readonly from: string;
  readonly to: string;
  readonly imports: [ImportEdge, ...ImportEdge[]];
}

/** Layers of a runtime, from the bottom to the top. */
const LAYERS = ['shared code', 'a feature', 'a file that composes features'] as const;

function layerOf(runtime: Runtime, path: string): 0 | 1 | 2 {
  if (featureOf(runtime, path) !== null) return 1;
  return runtime.composers.test(path) ? 2 : 0;
}

function dependenciesOf(runtime: Runtime, { graph }: Subject): readonly Dependency[] {
  const byPair = new Map<string, Dependency>();
  for (const edge of graph.edges) {
    if (edge.to === null || isTest(edge.from)) continue;
    const from = featureOf(runtime, edge.from);
    const to = featureOf(runtime, edge.to);
    if (from === null || to === null || from === to) continue;
    const known = byPair.get(`${from}/${to}`);
    if (known === undefined) byPair.set(`${from}/${to}`, { from, to, imports: [edge] });
    else known.imports.push(edge);
  }
  return [...byPair.values()];
}

/** Returns the shortest cycle that begins with `first`, or null if it is in none. */
function shortestCycle<Edge extends Pick<ImportEdge, 'from' | 'to'>>(first: Edge, all: readonly Edge[]): readonly Edge[] | null {
  const paths = new Map<string | null, readonly Edge[]>([[first.to, [first]]]);
  // The loop also visits the features that it adds to the map.
  for (const [feature, path] of paths) {
    if (feature === first.from) return path;
    for (const next of all) if (next.from === feature && !paths.has(next.to)) paths.set(next.to, [...path, next]);
  }
  return null;
}

function describeDependency({ to, imports }: Dependency): string {
  return `${to} is imported by ${imports.map(({ from, line }) => `${from}:${line}`).join(', ')}`;
}

function* cycles(subject: Subject): Iterable<Violation> {
  for (const runtime of RUNTIMES) {
    const all = dependenciesOf(runtime, subject);
    const reported = new Set<Dependency>();
    for (const first of all) {
      const cycle = reported.has(first) ? null : shortestCycle(first, all);
      if (cycle === null) continue;
      for (const dependency of cycle) reported.add(dependency);
      const names = [first.from, ...cycle.map(({ to }) => to)].join(' -> ');
      const [{ from: path, line }] = first.imports;
      yield { path, line, what: `is in the cycle ${names}: ${cycle.map(describeDependency).join('; ')}.` };
    }
  }
}

/** Leaves the imports that lead to a cycle. That is much faster than a search from every import. */
function withoutDeadEnds(edges: readonly ImportEdge[]): readonly ImportEdge[] {
  const importers = new Set<string | null>(edges.map(({ from }) => from));
  const rest = edges.filter(({ to }) => importers.has(to));
  return rest.length === edges.length ? edges : withoutDeadEnds(rest);
}

function* fileCycles(folder: string, { graph }: Subject): Iterable<Violation> {
  const edges = withoutDeadEnds(
    graph.edges.filter(({ from, to }) => !isTest(from) && [from, to].every((path) => path?.startsWith(folder) === true)),
  );
  for (const edge of edges) {
    const cycle = shortestCycle(edge, edges);
    if (cycle === null) continue;
    yield { path: edge.from, line: edge.line, what: `imports itself through ${cycle.map(({ to }) => to).join(' -> ')}.` };
    // One wrong import can close hundreds of cycles.
    return;
  }
}

/** No single import leads upwards, so no chain of imports does: neither to a feature from below, nor around a cycle through the top. */
function* upwardImports({ graph }: Subject): Iterable<Violation> {
  for (const edge of graph.edges) {
    const { from, to, line } = edge;
    if (to === null || isTest(from)) continue;
    const runtime = RUNTIMES.find((each) => layerOf(each, from) < layerOf(each, to));
    if (runtime === undefined) continue;
    yield { path: from, line, what: `is ${LAYERS[layerOf(runtime, from)]} and imports ${LAYERS[layerOf(runtime, to)]} (${to}).` };
  }
}

function* unknownFeatures({ tree }: Subject): Iterable<Violation> {
  for (const runtime of RUNTIMES) {
    for (const name of new Set(Array.from(tree.keys(), (path) => featureOf(runtime, path)))) {
      if (name !== null && !FEATURE_NAMES.includes(name)) yield { path: `${runtime.root}/${name}`, line: 0, what: 'is no known feature.' };
    }
  }
}

export const FEATURE_RULES: readonly Rule[] = [
  {
    name: 'features-form-no-cycle',
    instead: 'Move what both need into shared code, or pass it in from a file that composes features.',
    check: cycles,
  },
  {
    name: 'state-files-form-no-cycle',
    instead: "Keep a feature's types, schema and statements apart from the code that applies its commands (server/state/README.md).",
    check: (subject) => fileCycles('server/state/', subject),
  },
  {
    name: 'console-files-form-no-cycle',
    instead: 'A part declares its own props, and gets what it needs through them. Move what both files need into a third.',
    check: (subject) => fileCycles('components/', subject),
  },
  {
    name: 'features-are-not-imported-from-below',
    instead: 'Take it as an argument from a file that composes features (testing/architecture/features.ts), or move it down.',
    check: upwardImports,
  },
  {
    name: 'features-have-common-names',
    instead: 'Use a name from testing/architecture/features.ts, or add a new feature there.',
    check: unknownFeatures,
  },
];
