import { expect, test } from 'vitest';
import { instanceOf } from './instances.ts';

test('an instance that names its first key keeps its id, and counts against the limits of its current key', () => {
  const first = instanceOf({ keyId: 'first', name: 'web' }, 'random-id', 'web-0');
  expect(instanceOf({ keyId: 'next', ownerId: 'first', name: 'web' }, 'random-id', 'web-0')).toEqual({ ...first, callerId: 'next' });
});
