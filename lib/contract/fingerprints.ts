/** Recognizes secrets inside other values by their fingerprints, so that a display does not need the secrets themselves. */

/** Length from which a secret is recognized inside another value. Shorter ones occur by chance. */
export const EMBEDDED_CHARS_MIN = 6;

/** The hashes are not cryptographic. Only those who may read a secret get its fingerprint. */
export interface SecretFingerprint {
  /** Hash of the first characters. */
  readonly start: number;
  readonly length: number;
  readonly hash: number;
}

/** FNV-1a of some UTF-16 code units. */
function hashOf(text: string, from: number, length: number): number {
  let hash = 0x81_1c_9d_c5;
  for (let at = from; at < from + length; at += 1) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01_00_01_93);
  return hash;
}

export function fingerprintOf(secret: string): SecretFingerprint {
  return { start: hashOf(secret, 0, EMBEDDED_CHARS_MIN), length: secret.length, hash: hashOf(secret, 0, secret.length) };
}

/** Returns a test of whether a value contains one of the secrets. It reads each value once. */
export function fingerprintFinder(fingerprints: readonly SecretFingerprint[]): (value: string) => boolean {
  const byStart = new Map<number, Map<number, Set<number>>>();
  for (const { start, length, hash } of fingerprints) {
    const byLength = byStart.get(start) ?? new Map<number, Set<number>>();
    byStart.set(start, byLength.set(length, (byLength.get(length) ?? new Set<number>()).add(hash)));
  }
  return (value) => {
    for (let at = 0; byStart.size > 0 && at + EMBEDDED_CHARS_MIN <= value.length; at += 1)
      for (const [length, hashes] of byStart.get(hashOf(value, at, EMBEDDED_CHARS_MIN)) ?? [])
        if (at + length <= value.length && hashes.has(hashOf(value, at, length))) return true;
    return false;
  };
}
