/** Starts what the leader of `default` drives: moves, rewrites, purges, webhooks, rollouts, and the automatic publication of change requests. */
import { AutoPublisher } from '../change-requests/auto-publisher.ts';
import type { Services } from '../context.ts';
import { WebhookDispatcher } from '../webhooks/dispatcher.ts';
import type { MoveProgress } from './drive.ts';
import { MoveDriver } from './driver.ts';
import { EnginePorts } from './engine-ports.ts';
import { MoveLoop } from './loop.ts';
import { RolloutDriver } from '../rollouts/driver.ts';
import { EncryptionDriver } from '../encryption/driver.ts';

/** Log of the driver. */
export interface MoveLog {
  info(fields: object, event: string): void;
  warn(fields: object, event: string): void;
}

/** @param stopping aborts when the node stops; call the returned `stop` as well */
export function startMoves(services: Services, log: MoveLog, stopping: AbortSignal, consoleUrl: string): { stop(): void } {
  const { engine, remote, sources } = services;
  const steps = new Map<string, MoveProgress['step']>();
  const ports = new EnginePorts({ engine, remote, tickMs: sources.tickMs, stopping });
  const driver = new MoveDriver({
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
  const webhooks = new WebhookDispatcher({ services, origin: consoleUrl, warn: (fields, event) => log.warn(fields, event) }, stopping);
  const loops = [
    new MoveLoop(engine, webhooks, (error) => log.warn({ error: String(error) }, 'webhooks-failed')),
    new MoveLoop(engine, new RolloutDriver(services, stopping, rolloutFailed), rolloutFailed),
    new MoveLoop(engine, driver, (error) => log.warn({ error: String(error) }, 'moves-failed')),
    new MoveLoop(engine, new EncryptionDriver(engine, ports), (error) => log.warn({ error: String(error) }, 'rewrite-failed')),
    new MoveLoop(engine, new AutoPublisher(services, stopping), (error) => log.warn({ error: String(error) }, 'auto-publish-failed')),
  ];
  for (const loop of loops) loop.start();
  return { stop: () => loops.forEach((loop) => loop.stop()) };
}
