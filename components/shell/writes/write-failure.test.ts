import { expect, test } from 'vitest';
import { errorOfResponse } from '../../../lib/client/errors.ts';
import { problem } from '../../../lib/client/testing/scripted-server.ts';
import { withoutRefusal } from '../../../lib/client/transport/write-outcome.ts';
import { writeFailure } from './write-failure.ts';

test('a field of the request is named in words, however the server words its problem', () => {
  const errors = [{ pointer: '/rollout/maxSilent/0', detail: 'too large' }];
  const { body } = problem('invalid-body', { detail: 'too large (at /rollout/maxSilent/0)', errors });
  expect(writeFailure(errorOfResponse(400, JSON.stringify(body), {}))?.body).toBe('Max silent: too large');
});

test('an unknown outcome names the refusal of another attempt', () => {
  const refusal = errorOfResponse(403, JSON.stringify(problem('review-required', { detail: 'shop requires review' }).body), {});
  expect(writeFailure(withoutRefusal(refusal))?.body).toMatch(
    /^The change may have been made, or may yet be\..* refused: shop requires review$/,
  );
});
