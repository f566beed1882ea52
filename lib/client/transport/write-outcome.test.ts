import { once } from 'node:events';
import { type AddressInfo, type Socket, createServer } from 'node:net';
import { describe, expect, onTestFinished, test } from 'vitest';
import { createClient } from '../create-client.ts';
import { httpFetch } from '../node/http-fetch.ts';
import { type ScriptedResponse, ScriptedServer, problem } from '../testing/scripted-server.ts';

test.each(['the change was made: retry it with the same key', 'nothing was changed', 'connect ECONNREFUSED'])(
  'the code of a problem decides whether the outcome is unknown, even if it says "%s"',
  async (detail) => {
    for (const [code, outcomeUnknown] of [
      ['write-outcome-unknown', true],
      ['no-leader', false],
    ] as const) {
      const server = await ScriptedServer.start(() => problem(code, { detail }));
      onTestFinished(async () => server.stop());
      const write = createClient({ endpoints: [server.url], key: 'k' }).config.put('app', 'k', { value: '1' }, { retry: false });
      await expect(write).rejects.toMatchObject({ code, outcomeUnknown });
    }
  },
);

test.each([
  [{ reason: 'time is up' }, 'time is up; the change may have been made, or may yet be'],
  [{ reason: 'a part is done', partial: true }, 'a part is done'],
  [{}, 'its detail; the change may have been made, or may yet be'],
])('the message of an unknown outcome comes from the fields %o', async (fields, message) => {
  const server = await ScriptedServer.start(() => problem('write-outcome-unknown', { detail: 'its detail', ...fields }));
  onTestFinished(async () => server.stop());
  const write = createClient({ endpoints: [server.url] }).config.put('app', 'k', { value: '1' }, { retry: false });
  await expect(write).rejects.toMatchObject({ message });
});

test.each([
  [200, true],
  [201, true],
  [204, true],
  [408, true],
  [502, true],
  [302, false],
  [403, false],
  [413, false],
])('after a %i that is cut off or foreign, outcomeUnknown is %s', async (status, outcomeUnknown) => {
  const fetch = async (): Promise<Response> =>
    new Response(status === 204 ? null : '{"vers', { status, headers: { 'x-confman-token': '1:2' } });
  const write = createClient({ endpoints: ['http://proxy.test'], fetch }).config.put('app', 'k', { value: '1' }, { retry: false });
  await expect(write).rejects.toMatchObject({ status, outcomeUnknown });
});

describe('a write whose first endpoint is silent', () => {
  async function removeBeside(scheme: string, refusal: ScriptedResponse): Promise<unknown> {
    // It accepts connections, as the kernel does for a frozen process, but completes no TLS handshake.
    const frozen = createServer((socket) => socket.on('error', () => undefined).resume()).listen(0, '127.0.0.1');
    const [server] = await Promise.all([ScriptedServer.start(async () => isReached.then(() => refusal)), once(frozen, 'listening')]);
    const isReached = once(frozen, 'connection').then(async ([socket]) => once(socket as Socket, 'data'));
    const { fetch, close } = httpFetch();
    onTestFinished(async () => void (await Promise.all([close(), server.stop(), once(frozen.close(), 'close')])));
    const endpoints = [`${scheme}://127.0.0.1:${(frozen.address() as AddressInfo).port}`, server.url];
    const client = createClient({ endpoints, fetch, timeouts: { hedgeMs: 1 } });
    return client.config.delete('app', 'k').catch((error: unknown) => error);
  }

  test('is refused if the log has recorded the refusal', async () => {
    const error = await removeBeside('http', problem('entry-not-found', { recorded: true }));
    expect(error).toMatchObject({ code: 'entry-not-found', outcomeUnknown: false });
  });

  test('is refused if the silent attempt has never been sent', async () => {
    expect(await removeBeside('https', problem('review-required'))).toMatchObject({ code: 'review-required', outcomeUnknown: false });
  });

  test('has an unknown outcome otherwise, with the refusal as its cause', async () => {
    const error = await removeBeside('http', problem('review-required', { detail: 'app requires review' }));
    expect(error).toMatchObject({ code: 'write-outcome-unknown', outcomeUnknown: true, problem: null, cause: { code: 'review-required' } });
    expect(String(error)).toContain('app requires review');
  });
});
