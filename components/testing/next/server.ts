/** Stands in for `next/server`. Every page here is rendered for a request, so there is none to wait for. */
export async function connection(): Promise<void> {
  return Promise.resolve();
}
