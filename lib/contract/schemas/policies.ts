/** Schemas of policies, whose settings apply to a path and everything below it. */
import * as z from 'zod';
import { POLICY_COLOURS } from '../policy.ts';
import { SOURCES_MAX } from '../inheritance.ts';
import { KEY_CHARS_MAX, keyError, labelError } from '../names.ts';
import { Message, NamespaceName, NextCursor, Time, Version } from './common.ts';
import { OriginChange } from './inheritance.ts';
import { ScopePattern } from './people.ts';
import { RolloutRule } from './rollouts.ts';
import { FINDING_CODES } from '../finding-codes.ts';
import { FILTER_PATHS_MAX } from '../policy-selection.ts';
import { commandsIn } from './commands.ts';

const LABEL_CHARS_MAX = 40;
export const PATTERNS_MAX = 100;
const PATHS_MAX = 100;
const REQUIRED_MAX = 1000;

const Pattern = z
  .string()
  .min(1)
  .max(KEY_CHARS_MAX + 1)
  .refine((text) => labelError(text, KEY_CHARS_MAX + 1) === null, { error: 'it may only have printable characters' })
  .meta({ description: '`*` is any text without `/`, `**` any text', examples: ['db/url', '**password**'] });

const Label = z
  .string()
  .min(1)
  .refine((text) => labelError(text, LABEL_CHARS_MAX) === null, { error: `it has 1 to ${LABEL_CHARS_MAX} printable characters` });

const APPROVALS_MAX = 10;
const Names = z.array(z.string().min(1).max(128)).max(PATHS_MAX);

const ReviewRule = z.strictObject({
  approvals: z.int().min(1).max(APPROVALS_MAX),
  approvers: Names.min(1).optional().meta({ description: 'Access rules whose users may approve; by default editors and administrators' }),
  trustedProposers: Names.optional().meta({
    description: 'API keys (id or name) and access rules of workloads whose requests need no extra approval',
  }),
  except: z
    .array(NamespaceName)
    .max(PATHS_MAX)
    .optional()
    .meta({ description: 'Paths below that need no review; the other rules still apply' }),
});

const SchemaRule = z.strictObject({
  keys: Pattern.refine((text) => !text.startsWith('!'), { error: 'the pattern of a schema cannot begin with "!"' }),
  schema: z.union([z.record(z.string(), z.unknown()), z.boolean()], { error: 'it must be a JSON Schema: an object, true or false' }),
});

const RequiredKey = z
  .string()
  .refine((text) => keyError(text) === null, { error: 'it must be a valid key' })
  .refine((text) => !text.includes('*'), { error: 'a required key is one key, not a pattern: list each of them' });

