/**
 * Queue of the commands that run after files have changed. They run one after the other, and each is repeated until it succeeds. Pure: the
 * time is an argument.
 */
import { backoffMs } from '../../../../../lib/kernel/backoff.ts';

interface Waiting {
  readonly command: string;
  readonly failures: number;
  readonly dueAtMs: number;
}

export interface CommandQueue {
  readonly waiting: readonly Waiting[];
  readonly running: Waiting | null;
}

const pauseMsMin = 1000;
const pauseMsMax = 60_000;

export const emptyQueue: CommandQueue = { waiting: [], running: null };

/**
 * Adds commands, each only once, however many files ask for it. A command that is running now will run again, because it started before
 * this change.
 */
export function enqueue(queue: CommandQueue, commands: readonly string[], nowMs: number): CommandQueue {
  const fresh = [...new Set(commands)];
  const kept = queue.waiting.filter(({ command }) => !fresh.includes(command));
  return { ...queue, waiting: [...kept, ...fresh.map((command) => ({ command, failures: 0, dueAtMs: nowMs }))] };
}

/** Takes the next command to run; null if one is running or none is due. */
export function next(queue: CommandQueue, nowMs: number): readonly [CommandQueue, string] | null {
  const running = queue.running === null ? queue.waiting.find(({ dueAtMs }) => dueAtMs <= nowMs) : undefined;
  if (running === undefined) return null;
  return [{ waiting: queue.waiting.filter((one) => one !== running), running }, running.command];
}

export function ended(queue: CommandQueue, succeeded: boolean, nowMs: number): CommandQueue {
  const { running, waiting } = queue;
  if (running === null || succeeded || waiting.some(({ command }) => command === running.command)) return { waiting, running: null };
  const dueAtMs = nowMs + backoffMs(running.failures, pauseMsMin, pauseMsMax);
  return { waiting: [...waiting, { command: running.command, failures: running.failures + 1, dueAtMs }], running: null };
}

/** Time at which `next` should be called again; null if nothing is waiting, or a command is running. */
export function nextDueMs({ running, waiting }: CommandQueue): number | null {
  return running !== null || waiting.length === 0 ? null : Math.min(...waiting.map(({ dueAtMs }) => dueAtMs));
}

/** Returns the commands that have not succeeded yet, to be kept for the next start. */
export function pendingCommands({ running, waiting }: CommandQueue): readonly string[] {
  return [...new Set([...(running === null ? [] : [running]), ...waiting].map(({ command }) => command))];
}
