/** Remembers where the subscribers of this node have changed, so that a console reloads only the lists that it shows. */
import { covers } from '../../../lib/contract/scope.ts';
import type { Scope } from '../../state/types.ts';

/** Maximum number of paths that are remembered, and of those in one response. */
const [PATHS_MAX, NAMED_MAX] = [20_000, 1_000];

export class SubscriberChanges {
  readonly #startId: string;
  /** The count at the last change of each path. */
  readonly #counts = new Map<string, number>();
  #count = 0;

  constructor(startId: string) {
    this.#startId = startId;
  }

  get revision(): string {
    return `${this.#startId}.${this.#count}`;
  }

  /** @param path what the subscriber follows; empty for everything. Null if it was only sent a version, as after a write anywhere */
  record(path: string | null): void {
    this.#count++;
    if (path === null || this.#counts.set(path, this.#count).size <= PATHS_MAX) return;
    this.#counts.clear();
    this.#counts.set('', this.#count);
  }

  /** The paths in a scope that have changed since this process had one of the revisions; undefined if they cannot be named. */
  since(revisions: readonly string[], scope: Scope): readonly string[] | undefined {
    const earlier = Number(revisions.find((one) => one.startsWith(`${this.#startId}.`))?.slice(this.#startId.length + 1));
    if (Number.isNaN(earlier)) return undefined;
    const paths: string[] = [];
    for (const [path, count] of this.#counts) {
      if (count <= earlier) continue;
      if (path === '' || paths.length === NAMED_MAX) return undefined;
      if (covers(scope, path)) paths.push(path);
      else if (scope?.some((pattern) => liesAbove(path, pattern)) === true) return undefined;
    }
    return paths;
  }
}

function liesAbove(path: string, pattern: string): boolean {
  const segments = pattern.split('/');
  return path.split('/').every((segment, at) => segments[at] === segment || segments[at] === '*');
}
