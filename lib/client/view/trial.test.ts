import { expect, test } from 'vitest';
import { Trial, type TrialDependencies } from './trial.ts';

test.each([
  { hasRecovered: true, reports: ['applying with a failure', 'applying', 'left'] },
  { hasRecovered: false, reports: ['applying with a failure', 'left'] },
])('a program that leaves withdraws a failure only if that has ended: $hasRecovered', async ({ hasRecovered, reports }) => {
  const sent: string[] = [];
  const call = async ({ body }: { readonly body: { readonly status: string; readonly failure?: object } }): Promise<void> =>
    void sent.push(body.failure === undefined ? body.status : `${body.status} with a failure`);
  const trial = new Trial('r1', {
    exchange: { call },
    state: { head: { namespace: 'shop' } },
    instance: 'i1',
  } as unknown as TrialDependencies);
  trial.setFailing({ source: 'http-probe', status: 500 });
  if (hasRecovered) trial.setFailing(null);
  trial.stop();
  await trial.finish({ status: 'left' }, new AbortController().signal);
  expect(sent).toEqual(reports);
});

test('a withdrawal that is still on its way is repeated before the program leaves', async () => {
  const delivered: string[] = [];
  let isLost = false;
  const call = async ({ body }: { readonly body: { readonly status: string; readonly failure?: object } }): Promise<void> =>
    isLost ? new Promise(() => undefined) : void delivered.push(body.failure === undefined ? body.status : 'failure');
  const trial = new Trial('r1', {
    exchange: { call },
    state: { head: { namespace: 'shop' } },
    instance: 'i1',
  } as unknown as TrialDependencies);
  trial.accept();
  trial.setFailing({ source: 'http-probe', status: 500 });
  isLost = true;
  trial.setFailing(null);
  isLost = false;
  trial.stop();
  await trial.finish({ status: 'left' }, new AbortController().signal);
  expect(delivered).toEqual(['accepted', 'failure', 'accepted', 'left']);
});
