/** Commands and queries about API keys. They are part of the contract in `../types.ts`. */
import type { ApiKey, Role } from '../../../lib/contract/model.ts';

export type KeyCommandBody =
  | {
      readonly type: 'create-key';
      readonly id: string;
      readonly name: string;
      readonly role: Role;
      readonly scope: readonly string[] | null;
      readonly expiresAtMs: number | null;
      /** SHA-256 of the secret in hexadecimal. */ readonly secretHash: string;
      /** Id of the person that the key acts as; absent if it stands for itself. */ readonly person?: string | undefined;
      readonly reveal?: boolean | undefined;
      readonly revealSources?: readonly string[] | undefined;
    }
  | { readonly type: 'revoke-key'; readonly id: string }
  /** Records rough times of last use, which a node has collected. Writes no audit event. */
  | { readonly type: 'touch-keys'; readonly uses: readonly { readonly id: string; readonly atMs: number }[] }
  /** First command of a cluster: creates the first administrator's key, unless any key exists. */
  | {
      readonly type: 'seed';
      readonly keyId: string;
      readonly name: string;
      readonly secretHash: string;
      /** Key that encrypts from the first write on. The cluster rises to command level 5 with it. */
      readonly encryptionKeyId?: string | undefined;
    };

export interface ApiKeyRow extends ApiKey {
  readonly secretHash: string;
  /** Id of the person that the key acts as (`PersonRow.id`); null if it stands for itself. */
  readonly person: string | null;
}

/** Namespaces that a caller may see, as prefixes of whole segments; null for all. */
export type Scope = readonly string[] | null;

export interface KeyQueries {
  keyBySecretHash: { readonly q: { readonly secretHash: string }; readonly a: ApiKeyRow | null };
  keyById: { readonly q: { readonly id: string }; readonly a: ApiKeyRow | null };
  keys: {
    readonly q: { readonly rowsMax: number; readonly after: string | null };
    readonly a: { readonly rows: readonly ApiKeyRow[]; readonly more: boolean };
  };
}
