import { dehydrate, hydrate, QueryClient } from '@tanstack/react-query';
import { describe, expect, test } from 'vitest';
import { isNewer, isOlder, onlyNewer, reachesVersion } from './newest.ts';

const history = '0123abcd.89abcdef';
const read = (version: string, value = version): unknown => ({
  data: { value },
  meta: {
    token: version
      .split(',')
      .map((element) => `${history}/${element}`)
      .join(','),
  },
});

function cacheWith(data: unknown, updatedAt: number): QueryClient {
  const cache = new QueryClient();
  cache.setQueryData(['entry', 'a', 'b'], data, { updatedAt });
  return cache;
}

describe('merging a server render into the cache', () => {
  test('orders responses by version', () => {
    expect(isNewer(read('5:42'), read('5:41'))).toBe(true);
    expect(isNewer(read('5:41'), read('5:42'))).toBe(false);
    expect(isNewer(read('5:42'), read('5:42'))).toBe(false);
    expect(isNewer(read('6:50'), read('5:100'))).toBe(false);
    expect(isNewer(read('5:42,payments=3:1'), read('5:41,payments=3:2'))).toBe(false);
    expect(isNewer({ pages: [read('5:42')] }, { pages: [read('5:41')] })).toBe(true);
    expect(isNewer(undefined, read('5:41'))).toBe(false);
  });

  test('knows whether a response has what a node lacks', () => {
    expect(reachesVersion(read('5:42'), `${history}/5:42`)).toBe(true);
    expect(reachesVersion(read('5:43'), '5:42')).toBe(true);
    expect(reachesVersion(read('5:41'), `${history}/5:42`)).toBe(false);
    expect(reachesVersion(read('5:42'), 'payments=3:1')).toBe(false);
    expect(reachesVersion(undefined, '5:42')).toBe(false);
  });

  test('knows whether something may have happened since a response', () => {
    expect(isOlder(read('5:41'), `${history}/5:42`)).toBe(true);
    expect(isOlder(read('5:42'), `${history}/5:42`)).toBe(false);
    expect(isOlder(read('5:43,payments=3:1'), `${history}/5:42,${history}/payments=3:2`)).toBe(true);
    // Versions of another group or another lineage say nothing about this response.
    expect(isOlder(read('5:41'), `${history}/payments=3:2`)).toBe(false);
    expect(isOlder(read('5:41'), '0123abcd.00000000/5:42')).toBe(false);
    expect(isOlder(undefined, `${history}/5:42`)).toBe(false);
  });

  test('never lets an older response replace a newer one, whatever the clocks say', () => {
    const browser = cacheWith(read('5:42'), 1000);
    const server = cacheWith(read('5:41'), 9_999_999);
    hydrate(browser, onlyNewer(dehydrate(server), browser, 1001));
    expect(browser.getQueryData(['entry', 'a', 'b'])).toEqual(read('5:42'));
  });

  test('lets a newer response replace an older one, whatever the clocks say', () => {
    const browser = cacheWith(read('5:41'), 9_999_999);
    const server = cacheWith(read('5:42'), 1000);
    hydrate(browser, onlyNewer(dehydrate(server), browser, 5000));
    expect(browser.getQueryData(['entry', 'a', 'b'])).toEqual(read('5:42'));
  });
});
