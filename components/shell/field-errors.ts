import { isConfmanError } from '../../lib/client/errors.ts';
import { withProgress } from './writes/after-steps.ts';

/** Returns what an API error says about the part of the request body at a JSON Pointer; null if nothing. */
export function errorAt(error: unknown, pointer: string): string | null {
  const errors = isConfmanError(error) ? error.problem?.errors : undefined;
  return errors?.find((one) => `${one.pointer ?? ''}/`.startsWith(`${pointer}/`))?.detail ?? null;
}

/** Returns the text of an error. For an invalid field, it is put together from the field's name in words and what is wrong with it. */
export function errorText(error: Error): string {
  const problem = isConfmanError(error, 'invalid-body') ? error.problem : null;
  const { pointer = '', detail = '' } = problem?.errors?.[0] ?? {};
  const name = pointer.split('/').findLast((step) => /\D/.test(step));
  if (name === undefined || detail === problem?.detail) return error.message;
  const words = name.replaceAll(/(?<=[a-z])[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
  return withProgress(error, `${words.charAt(0).toUpperCase()}${words.slice(1)}: ${detail}`);
}

export function errorSentence(error: Error): string {
  const text = errorText(error);
  return `${text.charAt(0).toUpperCase()}${text.slice(1).replace(/\.$/, '')}.`;
}