const fields = {
  label: Label.optional().meta({ description: 'Short name of the environment, for example `production`' }),
  colour: z.enum(POLICY_COLOURS).optional(),
  labels: z
    .array(z.strictObject({ namespaces: ScopePattern, label: Label, colour: z.enum(POLICY_COLOURS).optional() }))
    .max(PATTERNS_MAX)
    .optional()
    .meta({ description: 'Labels for the namespaces below whose full names match a pattern; the first match counts' }),
  protected: z.boolean().optional().meta({ description: 'Deleting the namespace, or more than 10 entries at once, has to be confirmed' }),
  except: z
    .array(NamespaceName)
    .max(PATHS_MAX)
    .optional()
    .meta({ description: 'Paths below that are exempt from `protected`, `schemas`, `review`, `emergency` and `rollout`' }),
  own: z.array(Pattern).max(PATTERNS_MAX).optional().meta({ description: 'Keys whose values differ between environments on purpose' }),
  secret: z.array(Pattern).max(PATTERNS_MAX).optional().meta({ description: 'Keys whose values are masked; `!` in front takes keys out' }),
  restricted: z
    .array(Pattern.refine((text) => !text.startsWith('!'), { error: 'a restricted pattern cannot begin with "!"' }))
    .max(PATTERNS_MAX)
    .optional()
    .meta({ description: 'Keys whose values need the reveal permission. Case is ignored' }),
  schemas: z
    .array(SchemaRule)
    .max(PATTERNS_MAX)
    .optional()
    .meta({ description: 'JSON Schemas that the values of matching keys must satisfy' }),
  required: z
    .array(RequiredKey)
    .max(REQUIRED_MAX)
    .optional()
    .meta({ description: 'Keys that cannot be deleted, and are reported while they are missing' }),
  review: ReviewRule.optional().meta({ description: 'Entries change only through approved change requests' }),
  rollout: RolloutRule.optional().meta({ description: 'Default plan of staged rollouts' }),
  emergency: z.boolean().optional().meta({ description: '`false`: not even administrators can publish without approvals' }),
  inherits: z
    .array(NamespaceName)
    .max(SOURCES_MAX, { error: `a namespace inherits from at most ${SOURCES_MAX} others` })
    .refine((sources) => new Set(sources).size === sources.length, { error: 'name each namespace once' })
    .optional()
    .meta({ description: 'Namespaces whose values exactly this namespace inherits. Later ones win, and its own entries last' }),
  sharedWith: z.array(ScopePattern).max(PATTERNS_MAX).optional().meta({ description: 'Namespaces that may inherit from exactly this one' }),
};

export const Policy = z.object(fields).meta({ id: 'Policy' });
export type Policy = z.infer<typeof Policy>;

export const PutPolicyRequest = z.strictObject({ ...fields, message: Message.optional() }).meta({ id: 'PutPolicyRequest' });
export type PutPolicyRequest = z.infer<typeof PutPolicyRequest>;

const inForce = <T extends z.ZodType>(value: T) => z.object({ value, from: z.string().meta({ description: 'Path; empty: the cluster' }) });

export const PolicyInForce = z
  .object({
    label: inForce(z.string()).nullable(),
    colour: inForce(z.enum(POLICY_COLOURS)).nullable(),
    protectedBy: z.array(z.string()).meta({ description: 'Paths whose policies protect the namespace' }),
    own: z.array(inForce(z.string())),
    secret: z.array(inForce(z.string())),
    restricted: z.array(inForce(z.string())).optional(),
    schemas: z.array(inForce(SchemaRule)),
    required: z.array(inForce(z.string())).optional(),
    review: z.array(inForce(ReviewRule)),
    emergency: z.boolean(),
    emergencyForbiddenBy: z.array(z.string()).meta({ description: 'Paths whose policies have `emergency: false`' }),
    rollout: inForce(RolloutRule.omit({ paceWrites: true }))
      .nullable()
      .meta({ description: 'The required or default plan; null if no policy has one' }),
    paceWrites: inForce(RolloutRule.pick({ maxUnavailable: true }))
      .nullable()
      .meta({ description: 'The limit on restarts after a direct write; null if there is none' }),
    inherits: z.array(inForce(z.string())),
    sharedWith: z.array(inForce(z.string())),
  })
  .meta({ id: 'PolicyInForce' });

export const PolicyRevision = z
  .object({
    path: z.string().meta({ description: 'Empty: the whole cluster' }),
    revision: z.int(),
    policy: Policy.nullable().meta({ description: 'Null: deleted' }),
    version: Version,
    author: z.string(),
    message: z.string(),
    time: Time,
  })
  .meta({ id: 'PolicyRevision' });
export type PolicyRevision = z.infer<typeof PolicyRevision>;

export const PolicyAnswer = z
  .object({
    path: z.string(),
    own: PolicyRevision.nullable().meta({ description: 'The policy of this path itself; null: it has none' }),
    inForce: PolicyInForce,
  })
  .meta({ id: 'PolicyAnswer' });
export type PolicyAnswer = z.infer<typeof PolicyAnswer>;

