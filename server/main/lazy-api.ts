import type { PageApi } from './handle.ts';

/**
 * Returns an API that is loaded by its first request. Most nodes are never asked for a page, and the API takes as long to load as all
 * pages.
 *
 * @param onFailed called once if it cannot be loaded. Every request then fails, until the thread is started again.
 */
export function lazyApi(load: () => Promise<PageApi>, onFailed: (error: unknown) => void): PageApi {
  let loaded: Promise<PageApi> | null = null;
  const loadOrReport = async (): Promise<PageApi> => {
    try {
      return await load();
    } catch (error) {
      onFailed(error);
      throw error;
    }
  };
  return {
    inject: async (request) => {
      loaded ??= loadOrReport();
      return (await loaded).inject(request);
    },
  };
}
