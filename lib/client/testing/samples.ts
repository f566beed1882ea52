/** Samples and helpers for tests of calls. */
import { ConfmanError } from '../errors.ts';

/** An entry in the form of a node's response. */
export const entry = {
  namespace: 'app',
  key: 'db/url',
  value: 'x',
  type: 'text',
  revision: 1,
  version: '5:42',
  createdAt: '',
  updatedAt: '',
  updatedBy: '',
  message: '',
};

/** Returns the error that a call rejects with. */
export async function failure(call: Promise<unknown>): Promise<ConfmanError> {
  const error = await call.then(
    () => null,
    (reason: unknown) => reason,
  );
  if (error instanceof ConfmanError) return error;
  throw new Error(`expected a ConfmanError, got ${String(error)}`);
}
