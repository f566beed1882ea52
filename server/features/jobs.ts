/** The background jobs of all features. */
import type { EventLog } from '../../lib/contract/log-line.ts';
import { AutoPublishJob } from './change-requests/job.ts';
import { SettleJob } from './change-requests/settle-job.ts';
import { WebhookJob } from './webhooks/job.ts';
import type { MoveProgress } from './shards/move-attempt.ts';
import { ShardJob } from './shards/job.ts';
import { type Job, JobScheduler } from '../jobs/scheduler.ts';
import { RolloutJob } from './rollouts/job.ts';
import { firstInstanceJob } from './rollouts/new-namespaces.ts';
import { EncryptionJob } from './encryption/job.ts';
import type { RolloutServices } from './rollouts/runtime.ts';
import { stagedPublisher } from './rollouts/control.ts';

/** @param stopSignal aborts when the node stops; call the returned `stop` as well */
export function startJobs(services: RolloutServices, log: EventLog, stopSignal: AbortSignal, consoleUrl: string): { stop(): void } {
  const { engine, sources, levelGate } = services;
  const steps = new Map<string, MoveProgress['step']>();
  const groupClient = services.groupClient(stopSignal);
  const shards = new ShardJob({
    groupClient,
    onProgress: (progress) => {
      const { move, step } = progress;
      if (steps.get(move) === step) return;
      steps.set(move, step);
      if (step === 'done' || step === 'undone') steps.delete(move);
      log.info({ ...progress }, 'move');
    },
    onRetired: (group) => log.info({ group }, 'group-retired'),
    onFailure: (move, error) => log.warn({ move, error: String(error) }, 'move-failed'),
  });
  const logFailure =
    (event: string) =>
    (error: unknown): void =>
      log.warn({ error: String(error) }, event);
  const webhooks = new WebhookJob({ services, origin: consoleUrl, warn: (fields, event) => log.warn(fields, event) }, stopSignal);
  // Each job is listed under the log event of a failed round.
  const jobs: Readonly<Record<string, Job>> = {
    'webhooks-failed': webhooks,
    'rollout-failed': new RolloutJob(services, stopSignal, logFailure('rollout-failed')),
    'first-instance-failed': firstInstanceJob(services, stopSignal),
    'permits-failed': services.restarts.job,
    'moves-failed': shards,
    'rewrite-failed': new EncryptionJob(engine, groupClient),
    'auto-publish-failed': new AutoPublishJob(services, stagedPublisher(services), stopSignal, logFailure('auto-publish-failed')),
    'settle-failed': new SettleJob(services, stopSignal),
  };
  const gated = (job: Job): Job => ({ leads: () => job.leads(), step: async () => levelGate.isOpen && job.step() });
  const schedulers = Object.entries(jobs).map(([event, job]) => new JobScheduler(engine, gated(job), logFailure(event), sources));
  for (const scheduler of schedulers) scheduler.start();
  return { stop: () => schedulers.forEach((scheduler) => scheduler.stop()) };
}
