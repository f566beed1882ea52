import { expect, onTestFinished, test } from 'vitest';
import { entry, shardsFixture } from '../../../server/features/shards/testing/shards-fixture.ts';
import { EventReader } from '../../../server/http/testing/sse.ts';
import { type LiveChange, changesPolicy } from '../queries/depends-on.ts';
import { changesOf } from './live-changes.ts';

const fixture = shardsFixture();

test('a viewer of one environment learns of every policy that applies to it, and of no other', async () => {
  const { api, urls } = fixture();
  const { json } = await api.post('/api/v1/keys', { name: 'viewer', role: 'viewer', scope: ['shop/prod'] });
  const authorization = `Bearer ${String(json['secret'])}`;
  const stream = await EventReader.open(`${urls[0]}/api/v1/events?topics=requests,audit`, { authorization });
  onTestFinished(() => stream.close());
  const paths = ['other', 'shop/dev', 'shop', 'shop/prod', 'shop/prod/db'];
  for (const path of paths) await api.put(`/api/v1/namespaces/${encodeURIComponent(path)}/policy`, { secret: ['host'] });
  await api.put(entry('shop/prod', 'last'), { value: '1' });
  const changes: LiveChange[] = [];
  await stream.next(({ event, data }) => {
    changes.push(...changesOf(event, data).filter(({ action }) => action.startsWith('policy.')));
    return data['key'] === 'last';
  });
  expect.soft(changes.map(({ namespace }) => namespace)).toEqual(paths.slice(2));
  expect(changes.filter((change) => !changesPolicy(change, ['shop/prod']))).toEqual([]);
});
