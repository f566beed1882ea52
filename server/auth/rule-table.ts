/** Access rules of the cluster, as this node has applied them. They are read again when their epoch changes. */
import { AccessRule } from '../../lib/contract/schemas/people.ts';
import type { Engine } from '../engine/types.ts';
import { grantsOf } from './access-rules.ts';
import type { Claims } from './access-rules.ts';
import type { Grant } from './principal.ts';
import { LOCAL_ISSUER } from '../../lib/contract/users.ts';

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
    if (issuer === LOCAL_ISSUER && !this.localUsers) return [];
    const epoch = this.#epoch();
    if (epoch !== this.#readEpoch) {
      const { data } = this.#engine.read('default', { type: 'documents', kind: 'access-rule' });
      // A rule that a later version wrote may be unreadable here. Such a rule grants nothing.
      this.#rules = data.rows.flatMap(({ content }) => AccessRule.safeParse(JSON.parse(content ?? 'null')).data ?? []);
      this.#readEpoch = data.epoch;
    }
    return grantsOf(this.#rules, issuer, claims);
  }
}
