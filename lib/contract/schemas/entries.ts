/** Schemas of namespaces, entries, revisions and batches. */
import * as z from 'zod';
import type * as model from '../model.ts';
import {
  Description,
  EntryDescription,
  EntryType,
  KeepResolvedAt,
  RevertsTo,
  KeyName,
  Message,
  NamespaceName,
  Owner,
  Time,
  Value,
  Version,
  pageOf,
  PurgedFlag,
  Restricted,
} from './common.ts';
import { OriginChange } from './inheritance.ts';
import { TYPE_ORIGINS } from '../model.ts';
import { BATCH_OPERATIONS_MAX } from '../batch-limits.ts';

const TypeOrigin = z.enum(TYPE_ORIGINS).optional().meta({ description: '`file` if the write was sent with that `typeOrigin`' });

export const Namespace = z
  .object({
    namespace: NamespaceName,
    description: z.string(),
    owner: z.string(),
    createdAt: Time,
    updatedAt: Time,
    version: Version,
    entries: z.int().min(0),
    changedAt: Time.optional().meta({ description: 'When the namespace itself or any of its entries last changed' }),
  })
  .meta({ id: 'Namespace' }) satisfies z.ZodType<model.Namespace>;
export type Namespace = model.Namespace;

export const NamespaceList = pageOf(Namespace).meta({ id: 'NamespaceList' });
export type NamespaceList = { readonly items: readonly Namespace[]; readonly nextCursor: string | null };

export const PutNamespaceRequest = z
  .strictObject({ description: Description.optional(), owner: Owner.optional() })
  .meta({ id: 'PutNamespaceRequest' });
export type PutNamespaceRequest = z.infer<typeof PutNamespaceRequest>;

export const DeleteNamespaceAnswer = z
  .object({ version: Version, namespace: NamespaceName, entriesDeleted: z.int().min(0) })
  .meta({ id: 'DeleteNamespaceAnswer' });
export type DeleteNamespaceAnswer = z.infer<typeof DeleteNamespaceAnswer>;

const entryFields = {
  namespace: NamespaceName,
  key: KeyName,
  type: EntryType,
  revision: z.int().min(1),
  version: Version,
  createdAt: Time,
  updatedAt: Time,
  updatedBy: z.string(),
  typeOrigin: TypeOrigin,
  message: z.string(),
};

export const Entry = z
  .object({
    ...entryFields,
    description: z.string().optional().meta({ description: 'Current description of the key; absent if it has none' }),
    value: z.string().optional().meta({ description: 'Left out when the list was requested with values=false' }),
    restricted: Restricted,
  })
  .meta({ id: 'Entry' }) satisfies z.ZodType<model.Entry>;
export type Entry = model.Entry;

export const EntryList = pageOf(Entry).meta({ id: 'EntryList' });
export type EntryList = { readonly items: readonly Entry[]; readonly nextCursor: string | null };

const Overrides = z.array(NamespaceName).optional().meta({ description: 'Sources that have the key too, the nearest first' });

const Masked = z
  .boolean()
  .optional()
  .meta({ description: 'Whether a pattern of the source masks or exempts the key. Not set with `from`' });

export const FingerprintList = z
  .object({ items: z.array(z.object({ start: z.int(), length: z.int(), hash: z.int() })) })
  .meta({ id: 'FingerprintList' });
export type FingerprintList = z.infer<typeof FingerprintList>;

export const InheritedList = z
  .object({
    items: z.array(Entry.extend({ overrides: Overrides, secret: Masked })),
    nextCursor: z.null(),
    sources: z.array(NamespaceName).optional().meta({ description: 'With `layers`: the sources in their order' }),
  })
  .meta({ id: 'InheritedList' });
export type InheritedEntry = model.Entry & { readonly overrides?: string[] | undefined; readonly secret?: boolean | undefined };
export interface InheritedList {
  readonly items: InheritedEntry[];
  readonly nextCursor: null;
  readonly sources?: string[] | undefined;
}

export const Resolved = z
  .object({
    namespace: Entry.shape.namespace,
    entries: z.array(
      Entry.pick({ key: true, type: true, revision: true, value: true, restricted: true }).extend({
        origin: NamespaceName.optional().meta({ description: 'The source of an inherited value' }),
        overrides: Overrides,
      }),
    ),
  })
  .meta({ id: 'Resolved', description: 'The format `entries`' });
export type Resolved = z.infer<typeof Resolved>;

const SearchProgress = z
  .object({
    scanned: z.int().meta({ description: 'Entries examined by this page and the earlier ones' }),
    total: z.int().meta({ description: 'Entries in the readable namespaces, whatever the `prefix`; on the last page, `scanned`' }),
  })
  .meta({ id: 'SearchProgress', description: 'Only in a search in encrypted values' });

export const SearchPage = EntryList.extend({ progress: SearchProgress.optional() }).meta({ id: 'SearchPage' });
export type SearchPage = EntryList & { readonly progress?: z.infer<typeof SearchProgress> | undefined };

const unlessStopped = z
  .literal(true)
  .optional()
  .meta({ description: 'For pipelines: refused with `value-stopped` if it changes a stopped key' });

export const PutEntryRequest = z
  .strictObject({
    value: Value,
    type: EntryType.optional(),
    description: EntryDescription.optional(),
    message: Message.optional(),
    unlessStopped,
  })
  .meta({ id: 'PutEntryRequest' });
export type PutEntryRequest = z.infer<typeof PutEntryRequest>;

/** Response to a PUT or a restore: the new state of the entry, without its value, and the revision that it replaced. */
export const WriteAnswer = z
  .object({ ...entryFields, created: z.boolean(), previousRevision: z.int().nullable(), namespaceCreated: z.boolean() })
  .meta({ id: 'WriteAnswer' });
