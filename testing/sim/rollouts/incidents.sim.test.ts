import { describe, expect, test } from 'vitest';
import { modelSeeds } from '../../harness/seeds.ts';
import { crashLoop, workingService } from './crash-loops.ts';
import { rollingUpdate } from './rolling-updates.ts';
import { UNCHECKED, scripted } from './scripted.ts';

describe.each([
  ['an undo ends a crash loop', crashLoop],
  ['an undo is tested on a service that works', workingService],
  ['a deployment neither stops a good value nor spreads a bad one', rollingUpdate],
])('%s', (_, draw) => {
  for (const seed of modelSeeds(16, 60)) {
    const { text, play } = draw(seed);
    test(`seed ${seed}: ${text}`, async () => expect(play()).resolves.toBeUndefined());
  }
});

test('a process that is killed before it can switch does not roll back the undo', async () =>
  scripted({ ...UNCHECKED, paceWrites: false, diesWithProgram: true, restartMs: 300_000 }, async (sim) => {
    await sim.breakWith('bad', { effect: 'crash' });
    await sim.pass(60_000);
    await sim.undo();
    // The driver looks once a second, so it sees only some of these.
    for (let added = 0; added < 10; added++) {
      sim.web.add();
      await sim.pass(1100);
    }
    expect(await sim.outcome()).toMatchObject({ state: 'published' });
  }));

test('a health URL that passes only at the start does not roll back the undo of a service that is gone', async () =>
  scripted({ paceWrites: false, diesWithProgram: true, restartMs: 300_000, plan: { healthUrl: 'http://health.invalid/' } }, async (sim) => {
    await sim.breakWith('bad', { effect: 'crash' });
    await sim.pass(60_000);
    await sim.undo();
    await sim.pass(1000);
    sim.setHealthUrl(() => 503);
    expect(await sim.outcome()).toMatchObject({ state: 'published' });
  }));
