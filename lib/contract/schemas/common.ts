/** Building blocks of the API's schemas. Requests are strict, so unknown fields are refused. Responses may get new fields. */
import * as z from 'zod';
import { ENTRY_TYPES, ROLES } from '../model.ts';
import { baseUrlError, hostPortError, keyError, labelError, namespaceError, nodeIdError, textError } from '../names.ts';

export const MESSAGE_CHARS_MAX = 1000;
export const DESCRIPTION_CHARS_MAX = 2000;
export const OWNER_CHARS_MAX = 200;
export const KEY_NAME_CHARS_MAX = 100;
export const SCOPE_PREFIXES_MAX = 64;
export const VALUE_BYTES_HARD_MAX = 8 * 1024 * 1024;
export const LIST_LIMIT_DEFAULT = 100;
export const LIST_LIMIT_MAX = 1000;
export const IDEMPOTENCY_KEY_CHARS_MAX = 128;
export const REQUEST_ID_CHARS_MAX = 128;

/** Returns the schema of a string that is checked by a function like those of `names.ts`, whose result becomes the message. */
export function validated(
  validate: (text: string) => string | null,
  meta: {
    readonly description: string;
    readonly minLength?: number;
    readonly maxLength?: number;
    readonly pattern?: string;
    readonly examples?: readonly string[];
  },
) {
  return z
    .string()
    .superRefine((text, context) => {
      const error = validate(text);
      if (error !== null) context.addIssue({ code: 'custom', message: error });
    })
    .meta({ ...meta });
}

export const NamespaceName = validated(namespaceError, {
  description: 'A path of 1 to 8 segments; each is a letter or digit, then at most 62 of A-Z a-z 0-9 . _ -',
  pattern: '^[A-Za-z0-9][A-Za-z0-9._-]{0,62}(/[A-Za-z0-9][A-Za-z0-9._-]{0,62}){0,7}$',
  examples: ['teams/payments/prod'],
});

export const KeyName = validated(keyError, {
  description: 'Printable Unicode in NFC; no control characters, no leading or trailing space or "/", no "//", no segment "." or ".."',
  minLength: 1,
  maxLength: 256,
  examples: ['db/url'],
});

export const NodeId = validated(nodeIdError, {
  description: 'Name of a node',
  pattern: '^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$',
  examples: ['n1'],
});

export const HostPort = validated(hostPortError, {
  description: 'host:port',
  maxLength: 300,
  examples: ['node4.example.com:8444', '[::1]:6101'],
});

export const BaseUrl = validated(baseUrlError, {
  description: 'http or https with a host and optionally a port, without a path',
  maxLength: 500,
  examples: ['https://node4.example.com:8443'],
});

export const Message = validated((text) => textError(text, MESSAGE_CHARS_MAX), {
  description: 'Why the change is made; kept with the revision and in the audit',
  maxLength: MESSAGE_CHARS_MAX,
});

export const EntryDescription = validated((text) => textError(text, DESCRIPTION_CHARS_MAX), {
  description: 'What the key is for; empty removes the description. Changing only this writes no revision and wakes no watcher',
  maxLength: DESCRIPTION_CHARS_MAX,
});

export const Description = validated((text) => textError(text, DESCRIPTION_CHARS_MAX), {
  description: 'What the namespace is for',
  maxLength: DESCRIPTION_CHARS_MAX,
});

export const Owner = validated((text) => labelError(text, OWNER_CHARS_MAX), {
  description: 'Who is responsible for the namespace',
  maxLength: OWNER_CHARS_MAX,
});

export const KeyLabel = validated((text) => (text.length === 0 ? 'it may not be empty' : labelError(text, KEY_NAME_CHARS_MAX)), {
  description: 'Name of an API key, unique among the keys in force',
  minLength: 1,
  maxLength: KEY_NAME_CHARS_MAX,
});

/** Any text that can be stored as UTF-8. A text with half a surrogate pair cannot. */
export const Value = validated(
  (text) => (/\p{Cs}/u.test(text) ? 'a value must be well-formed Unicode: it has half a surrogate pair' : null),
  {
    description: 'The value, always a string',
  },
);

export const EntryType = z.enum(ENTRY_TYPES).meta({ id: 'EntryType', description: 'Type of the value; the value must be valid for it' });
export const Role = z.enum(ROLES).meta({ id: 'Role', description: 'viewer reads, editor also writes entries, admin does everything' });

/** Version token of a change, as it appears in responses. */
export const Version = z.string().meta({
  description: 'Version token {term}:{index}, with {group}= in front where the group is not default',
  examples: ['5:42', 'payments=3:17'],
});

export const Time = z
  .string()
  .meta({ format: 'date-time', description: 'RFC 3339, UTC, milliseconds', examples: ['2026-03-01T12:00:00.000Z'] });

export const NextCursor = z.string().nullable().meta({ description: 'Send it as `cursor` to get the next page; null on the last page' });

/** Returns the schema of one page of a list. */
export function pageOf<T extends z.ZodType>(item: T) {
  return z.object({ items: z.array(item), nextCursor: NextCursor });
}

export const Restricted = z.boolean().optional().meta({ description: 'The value is restricted, and left out of this response' });
export const PurgedFlag = z.boolean().optional().meta({ description: 'The value was erased by a purge' });
export const Reveal = z.boolean().optional().meta({ description: 'May read restricted values in its namespaces' });
export const RevealSources = z
  .array(NamespaceName)
  .min(1, 'name at least one source, or leave it out')
  .max(SCOPE_PREFIXES_MAX)
  .readonly()
  .optional()
  .meta({ description: 'Sources whose restricted values it may read, but only as its namespaces inherit them. Needs `reveal`' });

export const KeepResolvedAt = z
  .string()
  .refine((text) => z.iso.datetime().safeParse(text.replace(/\/\.\.$/, '')).success, 'send it as the plan of the undo has it')
  .optional()
  .meta({
    description:
      'From the plan of an undo: a time or an open interval. No namespace may lose a key that it then had from another layer. A dry run checks it only with a change key',
  });

export const RevertsTo = z.int().min(0).optional().meta({
  description: 'Marks an undo: the revision whose content this restores, 0 for a deletion. The later values get a stop',
});
