import { expect, test } from 'vitest';
import { DataDirError } from '../libraries/disk/errors.ts';
import { StateFormatError, StateWriteError } from '../state/errors.ts';
import { describeFailure } from './describe-failure.ts';

test('describes an error that an operator can fix in one line, and any other with its stack trace', () => {
  expect(describeFailure(new DataDirError('locked', 'the data directory is in use'))).toBe('the data directory is in use');
  expect(describeFailure(Object.assign(new Error('listen: address already in use'), { code: 'EADDRINUSE' }))).toBe(
    'listen: address already in use',
  );
  const full = Object.assign(new Error('database or disk is full'), { code: 'SQLITE_FULL' });
  expect(describeFailure(new StateWriteError('writing the state failed', { cause: full }))).toBe('writing the state failed');
  const unique = Object.assign(new Error('UNIQUE constraint failed'), { code: 'SQLITE_CONSTRAINT_UNIQUE' });
  expect(describeFailure(new StateWriteError('writing the state failed', { cause: unique }))).toMatch(/failed\n\s+at /);
  expect(describeFailure(new StateFormatError('start a newer version'))).toBe('start a newer version');
  expect(describeFailure(new TypeError('a bug'))).toMatch(/^TypeError: a bug\n\s+at /);
  expect(describeFailure('thrown text')).toBe('thrown text');
});
