/** Stands in for `next/navigation`. */
import { useMemo, useSyncExternalStore } from 'react';
import { currentRouter, type Router } from './router.tsx';
import { Redirect } from './routes.ts';

export const useRouter: () => Router = currentRouter;

function useUrl(): URL {
  const router = useRouter();
  return useSyncExternalStore(router.subscribe, () => router.url);
}

export function usePathname(): string {
  return useUrl().pathname;
}

export function useSearchParams(): URLSearchParams {
  const { search } = useUrl();
  return useMemo(() => new URLSearchParams(search), [search]);
}

export function redirect(address: string): never {
  throw new Redirect(address);
}
