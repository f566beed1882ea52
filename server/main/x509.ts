import type * as X509 from '@peculiar/x509';

/**
 * Loads the library for X.509, which takes about 15 MB of memory. It needs a polyfill first, and the bundler does not keep the order of
 * static imports across chunks.
 */
export async function loadX509(): Promise<typeof X509> {
  await import('./reflect-polyfill.ts');
  return import('@peculiar/x509');
}
