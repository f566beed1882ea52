/** Requests whose connection ends right behind them, as a node finds them after a pause. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { createClient } from '../../lib/client/create-client.ts';
import { startTestApis } from '../features/testing/test-api.ts';

const apis = startTestApis({ nodes: ['n1', 'n2'] });
let url = '';
let namespaces = 0;

beforeAll(async () => {
  [url = ''] = await apis.listen();
});
afterAll(async () => apis.close());

/** Sends a request about a new namespace `NS`, and hangs up. @returns the value of its key `k` afterwards */
async function abandon(line: string, body: unknown, header = ''): Promise<unknown> {
  const { config } = createClient({ endpoints: [url], key: apis.adminKey });
  const namespace = `app${++namespaces}`;
  for (const value of ['first', 'newer']) await config.put(namespace, 'k', { value });
  const text = body === null ? '' : (typeof body === 'string' ? body : JSON.stringify(body)).replace('NS', namespace);
  const headers = `Host: a\r\nAuthorization: Bearer ${apis.adminKey}\r\nContent-Type: application/json\r\nContent-Length: ${text.length}`;
  const socket = connect(Number(new URL(url).port), '127.0.0.1');
  await once(socket, 'connect');
  socket.write(`${line.replace('NS', namespace)}\r\n${header}${headers}\r\n\r\n${text}`);
  socket.destroy();
  // Each of these takes as many steps as the abandoned request.
  for (const value of ['1', '2', '3']) await config.put('other', 'k', { value });
  return config.value(namespace, 'k', { consistency: 'linearizable', fallback: 'deleted' });
}

const NAMESPACE = '/api/v1/namespaces/NS';
const WRITES = [
  [`PUT ${NAMESPACE}/config/k`, { value: 'late' }],
  [`DELETE ${NAMESPACE}/config/k`, null],
  [`POST ${NAMESPACE}/config/k/restore`, { revision: 1 }],
  [`POST ${NAMESPACE}/batch`, { operations: [{ op: 'put', key: 'k', value: 'late' }] }],
  [`DELETE ${NAMESPACE}`, null],
  ['PUT /v1/kv/NS/k', 'late'],
  ['DELETE /v1/kv/NS/k', null],
  ['DELETE /v1/kv/NS/?recurse', null],
  ['PUT /v1/txn', [{ KV: { Verb: 'set', Key: 'NS/k', Value: btoa('late') } }]],
] as const;

test.each(WRITES)('%s is dropped', async (request, body) => {
  expect(await abandon(`${request} HTTP/1.1`, body)).toEqual('newer');
});

test.each(WRITES)('%s is carried out with HTTP/1.0, whose tools close their side after a request', async (request, body) => {
  expect(await abandon(`${request} HTTP/1.0`, body)).not.toEqual('newer');
});

test('a write is not passed on to another node', async () => {
  const send = async (version: string): Promise<unknown> =>
    abandon(`PUT ${NAMESPACE}/config/k HTTP/${version}`, { value: 'late' }, 'X-Confman-Node: n2\r\n');
  expect([await send('1.1'), await send('1.0')]).toEqual(['newer', 'late']);
});

test.each(['', 'X-Confman-Node: n2\r\n'])('other requests are carried out %j', async (header) => {
  await abandon(`PUT ${NAMESPACE} HTTP/1.1`, { description: 'late' }, header);
  const { data } = await createClient({ endpoints: [url], key: apis.adminKey }).namespaces.get(`app${namespaces}`);
  expect(data.description).toBe('late');
});
