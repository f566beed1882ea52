/** What an instance sends for its permits, to a cluster that by default grants all of them. */
import { expect, onTestFinished, test } from 'vitest';
import type { PermitRequest } from '../../contract/schemas/restarts.ts';
import { systemEnvironment } from '../environment.ts';
import type { Exchange } from '../transport/exchange.ts';
import type { Snapshot } from '../view/state.ts';
import { Permits } from './permits.ts';

/** The key `a` at a revision. Each write of it is paced. */
function published(revision: number, namespace = 'shop'): Snapshot {
  const entries = new Map([['a', { namespace, key: 'a', revision, value: String(revision) }]]);
  return { namespace, entries, pacedChanges: revision, token: null } as unknown as Snapshot;
}

function prepared(...states: string[]) {
  const sent: PermitRequest[] = [];
  const call = async ({ body }: { body: PermitRequest }) => {
    sent.push(body);
    return { data: { state: states.shift() ?? 'granted' } };
  };
  const exchange = { call, environment: systemEnvironment, channel: { closed: new AbortController().signal } };
  const permits = new Permits(exchange as unknown as Exchange);
  onTestFinished(async () => permits.close());
  return { permits, sent };
}

test('a restart for one namespace counts against the limit of another', async () => {
  const { permits, sent } = prepared();
  const other = published(1, 'other');
  await permits.acquire({ from: [published(1), other], to: [published(2), other] });
  expect(sent[0]?.namespaces).toEqual([{ namespace: 'shop', keys: ['a'] }, { namespace: 'other' }]);
});

test('the permit of a withdrawn candidate covers no other values', async () => {
  const { permits, sent } = prepared();
  const [running, written] = [published(1), published(2)];
  await permits.acquire({ from: [running], to: [{ ...published(3), rollout: { id: 'r', published: written } }] });
  await permits.acquire({ from: [running], to: [written] });
  expect(sent.map(({ status }) => status)).toEqual(['requested', 'switching', 'cancelled', 'requested', 'switching']);
});

test('waits while a node of 0.10.0 responds with `held`, and repeats that so that the node keeps the request open', async () => {
  const { permits, sent } = prepared('held', 'held');
  await permits.acquire({ from: [published(1)], to: [published(2)] });
  expect(sent.map(({ status }) => status)).toEqual(['requested', 'held', 'held', 'switching']);
});
