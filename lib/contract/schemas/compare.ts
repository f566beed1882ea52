/** Schemas for the comparison of namespaces. */
import * as z from 'zod';
import { DIFFERENCES } from '../difference.ts';
import { PrefixQuery } from './queries.ts';
import { EntryType, NamespaceName, NextCursor, Time, Version, Restricted } from './common.ts';

/** Maximum number of namespaces in one comparison. */
export const COMPARED_MAX = 6;

export const CompareQuery = PrefixQuery.extend({
  namespace: z
    .array(NamespaceName, { error: 'name one to six namespaces: namespace=…&namespace=…' })
    .min(1, 'name one to six namespaces: namespace=…&namespace=…')
    .max(COMPARED_MAX, 'name one to six namespaces: namespace=…&namespace=…'),
  only: z.enum(['differences'], { error: 'it must be differences' }).optional(),
  search: z.string().max(500).default('').meta({ description: 'Only keys that contain this text, ignoring case' }),
  offset: z
    .string()
    .regex(/^\d{1,7}$/, 'it must be a number of rows from 0')
    .meta({ description: 'Rows to skip' })
    .transform(Number)
    .prefault('0'),
  inherited: z
    .enum(['true', 'false'])
    .optional()
    .meta({
      description: '`true`: keys and their states include inherited values. Cells describe own entries, and their `inherited` the others',
    })
    .transform((text) => text === 'true'),
  history: z
    .enum(['true', 'false'], { error: 'it must be true or false' })
    .optional()
    .meta({ description: '`true` is refused. A later release will leave the parameter out', deprecated: true }),
  previews: z
    .enum(['true', 'false'], { error: 'it must be true or false' })
    .meta({ description: '`true`: include the first 200 characters of each value' })
    .transform((text) => text === 'true')
    .prefault('false'),
});
export type CompareQuery = z.infer<typeof CompareQuery>;

const InheritedCell = z
  .object({
    origin: NamespaceName.meta({ description: 'The source that has it' }),
    type: EntryType,
    revision: z.int(),
    version: Version,
    changedAt: Time,
    changedBy: z.string(),
    description: z.string().optional(),
    preview: z.string().optional(),
    truncated: z.boolean().optional(),
    restricted: Restricted,
    secret: z.boolean().optional().meta({ description: 'Whether a pattern of the source masks or exempts the key' }),
  })
  .meta({ description: 'With `inherited=true`: what the sources offer. It is the resolved value unless the cell is `present`' });

export const ComparedCell = z
  .object({
    state: z.enum(['present', 'missing']),
    type: EntryType.nullable(),
    revision: z.int().nullable().meta({ description: 'Of the entry, or of its deletion; null: there never was one' }),
    version: Version.nullable(),
    changedAt: Time.nullable().meta({ description: 'Of a missing entry: when it was deleted' }),
    changedBy: z.string().nullable(),
    description: z.string().optional(),
    preview: z.string().optional().meta({ description: 'With `previews=true`: the start of the value' }),
    restricted: Restricted,
    required: z.boolean().optional().meta({ description: 'Of a missing entry: whether a policy requires it' }),
    truncated: z.boolean().optional().meta({ description: 'Whether the value is longer than `preview`' }),
    renamed: z
      .string()
      .nullable()
      .meta({ description: 'Of a missing entry: the key that has its long value here, and that the others lack' }),
    inherited: InheritedCell.optional(),
  })
  .meta({ id: 'ComparedCell' });
export type ComparedCell = z.infer<typeof ComparedCell>;

export const ComparedRow = z
  .object({
    key: z.string(),
    state: z
      .enum(DIFFERENCES)
      .meta({ description: 'The greatest difference between any two; `unknown` if the caller may not reveal a value' }),
    own: z
      .boolean()
      .meta({ description: 'The key is environment-specific: different values are not counted, but a missing key or another type is' }),
    cells: z.array(ComparedCell).meta({ description: 'In the order of `namespaces`' }),
  })
  .meta({ id: 'ComparedRow' });
export type ComparedRow = z.infer<typeof ComparedRow>;

export const Comparison = z
  .object({
    namespaces: z.array(NamespaceName),
    sources: z
      .array(z.array(NamespaceName))
      .optional()
      .meta({ description: 'The sources of each namespace, if any has some. Without `inherited=true` their values are left out' }),
    items: z.array(ComparedRow),
    counts: z
      .object({ missing: z.int(), type: z.int(), different: z.int(), same: z.int(), own: z.int(), unknown: z.int().optional() })
      .meta({ description: 'Of all keys' }),
    lacking: z
      .array(z.object({ keys: z.int(), required: z.int() }))
      .meta({ description: 'How many of all keys each namespace lacks, and how many of those a policy requires' }),
    total: z.int().meta({ description: 'Rows that match `only` and `search`, on all pages' }),
    nextCursor: NextCursor,
  })
  .meta({ id: 'Comparison' });
export type Comparison = z.infer<typeof Comparison>;