function pathList(description: string) {
  return z
    .string()
    .refine(
      (text) =>
        text === '' ||
        (text.split(',').length <= FILTER_PATHS_MAX && text.split(',').every((path) => NamespaceName.safeParse(path).success)),
      {
        error: `it must be up to ${FILTER_PATHS_MAX} paths, separated by commas`,
      },
    )
    .meta({ description: `${description}. Up to ${FILTER_PATHS_MAX}, comma-separated` })
    .optional()
    .transform((text) => text?.split(',').filter(Boolean));
}

export const PoliciesQuery = z.strictObject({
  paths: pathList('The policies at and above these paths'),
  namespaces: pathList('The policies above, at and below these namespaces and their sources'),
  consumersOf: pathList('Like `namespaces`, for these sources and their consumers'),
  sharedWith: pathList('The policies of the sources that are shared with these namespaces'),
  check: z
    .stringbool({ truthy: ['true'], falsy: ['false'] })
    .optional()
    .meta({ description: 'Also reports the nested keys that `restricted` misses, for the listed policies that the caller administers' }),
});
export type PoliciesQuery = z.infer<typeof PoliciesQuery>;

/** Data of the event `policies`. */
export interface PoliciesEvent {
  /** Paths above the caller's scope whose policies have changed. */
  readonly paths: readonly string[];
  /** A version that has these changes. */
  readonly version: string;
}

const PatternMatch = z.object({
  field: z.string().meta({ description: 'Field of the policy that has the pattern', examples: ['restricted', 'review.except'] }),
  pattern: z.string(),
  count: z.int().meta({ description: 'Entries that it matches, in the namespaces that the caller may read' }),
  items: z.array(z.object({ namespace: NamespaceName, key: z.string() })).meta({ description: 'The first 10 of them' }),
});
export type PatternMatch = z.infer<typeof PatternMatch>;

export const PolicyFinding = z
  .object({
    code: z.enum(FINDING_CODES),
    weakens: z.boolean().meta({ description: 'Whether the change makes something less strict' }),
    text: z.string().meta({ description: 'For display' }),
    advice: z.string().optional(),
    subjects: z.array(z.string()).optional().meta({
      description: 'What it is about, if the text has counts or readings that differ between two checks of the same policy',
    }),
    path: z.string().optional().meta({ description: 'Path of the policy that has the pattern' }),
    field: PatternMatch.shape.field.optional(),
    pattern: z.string().optional(),
    entries: PatternMatch.pick({ count: true, items: true })
      .extend({ complete: z.boolean() })
      .optional()
      .meta({ description: 'pattern-unmatched, values-exposed, nested-keys-missed: what the scan has found' }),
  })
  .meta({ id: 'PolicyFinding' });
export type PolicyFinding = z.infer<typeof PolicyFinding>;

export const PolicyList = z
  .object({
    items: z.array(PolicyRevision),
    findings: z.array(PolicyFinding).optional().meta({ description: 'Present with `check`' }),
  })
  .meta({ id: 'PolicyList' });
export type PolicyList = z.infer<typeof PolicyList>;

export const PolicyHistory = z.object({ items: z.array(PolicyRevision), nextCursor: NextCursor }).meta({ id: 'PolicyHistory' });
export type PolicyHistory = z.infer<typeof PolicyHistory>;

export const SchemaError = z
  .object({
    key: z.string(),
    valuePointer: z.string().meta({ description: 'JSON Pointer into the value' }),
    detail: z.string().meta({ description: 'What the schema expects there' }),
    keyword: z.literal('type').optional().meta({ description: 'Set if the value has the wrong JSON type' }),
    line: z.int(),
    column: z.int(),
    offset: z.int(),
    policy: z.string().meta({
      description: 'Path of the policy with the schema; empty for the cluster, `*` for that of a consumer that the caller may not read',
    }),
  })
  .meta({ id: 'SchemaError' });
