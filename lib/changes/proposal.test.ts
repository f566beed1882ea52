import { expect, onTestFinished, test } from 'vitest';
import { createClient } from '../client/create-client.ts';
import { type RecordedRequest, problem, type ScriptedResponse, ScriptedServer, versioned } from '../client/testing/scripted-server.ts';
import type { ConfirmedWriteOptions } from '../client/types.ts';
import type { RequestReceipt } from '../contract/schemas/change-requests.ts';
import { type OpenedRequest, openChangeRequest, type RequestProposal } from './proposal.ts';

const RECEIPT = { namespace: 'shop', number: 4, iteration: 2, state: 'open', version: '2:9' } as RequestReceipt;
const PUT = { op: 'put', key: 'pool', value: '1' } as const;
const DELETE = { op: 'delete', key: 'old' } as const;
const PART = { index: 1, count: 2 };

interface Observed extends OpenedRequest {
  readonly requests: readonly RecordedRequest[];
  readonly bodies: readonly unknown[];
}

/** @param refusals responses to the first requests; null accepts one */
async function open(
  proposal: Partial<RequestProposal>,
  refusals: readonly (ScriptedResponse | null)[] = [],
  options: ConfirmedWriteOptions = {},
): Promise<Observed> {
  const server = await ScriptedServer.start((_, number) => refusals[number - 1] ?? versioned('2:9', RECEIPT));
  onTestFinished(async () => server.stop());
  const client = createClient({ endpoints: [server.url], key: 'k' });
  const opened = await openChangeRequest(client, { namespace: 'shop', operations: [PUT], ...proposal }, { retry: false, ...options });
  return { ...opened, requests: server.requests, bodies: server.requests.map(({ body }) => JSON.parse(body) as unknown) };
}

test.each<[string, Partial<RequestProposal>, object]>([
  ['one put', { message: '' }, { title: 'Set pool' }],
  ['one deletion', { operations: [DELETE] }, { title: 'Delete old' }],
  ['several operations', { operations: [PUT, DELETE] }, { title: 'Change 2 entries' }],
  ['a message', { message: 'More connections' }, { title: 'More connections' }],
  ['several lines', { message: 'More\r\nconnections' }, { title: 'More', description: 'More\r\nconnections' }],
  ['a long message', { message: '𝄞'.repeat(201) }, { title: '𝄞'.repeat(200), description: '𝄞'.repeat(201) }],
])('the title for %s', async (_, proposal, texts) => {
  expect((await open(proposal)).bodies).toEqual([{ ...texts, operations: proposal.operations ?? [PUT], dependsOn: [] }]);
});

test('starts the rollout of the new iteration, with the confirmation and another idempotency key', async () => {
  const publication = { whenApproved: true, rollout: {} };
  const { requests, bodies } = await open({ publication }, [], { idempotencyKey: 'once', confirm: 'shop' });
  expect(requests.map(({ path, headers }) => [path, headers['idempotency-key']?.includes('once')])).toEqual([
    ['/api/v1/namespaces/shop/change-requests', true],
    ['/api/v1/namespaces/shop/change-requests/4/publish?confirm=shop', false],
  ]);
  expect(bodies[1]).toEqual({ iteration: 2, ...publication });
});

test('states facts as fields', async () => {
  const facts = {
    operations: [{ ...PUT, typeOrigin: 'file' }],
    part: PART,
    dependsOn: [{ namespace: 'common', number: 3, iteration: 1 }],
    publishMode: 'all-at-once',
  } as const;
  expect((await open(facts)).bodies).toEqual([{ title: 'Set pool', ...facts }]);
});

test('starts a required rollout unasked', async () => {
  const [proposal, refusals] = [{ publication: { whenApproved: true } }, [null, problem('rollout-required')]];
  expect(await open(proposal, refusals)).toMatchObject({ requiresRollout: true, bodies: [{}, {}, { rollout: {} }] });
});

test('never publishes a draft', async () => {
  expect((await open({ draft: true, publication: { rollout: {} } })).bodies).toMatchObject([{ draft: true }]);
});

test('publishes an existing request without opening another', async () => {
  expect((await open({ existing: RECEIPT, publication: { emergency: 'Outage' } })).bodies).toEqual([{ iteration: 2, emergency: 'Outage' }]);
});

test('returns the open request together with a refused publication', async () => {
  const { receipt, failure, requests } = await open({ publication: { rollout: {} } }, [null, problem('no-instances')]);
  expect([receipt, failure, requests.length]).toMatchObject([RECEIPT, { cause: { code: 'no-instances' } }, 2]);
});

test('does not open a refused part as a request without order', async () => {
  await expect(open({ part: PART }, [problem('request-state')])).rejects.toMatchObject({ code: 'request-state' });
});
