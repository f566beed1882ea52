/** Schemas of inherited values, and of the reach of a change. */
import * as z from 'zod';
import { EntryType, KeyName, NamespaceName, Restricted } from './common.ts';

const REACH_KEYS_MAX = 10_000;

const Origin = z
  .object({
    origin: NamespaceName.meta({ description: 'The only field if the caller may read neither it nor, through a link, its values' }),
    type: EntryType.optional(),
    preview: z.string().optional().meta({ description: 'The first 200 characters of the value, unless it is secret or restricted' }),
    truncated: z.boolean().optional(),
    secret: z.boolean().optional(),
    restricted: Restricted,
  })
  .nullable();

export const OriginChange = z
  .object({ key: KeyName, before: Origin, after: Origin })
  .meta({ id: 'OriginChange', description: 'The resolved value of a key before and after a change; null if it has none' });
export type OriginChange = z.infer<typeof OriginChange>;

export const ReachRequest = z
  .strictObject({
    keys: z.array(KeyName).max(REACH_KEYS_MAX).optional().meta({ description: 'By default all that the namespace has' }),
    search: z.string().max(256).optional().meta({ description: 'Only consumers whose names contain these words, without regard to case' }),
    limit: z.int().min(0).optional().meta({ description: 'Only the first consumers, in natural order. 0 only counts them' }),
  })
  .meta({ id: 'ReachRequest' });
export type ReachRequest = z.infer<typeof ReachRequest>;

const instances = z.int().meta({ description: 'Connected subscribers that follow the source' });

export const Reach = z
  .object({
    consumers: z.array(
      z.object({
        namespace: NamespaceName,
        instances,
        overrides: z.array(KeyName).meta({ description: 'The keys that it has itself, or from a later source' }),
        reached: z.boolean().meta({ description: 'False if it overrides all the keys' }),
      }),
    ),
    total: z.int().optional().meta({ description: 'With `search` or `limit`: the number of consumers that the caller may read' }),
    matching: z.int().optional().meta({ description: 'How many of those match `search`' }),
    hidden: z.object({ namespaces: z.int(), instances }).meta({ description: 'Consumers that the caller may not read' }),
    missing: z.array(z.string()).meta({ description: 'Nodes whose subscribers could not be counted' }),
  })
  .meta({ id: 'Reach' });
export type Reach = z.infer<typeof Reach>;
