import { expect, onTestFinished, test, vi } from 'vitest';
import { startTestApis } from '../testing/test-api.ts';

test.each(['configs?search=needle', 'audit?key=k', 'events?topics=cluster'])('/%s starts no search index without a key', async (path) => {
  const apis = startTestApis();
  onTestFinished(async () => apis.close());
  const [url] = await apis.listen();
  const engine = apis.cluster.engine('n1');
  // Only these two reach the reader thread, which builds the index.
  const spies = [vi.spyOn(engine, 'scan'), vi.spyOn(engine, 'prepareSearch')];
  const request = async (headers: Record<string, string>): Promise<unknown> => {
    const response = await fetch(`${url}/api/v1/${path}`, { headers });
    await response.body?.cancel();
    return [response.status, spies.some(({ mock }) => mock.calls.length > 0)];
  };
  expect(await request({})).toEqual([401, false]);
  expect(await request({ authorization: `Bearer ${apis.adminKey}` })).toEqual([200, true]);
});
