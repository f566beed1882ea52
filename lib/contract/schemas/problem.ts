/** Schemas for the body of every error (RFC 9457), and for the fields that some codes add. */
import * as z from 'zod';
import { PROBLEM_CODES, type ProblemCode } from '../problems.ts';
import { Entry } from './entries.ts';
import { commandsIn } from './commands.ts';

/** The part of the request that is wrong. `pointer` is a JSON Pointer into the body. Other parts have their own fields. */
export const ProblemDetailError = z
  .object({
    pointer: z.string().optional(),
    parameter: z.string().optional().meta({ description: 'Query parameter or header' }),
    detail: z.string(),
    line: z.int().optional(),
    column: z.int().optional(),
    offset: z.int().optional(),
    key: z.string().optional().meta({ description: 'schema-mismatch: the key of the entry' }),
    valuePointer: z.string().optional().meta({ description: 'schema-mismatch: JSON Pointer into the value' }),
    policy: z.string().optional().meta({ description: 'schema-mismatch: path of the policy with the schema; empty for the cluster' }),
    keyword: z.literal('type').optional().meta({ description: 'schema-mismatch: set if the value has the wrong JSON type' }),
    element: z.int().optional().meta({ description: 'Which element of a version token, from 1' }),
  })
  .meta({ id: 'ProblemDetailError' });
export type ProblemDetailError = z.infer<typeof ProblemDetailError>;

/** The state of a group that did not reach the required version (`version-not-reached`). */
export const WaitReport = z
  .object({
    group: z.string(),
    required: z.string(),
    applied: z.string(),
    commit: z.int().nullable().meta({ description: 'The last commit index that this node has heard of' }),
    leader: z.string().nullable(),
    node: z.string(),
    reason: z.string().optional().meta({ description: 'Why waiting longer may not help' }),
  })
  .meta({ id: 'WaitReport' });
export type WaitReport = z.infer<typeof WaitReport>;

const Code = z.enum(PROBLEM_CODES as [ProblemCode, ...ProblemCode[]]);

const refusalFields = {
  commands: commandsIn('detail'),
  errors: z.array(ProblemDetailError).optional(),
  operation: z.int().optional().meta({ description: 'Which operation of a batch, from 0' }),
  policy: z.string().optional().meta({
    description: 'review-required, rollout-required, required-key: path of the policy. Absent if a consumer requires the key',
  }),
  confirm: z.string().optional().meta({ description: 'confirmation-needed: the value to send as `confirm`' }),
  deletions: z.int().optional().meta({ description: 'confirmation-needed: how many protected keys would be lost' }),
};

/** One reason why a write would fail. Without `key` and `operation`, it concerns the whole write. */
export const Refusal = z.object({ code: Code, detail: z.string(), key: z.string().optional(), ...refusalFields }).meta({ id: 'Refusal' });
export type Refusal = z.infer<typeof Refusal>;

const LinkConflict = z.object({
  reason: z.enum(['not-shared', 'weaker-source', 'missing-namespace', 'has-sources', 'has-consumers']),
  namespace: z.string().meta({ description: 'The namespace that has to change, is missing, or still has links' }),
  consumer: z.string().optional().meta({ description: 'weaker-source: the stricter namespace, if the caller may read it' }),
  linked: z.string().optional().meta({ description: 'has-sources, has-consumers: those namespaces, for display' }),
  requirement: z.string().optional().meta({ description: 'weaker-source: what the source lacks, for display' }),
});

export const Problem = z
  .object({
    type: z.string().meta({ format: 'uri', description: 'Stable; ends in the code' }),
    title: z.string(),
    status: z.int(),
    detail: z.string(),
    instance: z.string().meta({ description: 'The request id' }),
    code: Code,
    retryable: z.boolean(),
    ...refusalFields,
    refusals: z.array(Refusal).optional().meta({ description: 'Dry runs of entries: every reason why the write would fail' }),
    link: LinkConflict.optional().meta({ description: 'link-conflict: what has to change before a policy can be saved' }),
    groups: z.array(WaitReport).optional(),
    current: Entry.nullable().optional().meta({ description: 'version-conflict: the entry as it is, null if there is none' }),
    idempotencyKey: z.string().optional().meta({ description: 'write-outcome-unknown: ask again with this Idempotency-Key' }),
    reason: z.string().optional().meta({ description: 'write-outcome-unknown: the detail without its advice' }),
    partial: z.literal(true).optional().meta({ description: 'write-outcome-unknown: at least a part of the change was made' }),
    recorded: z.literal(true).optional().meta({
      description: 'The log has stored this refusal, so no request with the same Idempotency-Key and body takes effect',
    }),
    history: z.string().nullable().optional().meta({ description: 'The history of the version that was refused; null for a bare one' }),
    version: z.string().optional().meta({ description: 'The element of the token that was refused' }),
    oldest: z.string().optional().meta({ description: 'The oldest that is kept' }),
    leader: z.string().nullable().optional(),
    node: z.string().optional(),
    retryAfterMs: z.int().optional(),
    failing: z.array(z.string()).optional(),
    group: z.string().optional(),
    epoch: z.int().optional().meta({ description: 'Of the registry by which the request was routed' }),
    move: z.string().optional().meta({ description: 'The move that is in the way' }),
  })
  .meta({ id: 'Problem' });
export type Problem = z.infer<typeof Problem>;
