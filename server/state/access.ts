/**
 * Which namespaces a prefix covers by whole segments: `teams/a` covers `teams/a` and `teams/a/b`, but not `teams/ab`. Namespaces are ASCII,
 * so JavaScript and SQLite order them in the same way.
 */
import { isWithin } from '../../lib/contract/hierarchy.ts';
import type { Scope } from './types.ts';
import { covers } from '../../lib/contract/scope.ts';

/** Whether a caller with this scope may see the namespace. */
export function inScope(scope: Scope, namespace: string): boolean {
  return covers(scope, namespace);
}

/** Names in `[from, to)`. If `to` is null, there is no upper end. */
export interface NameRange {
  readonly from: string;
  readonly to: string | null;
}

/** The first string above all that start with `prefix`, in code point order; null if there is none. `abc` gives `abd`. */
export function prefixEnd(prefix: string): string | null {
  const points = Array.from(prefix, (char) => char.codePointAt(0) as number);
  for (let last = points.pop(); last !== undefined; last = points.pop()) {
    if (last >= 0x10_ffff) continue;
    // Surrogates are not characters, so U+E000 follows U+D7FF.
    points.push(last === 0xd7ff ? 0xe000 : last + 1);
    return String.fromCodePoint(...points);
  }
  return null;
}

function intersect(a: NameRange, b: NameRange): NameRange | null {
  const from = a.from > b.from ? a.from : b.from;
  const to = a.to === null ? b.to : b.to === null || a.to < b.to ? a.to : b.to;
  return to !== null && from >= to ? null : { from, to };
}

/**
 * The namespaces that are visible in a scope and whose names start with `prefix` (as text), as disjoint ranges in ascending order. `0`
 * follows `/`, so everything below `a` is `[a/, a0)`, and `a` itself is `[a, a\0)`. Wildcards match nothing here: pass their
 * `enclosingScope`, and filter with `inScope`.
 */
export function namespaceRanges(prefix: string, scope: Scope): readonly NameRange[] {
  const all: NameRange = { from: prefix, to: prefixEnd(prefix) };
  if (scope === null) return [all];
  const roots = [...new Set(scope)].filter((name) => !scope.some((other) => other !== name && isWithin(name, other)));
  const ranges: NameRange[] = [];
  for (const name of roots) {
    for (const range of [
      { from: name, to: `${name}\0` },
      { from: `${name}/`, to: `${name}0` },
    ]) {
      const visible = intersect(all, range);
      if (visible !== null) ranges.push(visible);
    }
  }
  return ranges.toSorted((a, b) => (a.from < b.from ? -1 : 1));
}
