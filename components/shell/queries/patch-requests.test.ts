import { QueryClient } from '@tanstack/react-query';
import { expect, onTestFinished, test } from 'vitest';
import { createClient } from '../../../lib/client/create-client.ts';
import { put, reviewFixture } from '../../../server/features/change-requests/testing/review-fixture.ts';
import { EventReader } from '../../../server/http/testing/sse.ts';
import { changesOf } from '../live/live-changes.ts';
import { LATEST } from './console-api.ts';
import type { Dependency } from './depends-on.ts';
import type { RequestPages } from './patch-requests.ts';
import { requestsQuery } from './requests.ts';

const reviewed = reviewFixture();

test.each([
  ['ann', 'waiting'],
  ['bob', 'waiting'],
  ['bob', 'open'],
  ['vic', 'open'],
] as const)('events alone keep the list of %s (%s) equal to that of the node', async (who, filter) => {
  const [first, second] = [await reviewed(), await reviewed({})];
  const [{ key }, [url = '']] = [first.as(who), first.fixture.urls];
  const admin = createClient({ endpoints: [url], key: first.fixture.apis.adminKey });
  const options = requestsQuery({ client: createClient({ endpoints: [url], key }), options: () => LATEST }, filter);
  const read = async (): Promise<RequestPages> => new QueryClient().infiniteQuery(options);
  const { update } = options.meta as Dependency<RequestPages>;
  let list = await read();
  const stream = await EventReader.open(`${url}/api/v1/events?topics=requests,audit`, { authorization: `Bearer ${key}` });
  onTestFinished(() => stream.close());
  await first.propose('cat', [put('private', '1')], { draft: true });
  const dependsOn = [{ namespace: first.name, number: 2, iteration: 1 }];
  for (const step of [
    async () => first.propose('ann'),
    async () => first.propose('ann'),
    async () => second.propose('ann', [put('a', '1')], { dependsOn }),
    async () => first.approve('cat', 2),
    async () => first.setPolicy({ review: { approvals: 2 } }),
    async () => first.approve('bob', 2),
    async () => first.act('ann', '2/publish'),
    async () => first.propose('ann', [put('db/host', '1')]),
    async () => first.below('db').setPolicy({ review: { approvals: 3 } }),
    async () => {
      // A namespace without requests causes no summaries.
      await admin.config.put(`${second.name}-other`, 'a', { value: '2' });
      await admin.config.put(second.name, 'a', { value: '2' });
    },
    async () => admin.config.delete(second.name, 'a'),
  ]) {
    await step();
    const { data } = (await stream.next(({ event }) => event === 'summaries'))!;
    list = (await update!(changesOf('summaries', data), list))!;
    expect(list.pages[0]?.data).toEqual((await read()).pages[0]?.data);
  }
});