export type WriteAnswer = z.infer<typeof WriteAnswer>;

/** Resolved values that the write of a dry run would change. */
const DryRunResolved = z.array(OriginChange).optional().meta({ description: 'If the namespace inherits values' });

export const DryRunAnswer = z
  .object({
    dryRun: z.literal(true),
    namespace: NamespaceName,
    key: KeyName,
    type: EntryType,
    created: z.boolean(),
    previousRevision: z.int().nullable(),
    namespaceCreated: z.boolean(),
    resolved: DryRunResolved,
  })
  .meta({ id: 'DryRunAnswer' });
export type DryRunAnswer = z.infer<typeof DryRunAnswer>;

export const DeleteEntryAnswer = z
  .object({ version: Version, namespace: NamespaceName, key: KeyName, revision: z.int().min(1), previousRevision: z.int().min(1) })
  .meta({ id: 'DeleteEntryAnswer' });
export type DeleteEntryAnswer = z.infer<typeof DeleteEntryAnswer>;

export const Revision = z
  .object({
    namespace: NamespaceName,
    key: KeyName,
    revision: z.int().min(1),
    value: z.string().nullable().meta({ description: 'null where the key was deleted, and with `restricted` or `purged`' }),
    restricted: Restricted,
    purged: PurgedFlag,
    type: EntryType,
    version: Version,
    author: z.string(),
    typeOrigin: TypeOrigin,
    message: z.string(),
    time: Time,
    deleted: z.boolean(),
    secret: z.boolean().optional().meta({
      description:
        'Only with `X-Confman-Restricted: omit`: a display should mask the value because it was restricted, or contains a secret',
    }),
  })
  .meta({ id: 'Revision' }) satisfies z.ZodType<model.Revision>;
export type Revision = model.Revision;

export const History = z
  .object({
    items: z.array(Revision),
    nextCursor: z.string().nullable(),
    oldestKept: z.int().nullable().meta({ description: 'The oldest revision that retention has kept' }),
  })
  .meta({ id: 'History' });
export type History = { readonly items: readonly Revision[]; readonly nextCursor: string | null; readonly oldestKept: number | null };

/** Keys that are deleted at the moment, each with the revision that deleted it. */
export const DeletedList = pageOf(Revision).meta({ id: 'DeletedList' });
export type DeletedList = { readonly items: readonly Revision[]; readonly nextCursor: string | null };

export const RestoreRequest = z.strictObject({ revision: z.int().min(1), message: Message.optional() }).meta({ id: 'RestoreRequest' });
export type RestoreRequest = z.infer<typeof RestoreRequest>;

export const IfDescription = EntryDescription.optional().meta({ description: 'Description that the key must have; empty for none' });
const ifMatch = z.string().optional().meta({ description: 'Version that the key must be at, as If-Match' });
const ifNoneMatch = z.literal('*').optional().meta({ description: '"*": the key must not exist, as If-None-Match' });

export const FileTypeOrigin = z
  .literal('file')
  .optional()
  .meta({ description: 'Stored with the revision, and has no effect. The CLI of 0.10.0 and earlier sends it when a file changes a type' });

export const putConditions = {
  ifRestricted: z.literal(true).optional().meta({ description: 'The value is a secret: a policy must restrict the key' }),
  ifChanged: z.literal(true).optional().meta({ description: 'Makes no revision if the entry has this value and type already' }),
};

export const BatchOperation = z
  .discriminatedUnion('op', [
    z.strictObject({
      op: z.literal('put'),
      key: KeyName,
      value: Value,
      type: EntryType.optional(),
      typeOrigin: FileTypeOrigin,
      description: EntryDescription.optional(),
      ifMatch,
      ifNoneMatch,
      ...putConditions,
      revertsTo: RevertsTo,
    }),
    z.strictObject({ op: z.literal('delete'), key: KeyName, ifMatch, keepResolvedAt: KeepResolvedAt, revertsTo: RevertsTo }),
    z.strictObject({ op: z.literal('describe'), key: KeyName, description: EntryDescription, ifMatch, ifDescription: IfDescription }),
  ])
  .meta({ id: 'BatchOperation' });
export type BatchOperation = z.infer<typeof BatchOperation>;

export const BatchRequest = z
  .strictObject({
    operations: z
      .array(BatchOperation)
      .min(1, 'a batch has at least one operation')
      .max(BATCH_OPERATIONS_MAX, `a batch has at most ${BATCH_OPERATIONS_MAX} operations`),
    message: Message.optional(),
    unlessStopped,
  })
  .meta({ id: 'BatchRequest' });
export type BatchRequest = z.infer<typeof BatchRequest>;

export const BatchChange = z
  .object({
    op: z
      .enum(['put', 'delete', 'describe', 'unchanged'])
      .meta({ description: '`describe` also for a put that changed only the description; `unchanged` only with `ifChanged`' }),
    key: KeyName,
    type: EntryType.nullable(),
    created: z.boolean(),
    revision: z.int(),
    previousRevision: z.int().nullable(),
  })
  .meta({ id: 'BatchChange' });
export type BatchChange = z.infer<typeof BatchChange>;

export const BatchDryRun = z
  .object({ dryRun: z.literal(true), namespace: NamespaceName, namespaceCreated: z.boolean(), resolved: DryRunResolved })
  .meta({ id: 'BatchDryRun' });
export type BatchDryRun = z.infer<typeof BatchDryRun>;

export const BatchAnswer = z
  .object({ version: Version, namespace: NamespaceName, namespaceCreated: z.boolean(), changes: z.array(BatchChange) })
  .meta({ id: 'BatchAnswer' });
export type BatchAnswer = z.infer<typeof BatchAnswer>;
