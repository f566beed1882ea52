/** Schemas of API keys and sessions. */
import * as z from 'zod';
import type * as model from '../model.ts';
import { ACTOR_KINDS } from '../names.ts';
import { Grant, ScopePattern } from './people.ts';
import { KeyLabel, Role, SCOPE_PREFIXES_MAX, Time, Version, pageOf, Reveal, RevealSources } from './common.ts';
import { PageQuery } from './queries.ts';

const keyFields = {
  id: z.string(),
  name: z.string(),
  role: Role,
  scope: z.array(ScopePattern).nullable().meta({ description: 'Namespace prefixes, by whole segments; null: everything' }),
  createdAt: Time,
  createdBy: z.string(),
  expiresAt: Time.nullable(),
  lastUsedAt: Time.nullable().meta({ description: 'The last recorded use. Recording lags by up to about ten minutes' }),
  revokedAt: Time.nullable(),
  reveal: Reveal,
  revealSources: RevealSources,
  backupOnly: z.boolean().optional().meta({ description: 'The key may only download backups' }),
  owner: z.object({ id: z.string(), name: z.string() }).optional().meta({ description: 'Owner of a personal access token' }),
  grants: z.array(Grant).optional().meta({ description: 'Effective permissions of a personal access token' }),
};

export const ApiKey = z.object(keyFields).meta({ id: 'ApiKey' }) satisfies z.ZodType<model.ApiKey>;
export type ApiKey = model.ApiKey;

export const ApiKeysQuery = PageQuery.extend({
  search: z
    .string()
    .max(500)
    .optional()
    .meta({ description: 'Only the key with this id, or keys with all these words in their name, scope or creator, ignoring case' }),
  active: z
    .enum(['true', 'false'], { error: 'it must be true or false' })
    .optional()
    .meta({ description: '`true`: leave out revoked and expired keys' }),
});
export type ApiKeysQuery = z.infer<typeof ApiKeysQuery>;

const KeyCounts = z.object({ active: z.int(), inactive: z.int() });

export const ApiKeyList = pageOf(ApiKey)
  .extend({ counts: KeyCounts.optional().meta({ description: 'Of all keys that match `search`. Only with `search` or `active`' }) })
  .meta({ id: 'ApiKeyList' });
export type ApiKeyList = {
  readonly items: readonly ApiKey[];
  readonly nextCursor: string | null;
  readonly counts?: z.infer<typeof KeyCounts> | undefined;
};

export const CreateKeyRequest = z
  .strictObject({
    name: KeyLabel,
    role: Role,
    reveal: Reveal,
    revealSources: RevealSources,
    backupOnly: z.boolean().optional().meta({ description: 'Allow only `POST /backup`. Requires the role `viewer` and no scope' }),
    scope: z
      .array(ScopePattern)
      .min(1, 'a scope names at least one namespace; leave it out for all')
      .max(SCOPE_PREFIXES_MAX)
      .nullable()
      .optional(),
    expiresAt: z.iso
      .datetime({ offset: true, error: 'it must be an RFC 3339 time, for example 2027-01-31T00:00:00.000Z' })
      .nullable()
      .optional(),
  })
  .meta({ id: 'CreateKeyRequest' });
export type CreateKeyRequest = z.infer<typeof CreateKeyRequest>;

export const CreateKeyAnswer = z
  .object({
    ...keyFields,
    version: Version,
    secret: z.string().nullable().meta({ description: 'Shown once; null when this answer is a replay' }),
  })
  .meta({ id: 'CreateKeyAnswer' });
export type CreateKeyAnswer = model.ApiKey & { readonly version: string; readonly secret: string | null };

export const PendingNodes = z
  .array(z.string())
  .meta({ description: 'Nodes that are not known to have applied the change, and may still serve reads' });

export const RevokeKeyAnswer = z.object({ version: Version, id: z.string(), pendingNodes: PendingNodes }).meta({ id: 'RevokeKeyAnswer' });
export type RevokeKeyAnswer = z.infer<typeof RevokeKeyAnswer>;

export const SignInRequest = z
  .strictObject({ key: z.string().min(1).max(200).meta({ description: 'An API key, or the token of a sign-in link' }) })
  .meta({ id: 'SignInRequest' });
