import { hash } from 'node:crypto';
import type { Fetch, FetchAnswer, FetchInit } from '../../lib/client/fetch.ts';
import { followFile } from '../../lib/client/node/followed-file.ts';
import { FIRST_KEY_HEADER } from '../../lib/contract/instances.ts';
import { INSTANCE_HEADER } from '../../lib/contract/rollouts.ts';

/**
 * Wraps `fetch` so that it continues with the current content of a key file once the key in use is refused. An instance then names its
 * first key, so that it keeps its candidate and its permit. An earlier switch would split it in two at nodes up to 0.4.0, where its open
 * streams belong to the old key.
 *
 * @param onChange called when a node has accepted a new key
 */
export function followingKeyFile(fetch: Fetch, file: string, first: string, onChange: (key: string) => void): Fetch {
  let key = first.trim();
  const keyInFile = followFile(file, key, (text) => /^[\x21-\x7e]+$/.exec(text.trim())?.[0] ?? null);
  const send = async (url: string, init: FetchInit, sent: string): Promise<FetchAnswer> => {
    const named = sent !== first.trim() && INSTANCE_HEADER in init.headers ? { [FIRST_KEY_HEADER]: hash('sha256', first.trim()) } : {};
    return fetch(url, { ...init, headers: { ...init.headers, ...named, authorization: `Bearer ${sent}` } });
  };
  return async (url, init) => {
    if (init.headers['authorization'] === undefined) return fetch(url, init);
    const used = key;
    const response = await send(url, init, used);
    const next = response.status === 401 ? keyInFile() : used;
    if (next === used) return response;
    await response.text();
    const retried = await send(url, init, next);
    if (retried.status < 300 && key !== next) {
      key = next;
      onChange(next);
    }
    return retried;
  };
}
