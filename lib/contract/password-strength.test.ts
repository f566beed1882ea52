import { expect, test } from 'vitest';
import { passwordError } from './password-strength.ts';

const NAMES = ['ana.silva', 'Ana Silva'];

test.each([
  'passwordpassword',
  'P@ssw0rd12345678!',
  '123456789012345',
  'qwertyuiopasdfgh',
  '1q2w3e4r5t6y7u8i',
  'aaaaaaaaaaaaaaaa',
  'x7k!x7k!x7k!x7k!x7k!',
  'ana.silva-2026!!',
  'Confman Admin 2026',
  'correct horse battery staple',
  'ｐａｓｓｗｏｒｄ１２３４５６７８',
  ' '.repeat(15),
  'ab'.repeat(128),
])('%j is too easy to guess', (password) => {
  expect(passwordError(password, NAMES)).toContain('too easy');
});

test.each([
  'seven lanterns in fog',
  'my password is a green heron',
  'k3Jd8vQp0zLm2xWt',
  '夜の川に白い鷺が静かに立っている',
  '8302957164820375916',
])('%j is accepted', (password) => {
  expect(passwordError(password, NAMES)).toBeNull();
});

test('length counts characters, not UTF-16 units', () => {
  expect(passwordError('🦊🌲🚂🎻🧭🪁🥝🐙', NAMES)).toContain('at least 15');
});
