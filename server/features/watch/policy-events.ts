/** Reports changes of the policies above a caller's scope. The caller may read those, but does not get their audit events. */
import type { PoliciesEvent } from '../../../lib/contract/schemas/policies.ts';
import { covers, overlap } from '../../../lib/contract/scope.ts';
import { DEFAULT_GROUP, formatVersion } from '../../../lib/contract/token.ts';
import type { Services } from '../../services/context.ts';
import type { StreamEvent } from '../../services/streams/stream-event.ts';
import type { Scope } from '../../state/types.ts';

type Revisions = ReadonlyMap<string, number>;

/** The last comparison with each earlier state, which all streams share. */
const comparisons = new WeakMap<Revisions, { readonly after: WeakRef<Revisions>; readonly paths: readonly string[] }>();

function changedPaths(before: Revisions, after: Revisions): readonly string[] {
  const last = comparisons.get(before);
  if (last?.after.deref() === after) return last.paths;
  const paths = [...new Set([...before.keys(), ...after.keys()])].filter((path) => before.get(path) !== after.get(path));
  comparisons.set(before, { after: new WeakRef(after), paths });
  return paths;
}

export class PoliciesFollower {
  readonly #services: Services;
  #revisions: Revisions;

  constructor(services: Services) {
    this.#services = services;
    this.#revisions = services.rules.revisions();
  }

  next(scope: Scope): readonly StreamEvent[] {
    const { engine, rules } = this.#services;
    const before = this.#revisions;
    this.#revisions = rules.revisions();
    if (scope === null || before === this.#revisions) return [];
    const isAbove = (path: string): boolean => path === '' || (!covers(scope, path) && scope.some((one) => overlap(one, path) !== null));
    const paths = changedPaths(before, this.#revisions).filter(isAbove);
    if (paths.length === 0) return [];
    const data: PoliciesEvent = { paths, version: formatVersion(DEFAULT_GROUP, engine.read(DEFAULT_GROUP, { type: 'guard' }).applied) };
    return [{ event: 'policies', data }];
  }
}
