import { fullClient } from '../../../lib/client/create-client.ts';
import { useConsole } from '../console-provider.tsx';
import { paths } from '../paths.ts';
import { useStoredDrafts } from '../use-stored-draft.ts';

/** Asks about unsaved input while the session can still save it. */
export function useSignOut(): (atProvider?: boolean) => Promise<void> {
  const { api } = useConsole();
  const [drafts, update] = useStoredDrafts();
  return async (atProvider = false) => {
    if (Object.keys(drafts).length > 0 && !confirm('Sign out without saving your changes?')) return;
    update(() => ({}));
    let next = paths.signIn();
    try {
      const { data } = await fullClient(api.client).signIn.signOut();
      if (atProvider) next = data.provider ?? next;
    } finally {
      location.assign(next);
    }
  };
}
