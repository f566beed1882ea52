/** Starts what the leader of `default` drives: moves, rewrites, purges, webhooks, rollouts, and the automatic publication of change requests. */
import { AutoPublishJob } from './change-requests/job.ts';
import { WebhookJob } from './webhooks/job.ts';
import type { MoveProgress } from './shards/move-attempt.ts';
import { ShardJob } from './shards/job.ts';
import { EngineGroupClient } from '../services/routing/group-client.ts';
import { JobScheduler } from '../jobs/scheduler.ts';
import { RolloutJob } from './rollouts/job.ts';
import { EncryptionJob } from './encryption/job.ts';
import type { RolloutServices } from './rollouts/runtime.ts';
import { stagedPublisher } from './rollouts/control.ts';

/** Log of the driver. */
export interface JobLog {
  info(fields: object, event: string): void;
  warn(fields: object, event: string): void;
}

/** @param stopping aborts when the node stops; call the returned `stop` as well */
export function startJobs(services: RolloutServices, log: JobLog, stopping: AbortSignal, consoleUrl: string): { stop(): void } {
  const { engine, remote, sources } = services;
  const steps = new Map<string, MoveProgress['step']>();
  const ports = new EngineGroupClient({ engine, remote, tickMs: sources.tickMs, stopping });
  const driver = new ShardJob({
    ports,
    onProgress: (progress) => {
      const { move, step } = progress;
      if (steps.get(move) === step) return;
      steps.set(move, step);
      if (step === 'done' || step === 'undone') steps.delete(move);
      log.info(progress, 'move');
    },
    onRetired: (group) => log.info({ group }, 'group-retired'),
    onFailure: (move, error) => log.warn({ move, error: String(error) }, 'move-failed'),
  });
  const rolloutFailed = (error: unknown): void => log.warn({ error: String(error) }, 'rollout-failed');
  const webhooks = new WebhookJob({ services, origin: consoleUrl, warn: (fields, event) => log.warn(fields, event) }, stopping);
  const loops = [
    new JobScheduler(engine, webhooks, (error) => log.warn({ error: String(error) }, 'webhooks-failed')),
    new JobScheduler(engine, new RolloutJob(services, stopping, rolloutFailed), rolloutFailed),
    new JobScheduler(engine, driver, (error) => log.warn({ error: String(error) }, 'moves-failed')),
    new JobScheduler(engine, new EncryptionJob(engine, ports), (error) => log.warn({ error: String(error) }, 'rewrite-failed')),
    new JobScheduler(engine, new AutoPublishJob(services, stagedPublisher(services), stopping), (error) =>
      log.warn({ error: String(error) }, 'auto-publish-failed'),
    ),
  ];
  for (const loop of loops) loop.start();
  return { stop: () => loops.forEach((loop) => loop.stop()) };
}
