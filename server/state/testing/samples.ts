/** Sample commands whose encodings are pinned. Those of a released level never change. */
import type { CommandBody, Step } from '../types.ts';
import { EXPIRE_NOTHING, del, put, write } from './harness.ts';

export const CURSOR = { names: null, events: 1279, revisions: 7, records: 0 };
const ORIGIN = { group: 'default', term: 5, index: 42 };
export const RANGE = [{ prefix: 'teams/a', except: ['teams/a/b'], partitions: null }] as const;

const EVENT = {
  term: 5,
  hlc: '1700000000000-0007-n1',
  action: 'config.created',
  actor: 'ann',
  namespace: 'teams/a',
  key: 'größe',
  oldRevision: null,
  newRevision: 1,
  count: null,
  message: 'why',
  requestId: 'r1',
  actorId: null,
} as const;

/** Commands about groups and moves, as of level 2. */
export const SHARD_SAMPLES: readonly CommandBody[] = [
  { type: 'create-group', expectedEpoch: 0, id: 'payments', members: ['n1', 'n2'] },
  { type: 'retire-group', expectedEpoch: 3, id: 'payments' },
  { type: 'remove-group', expectedEpoch: 4, id: 'payments' },
  {
    type: 'change-routes',
    expectedEpoch: 1,
    routes: [{ prefix: 'teams/a', group: 'payments' }],
    partitions: ['default', 'payments'],
    moves: [{ from: 'default', to: 'payments', range: [...RANGE, { prefix: null, except: [], partitions: [1, 255] }] }],
  },
  { type: 'flip-move', move: 'm2-1', fromFinalIndex: 42, toStartIndex: 7 },
  { type: 'void-move', move: 'm2-1' },
  { type: 'abort-move', move: 'm2-1' },
  { type: 'fence-range', move: 'm2-1', range: RANGE },
  { type: 'lift-fence', move: 'm2-1', range: RANGE, unfenced: true },
  {
    type: 'import-rows',
    move: 'm2-1',
    range: RANGE,
    before: null,
    after: CURSOR,
    rows: [
      {
        kind: 'revision',
        namespace: 'teams/a',
        key: 'größe',
        revision: 3,
        type: 'json',
        deleted: false,
        origin: ORIGIN,
        createdAtMs: 1,
        timeMs: 2,
        author: 'ann',
        message: 'why',
        hash: 99,
        value: '"ü"',
        changes: null,
      },
      {
        kind: 'revision',
        namespace: 'teams/a',
        key: 'k',
        revision: 4,
        type: 'text',
        deleted: true,
        origin: ORIGIN,
        createdAtMs: 1,
        timeMs: 2,
        author: '',
        message: '',
        hash: null,
        value: null,
        changes: null,
      },
      { kind: 'namespace', namespace: 'gone', row: null },
      {
        kind: 'namespace',
        namespace: 'teams/a',
        row: {
          description: 'd',
          owner: 'o',
          createdAtMs: 1,
          updatedAtMs: 2,
          origin: ORIGIN,
          entries: 1,
          lastChange: null,
          changedMs: null,
        },
      },
      { kind: 'record', scope: 's', request: 'q', namespace: null, origin: ORIGIN, stampMs: 5, result: '{"kind":"done"}' },
    ],
  },
  { type: 'own-range', move: 'm2-1', cursor: { ...CURSOR, names: 'a' }, fromFinalIndex: 42, guard: 0 },
  { type: 'void-range', move: 'm2-1', range: RANGE },
  { type: 'release-range', move: 'm2-1', rowsMax: 500 },
];

/** Commands that end a group. */
export const ARCHIVE_SAMPLES: readonly CommandBody[] = [
  { type: 'seal-group' },
  {
    type: 'import-archive',
    group: 'payments',
    before: null,
    after: 2561,
    final: { term: 5, index: 42 },
    auditFloorIndex: 3,
    historyFloorIndex: 4,
    complete: true,
    events: [
      { ...EVENT, id: 2560, revision: { type: 'json', deleted: false, hash: 99, value: '"ü"' } },
      { ...EVENT, id: 2561, namespace: null, key: null, count: 3, revision: null },
    ],
  },
];

/** Fills in the fields that level 3 added to a command of level 2. */
function atLevel3(body: CommandBody): CommandBody {
  if (body.type === 'own-range') return { ...body, guard: 17 };
  if (body.type === 'import-archive') return { ...body, events: body.events.map((event) => ({ ...event, actorId: 'k1' })) };
  if (body.type !== 'import-rows') return body;
  const rows = body.rows.map((row) => {
    if (row.kind === 'revision' && !row.deleted) return { ...row, changes: { created: 3, last: 8 } };
    return row.kind === 'namespace' && row.row !== null ? { ...row, row: { ...row.row, lastChange: 8, changedMs: 9 } } : row;
  });
  return { ...body, before: CURSOR, rows };
}

