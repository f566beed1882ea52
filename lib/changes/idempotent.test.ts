import { expect, test } from 'vitest';
import { ConfmanError, errorOfResponse } from '../client/errors.ts';
import { problem } from '../client/testing/scripted-server.ts';
import { createIdempotent } from './idempotent.ts';

const refusal = (...args: Parameters<typeof problem>) =>
  errorOfResponse(problem(...args).status!, JSON.stringify(problem(...args).body), {});
const lost = () => Object.assign(new ConfmanError('unreachable', 'lost', { retryable: true }), { outcomeUnknown: true });

/** Saves once for each error. @returns the code that each save has reported, and the number of its idempotency key */
async function save(...errors: ConfmanError[]) {
  const idempotent = createIdempotent();
  const keys = new Set<string>();
  const results = [];
  for (const error of errors) {
    const saving = idempotent('input', async ({ idempotencyKey }) => {
      keys.add(idempotencyKey);
      throw error;
    });
    results.push(await saving.catch((cause: unknown) => `${(cause as ConfmanError).code} ${keys.size}`));
  }
  return results;
}

test('a refusal is final, and the next save is a new request', async () => {
  expect(await save(refusal('invalid-value'), refusal('invalid-value'))).toEqual(['invalid-value 1', 'invalid-value 2']);
});

test('after an unknown outcome, a recorded refusal is definite', async () => {
  const recorded = refusal('entry-not-found', { recorded: true });
  expect(await save(lost(), refusal('no-leader'), recorded)).toEqual(['unreachable 1', 'unreachable 1', 'entry-not-found 1']);
});

test('another refusal leaves the outcome unknown, and a further save can act on it', async () => {
  const refused = refusal('confirmation-needed');
  expect(await save(lost(), refused, refused)).toEqual(['unreachable 1', 'write-outcome-unknown 1', 'confirmation-needed 1']);
});
