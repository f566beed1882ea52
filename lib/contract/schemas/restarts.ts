/** Schemas of restart permits and of the list of restarts. */
import * as z from 'zod';
import {
  AVAILABILITIES,
  CONDITIONS,
  DIGEST,
  PERMIT_STATES,
  SWITCH_KEYS_MAX,
  SWITCH_KINDS,
  SWITCH_NAMESPACES_MAX,
  SWITCH_STATUSES,
} from '../restarts.ts';
import { KeyName, NamespaceName } from './common.ts';
import { InstanceFailure, RolloutId, UnavailableInstance } from './rollouts.ts';

const NamespaceSwitch = z.strictObject({
  namespace: NamespaceName,
  keys: z
    .array(KeyName)
    .max(SWITCH_KEYS_MAX)
    .optional()
    .meta({ description: 'Published entries that change. An empty list stands for more than can be named' }),
  candidate: RolloutId.optional().meta({ description: 'The rollout whose candidate the instance takes' }),
  leaves: RolloutId.optional().meta({ description: 'The rollout whose candidate it gives up' }),
});
export type NamespaceSwitch = z.infer<typeof NamespaceSwitch>;

const Ignored = z.unknown().optional().meta({ deprecated: true, description: 'Ignored. Clients of 0.10.0 send it' });
const ALWAYS_EMPTY = { deprecated: true, description: 'Always empty. Clients of 0.10.0 read it' };

export const PermitRequest = z
  .strictObject({
    sequence: z.int().min(0).meta({ description: 'Rises with every request of the instance' }),
    status: z.enum([...SWITCH_STATUSES, ...AVAILABILITIES]),
    values: z
      .string()
      .regex(DIGEST, 'values is a digest of 1 to 64 letters, digits, "-" and "_"')
      .meta({ description: 'Digest of the keys and revisions that the instance will use' }),
    namespaces: z
      .array(NamespaceSwitch)
      .min(1)
      .max(SWITCH_NAMESPACES_MAX)
      .refine((all) => new Set(all.map(({ namespace }) => namespace)).size === all.length, 'name each namespace once'),
    failure: InstanceFailure.optional(),
    revisions: Ignored,
    condition: Ignored,
    healthyMs: Ignored,
  })
  .refine(
    ({ status, failure }) => failure === undefined || ['failed', 'unready', 'failing', 'stopped'].includes(status),
    'only the statuses failed, unready, failing and stopped have a failure',
  )
  .meta({ id: 'PermitRequest' });
export type PermitRequest = z.infer<typeof PermitRequest>;

export const Permit = z
  .object({
    state: z.enum(PERMIT_STATES).meta({ description: '`none`: the switch needs no permit, or has ended' }),
    atLimit: z.boolean().optional().meta({
      description: 'After `switching`: true if the other instances that are unavailable use up the limit',
    }),
  })
  .meta({ id: 'Permit' });
export type Permit = z.infer<typeof Permit>;

const InstanceCondition = z
  .object({
    namespace: NamespaceName,
    name: z.string(),
    condition: z.enum(CONDITIONS),
    kind: z.enum(SWITCH_KINDS).optional().meta({ description: 'What it waits to switch for; absent for a candidate' }),
    failure: InstanceFailure.optional().meta({ description: 'Why it runs on last known good values' }),
  })
  .meta({ id: 'InstanceCondition' });
export type InstanceCondition = z.infer<typeof InstanceCondition>;

const SourceRestarts = z
  .object({
    namespace: NamespaceName,
    rollout: z.int().nullable().meta({ description: 'The change request that is being rolled out' }),
    heldServices: z.array(z.string()).meta(ALWAYS_EMPTY),
    instances: z.array(InstanceCondition).meta({ description: 'Its instances that do not run the current values of the source' }),
  })
  .meta({ id: 'SourceRestarts' });
export type SourceRestarts = z.infer<typeof SourceRestarts>;

const InstanceExit = z.object({ namespace: NamespaceName, name: z.string(), failure: InstanceFailure }).meta({ id: 'InstanceExit' });
export type InstanceExit = z.infer<typeof InstanceExit>;

export const Restarts = z
  .object({
    holds: z.array(z.unknown()).meta(ALWAYS_EMPTY),
    counts: z
      .object({
        fallback: z.int(),
        waiting: z.int(),
        held: z.int().meta({ deprecated: true, description: 'Always 0. Clients of 0.10.0 read it' }),
      })
      .meta({ description: 'Instances, once per namespace' }),
    returning: z.int().meta({ description: 'Those of them that wait in a rollback, and still run its candidate' }),
    instances: z.array(InstanceCondition).meta({ description: 'Those on last known good values first, at most 1000' }),
    unavailable: z
      .array(UnavailableInstance)
      .optional()
      .meta({ description: 'Instances that count against `maxUnavailable`, failing ones first, at most 1000' }),
    exits: z.array(InstanceExit).optional().meta({
      description: 'Exits with a failure in the last 11 minutes, until another process has lasted, at most 1000. A new leader knows none',
    }),
    inherits: z
      .array(z.object({ namespace: NamespaceName, sources: z.array(NamespaceName) }))
      .optional()
      .meta({ description: 'Without `namespace`: the sources of the listed namespaces, under which their instances are listed too' }),
    missing: z.array(z.string()).meta({ description: 'Nodes that did not respond: their instances are not counted' }),
    sources: z
      .array(SourceRestarts)
      .optional()
      .meta({ description: 'With `namespace`: its sources that have a rollout, or for whose values its instances wait' }),
  })
  .meta({ id: 'Restarts' });
export type Restarts = z.infer<typeof Restarts>;

export const RestartsQuery = z.strictObject({ namespace: NamespaceName.optional() });
export type RestartsQuery = z.infer<typeof RestartsQuery>;
