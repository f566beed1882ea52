/** Which access rules a user or workload matches, and whether they opened a request. An instance serves one operation. */
import { isDeepStrictEqual } from 'node:util';
import { actorKind } from '../../lib/contract/names.ts';
import type { AccessRule } from '../../lib/contract/schemas/people.ts';
import { LOCAL_ISSUER } from '../../lib/contract/users.ts';
import { grantOf } from '../../lib/contract/rule-changes.ts';
import { type Claims, grantsOf, matchesRule } from '../auth/access-rules.ts';
import { type Grant, type Principal, hasRightIn } from '../auth/principal.ts';
import { removedUserOf } from '../auth/rule-table.ts';
import type { Authorship, Participant, PersonRow, QueryResult } from '../state/types.ts';
import type { Services } from './context.ts';
import { CLUSTER_GROUP } from './routing/placement.ts';

/** The access rules that a user or workload matches, and the grants that follow. */
export interface Membership {
  readonly rules: readonly string[];
  readonly grants: readonly Grant[];
}

export type Author = Authorship['writers'][number];

export function authorOf({ author, writers }: Authorship): Author {
  return { id: author.id, aliases: writers[0]?.aliases ?? [] };
}

export class Accounts {
  protected readonly services: Pick<Services, 'engine' | 'reads' | 'rules' | 'accessRules'>;
  readonly #accessRules: ReadonlyMap<string, AccessRule>;
  readonly #users = new Map<string, Membership>();
  readonly #removals = new Map<string, QueryResult<'userRemoval'>>();
  /** Names of the rules that were saved for a user who has been removed since. */
  readonly #voidRules = new Set<string>();

  constructor(services: Pick<Services, 'engine' | 'reads' | 'rules' | 'accessRules'>) {
    this.services = services;
    const { rows } = services.engine.read(CLUSTER_GROUP, { type: 'documents', kind: 'access-rule' }).data;
    this.#accessRules = new Map(
      rows.map((row) => {
        const rule = JSON.parse(row.content ?? '{}') as AccessRule;
        if (removedUserOf(services.engine, rule, row) !== undefined) this.#voidRules.add(row.name);
        return [row.name, rule];
      }),
    );
  }

  hasRule(name: string): boolean {
    return this.#accessRules.has(name);
  }

  /** Returns the access rules that were added, removed, changed or voided, in both versions. */
  differingRules(other: Accounts): readonly AccessRule[] {
    return [...new Set([...this.#accessRules.keys(), ...other.#accessRules.keys()])].flatMap((name) => {
      const versions = [this, other].map((one) => (one.#voidRules.has(name) ? undefined : one.#accessRules.get(name)));
      return isDeepStrictEqual(versions[0], versions[1]) ? [] : versions.filter((rule) => rule !== undefined);
    });
  }

  #match(issuer: string, claims: Claims): Membership {
    if (issuer === LOCAL_ISSUER && !this.services.accessRules.localUsers) return { rules: [], grants: [] };
    const matching = new Map(
      [...this.#accessRules].filter(([name, rule]) => !this.#voidRules.has(name) && matchesRule(rule, issuer, claims)),
    );
    return { rules: [...matching.keys()], grants: grantsOf([...matching.values()], issuer, claims) };
  }

  membershipOf(user: Pick<PersonRow, 'issuer' | 'claims'> | null): Membership {
    return user === null ? { rules: [], grants: [] } : this.#match(user.issuer, JSON.parse(user.claims) as Claims);
  }

  membershipById(id: string): Membership {
    const membership = this.#users.get(id) ?? this.membershipOf(this.services.engine.read(CLUSTER_GROUP, { type: 'person', id }).data);
    this.#users.set(id, membership);
    return membership;
  }

  /**
   * Whether a user was removed after taking part in a request, so that whoever has their id now is somebody else. Older steps have no
   * epoch: they count as before the removal if the request is.
   */
  protected isRemoved({ id, epoch }: Participant, { createdMs }: Authorship): boolean {
    const { engine } = this.services;
    if (!this.#removals.has(id)) {
      const user = engine.read(CLUSTER_GROUP, { type: 'person', id }).data;
      this.#removals.set(id, user && engine.read(CLUSTER_GROUP, { type: 'userRemoval', issuer: user.issuer, subject: user.subject }).data);
    }
    const removal = this.#removals.get(id) ?? null;
    return removal !== null && (epoch === undefined ? createdMs <= removal.timeMs : epoch < removal.index);
  }

  /** Whether this very account opened a request. */
  isOpenedBy(keyId: string, head: Authorship): boolean {
    return head.author.id === keyId && !this.isRemoved(head.author, head);
  }

  /** What `trustedProposers` may call the caller, besides its id. */
  aliasesOf({ keyId, name, vouched }: Principal): readonly string[] {
    if (vouched !== undefined) return this.#match(vouched.issuer, vouched.claims).rules;
    return actorKind(keyId) === 'key' ? [name] : [];
  }

  asAuthor(principal: Principal): Author {
    return { id: principal.keyId, aliases: this.aliasesOf(principal) };
  }

  isAuthor(principal: Principal, head: Authorship): boolean {
    return this.hasAuthor(head, this.asAuthor(principal));
  }

  /**
   * Whether somebody opened a request. A pipeline outlives its credentials: a rotated API key keeps its name, and some issuers give each
   * job another subject, so workloads are the same if the same access rule lets them write.
   */
  hasAuthor(head: Authorship, { id, aliases }: Author): boolean {
    const { namespace, author, writers } = head;
    if (this.isOpenedBy(id, head)) return true;
    const kind = actorKind(author.id);
    if (kind === 'person' || kind !== actorKind(id)) return false;
    const sharedAliases = aliases.filter((alias) => writers[0]?.aliases.includes(alias));
    if (kind === 'key') return sharedAliases.length > 0;
    return hasRightIn(
      [...this.#accessRules].filter(([name]) => sharedAliases.includes(name)).map(([, rule]) => grantOf(rule)),
      'write',
      namespace,
    );
  }
}
