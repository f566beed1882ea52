/** Schemas of access rules, and of the people who sign in. */
import * as z from 'zod';
import { Message, Role, SCOPE_PREFIXES_MAX, Time, Version, validated, pageOf, Reveal, RevealSources } from './common.ts';
import { scopeError } from '../names.ts';
import { ruleNameError } from '../users.ts';

const CONDITIONS_MAX = 16;
const CLAIM_CHARS_MAX = 200;
const CLAIM_VALUE_CHARS_MAX = 1000;

export const ScopePattern = validated(scopeError, {
  description: 'A namespace and all below it. A segment `*` matches any one segment',
  examples: ['shop', '*/prod'],
});

const Claim = z
  .string()
  .min(1, 'it names a claim')
  .max(CLAIM_CHARS_MAX)
  .refine((name) => !name.startsWith('/') || !/~(?![01])/.test(name), {
    error: 'in a JSON Pointer "~" is written ~0, and "/" within a name ~1',
  })
  .meta({ description: 'Name of a claim, or a JSON Pointer where it begins with "/"', examples: ['groups', '/kubernetes.io/namespace'] });

/** A condition on one claim of an identity. */
export const AccessCondition = z
  .union([
    z.strictObject({
      claim: Claim,
      is: z
        .union([z.string().max(CLAIM_VALUE_CHARS_MAX), z.number(), z.boolean()])
        .meta({ description: 'Exactly this text; in a list, one element must be equal to it' }),
    }),
    z.strictObject({
      claim: Claim,
      startsWith: z
        .string()
        .max(CLAIM_VALUE_CHARS_MAX)
        .refine((text) => /[:/]$/.test(text), {
          error: 'it has to end in ":" or "/": "repo:acme/shop" would let in "repo:acme/shop-evil" as well',
        }),
    }),
  ])
  .meta({ id: 'AccessCondition' });
export type AccessCondition = z.infer<typeof AccessCondition>;

/** A rule that gives rights to everybody whose identity comes from the issuer and meets all conditions. */
export const AccessRule = z
  .strictObject({
    issuer: z
      .string()
      .min(1)
      .max(500)
      .meta({ description: 'As the tokens name it', examples: ['https://login.example.com'] }),
    when: z
      .array(AccessCondition)
      .min(1, 'a rule without a condition would let in everybody whom the issuer knows')
      .max(CONDITIONS_MAX, `a rule has at most ${CONDITIONS_MAX} conditions`),
    role: Role,
    namespaces: z
      .array(ScopePattern)
      .min(1, 'name at least one namespace; leave it out for all')
      .max(SCOPE_PREFIXES_MAX)
      .optional()
      .meta({ description: 'These and all below them; without this, all namespaces' }),
    reveal: Reveal,
    revealSources: RevealSources,
    manageRules: z
      .boolean()
      .optional()
      .meta({ description: 'Lets workloads create and widen access rules although their tokens expire. Needs `admin` in all namespaces' }),
  })
  .meta({ id: 'AccessRule' });
export type AccessRule = z.infer<typeof AccessRule>;

export const RuleName = validated(ruleNameError, {
  description: 'Name of an access rule',
  pattern: '^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$',
  examples: ['platform-team'],
});

export const PutAccessRuleRequest = AccessRule.extend({ message: Message.optional() }).meta({ id: 'PutAccessRuleRequest' });
export type PutAccessRuleRequest = z.infer<typeof PutAccessRuleRequest>;

export const AccessRuleDocument = z
  .object({
    name: z.string(),
    revision: z.int().min(1),
    version: Version,
    rule: AccessRule,
    updatedAt: Time,
    updatedBy: z.string(),
    message: z.string(),
    removedUser: z.string().optional().meta({
      description: 'A local user whom the rule names, and who was removed after it was saved. It grants nothing until it is saved again',
    }),
  })
  .meta({ id: 'AccessRuleDocument' });
export type AccessRuleDocument = z.infer<typeof AccessRuleDocument>;

export const AccessRuleList = z
  .object({
    items: z.array(AccessRuleDocument),
    issuers: z.array(z.string()).optional().meta({ description: 'Issuers that this node is configured for' }),
  })
  .meta({ id: 'AccessRuleList' });
export type AccessRuleList = z.infer<typeof AccessRuleList>;

export const AccessRuleHistory = pageOf(
  AccessRuleDocument.extend({ rule: AccessRule.nullable().meta({ description: 'Null for a deletion' }) }),
).meta({ id: 'AccessRuleHistory' });
export type AccessRuleHistory = z.infer<typeof AccessRuleHistory>;

export const AccessRuleChange = z
  .object({
    name: z.string(),
    revision: z.int().min(1),
    version: Version,
    pending: z
      .array(z.string())
      .meta({ description: 'Groups that do not know of the change yet: writes under the old rules may still succeed there' }),
    widens: z.array(z.string()).optional().meta({ description: 'The ways in which the change of an existing rule widens access' }),
    dryRun: z.literal(true).optional().meta({ description: 'Nothing was saved' }),
  })
  .meta({ id: 'AccessRuleChange' });
export type AccessRuleChange = z.infer<typeof AccessRuleChange>;

/** A role, and the namespaces to which it applies. */
export const Grant = z
  .object({
    role: Role,
    scope: z.array(z.string()).nullable().meta({ description: 'Namespaces, with all below them; null: everywhere' }),
    reveal: Reveal,
    revealSources: RevealSources,
  })
  .meta({ id: 'Grant' });

const Claims = z.record(z.string(), z.unknown()).meta({ description: 'As the issuer states them' });

export const TryAccessRequest = z
  .union([z.strictObject({ issuer: z.string().min(1), claims: Claims }), z.strictObject({ person: z.string().min(1).max(128) })])
  .meta({ id: 'TryAccessRequest', description: 'Claims, or the id of somebody who has signed in' });
export type TryAccessRequest = z.infer<typeof TryAccessRequest>;

export const TryAccessAnswer = z
  .object({
    issuer: z.string(),
    claims: Claims,
    rules: z.array(z.string()).meta({ description: 'Names of the rules that match' }),
    misses: z
      .array(z.object({ rule: z.string(), reason: z.string() }))
      .optional()
      .meta({ description: 'Why rules that come close do not match' }),
    grants: z.array(Grant),
  })
  .meta({ id: 'TryAccessAnswer' });
export type TryAccessAnswer = z.infer<typeof TryAccessAnswer>;

/** A person who has signed in with the identity provider. */
export const Person = z
  .object({
    id: z.string(),
    name: z.string(),
    email: z.string().nullable(),
    issuer: z.string(),
    subject: z.string(),
    signedInAt: Time.meta({ description: 'The most recent sign-in' }),
    grants: z.array(Grant).meta({ description: 'Under the rules as they are now' }),
  })
  .meta({ id: 'Person' });
export type Person = z.infer<typeof Person>;

export const PersonList = pageOf(Person).meta({ id: 'PersonList' });
export type PersonList = z.infer<typeof PersonList>;

export const EndSessionsAnswer = z.object({ id: z.string(), version: Version }).meta({ id: 'EndSessionsAnswer' });
export type EndSessionsAnswer = z.infer<typeof EndSessionsAnswer>;