/** Every type of command that level 3 has. */
export const LEVEL_3_SAMPLES: readonly CommandBody[] = [
  write('a', [
    put('größe', '"ü"', { type: 'json', ifMatch: ORIGIN }),
    put('b', '', { ifAbsent: true }),
    del('c', { ifMatch: { term: 1, index: 2 } }),
    { op: 'check', key: 'd', ifAbsent: true },
  ]),
  { type: 'restore', namespace: 'a', key: 'b', revision: 1, message: 'back' },
  { type: 'put-namespace', namespace: 'a', description: 'd', owner: null },
  { type: 'delete-namespace', namespace: 'a' },
  { type: 'seed', keyId: 'k1', name: 'first', secretHash: 'ee' },
  { type: 'create-key', id: 'k2', name: 'ci', role: 'editor', scope: ['a'], expiresAtMs: 5, secretHash: 'ff' },
  { type: 'create-key', id: 'k3', name: 'own', role: 'viewer', scope: null, expiresAtMs: null, secretHash: 'dd', person: 'p1' },
  { type: 'put-document', kind: 'policy', name: 'a', expectedEpoch: 0, content: '{"ü":1}', message: 'why', weakens: true },
  { type: 'put-document', kind: 'access-rule', name: 'r', expectedEpoch: 4, content: null, message: '', weakens: false },
  { type: 'revoke-key', id: 'k2' },
  { type: 'touch-keys', uses: [{ id: 'k1', atMs: 9 }] },
  EXPIRE_NOTHING,
  { type: 'raise-level', level: 3 },
  { type: 'sweep-deletions', rowsMax: 1 },
  { type: 'sign-in', id: 'p1', issuer: 'https://id.example', subject: 's', name: 'Zoë', email: 'z@example.com', claims: '{"sub":"s"}' },
  { type: 'end-sessions', person: 'p1', everywhere: true },
  { type: 'tell-sign-ins', node: 'n1', byKey: [{ id: 'k1', name: 'first', times: 2 }], refused: [{ reason: 'expired', times: 3 }] },
  { type: 'guard', epoch: 7 },
  ...[...SHARD_SAMPLES, ...ARCHIVE_SAMPLES].map(atLevel3),
];

const REQUEST = { namespace: 'a', number: 3, iteration: 2, after: 5 };
const CHANGE = { op: 'put', key: 'k', revision: 1, type: 'json', value: '"ü"', description: 'd' } as const;
const NOTES = ['approve', 'request-changes', 'withdraw', 'auto-publish', 'cancel-auto-publish', 'acknowledge', 'close', 'reopen'] as const;
const PLAN = { stages: [10, 100], bake: '2m', timeout: '5m', maxSilent: 5 };
const BASIS = { id: '3.0.a', sequence: 2 };
const STEPS: readonly Step[] = [
  { kind: 'create', title: 't', description: 'd', draft: true, reverts: 1, aliases: ['ci'], changes: [CHANGE] },
  { kind: 'edit', title: null, description: 'd', opens: true, aliases: [], changes: [{ ...CHANGE, op: 'drop', type: null, value: null }] },
  { kind: 'comment', key: 'k', text: 'why' },
  { kind: 'dismiss', reviewer: 'p1', text: 'why' },
  ...NOTES.map((kind) => ({ kind, text: 'why' })),
  { kind: 'auto-publish', text: '', plan: PLAN },
  { kind: 'rollout-start', plan: { ...PLAN, healthUrl: 'https://a.example/' }, history: 'c.l', approvals: ['p1'] },
  { kind: 'rollout-stage', ...BASIS, stage: 1, quota: 1, total: 9, instances: [{ instance: 'i', name: 'web', caller: 'shop' }] },
  { kind: 'rollout-control', ...BASIS, action: 'rollback', cause: 'silent', text: 'why', blamed: ['i'] },
  { kind: 'rollout-report', id: BASIS.id, instance: 'i', status: 'rejected', reason: 'exited' },
];

/** The commands and fields that level 4 adds. */
export const LEVEL_4_SAMPLES: readonly CommandBody[] = [
  {
    type: 'import-rows',
    move: 'm2-1',
    range: RANGE,
    before: CURSOR,
    after: { ...CURSOR, tables: { descriptions: 4 } },
    rows: [{ kind: 'row', table: 'descriptions', namespace: 'teams/a', cells: { key: 'größe', number: 1, nothing: null } }],
  },
  write('a', [
    { op: 'put', key: 'k', value: 'v', type: null, validFor: ['text'], description: 'Größe' },
    { op: 'describe', key: 'l', description: '' },
  ]),
  { type: 'delete-namespace', namespace: 'a', ifEmpty: true },
  ...STEPS.map((step): CommandBody => ({ type: 'step-change', ...REQUEST, step })),
  { type: 'publish-change', ...REQUEST, approvals: ['p1'], emergency: 'why', createNamespace: true },
  { type: 'publish-change', ...REQUEST, approvals: [], emergency: null, createNamespace: true, rollout: BASIS },
  { type: 'publish-change', ...REQUEST, approvals: [], emergency: null, createNamespace: true, rollout: BASIS, silent: ['i'] },
  { type: 'invite-user', person: 'p2', username: 'zoe', name: 'Zoë', groups: ['dev'], tokenHash: 'ab', reset: false },
  { type: 'local-sign-in', person: 'p2', secretIndex: 7, passwordHash: 'cd' },
  { type: 'record-webhook', name: 'ci', revision: 2, progress: '{}' },
  { type: 'remove-user', person: 'p2' },
  { type: 'create-key', id: 'k2', name: 'app', role: 'viewer', scope: null, expiresAtMs: null, secretHash: 'ab', reveal: true },
  { type: 'write', namespace: 'a', operations: [{ op: 'delete', key: 'k' }], message: '', createNamespace: false, blind: ['k'] },
  {
    type: 'audit-reads',
    reads: [{ action: 'secret.revealed', actor: { keyId: 'k2', name: 'app' }, namespace: 'a', key: 'k', revision: 2, message: '' }],
  },
  { type: 'guard', epoch: 7, restricts: true },
];
