import { isConfmanError } from '../../lib/client/errors.ts';

/** Returns what an API error says about the part of the request body at a JSON Pointer; null if nothing. */
export function errorAt(error: unknown, pointer: string): string | null {
  const errors = isConfmanError(error) ? error.problem?.errors : undefined;
  return errors?.find((one) => `${one.pointer ?? ''}/`.startsWith(`${pointer}/`))?.detail ?? null;
}
