/** One seed of each kind. `incidents.sim.test.ts` has more. */
import { test } from 'vitest';
import { crashLoop, workingService } from './crash-loops.ts';
import { rollingUpdate } from './rolling-updates.ts';

test('an undo ends a crash loop', crashLoop(8).play);
test('an undo whose value crashes a working canary is rolled back', workingService(4).play);
test('a deployment does not stop a good value', rollingUpdate(3).play);
