/** A sample of every command and field that level 5 adds. */
import type { CommandBody } from '../types.ts';

const envelope = Buffer.from('<envelope>').toString('base64');
const keyId = '0123456789abcdef';
const target = { namespace: 'a', key: 'größe', revisions: [1, 3] };
const request = { namespace: 'a', number: 1, iteration: 1, after: null };
const unchanged = [{ key: 'k', revision: 2 }];
const revision = { type: 'text', deleted: false, hash: 7, value: '', envelope } as const;
const move = {
  type: 'import-rows',
  move: 'm',
  range: [],
  before: null,
  after: { names: null, events: 1, revisions: 1, records: 1 },
} as const;
const names = { namespace: 'a', key: 'k', message: '' };

export const LEVEL_5_SAMPLES: readonly CommandBody[] = [
  { type: 'seed', keyId: 'k', name: 'admin', secretHash: 'ab', encryptionKeyId: keyId },
  {
    type: 'write',
    namespace: 'a',
    operations: [{ op: 'put', key: 'k', value: '', type: null, validFor: ['text'], envelope }],
    message: '',
    createNamespace: true,
    unchanged,
  },
  {
    type: 'step-change',
    ...request,
    step: {
      kind: 'edit',
      title: null,
      description: null,
      opens: false,
      aliases: [],
      changes: [{ op: 'put', key: 'k', revision: 0, type: 'text', value: '', description: null, envelope }],
    },
  },
  { type: 'publish-change', ...request, approvals: [], emergency: null, createNamespace: true, unchanged },
  { ...move, rows: [{ kind: 'row', table: 'request_changes', namespace: 'a', cells: { envelope: { base64: envelope } } }] },
  {
    ...move,
    rows: [
      {
        kind: 'revision',
        ...names,
        ...revision,
        revision: 1,
        origin: { group: 'g', term: 1, index: 2 },
        createdAtMs: 1,
        timeMs: 1,
        author: 'ann',
        changes: null,
      },
    ],
  },
  {
    type: 'import-archive',
    group: 'g',
    before: null,
    after: 512,
    final: { term: 1, index: 3 },
    auditFloorIndex: 0,
    historyFloorIndex: 0,
    complete: true,
    events: [
      {
        ...names,
        id: 512,
        term: 1,
        hlc: 'h',
        action: 'config.created',
        actor: 'ann',
        oldRevision: null,
        newRevision: 1,
        count: null,
        requestId: 'r',
        actorId: 'k',
        revision,
      },
    ],
  },
  { type: 'activate-key', keyId },
  { type: 'begin-rewrite', keyId, epoch: 7 },
  {
    type: 'reencrypt',
    epoch: 7,
    from: { table: 'revisions', after: 0 },
    to: { table: 'revisions', after: 4 },
    rows: [{ id: 4, envelope }],
  },
  { type: 'finish-scrub', scrubIndex: 9 },
  { type: 'begin-purge', target, message: 'leaked' },
  { type: 'purge-values', id: 8, oldestId: 6, isLast: true, target, rows: [{ table: 'idempotency', id: 2 }] },
  { type: 'finish-purge', id: 8 },
];
