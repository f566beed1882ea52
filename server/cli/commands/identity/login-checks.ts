/** An invitation works only once, so `login` checks what it can before using it, and says what has happened if it fails afterwards. */
import { isConfmanError } from '../../../../lib/client/errors.ts';
import type { Run } from '../../declaration.ts';
import { withHint } from '../../exit.ts';
import { hint } from '../../hints.ts';
import type { Target } from '../../target/choose-target.ts';
import { withClient } from '../../with-client.ts';
import type { Link } from './login-input.ts';

/**
 * Connects without a credential. A sign-out without a session changes nothing, and the name of the cookie that it clears has the cluster's id.
 *
 * @returns that id; null if the response does not tell it
 * @throws if the CA cannot be read, or no endpoint can be reached
 */
export async function probeCluster(run: Run, target: Target): Promise<string | null> {
  return withClient({ ...run, target: { ...target, credential: null, keyFile: undefined } }, async ({ client, write, jar }) => {
    await client.signIn.signOut(write).catch((error: unknown) => {
      if (!isConfmanError(error) || error.problem === null) throw error;
    });
    return /^confman_session_(\w+)=/.exec(jar.cookie ?? '')?.[1] ?? null;
  });
}

/** Runs the steps that follow a successful sign-in. */
export function afterSignIn(link: Link | null, { endpoints, ca }: Target, steps: () => void): void {
  try {
    steps();
  } catch (error) {
    if (link === null) throw error;
    const { username } = link;
    const command = hint('login', endpoints.join(','), username, '--context', 'NAME', ...(ca === null ? [] : ['--ca', ca]));
    throw withHint(error, `the invitation is used, and the password of ${username} is set; sign in with: ${command}`);
  }
}
