import { isConfmanError } from '../../lib/client/errors.ts';

/** Returns what an API error says about the part of the request body at a JSON Pointer; null if nothing. */
export function errorAt(error: unknown, pointer: string): string | null {
  const errors = isConfmanError(error) ? error.problem?.errors : undefined;
  return errors?.find((one) => `${one.pointer ?? ''}/`.startsWith(`${pointer}/`))?.detail ?? null;
}

/** Returns the message of an error. A field that it names with a JSON Pointer is named in words. */
export function errorText(error: Error): string {
  const { pointer = '', detail = '' } = (isConfmanError(error) ? error.problem?.errors?.[0] : undefined) ?? {};
  const name = pointer.split('/').findLast((step) => /\D/.test(step));
  if (name === undefined) return error.message;
  const words = name.replaceAll(/(?<=[a-z])[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
  return error.message.replace(`${pointer}: ${detail}`, () => `${words.charAt(0).toUpperCase()}${words.slice(1)}: ${detail}`);
}

export function errorSentence(error: Error): string {
  const text = errorText(error);
  return `${text.charAt(0).toUpperCase()}${text.slice(1).replace(/\.$/, '')}.`;
}
