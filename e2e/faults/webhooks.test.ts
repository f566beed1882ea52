/** Webhooks through a failover on an external log. */
import { describe, expect, test } from 'vitest';
import { ETCD, POSTGRES } from '../encryption/logs.ts';
import { KEYS, killWhileDelivering } from '../scenarios/webhooks.ts';

for (const { title, isInstalled, startStore } of [POSTGRES, ETCD])
  describe.runIf(isInstalled)(`a webhook ${title}`, () => {
    test('no event is missing after the writer is killed', async () => {
      expect((await killWhileDelivering(await startStore?.())).delivered()).toEqual(KEYS);
    });
  });
