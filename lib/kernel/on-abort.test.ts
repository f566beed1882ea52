import { getEventListeners } from 'node:events';
import { expect, test } from 'vitest';
import { linkedSignal, listenerCount, onAbort } from './on-abort.ts';

test('calls every callback that is still registered, through one listener', () => {
  const controller = new AbortController();
  const called: number[] = [];
  const stops = Array.from({ length: 50 }, (_, number) => onAbort(controller.signal, () => called.push(number)));
  expect(getEventListeners(controller.signal, 'abort')).toHaveLength(1);
  for (const stop of stops.slice(2)) stop();
  controller.abort();
  expect(called).toEqual([0, 1]);
});

test('calls back at once if the signal is already aborted', () => {
  let called = 0;
  onAbort(AbortSignal.abort(), () => called++)();
  expect(called).toBe(1);
});

test('links signals for the time of a call, and leaves nothing behind', () => {
  const [life, other] = [new AbortController(), new AbortController()];
  for (let at = 0; at < 10_000; at += 1) {
    const call = linkedSignal(life.signal, other.signal);
    if (at % 2 === 0) call.release();
    else call.abort();
    if (call.signal.aborted !== (at % 2 === 1)) throw new Error(`call ${at} ended wrongly`);
  }
  expect([listenerCount(life.signal), listenerCount(other.signal)]).toEqual([0, 0]);
  expect(getEventListeners(life.signal, 'abort')).toHaveLength(1);
  const call = linkedSignal(life.signal, other.signal);
  other.abort();
  expect([call.signal.aborted, listenerCount(life.signal)]).toEqual([true, 0]);
  expect(linkedSignal(life.signal, other.signal).signal.aborted).toBe(true);
  expect(listenerCount(life.signal)).toBe(0);
});
