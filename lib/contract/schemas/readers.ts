/** Schemas of readers: programs that follow a namespace, and the version that each has reached. */
import * as z from 'zod';
import { KeyName, NamespaceName, Version } from './common.ts';

export const READER_STATES = ['has', 'told', 'behind'] as const;

/** Allowed names of readers, which they send in the header `X-Confman-Client`. */
export const READER_NAME = /^[\w.:@/+-]{1,128}$/;

/** Most key patterns in one list of a report. */
export const READER_KEYS_MAX = 256;

export const ReaderRow = z
  .object({
    name: z.string().meta({ description: 'As the reader calls itself, or else the name of its API key' }),
    state: z.enum(READER_STATES).nullable().meta({
      description:
        '`has`: it has said that it uses the value; `told`: the change went into its stream; `behind`: neither. Null when no key was asked for',
    }),
    told: z.string().nullable().meta({ description: 'Version up to which changes went into its stream' }),
    has: z.string().nullable().meta({ description: 'Version that it has said it uses' }),
  })
  .meta({ id: 'Reader' });
export type ReaderRow = z.infer<typeof ReaderRow>;

export const ReaderList = z
  .object({
    namespace: NamespaceName.nullable(),
    key: KeyName.nullable(),
    version: Version.nullable().meta({ description: 'Of the entry' }),
    counts: z.object({ has: z.int(), told: z.int(), behind: z.int() }),
    readers: z.array(ReaderRow).meta({ description: 'Those that are behind first, at most 1000' }),
    missing: z.array(z.string()).meta({ description: 'Nodes that did not answer: their readers are not counted' }),
    revision: z.string().meta({ description: 'Differs whenever anything here may have changed' }),
  })
  .meta({ id: 'ReaderList' });
export type ReaderList = z.infer<typeof ReaderList>;

const KeyPatterns = z.array(z.string().max(600)).max(READER_KEYS_MAX);

export const ReportReaderRequest = z
  .strictObject({
    namespace: NamespaceName,
    version: Version,
    keys: KeyPatterns.optional().meta({ description: 'Keys that the reader uses, with `*` for any characters; by default all' }),
    pinned: z
      .strictObject({ version: Version, keys: KeyPatterns })
      .optional()
      .meta({ description: 'Keys that it still uses at an older version' }),
  })
  .meta({ id: 'ReportReaderRequest' });
export type ReportReaderRequest = z.infer<typeof ReportReaderRequest>;

export const ReportReaderAnswer = z.object({ name: z.string() }).meta({ id: 'ReportReaderAnswer' });
export type ReportReaderAnswer = z.infer<typeof ReportReaderAnswer>;

export const ReadersQuery = z.strictObject({ namespace: z.string().max(600).optional(), key: z.string().max(600).optional() });
export type ReadersQuery = z.infer<typeof ReadersQuery>;

/** Data of the event `readers`: the readers may have changed and should be read again. */
export const ReadersEvent = z.object({ revision: z.string() }).meta({ id: 'ReadersEvent' });
export type ReadersEvent = z.infer<typeof ReadersEvent>;
