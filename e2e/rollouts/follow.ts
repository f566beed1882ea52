/** A client of an agent. */
import { onTestFinished } from 'vitest';
import { until } from '../../testing/harness/until.ts';

/** Sends blocking queries as a Consul library does, and records each response. */
export function follow(url: string, namespace: string): { readonly value: string; readonly index: number }[] {
  const seen: { value: string; index: number }[] = [];
  const ended = new AbortController();
  onTestFinished(() => ended.abort());
  const next = async (): Promise<boolean> => {
    const response = await fetch(`${url}/v1/kv/${namespace}/v?raw&index=${seen.at(-1)?.index ?? 0}`, { signal: ended.signal });
    const value = await response.text();
    if (response.ok) seen.push({ value, index: Number(response.headers.get('x-consul-index')) });
    return response.ok;
  };
  void (async () => {
    while (!ended.signal.aborted) await until('the agent responds', async () => ended.signal.aborted || next());
  })();
  return seen;
}
