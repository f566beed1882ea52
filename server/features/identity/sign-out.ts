/** Signs out one browser. The session ends when its cookie is removed; the audit event is written only if there is a leader. */
import type { Principal } from '../../auth/principal.ts';
import { writeCommand } from '../../services/write/write-command.ts';
import type { WriteCall } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import type { PeopleDependencies } from './oidc-sign-in.ts';
import { LOCAL_ISSUER } from '../../../lib/contract/users.ts';

/** Longest time that signing out waits for the audit event. */
const AUDIT_MS_MAX = 2_000;

/** @returns for a person, the address at which they can sign out at the provider as well */
export async function signOutPerson(
  services: Services,
  { provider }: Pick<PeopleDependencies, 'provider'>,
  call: WriteCall,
  {
    principal,
    signInPage,
    idToken,
  }: { readonly idToken: string | null; readonly principal: Principal | null; readonly signInPage: string },
): Promise<{ readonly provider?: string | null }> {
  if (principal?.by === undefined || !('signedInIndex' in principal.by)) return {};
  const body = { type: 'end-sessions', person: principal.keyId, everywhere: false } as const;
  const deadlineMs = services.sources.monotonicMs() + AUDIT_MS_MAX;
  try {
    await writeCommand(services, { ...call, principal }, { namespace: null, body, frees: true }, deadlineMs);
  } catch {
    // The session ends even if the audit event could not be written.
  }
  if (principal.issuer === LOCAL_ISSUER) return { provider: null };
  return { provider: (await provider?.signOutUrl(signInPage, idToken)) ?? null };
}
