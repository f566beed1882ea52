import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { problem } from '../../lib/client/testing/scripted-server.ts';
import { apiKey, TestNode } from './testing/test-node.ts';
import { CliFixture } from './testing/cli-fixture.ts';
import type { CliResult } from './testing/test-io.ts';

const fixture = new CliFixture();
const confman = fixture.run;

describe('the version between calls', () => {
  const demanded = (): unknown => fixture.api.server.requests.at(-1)?.headers['x-confman-min-version'];
  const stateFile = (): string => join(fixture.workspace.cwd, 'state', 'confman', 'tokens.json');

  test('is required by the next command, and stored for its owner only', async () => {
    await confman(['put', 'app', 'k', 'x']);
    expect(demanded()).toBeUndefined();
    await confman(['get', 'app', 'k']);
    expect(demanded()).toBe('aaaaaaaa.00000001/1:3');
    expect(statSync(stateFile()).mode & 0o777).toBe(0o600);
    expect((await confman(['token', 'show'])).stdout).toBe('aaaaaaaa.00000001/1:3\n');
    await confman(['token', 'clear']);
    await confman(['get', 'app', 'k']);
    expect(demanded()).toBeUndefined();
  });

  test('can be handed over', async () => {
    await confman(['token', 'set', 'aaaaaaaa.00000001/1:3']);
    fixture.api.put('app', 'k', 'x');
    await confman(['get', 'app', 'k']);
    expect(demanded()).toBe('aaaaaaaa.00000001/1:3');
  });

  test('is not mixed with that of another cluster', async () => {
    await confman(['put', 'app', 'k', 'x']);
    const other = await TestNode.start({ clusterId: 'bbbbbbbb' });
    other.put('app', 'k', 'y');
    await fixture.workspace.run(['get', 'app', 'k', '--endpoint', other.url, '--key', apiKey]);
    expect(other.server.requests.at(-1)?.headers['x-confman-min-version']).toBeUndefined();
    await other.stop();
  });

  test('is dropped, reported once and forgotten when the cluster was restored', async () => {
    await confman(['put', 'app', 'k', 'x']);
    const restored = 'aaaaaaaa.00000002/9:9';
    fixture.api.intercept = ({ headers }) =>
      String(headers['x-confman-min-version'] ?? '').includes('.00000001/')
        ? problem('version-lost-in-restore', { history: 'aaaaaaaa.00000001' }, { 'x-confman-token': restored })
        : { headers: { 'x-confman-token': restored }, body: { value: 'y' } };
    const first = await confman(['get', 'app', 'k']);
    expect(first).toMatchObject({ code: 0, stdout: 'y' });
    expect(first.stderr).toBe(
      'confman: this cluster was restored from a backup or recovered: values have returned to a state before 1:3, and changes since then are lost\n',
    );
    expect((await confman(['get', 'app', 'k'])).stderr).toBe('');
    expect((await confman(['token', 'show'])).stdout).toBe(`${restored}\n`);
  });

  test('is dropped and reported once when another cluster is behind all endpoints', async () => {
    const second = await TestNode.start();
    for (const { url } of [fixture.api, second]) await confman(['put', 'app', 'k', 'x', '--endpoint', url]);
    const token = { 'x-confman-token': 'bbbbbbbb.00000001/9:9' };
    for (const node of [fixture.api, second])
      node.intercept = ({ headers }) =>
        String(headers['x-confman-min-version'] ?? '').includes('aaaaaaaa')
          ? problem('version-of-another-cluster', { history: 'aaaaaaaa.00000001' })
          : { headers: token, body: { value: 'y' } };
    const get = async (): Promise<CliResult> =>
      confman(['get', 'app', 'k'], { env: { CONFMAN_ENDPOINT: `${fixture.api.url},${second.url}` } });
    const [first, next] = [await get(), await get()];
    await second.stop();
    expect([first.stderr, next.stderr, next.stdout]).toEqual([expect.stringContaining('not the same cluster'), '', 'y']);
  });

  test('forgets what cannot be read', async () => {
    await confman(['put', 'app', 'k', 'x']);
    writeFileSync(stateFile(), readFileSync(stateFile(), 'utf8').replace('/1:3', '/1:x'));
    expect((await confman(['get', 'app', 'k'])).stdout).toBe('x');
    writeFileSync(stateFile(), '{');
    expect((await confman(['get', 'app', 'k'])).stdout).toBe('x');
    expect((await confman(['token', 'show'])).stdout).toBe('aaaaaaaa.00000001/1:3\n');
  });

  test('is left alone when a later version has stored it', async () => {
    await confman(['put', 'app', 'k', 'x']);
    const later = readFileSync(stateFile(), 'utf8').replace('"format": 1', '"format": 2');
    writeFileSync(stateFile(), later);
    const refused = await confman(['get', 'app', 'k']);
    expect(refused).toMatchObject({ code: 1, stdout: '' });
    expect(refused.stderr).toContain('has format 2, this version of confman knows 1: use the newer version, or remove the file');
    expect(readFileSync(stateFile(), 'utf8')).toBe(later);
  });

  test('survives commands that run at the same time', async () => {
    await Promise.all(Array.from({ length: 12 }, async (_, number) => confman(['put', 'app', `k${number}`, 'x'])));
    expect((await confman(['token', 'show'])).stdout).toBe('aaaaaaaa.00000001/1:14\n');
    expect(existsSync(`${stateFile()}.lock`)).toBe(false);
  });
});
