import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { type Reading, readMetric } from './prometheus.ts';
import { NOBODY } from './query.ts';

type Answer = readonly [status: number, body: string | object];
const ONE: Answer = [200, { data: { result: [1, '1'] } }];
const GOOGLE: Answer = [400, { error: { code: 400, message: 'Unknown name "nocache": Cannot bind query parameter.' } }];

/** `requests` has the names of the parameters of each. */
async function serve(respond: (form: URLSearchParams) => Answer): Promise<{ requests: string[]; read: () => Promise<Reading> }> {
  const requests: string[] = [];
  const server = createServer((request, response) => {
    void text(request).then((sent) => {
      const form = new URLSearchParams(sent);
      requests.push([...form.keys()].join());
      const [status, body] = respond(form);
      return response.writeHead(status).end(typeof body === 'string' ? body : JSON.stringify(body));
    });
  }).listen(0, '127.0.0.1');
  const folder = mkdtempSync(join(tmpdir(), 'confman-query-'));
  onTestFinished(() => {
    server.close();
    rmSync(folder, { recursive: true });
  });
  await once(server, 'listening');
  const [url, tokenFile] = [`http://127.0.0.1:${(server.address() as AddressInfo).port}`, join(folder, 'token')];
  writeFileSync(tokenFile, 'sesame\n');
  const settings = { url, user: 'ann', tokenFile, caFile: null, tenant: null };
  return { requests, read: async () => readMetric(settings, { name: 'up', query: 'up', min: 1 }, NOBODY, 60_000) };
}

test('a server that has refused nocache gets only standard parameters', async () => {
  const { requests, read } = await serve((form) => (form.has('nocache') ? GOOGLE : ONE));
  expect([await read(), await read()]).toEqual([{ value: 1 }, { value: 1 }]);
  expect(requests).toEqual(['query,nocache', 'query', 'query']);
});

test('another refusal does not switch nocache off', async () => {
  const answers: Answer[] = [[400, 'no route']];
  const { requests, read } = await serve(() => answers.shift() ?? ONE);
  expect([await read(), await read()]).toEqual([{ value: 1 }, { value: 1 }]);
  expect(requests).toEqual(['query,nocache', 'query', 'query,nocache']);
});

test.each<[Answer[1], string]>([
  [{ error: 'query timed out' }, ' (query timed out)'],
  [{ error: { message: 'Permission denied' } }, ' (Permission denied)'],
  [{ message: 'Forbidden' }, ' (Forbidden)'],
  ['no org\u001B\u202E id\n', ' (no org id)'],
  ['<html>Bad Gateway</html>', ''],
  [{ error: 'duplicate series: [{pod="a}b"}, {pod="c"}]; must be unique' }, ' (duplicate series: [{...}]; must be unique)'],
  [{ error: 'duplicate series {pod="cut' }, ' (duplicate series {...})'],
  [{ error: `sesame, Basic ${btoa('ann:sesame')}, http://bob:pw@store/a` }, ' (***, Basic ***, http://store/a)'],
  [`${'a'.repeat(5000)}z`, ` (${'a'.repeat(97)}...${'a'.repeat(99)}z)`],
])('an error has the reason of the server, without labels and credentials: %#', async (body, reason) => {
  const { read } = await serve(() => [503, body]);
  expect(await read()).toEqual({ value: null, problem: `Prometheus returned status 503${reason}` });
});
