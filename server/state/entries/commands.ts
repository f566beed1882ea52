/** Commands that change entries and namespaces. */
import { ENTRY_TYPES } from '../../../lib/contract/model.ts';
import { applyDeleteNamespace } from './apply/delete-namespace.ts';
import { applyPutNamespace } from './apply/put-namespace.ts';
import { applyRestore } from './apply/restore.ts';
import { applyWrite } from './apply/write.ts';
import { fail } from '../codec-fields.ts';
import type { CheckOperation, DeleteOperation, DescribeOperation, Operation, Precondition, PutOperation } from '../types.ts';
import type { Commands } from '../commands/declaration.ts';
import {
  type Field,
  type Shape,
  addedAtLevel,
  checked,
  count,
  envelope,
  flag,
  list,
  storedAsName,
  requiringLevel,
  nullable,
  object,
  oneOf,
  optionalAs,
  text,
  union,
  value,
} from '../commands/fields.ts';
import { PUT_CONDITIONS, UNCHANGED } from '../change-requests/types.ts';
import { ENDS_STOPS, OWN_EMERGENCIES, UNDOES } from '../stops/types.ts';
import { BATCH_OPERATIONS_MAX } from '../../../lib/contract/batch-limits.ts';
import { CHANGES_LEVEL, KEY_STOPS_LEVEL } from '../levels.ts';

/** Maximum number of operations that a write below `CHANGES_LEVEL` can encode. */
const OPERATIONS_MAX_LEVEL_9 = 200;

const otherGroup = requiringLevel(2, text);

/** Term and index. The group follows if it is not the one that the command goes to. */
const version: Field<NonNullable<Precondition['ifMatch']>> = {
  pack: ({ term, index, group }, to) => (group === undefined ? [term, index] : [term, index, otherGroup.pack(group, to)]),
  unpack(stored, path, from) {
    if (!Array.isArray(stored) || stored.length > 3) return fail(path, 'a position');
    const position = { term: count.unpack(stored[0], path, from), index: count.unpack(stored[1], path, from) };
    return stored.length === 2 ? position : { ...position, group: otherGroup.unpack(stored[2], path, from) };
  },
};

const precondition: Shape<Precondition> = { ifMatch: optionalAs(version, null), ifAbsent: optionalAs(flag, false) };

const operation = union<'op', Operation>('op', {
  put: object<PutOperation>({
    op: oneOf(['put']),
    key: text,
    value: storedAsName('valueBytes', value),
    type: nullable(oneOf(ENTRY_TYPES)),
    validFor: list(oneOf(ENTRY_TYPES)),
    ...precondition,
    description: addedAtLevel(4, text),
    envelope,
    typeOrigin: addedAtLevel(10, oneOf(['file'])),
    ...PUT_CONDITIONS,
    undoes: UNDOES,
  }),
  delete: object<DeleteOperation>({ op: oneOf(['delete']), key: text, ...precondition, undoes: UNDOES }),
  check: requiringLevel(3, object<CheckOperation>({ op: oneOf(['check']), key: text, ...precondition })),
  describe: requiringLevel(
    4,
    object<DescribeOperation>({
      op: oneOf(['describe']),
      key: text,
      description: text,
      ...precondition,
      ifDescription: addedAtLevel(KEY_STOPS_LEVEL, text),
    }),
  ),
});

const operations = checked(list(operation), (all, coding) => {
  const { length } = all;
  const max = coding.level < CHANGES_LEVEL ? OPERATIONS_MAX_LEVEL_9 : BATCH_OPERATIONS_MAX;
  if (length === 0 || length > max) coding.reject(`a write has 1 to ${max} operations, not ${length}`);
  // `apply` checks every operation against the state before the batch, which is only right for distinct keys.
  if (length > 1 && new Set(all.map(({ key }) => key)).size < length) coding.reject('a write names a key at most once, not twice');
});

export const ENTRY_COMMANDS: Commands<'write' | 'restore' | 'put-namespace' | 'delete-namespace'> = {
  write: {
    level: 1,
    scope: 'namespace',
    fields: {
      namespace: text,
      operations,
      message: text,
      createNamespace: flag,
      blind: addedAtLevel(4, list(text)),
      unchanged: UNCHANGED,
      endsStops: ENDS_STOPS,
      ownEmergencies: OWN_EMERGENCIES,
    },
    apply: applyWrite,
  },
  restore: {
    level: 1,
    scope: 'namespace',
    fields: { namespace: text, key: text, revision: count, message: text, ...precondition, undoes: UNDOES, endsStops: ENDS_STOPS },
    apply: applyRestore,
  },
  'put-namespace': {
    level: 1,
    scope: 'namespace',
    fields: {
      namespace: text,
      description: nullable(text),
      owner: nullable(text),
      ifMatch: addedAtLevel(KEY_STOPS_LEVEL, version),
      ifAbsent: addedAtLevel(KEY_STOPS_LEVEL, flag),
    },
    apply: applyPutNamespace,
  },
  'delete-namespace': {
    level: 1,
    scope: 'namespace',
    fields: { namespace: text, ifEmpty: addedAtLevel(4, flag) },
    apply: applyDeleteNamespace,
  },
};
