/** One seed of each kind. `incidents.sim.test.ts` has more. */
import { expect, test } from 'vitest';
import { crashLoop, workingService } from './crash-loops.ts';
import { rollingUpdate } from './rolling-updates.ts';

test('an undo ends a crash loop', async () => expect(crashLoop(8).play()).resolves.toBeUndefined());
test('an undo whose value crashes a working canary is rolled back', async () => expect(workingService(4).play()).resolves.toBeUndefined());
test('a deployment does not stop a good value', async () => expect(rollingUpdate(3).play()).resolves.toBeUndefined());
