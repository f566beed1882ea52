/** Selects the policies that concern some paths. Nodes filter their list with it, and the console splits a combined response. */
import { policyPaths } from './coverage.ts';
import { ROOT_NAMESPACE } from './hierarchy.ts';
import type { PolicyContent } from './policy.ts';
import { covers } from './scope.ts';

/** Maximum number of paths in one filter. */
export const FILTER_PATHS_MAX = 50;
/** Keeps a URL within the limits of proxies. */
const QUERY_CHARS_MAX = 4000;

/** Whether one request can name these paths. */
export function fitsFilter(paths: readonly string[]): boolean {
  return paths.length <= FILTER_PATHS_MAX && encodeURIComponent(paths.join()).length <= QUERY_CHARS_MAX;
}

/** Filters of the list of policies. A policy is listed if any of them selects it. */
export interface PolicyFilters {
  /** The policies at and above these paths. */
  readonly paths?: readonly string[] | undefined;
  /** Those that can apply to an entry of these namespaces or of their sources: above, at and below them. */
  readonly namespaces?: readonly string[] | undefined;
  /** Like `namespaces`, for these sources and their consumers. */
  readonly consumersOf?: readonly string[] | undefined;
  /** Those of the sources that are shared with these namespaces. */
  readonly sharedWith?: readonly string[] | undefined;
}

function append(lists: Map<string, string[]>, key: string, item: string): void {
  if (lists.get(key)?.push(item) === undefined) lists.set(key, [item]);
}

export class PolicyIndex {
  readonly #policies: ReadonlyMap<string, PolicyContent>;
  readonly #below = new Map<string, string[]>();
  readonly #consumers = new Map<string, string[]>();
  readonly #shared: string[] = [];

  constructor(policies: ReadonlyMap<string, PolicyContent>) {
    this.#policies = policies;
    for (const [path, { inherits = [], sharedWith }] of policies) {
      for (const above of policyPaths(path)) append(this.#below, above, path);
      for (const source of inherits) append(this.#consumers, source, path);
      if (sharedWith !== undefined) this.#shared.push(path);
    }
  }

  /** The namespaces whose entries the filters ask about. A link in an invisible policy is not followed, as that would disclose it. */
  layers({ namespaces = [], consumersOf = [] }: PolicyFilters, isVisible: (path: string) => boolean = () => true): readonly string[] {
    const named = [...namespaces, ...consumersOf, ...consumersOf.flatMap((source) => this.#consumers.get(source) ?? []).filter(isVisible)];
    return [...new Set([...named, ...named.filter(isVisible).flatMap((one) => this.#policies.get(one)?.inherits ?? [])])];
  }

  /** The paths of the selected policies. */
  select(filters: PolicyFilters, isVisible: (path: string) => boolean = () => true): ReadonlySet<string> {
    const { paths = [], sharedWith = [] } = filters;
    const layers = this.layers(filters, isVisible);
    const selected = [
      ...[...paths, ...layers].flatMap((path) => policyPaths(path)),
      ...layers.flatMap((layer) => this.#below.get(layer === ROOT_NAMESPACE ? '' : layer) ?? []),
      ...sharedWith.flatMap((one) => this.#shared.filter((source) => covers(this.#policies.get(source)?.sharedWith ?? [], one))),
    ];
    return new Set(selected.filter((path) => this.#policies.has(path) && isVisible(path)));
  }
}
