/** Access rules of the cluster, as this node has applied them. They are read again when their epoch changes. */
import { AccessRule } from '../../lib/contract/schemas/people.ts';
import type { Engine } from '../engine/types.ts';
import type { DocumentRow } from '../state/types.ts';
import { type Claims, grantsOf, namedUsers } from './access-rules.ts';
import type { Grant } from './principal.ts';
import { LOCAL_ISSUER } from '../../lib/contract/users.ts';

/** A user whom the rule names, and who was removed after it was saved. Such a rule must not grant anything to a new user of that name. */
export function removedUserOf(engine: Pick<Engine, 'read'>, rule: AccessRule, { position }: DocumentRow): string | undefined {
  return namedUsers(rule).find(
    (subject) => (engine.read('default', { type: 'userRemoval', issuer: LOCAL_ISSUER, subject }).data?.index ?? 0) > position.index,
  );
}

export class RuleTable {
  readonly #engine: Pick<Engine, 'read'>;
  readonly #epoch: () => number;
  /** Whether local users are enabled. If not, no rule grants them anything. */
  readonly localUsers: boolean;
  #rules: readonly AccessRule[] = [];
  #readEpoch = -1;

  /** @param epoch returns the epoch of the rules that this node has applied */
  constructor(engine: Pick<Engine, 'read'>, epoch: () => number, localUsers: boolean) {
    this.localUsers = localUsers;
    this.#engine = engine;
    this.#epoch = epoch;
  }

  /** @throws ReplicaUnavailableError when this node has no readable state */
  grants(issuer: string, claims: Claims): readonly Grant[] {
    return issuer === LOCAL_ISSUER && !this.localUsers ? [] : grantsOf(this.inForce(), issuer, claims);
  }

  inForce(): readonly AccessRule[] {
    const epoch = this.#epoch();
    if (epoch !== this.#readEpoch) {
      const { data } = this.#engine.read('default', { type: 'documents', kind: 'access-rule' });
      // A rule that a later version wrote may be unreadable here. Such a rule grants nothing.
      this.#rules = data.rows.flatMap((row) => {
        const rule = AccessRule.safeParse(JSON.parse(row.content ?? 'null')).data;
        return rule === undefined || removedUserOf(this.#engine, rule, row) !== undefined ? [] : [rule];
      });
      this.#readEpoch = data.epoch;
    }
    return this.#rules;
  }
}
