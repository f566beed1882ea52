import { expect, test } from 'vitest';
import { PasswordBackoff } from './password-backoff.ts';

test('a password can be guessed 100 times, with delays that double up to an hour', () => {
  const delays = new PasswordBackoff();
  const minutes: number[] = [];
  let [guesses, nowMs] = [0, 0];
  for (let waitMs = 0; waitMs !== Infinity && guesses < 200; waitMs = delays.attempt('ana', 1, nowMs)) {
    if (waitMs === 0) guesses += 1;
    else minutes.push(waitMs / 60_000);
    nowMs += waitMs;
  }
  expect([guesses - 1, minutes.slice(0, 8)]).toEqual([100, [1, 2, 4, 8, 16, 32, 60, 60]]);
  expect([delays.attempt('bo', 1, nowMs), delays.attempt('ana', 2, nowMs)]).toEqual([0, 0]);
});

test('a success ends the series', () => {
  const delays = new PasswordBackoff();
  for (let at = 0; at < 10; at += 1) delays.attempt('ana', 1, 0);
  delays.recordSuccess('ana');
  expect(delays.attempt('ana', 1, 0)).toBe(0);
});
