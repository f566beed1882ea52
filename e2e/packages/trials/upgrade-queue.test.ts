/** Running, waiting and rolled-back rollouts survive an upgrade, its rollback and the next upgrade: `npm run test:release -- upgrade`. */
import { describe, expect, onTestFinished, test } from 'vitest';
import { until } from '../../../testing/harness/until.ts';
import { nextLevelBuild, previousRelease } from '../../cluster/builds.ts';
import { expectAllWritten } from '../../cluster/convergence.ts';
import { Load } from '../../cluster/load.ts';
import { COMPARING, SHORT_LOG, expectPending, finalize, install, startRelease, statesAgree } from '../../cluster/upgrade-steps.ts';
import { POSTGRES, RAFT } from '../../encryption/logs.ts';
import { CLI } from '../../rollouts/fleet.ts';
import { RUNNING, STOPPED, Service, WAITING, accepted, advance, expectStopped, rollBack } from './upgrade-service.ts';

describe.each([RAFT, POSTGRES])('$title', (log) => {
  test.runIf(log.isInstalled)(
    "rollouts and users' rollbacks go from the previous release to this one, back, and forward again",
    async () => {
      const [old, next] = await Promise.all([previousRelease(), nextLevelBuild(onTestFinished)]);
      const cluster = await startRelease(old, log, { flags: [...COMPARING, ...SHORT_LOG] });
      // Nothing runs in `idle`, so a change that is started again would reach an instance at once.
      const [busy, idle] = [await Service.open(cluster, old.cli), await Service.open(cluster, old.cli)];
      const load = Load.begin(cluster, 4);
      onTestFinished(async () => load.end());

      const stopped = new Map([[busy, await rollBack(busy, old.cli)]]);
      expect(await busy.job(old.cli, RUNNING.file)).toMatchObject({ code: 9 });
      const { id } = await accepted(busy, RUNNING, 1);
      await busy.runs('good,,', 'good,running,');
      expect(await busy.job(old.cli, WAITING.file)).toMatchObject({ code: 9 });
      const starts = new Map([busy, idle].map((service) => [service, service.fleet.starts]));

      const expectWaiting = async (): Promise<void> => {
        const { state, waiting, rollout } = await busy.request(WAITING);
        expect([state, waiting?.cause, waiting?.behind?.number, rollout]).toEqual(['open', 'rollout', RUNNING.number, undefined]);
      };

      /** Runs every job again with each CLI, and expects that nothing has moved, and that no program was restarted. */
      const expectUnchanged = async (...clis: readonly string[]): Promise<void> => {
        for (const { fleet } of [busy, idle]) await fleet.connected();
        // A rerun would schedule a request again that the queue has lost.
        await expectWaiting();
        for (const cli of clis) {
          for (const [service, rollout] of stopped) await expectStopped(service, cli, rollout);
          for (const { file } of [RUNNING, WAITING]) expect(await busy.job(cli, file)).toMatchObject({ code: 9 });
        }
        expect(await accepted(busy, RUNNING, 1)).toMatchObject({ id, stage: 1 });
        await expectWaiting();
        expect(await busy.numbers()).toEqual([STOPPED.number, RUNNING.number, WAITING.number]);
        await statesAgree(cluster);
        for (const [{ fleet }, before] of starts) expect(fleet.starts).toEqual(before);
      };
      await expectUnchanged(old.cli);

      // The manual upgrades the clients last, but its rollback allows for some that were upgraded before finalizing.
      await install(load, next.program);
      await expectPending(load);
      await idle.fleet.connected();
      stopped.set(idle, await rollBack(idle, CLI));
      starts.set(idle, idle.fleet.starts);
      await expectUnchanged(old.cli, CLI);

      await install(load, old.program);
      await expectUnchanged(old.cli);

      await install(load, next.program);
      await expectPending(load);
      await expectUnchanged(old.cli, CLI);

      await finalize(cluster);
      await expectUnchanged(old.cli, CLI);

      await advance(busy, RUNNING, 1);
      await busy.runs('good,running,', 'good,running,');
      expect((await busy.request(WAITING)).rollout).toBeUndefined();
      await advance(busy, RUNNING, 2);
      await busy.runs('good,running,', 'good,running,waiting');
      expect(await busy.request(RUNNING)).toMatchObject({ state: 'published', rollout: { id } });
      await advance(busy, WAITING, 1);
      await advance(busy, WAITING, 2);
      await until('the waiting rollout is published', async () => (await busy.request(WAITING)).state === 'published');
      await busy.runs('good,running,waiting', 'good,running,waiting');
      for (const [service, rollout] of stopped) await expectStopped(service, CLI, rollout);

      await statesAgree(cluster);
      await load.end();
      await expectAllWritten(cluster, load);
      for (const [{ fleet }, before] of starts)
        expect(fleet.starts.map((all, at) => all.slice(before[at]?.length)).join()).not.toContain('stopped');
      for (const node of cluster.nodes) {
        const histories = async ({ fleet }: Service): Promise<unknown> =>
          Promise.all(
            ['v', 'r', 'w', 'other'].map(async (key) =>
              (await cluster.history(node, fleet.namespace, key)).items.map(({ value }) => value),
            ),
          );
        expect(await histories(busy)).toEqual([['good'], ['running'], ['waiting'], []]);
        expect(await histories(idle)).toEqual([['good'], [], [], []]);
      }
    },
  );
});