export type SignInRequest = z.infer<typeof SignInRequest>;

const DeprecatedCapability = z
  .boolean()
  .optional()
  .meta({ description: 'Always true. A later release will leave it out', deprecated: true });

/** The signed-in caller and the node that responds. `via` is how the caller signed in. */
export const Session = z
  .object({
    actor: z.object({ id: z.string(), name: z.string(), kind: z.enum(ACTOR_KINDS) }),
    grants: z.array(Grant).meta({ description: 'What the caller may do: each role where it holds' }),
    key: z.object({ id: z.string(), name: z.string() }).meta({ description: 'The same as `actor`' }),
    role: Role.meta({ description: 'The highest of the grants' }),
    scope: z.array(z.string()).nullable().meta({ description: 'Of all grants together; null: everywhere' }),
    issuer: z.string().optional().meta({ description: 'Where a user signed in, in sessions that began with SSO or a password' }),
    groups: z.array(z.string()).optional().meta({ description: 'Of a user, for access rules. Only in `GET /session`' }),
    via: z.enum(['bearer', 'cookie']),
    expiresAt: Time.nullable().meta({ description: 'When the session cookie or the key expires; null: never' }),
    node: z.string(),
    cluster: z.string().nullable(),
    lab: z.boolean(),
    capabilities: z
      .object({
        batchOperationsMax: z.int().meta({ description: 'Maximum number of operations in a batch or change request' }),
        logBytesMax: z.int().optional().meta({ description: 'If the log limits a full batch: bytes of its keys, values and descriptions' }),
        hasChangeRecords: DeprecatedCapability,
        hasRolloutQueue: DeprecatedCapability,
        hasRejections: DeprecatedCapability,
        hasAllRulesInForce: DeprecatedCapability,
        hasReaderTotals: DeprecatedCapability,
        hasRankedNames: DeprecatedCapability,
        hasMetricWindows: DeprecatedCapability,
        hasStops: z.boolean().meta({ description: 'Always true' }),
        hasKeyStops: z
          .boolean()
          .optional()
          .meta({ description: 'Emergencies stop keys, writes take `unlessStopped`, and files can agree with stops' }),
        hasManagedNamespaces: z
          .boolean()
          .optional()
          .meta({ description: '`apply` marks its namespaces, and other writes there stop their keys. Absent until command level 14' }),
      })
      .optional()
      .meta({ description: 'What the whole cluster supports. Absent at a node that serves no requests before an upgrade is finalized' }),
  })
  .meta({ id: 'Session' });
export type Session = z.infer<typeof Session>;

/** Data of the event `access`. */
export interface AccessEvent {
  readonly session: Session;
}

export const SignOutAnswer = z
  .object({
    signedOut: z.literal(true),
    provider: z
      .string()
      .nullable()
      .optional()
      .meta({ description: 'Where a browser signs out at the provider too; null: there is no such place' }),
  })
  .meta({ id: 'SignOutAnswer' });
export type SignOutAnswer = z.infer<typeof SignOutAnswer>;

export const CreateOwnKeyRequest = CreateKeyRequest.omit({ backupOnly: true }).partial({ role: true }).meta({
  id: 'CreateOwnKeyRequest',
  description:
    'A key that acts as its owner, and may never do more than they may. `role`: an upper limit; without it the key may do all that its owner may',
});
export type CreateOwnKeyRequest = z.infer<typeof CreateOwnKeyRequest>;

const Hex64 = z.string().regex(/^[0-9a-f]{64}$/, 'it must be 64 hexadecimal digits');

export const RecoverKeyRequest = z
  .strictObject({
    name: KeyLabel,
    secretHash: Hex64.meta({ description: 'SHA-256 of the secret of the new key, which never leaves its owner' }),
    proof: Hex64.meta({ description: 'HMAC over name and hash, under a key derived from the cluster secret' }),
  })
  .meta({ id: 'RecoverKeyRequest' });
export type RecoverKeyRequest = z.infer<typeof RecoverKeyRequest>;

export const RecoverKeyAnswer = z.object({ ...keyFields, version: Version }).meta({ id: 'RecoverKeyAnswer' });
export type RecoverKeyAnswer = model.ApiKey & { readonly version: string };
