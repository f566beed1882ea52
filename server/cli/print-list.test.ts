import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { createClient } from '../../lib/client/create-client.ts';
import { ConfmanError } from '../../lib/client/errors.ts';
import { problem } from '../../lib/client/testing/scripted-server.ts';
import type { OutputFormat } from '../libraries/config/client-table.ts';
import type { Run } from './declaration.ts';
import { createOutputs } from './output.ts';
import { printList } from './print-list.ts';
import { CliFixture } from './testing/cli-fixture.ts';
import { captureIo } from './testing/test-io.ts';
import { apiKey } from './testing/test-node.ts';
import { stringify } from './yaml.ts';

interface Item {
  readonly key: string;
  readonly value: string;
}

const FORMATS = ['table', 'json', 'yaml'] as const;
const itemsOf = (count: number, value = 'a\nb'): Item[] => Array.from({ length: count }, (_, at) => ({ key: `k${at}`, value }));

/** Prints to a reader that takes each write in a later turn. `aheadMax` is the most items that were read and not yet written. */
async function printed(format: OutputFormat, open: () => Iterable<Item>, limit?: number) {
  const result = { stdout: '', stderr: '', aheadMax: 0, error: null as unknown };
  let ahead = 0;
  const sink = (name: 'stdout' | 'stderr') => ({
    isTerminal: false,
    columns: 80,
    write: async (data: string | Uint8Array) => {
      await new Promise(setImmediate);
      result[name] += String(data);
      ahead -= String(data).match(/k\d+/g)?.length ?? 0;
    },
  });
  const io = { ...captureIo('.', {}).io, ...createOutputs({ stdout: sink('stdout'), stderr: sink('stderr') }, {}) };
  await printList({ io, options: { limit: limit?.toString() } } as unknown as Run, format, {
    async *open() {
      for (const item of open()) {
        result.aheadMax = Math.max(result.aheadMax, ++ahead);
        yield item;
      }
    },
    header: ['KEY', 'VALUE'],
    row: ({ key, value }: Item) => [key, value.slice(0, 3)],
  }).catch((error: unknown) => (result.error = error));
  return result;
}

test.each(FORMATS)('a %s holds one page at a time, and waits for its reader', async (format) => {
  expect(await printed(format, () => itemsOf(5000))).toMatchObject({ aheadMax: 1001, error: null });
});

test('large values make pages shorter', async () => {
  expect(await printed('table', () => itemsOf(50, 'x'.repeat(2 ** 20)))).toMatchObject({ aheadMax: 5, error: null });
});

test.each([0, 1, 1000, 1001, 2000])('%i items give the JSON and YAML of the whole list', async (count) => {
  const items = itemsOf(count);
  expect((await printed('json', () => items)).stdout).toBe(`${JSON.stringify(items, null, 2)}\n`);
  expect((await printed('yaml', () => items)).stdout).toBe(stringify(items));
});

test('a table has one header, and the widths of its first page', async () => {
  const lines = (await printed('table', () => itemsOf(1001))).stdout.split('\n');
  expect([...lines.slice(0, 2), ...lines.slice(1000)]).toEqual(['KEY   VALUE', 'k0    a⏎b', 'k999  a⏎b', 'k1000  a⏎b', '']);
});

test.each([
  [1000, 1000, false],
  [1001, 1000, true],
  [1500, 1500, false],
  [2500, 1500, true],
])('of %i items, --limit %i says whether there are more', async (count, limit, hasMore) => {
  const { stdout, stderr } = await printed('json', () => itemsOf(count), limit);
  expect([(JSON.parse(stdout) as unknown[]).length, stderr.includes('there are more')]).toEqual([limit, hasMore]);
});

test('an expired list starts again only while nothing is printed, and its rest is no valid document', async () => {
  const expiringAfter = (count: number) => {
    let isFirst = true;
    return function* () {
      yield* itemsOf(count);
      if (!isFirst) return;
      isFirst = false;
      throw new ConfmanError('cursor-expired', 'expired');
    };
  };
  expect(JSON.parse((await printed('json', expiringAfter(500))).stdout)).toEqual(itemsOf(500));
  const [table, json, yaml] = await Promise.all(FORMATS.map(async (format) => printed(format, expiringAfter(1500))));
  for (const one of [table, json, yaml]) expect(one?.error).toMatchObject({ code: 'cursor-expired' });
  expect(table?.stderr).toBe('confman: the list is incomplete: it ends after 1000 items\n');
  expect(() => JSON.parse(json!.stdout) as unknown).toThrow(SyntaxError);
  expect(() => parse(yaml!.stdout) as unknown).toThrow(/must be sufficiently indented and end with a \]/);
});

describe('against a node', () => {
  const cli = new CliFixture();

  async function fill(namespace: string, items: readonly Item[]): Promise<void> {
    const { config } = createClient({ endpoints: [cli.api.url], key: apiKey });
    for (let at = 0; at < items.length; at += 1000)
      await config.batch(namespace, { operations: items.slice(at, at + 1000).map((item) => ({ op: 'put', ...item })) });
  }

  test('ls and audit print before they have read the last page, and fail with it', async () => {
    await fill('app', itemsOf(2500));
    for (const line of ['ls app', 'ls app -o json', 'audit app', 'audit app -o json']) {
      let pages = 0;
      cli.api.intercept = ({ path }) => (path.includes('limit=1000') && ++pages === 3 ? problem('cursor-expired') : null);
      const { code, stdout } = await cli.confman(line);
      expect([code, stdout.match(/\bk\d+/g)?.length, stdout.endsWith(']\n')], line).toEqual([1, 1000, false]);
    }
  });

  test('a value is masked if it contains a secret of another page, of which the node has no fingerprint', async () => {
    const secrets = Array.from({ length: 5100 }, (_, at) => ({ key: `m/${10_000 + at}/password`, value: `Hunter-${at}-x` }));
    const copies = [{ key: 'a', value: 'use Hunter-5099-x' }];
    await fill('app', [...secrets, ...copies, { key: 'plain', value: 'shown' }]);
    const { stdout, stderr } = await cli.confman('ls app --values');
    expect([stdout.match(/.*Hunter.*/g), stdout.includes('shown'), stderr.match(/masked/g)?.length]).toEqual([null, true, 1]);
  });

  test('a namespace with sources lists the same in pages as at once', async () => {
    await fill(
      'base',
      ['a', 'c', 'd', 'z'].map((key) => ({ key, value: 'base' })),
    );
    await fill(
      'team',
      ['c', 'e'].map((key) => ({ key, value: 'team' })),
    );
    await fill(
      'app',
      ['b', 'c', 'd', 'f', 'g', 'h', 'i'].map((key) => ({ key, value: 'own' })),
    );
    for (const line of ['base sharedWith=app', 'team sharedWith=app', 'app inherits=base,team secret=b'])
      expect(await cli.confman(`policy set ${line} --yes`)).toMatchObject({ code: 0 });
    const listed = async (options: string) => JSON.parse((await cli.confman(`ls app --values -o json ${options}`)).stdout) as unknown[];
    const whole = await listed('');
    expect(whole).toHaveLength(10);
    expect(await listed('--limit 5')).toEqual(whole.slice(0, 5));
    await fill('app', itemsOf(1000));
    const long = await listed('');
    expect([long.length, ...long.slice(0, 9), long.at(-1)]).toEqual([1010, ...whole]);
  });
});