export type SchemaError = z.infer<typeof SchemaError>;

const mismatches = {
  items: z.array(z.object({ namespace: NamespaceName, key: z.string(), errors: z.array(SchemaError) })),
  checked: z.int().meta({ description: 'Entries that have a schema and were validated' }),
  skipped: z.int().optional().meta({ description: 'Entries with a schema whose values the caller may not reveal' }),
};

export const SchemaCheck = z.object({ ...mismatches, nextCursor: NextCursor }).meta({ id: 'SchemaCheck' });
export type SchemaCheck = z.infer<typeof SchemaCheck>;

export const SchemaImpact = z
  .object({
    ...mismatches,
    count: z.int().meta({ description: 'Entries that do not match; `items` has the first 100' }),
    complete: z.boolean().meta({ description: 'False if the scan stopped at its time limit, or at a group that did not respond' }),
  })
  .meta({ id: 'SchemaImpact' });
export type SchemaImpact = z.infer<typeof SchemaImpact>;

const LinkChange = z.object({
  altered: z.array(z.string()).meta({ description: 'The first 100 keys whose resolved values change' }),
  count: z.int(),
  changes: z.array(OriginChange).meta({ description: 'The same keys with their values and origins' }),
  lost: z.int().optional().meta({ description: 'How many keys no longer resolve, or get another value' }),
  protected: z
    .literal(true)
    .optional()
    .meta({ description: 'So many protected keys are removed that `confirm` has to name the namespace' }),
  emergency: z.boolean().meta({ description: 'Whether that bypasses a review or a required rollout, and needs the parameter `emergency`' }),
});
export type LinkChange = z.infer<typeof LinkChange>;

const Unlinked = z
  .object({
    count: z.int().meta({ description: 'Consumers whose link is removed' }),
    consumers: z.array(z.string()).meta({ description: 'Those of them that the caller may read' }),
    altered: z.array(z.string()).meta({ description: 'Keys of the source that any of them has used, at most 100' }),
    protected: z.boolean().optional().meta({ description: 'Whether the change needs `confirm` with the name of the source' }),
    emergency: z.boolean().meta({ description: 'Whether the change needs `emergency`' }),
  })
  .meta({ id: 'Unlinked' });
export type Unlinked = z.infer<typeof Unlinked>;

export const PolicyChange = z
  .object({
    path: z.string(),
    revision: z.int().meta({ description: 'With `dryRun`, the one that the change would get' }),
    dryRun: z.boolean(),
    weaker: z.array(z.string()).meta({ description: 'What the change makes less strict, in words' }),
    pending: z.array(z.string()).meta({ description: 'Groups that do not know of the change yet; it will take effect there in a moment' }),
    version: Version.nullable(),
    warnings: z.array(z.string()).optional().meta({
      description:
        'Patterns and schema keywords without effect, a shortage of approvers, who loses or gains access to values, and requests that are no longer published automatically',
    }),
    commands: commandsIn('warnings'),
    findings: z.array(PolicyFinding).meta({ description: '`weaker` and `warnings`, with codes and fields' }),
    approvers: z.int().optional().meta({ description: 'With `review`: how many users could approve' }),
    matches: z
      .object({
        patterns: z.array(PatternMatch),
        complete: z.boolean().meta({ description: 'False if the scan could not see all entries' }),
      })
      .optional()
      .meta({ description: 'What the patterns of the changed fields match; all patterns if nothing changes' }),
    links: LinkChange.optional().meta({ description: 'Present if `inherits` changes' }),
    unlinked: Unlinked.optional().meta({ description: 'Present if `unlink` removes links. `weaker` says it in words' }),
    mismatches: SchemaImpact.optional().meta({ description: 'With `dryRun` or changed schemas: stored entries that they do not accept' }),
  })
  .meta({ id: 'PolicyChange' });
export type PolicyChange = z.infer<typeof PolicyChange>;
