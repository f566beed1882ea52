import type { SignInLink } from '../../../../../lib/contract/schemas/users.ts';

const TIMEOUT_MS = 10_000;

/** Asks a node for a single-use sign-in link. Null if that fails: the admin key works without it. */
export async function signInLink(nodeUrl: string, adminKey: string): Promise<string | null> {
  try {
    const headers = { authorization: `Bearer ${adminKey}` };
    const response = await fetch(`${nodeUrl}/api/v1/session/links`, { method: 'POST', headers, signal: AbortSignal.timeout(TIMEOUT_MS) });
    return ((await response.json()) as Partial<SignInLink>).url ?? null;
  } catch {
    return null;
  }
}
