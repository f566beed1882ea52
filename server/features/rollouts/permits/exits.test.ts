import { expect, test } from 'vitest';
import { Coordinator } from './coordinator.ts';
import { NO_LIMIT, type SwitchRequest } from './messages.ts';

test('an exit is listed beyond its lease, until a new instance has lasted or it is forgotten', () => {
  const coordinator = new Coordinator(0, 0);
  const claims = [{ namespace: 'shop', kind: 'unchanged', max: NO_LIMIT, timeoutMs: 0 }] as const;
  let nowMs = 0;
  const say = (name: string, status: SwitchRequest['status'], more: Partial<SwitchRequest> = {}) => {
    const request = { instance: name, name, callerId: 'k', service: 'web', values: '-', claims, sequence: 1, status, ...more };
    coordinator.exchange({ agent: 'n1', asks: [], availabilities: [[0, { ...request, layers: ['shop'] }]] }, nowMs);
  };
  const pass = (seconds: number) => {
    for (let second = 0; second < seconds; second += 1) coordinator.tick((nowMs += 1000));
  };
  const names = () => coordinator.exits.map(({ name }) => name);
  for (const name of ['ant', 'bee']) say(name, 'stopped', { failure: { source: 'program', exitCode: 3 } });
  pass(60);
  say('cat', 'proven', { healthyMs: 60_000 });
  say('dog', 'proven', { service: 'worker' });
  expect(names()).toEqual(['ant', 'bee']);
  say('elk', 'proven');
  expect(names()).toEqual(['bee']);
  pass(600);
  expect(names()).toEqual([]);
});
