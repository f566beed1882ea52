import { expect, test } from 'vitest';
import { COMMAND_LEVEL_MAX } from '../../../lib/contract/command-levels.ts';
import { ANN } from '../../state/testing/harness.ts';
import type { CommandBody } from '../../state/types.ts';
import { EncryptionFixture } from './testing/encryption-fixture.ts';
import { put } from '../change-requests/testing/review-fixture.ts';

const ONCE = { headers: { 'idempotency-key': 'once' } };
const MOVE = { move: 'm', range: [{ prefix: 'shop', except: [], partitions: null }] };

async function withOpenRequest(): Promise<EncryptionFixture> {
  const t = await EncryptionFixture.start();
  await t.write('leaked-1', 'leaked-2', 'new');
  await t.propose('root', [put('k', 'proposed')]);
  return t;
}

function append(t: EncryptionFixture, body: CommandBody): void {
  const { cluster } = t.fixture.apis;
  cluster.append({ level: COMMAND_LEVEL_MAX, actor: ANN, requestId: '', idempotency: null, epoch: cluster.commitIndex, body });
}

function duringAbortedMove(t: EncryptionFixture, bodies: readonly CommandBody[]): void {
  append(t, { type: 'fence-range', ...MOVE });
  for (const body of bodies) append(t, body);
  append(t, { type: 'lift-fence', ...MOVE, unfenced: false });
}

async function leavePending(t: EncryptionFixture, revision: number): Promise<void> {
  t.fixture.apis.cluster.fates.push('commit', 'lose');
  expect((await t.purge([revision])).json['pending']).toEqual(['default']);
}

test('the retry of a finished purge erases nothing, even in a newer group', async () => {
  const t = await withOpenRequest();
  await t.purge([1], undefined, ONCE);
  await t.fixture.group('a');
  await t.fixture.routed('shop', 'a');
  await t.act('root', '1/close');
  const { json, token } = await t.purge([1], undefined, ONCE);
  expect((await t.show('root')).changes).toMatchObject([{ value: 'proposed' }]);
  expect(json).toMatchObject({ pending: [], finishedRequests: [] });
  expect(token).toContain('/a');
});

test('late commands of finished purges leave an open request alone during a move', async () => {
  const t = await withOpenRequest();
  const late: CommandBody[] = [];
  for (const revision of [1, 2]) {
    await leavePending(t, revision);
    await t.settle((_, body) => body.type === 'purge-values' && late.push(body));
  }
  expect(late).toHaveLength(2);
  duringAbortedMove(t, late);
  expect(await t.act('root', '1/publish')).toBe('published');
  expect(await t.entries()).toEqual(['k=proposed@4']);
});

test('a purge that a newer one has overtaken still erases, in the groups that it began with', async () => {
  const t = await withOpenRequest();
  await leavePending(t, 1);
  await t.purge([2]);
  await t.fixture.group('a');
  const groups: string[] = [];
  await t.settle((group, body) => body.type === 'purge-values' && groups.push(group));
  expect([groups, t.tablesWith('leaked')]).toEqual([['default'], []]);
});

test('an open request with a purged value offers no candidate and cannot be published', async () => {
  const t = await withOpenRequest();
  const request = { namespace: 'shop', number: 1 };
  const plan = { stages: [100], bake: 'manual', timeout: '1m', maxSilent: 0 };
  append(t, {
    type: 'step-change',
    ...request,
    iteration: 1,
    after: null,
    step: { kind: 'rollout-start', plan, history: '', approvals: [] },
  });
  const target = { namespace: 'shop', key: 'k', revisions: [] };
  duringAbortedMove(t, [{ type: 'purge-values', id: 1, oldestId: 1, isLast: true, target, rows: [] }]);
  const rollout = t.fixture.apis.cluster.engine('n1').read('default', { type: 'rollout', ...request, known: null }).data?.rollout;
  expect(rollout).toMatchObject({ head: { state: 'running' }, changes: [] });
  expect(await t.act('root', '1/rollout', { iteration: undefined, id: rollout?.head.id, action: 'rollback' })).toBe('open');
  expect(await t.act('root', '1/publish')).toBe('request-state');
});
