/** Checks options in which a mistake would otherwise look like a cluster that cannot be reached. */
import { hidePasswords } from '../../kernel/hide-passwords.ts';
import { ConfmanError } from '../errors.ts';
import type { ClientOptions } from '../types.ts';

/** Returns each endpoint once, without a trailing slash. @throws ConfmanError `invalid-options` if one is not the address of a node */
export function checkedEndpoints(endpoints: unknown): readonly string[] {
  if (!Array.isArray(endpoints) || endpoints.length === 0)
    throw new ConfmanError('invalid-options', 'a client needs a list of at least one endpoint');
  const urls = endpoints.map((endpoint: unknown) => {
    const text = String(endpoint).trim();
    // In a browser, an address may be relative to that of the page.
    if (text === '' || text.startsWith('/') || (URL.canParse(text) && /^https?:$/.test(new URL(text).protocol) && !text.includes(',')))
      return text.replace(/\/+$/, '');
    const detail = `"${hidePasswords(text)}" is no endpoint: write http://host:port or https://host:port, each as one element of the list`;
    throw new ConfmanError('invalid-options', detail);
  });
  return [...new Set(urls)];
}

/** Returns a key without white space around it, which files and variables often add. @throws ConfmanError `invalid-options` */
function checkedKey(key: string): string {
  const trimmed = key.trim();
  if (/^[\x20-\x7e]*$/.test(trimmed)) return trimmed;
  throw new ConfmanError('invalid-options', 'the key has a line break or another character that no key has');
}

/** The key for the next attempt. */
export function currentKey({ key }: ClientOptions): string | undefined {
  if (typeof key !== 'function') return key === undefined ? undefined : checkedKey(key);
  try {
    return checkedKey(key());
  } catch (cause) {
    if (cause instanceof ConfmanError) throw cause;
    throw new ConfmanError('invalid-options', `the key cannot be obtained: ${cause instanceof Error ? cause.message : String(cause)}`, {
      cause,
    });
  }
}
