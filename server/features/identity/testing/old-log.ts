/** Writes the log of a cluster at level 5, which stored neither the removals of users nor the issuers of credentials. */
import { hashSecret } from '../../../auth/secret.ts';
import { SessionSealer, sessionCookieName } from '../../../auth/session-cookie.ts';
import { SYSTEM_SOURCES } from '../../../services/settings.ts';
import type { CommandBody } from '../../../state/types.ts';
import { TEST_SESSION_SECRET } from '../../testing/test-api.ts';
import { localUserId } from '../local-users.ts';
import { type Credential, HOUR_MS, IdentityFixture } from './identity-fixture.ts';

const LEVEL = 5;

export interface Actor {
  readonly keyId: string;
  readonly name: string;
}

export interface OldUser extends Actor {
  readonly session: Credential;
}

export const ADMIN: Actor = { keyId: 'admin', name: 'admin' };

export class OldLog {
  readonly #fixture: IdentityFixture;
  #lastMs = 0;

  private constructor(fixture: IdentityFixture) {
    this.#fixture = fixture;
  }

  static async start(): Promise<OldLog> {
    return new OldLog(await IdentityFixture.start({}, LEVEL));
  }

  /** Raises the level, from which on the nodes serve. */
  raise(): IdentityFixture {
    this.#fixture.apis.cluster.raiseLevel();
    return this.#fixture;
  }

  /** @returns the log index */
  append({ keyId, name }: Actor, body: CommandBody): number {
    const { cluster } = this.#fixture.apis;
    // Only its time tells whether a step of this level came before a removal.
    this.#lastMs = Math.max(this.#lastMs, Date.now()) + 1;
    const command = { level: LEVEL, actor: { keyId, name }, requestId: '', epoch: cluster.commitIndex, idempotency: null, body };
    return cluster.append(command, { ms: this.#lastMs, counter: 0 });
  }

  document(actor: Actor, kind: 'access-rule' | 'policy' | 'webhook', name: string, value: object | null): void {
    const expectedEpoch = this.#fixture.apis.cluster.engine('n1').read('default', { type: 'guard' }).data;
    const content = value === null ? null : JSON.stringify(value);
    this.append(actor, { type: 'put-document', kind, name, expectedEpoch, content, message: '', weakens: false });
  }

  /** Invites a user, whose token is their name. @returns the log index of the invitation */
  invite(actor: Actor, username: string, grant?: object): number {
    const fields = { person: localUserId(username), username, name: null, groups: null, tokenHash: hashSecret(username), reset: false };
    const index = this.append(actor, { type: 'invite-user', ...fields });
    if (grant !== undefined)
      this.document(actor, 'access-rule', `user-${username}`, { issuer: 'local', when: [{ claim: 'sub', is: username }], ...grant });
    return index;
  }

  /** Invites a user, who signs in. Their cookie names no lineage. */
  user(name: string, grant: object = { role: 'editor', namespaces: ['shop'] }): OldUser {
    const [keyId, secretIndex] = [localUserId(name), this.invite(ADMIN, name, grant)];
    const index = this.append({ keyId, name }, { type: 'local-sign-in', person: keyId, secretIndex, passwordHash: 'unused' });
    const cookieName = sessionCookieName(this.#fixture.apis.cluster.engine('n1').identity('default')?.clusterId ?? '');
    const sealer = new SessionSealer(TEST_SESSION_SECRET, SYSTEM_SOURCES.randomBytes, () => []);
    const value = sealer.sealText(cookieName, JSON.stringify({ k: keyId, e: Date.now() + HOUR_MS, i: index }));
    return { keyId, name, session: { cookie: `${cookieName}=${value}` } };
  }

  remove({ keyId, name }: OldUser): void {
    this.append(ADMIN, { type: 'remove-user', person: keyId });
    this.document(ADMIN, 'access-rule', `user-${name}`, null);
  }

  key(actor: Actor, name: string): Actor {
    const id = `key_${hashSecret(name).slice(0, 16)}`;
    this.append(actor, { type: 'create-key', id, name, role: 'admin', scope: null, expiresAtMs: null, secretHash: hashSecret(name) });
    return { keyId: id, name };
  }

  /** Creates the next change request in `shop`. */
  propose(actor: Actor, draft = false): void {
    const changes = [{ op: 'put', key: 'k', value: 'v', type: 'text', revision: 0, description: null }] as const;
    const step = { kind: 'create', title: 'Change', description: '', changes, draft, reverts: null, aliases: [] } as const;
    this.append(actor, { type: 'step-change', namespace: 'shop', number: 0, iteration: 0, after: null, step });
  }

  approve(actor: Actor, number: number): void {
    this.append(actor, { type: 'step-change', namespace: 'shop', number, iteration: 1, after: null, step: { kind: 'approve', text: '' } });
  }
}
