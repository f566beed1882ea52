import { expect, test } from 'vitest';
import { TypeGuess } from './type-guess.ts';

function meet(guess: TypeGuess, namespace: string, texts: number): void {
  for (let i = 0; i < texts; i += 1) guess.met(namespace, 'text');
}

test('text is guessed only after a long run of texts', () => {
  const guess = new TypeGuess();
  meet(guess, 'a', 199);
  expect(guess.isText('a')).toBe(false);
  meet(guess, 'a', 1);
  expect([guess.isText('a'), guess.isText('b')]).toEqual([true, false]);
  guess.met('a', 'json');
  expect(guess.isText('a')).toBe(false);
  meet(guess, 'a', 199);
  expect(guess.isText('a')).toBe(false);
});

test('only the most recently written namespaces are remembered', () => {
  const guess = new TypeGuess();
  meet(guess, 'kept', 200);
  meet(guess, 'forgotten', 200);
  for (let i = 0; i < 999; i += 1) {
    guess.met(`n${i}`, 'text');
    guess.met('kept', 'text');
  }
  expect([guess.isText('kept'), guess.isText('forgotten')]).toEqual([true, false]);
});
