import { expect, test } from 'vitest';
import { TypeGuess } from './type-guess.ts';

function recordTexts(guess: TypeGuess, namespace: string, texts: number): void {
  for (let i = 0; i < texts; i += 1) guess.record(namespace, 'text');
}

test('text is guessed only after a long run of texts', () => {
  const guess = new TypeGuess();
  recordTexts(guess, 'a', 199);
  expect(guess.isText('a')).toBe(false);
  recordTexts(guess, 'a', 1);
  expect([guess.isText('a'), guess.isText('b')]).toEqual([true, false]);
  guess.record('a', 'json');
  expect(guess.isText('a')).toBe(false);
  recordTexts(guess, 'a', 199);
  expect(guess.isText('a')).toBe(false);
});

test('only the most recently written namespaces are remembered', () => {
  const guess = new TypeGuess();
  recordTexts(guess, 'kept', 200);
  recordTexts(guess, 'forgotten', 200);
  for (let i = 0; i < 999; i += 1) {
    guess.record(`n${i}`, 'text');
    guess.record('kept', 'text');
  }
  expect([guess.isText('kept'), guess.isText('forgotten')]).toEqual([true, false]);
});
