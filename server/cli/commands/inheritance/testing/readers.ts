/** Every way to read the resolved values of `PROD`, at one node, and without restricted values. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ConfmanClient, createClient } from '../../../../../lib/client/create-client.ts';
import { isConfmanError } from '../../../../../lib/client/errors.ts';
import { namespacePath } from '../../../../../lib/contract/api-paths.ts';
import { valuesOf } from '../../../../features/inheritance/testing/acceptance.ts';
import { EXIT } from '../../../exit.ts';
import type { CliResult, TestWorkspace } from '../../../testing/test-io.ts';
import { KEYS, PROD, SECRET, type Values } from './reference.ts';

export interface ReadRequirement {
  readonly token?: string | undefined;
  /** With this, a read may fail instead of waiting. */
  readonly maxWaitMs?: number | undefined;
}

/** @returns the keys that it has read, undefined for an absent one; null if the node could not serve it in time */
export type Reader = (requirement: ReadRequirement) => Promise<Values | null>;

export const allKeys = (values: Values): Values => Object.fromEntries(KEYS.map((key) => [key, values[key]]));

export function clientAt(url: string, key: string): ConfmanClient {
  return createClient({ endpoints: [url], key, onNotice: () => undefined });
}

/** The route `resolved` of a node or an agent. */
export function resolvedAt(url: string, key: string): Reader {
  return async ({ token, maxWaitMs = 30_000 }) => {
    const headers = { authorization: `Bearer ${key}`, 'x-confman-restricted': 'omit', 'x-confman-max-wait': `${maxWaitMs}ms` };
    const response = await fetch(`${url}${namespacePath(PROD)}/resolved`, {
      headers: { ...headers, ...(token !== undefined && { 'x-confman-min-version': token }) },
    });
    if (!response.ok && response.status !== 503) throw new Error(`resolved: ${await response.text()}`);
    const { entries } = (await response.json()) as { readonly entries: readonly { key: string; value?: string }[] };
    return response.status === 503 ? null : allKeys(Object.fromEntries(entries.map((entry) => [entry.key, entry.value])));
  };
}

/** Readers that start anew each time, and know no earlier token. */
export function newReaders(workspace: TestWorkspace, url: string, key: string): Readonly<Record<string, Reader>> {
  let runs = 0;
  const cli = async ([command = '', ...words]: readonly string[], { token, maxWaitMs }: ReadRequirement): Promise<CliResult> => {
    const env = {
      CONFMAN_ENDPOINT: url,
      CONFMAN_KEY: key,
      XDG_STATE_HOME: join(workspace.cwd, `state-${++runs}`),
      PATH: process.env['PATH'] ?? '',
    };
    // The node lags until the read has ended, so the default retries would only wait for seconds.
    const limits = maxWaitMs === undefined ? ['--max-wait', '30s'] : ['--max-wait', `${maxWaitMs}ms`, '--timeout', '500ms'];
    const flags = [...limits, ...(token === undefined ? [] : ['--min-version', token])];
    const ended = await workspace.run([command, ...flags, ...words], { env });
    if (![EXIT.ok, EXIT.notFound, EXIT.unavailable].some((code) => code === ended.code)) throw new Error(`${command}: ${ended.stderr}`);
    return ended;
  };
  return {
    resolved: resolvedAt(url, key),
    get: async (requirement) => {
      const values: Record<string, string | undefined> = {};
      // It cannot skip a restricted value.
      const reads = KEYS.filter((one) => one !== SECRET).map(async (name) => {
        const { code, stdout } = await cli(['get', PROD, name], requirement);
        if (code !== EXIT.unavailable) values[name] = code === EXIT.ok ? stdout : undefined;
      });
      await Promise.all(reads);
      return values;
    },
    ls: async (requirement) => {
      const { code, stdout } = await cli(['ls', PROD, '--values', '-o', 'json'], requirement);
      if (code === EXIT.unavailable) return null;
      return allKeys(
        Object.fromEntries((JSON.parse(stdout) as { key: string; value?: string }[]).map((entry) => [entry.key, entry.value])),
      );
    },
    'a new view': async ({ token, maxWaitMs = 30_000 }) => {
      try {
        const view = await clientAt(url, key).subscribe(PROD, { restricted: 'omit', minVersion: token, maxWaitMs, retry: false });
        view.close();
        return allKeys(valuesOf(view.snapshot()));
      } catch (error) {
        if (isConfmanError(error) && error.status === 503) return null;
        throw error;
      }
    },
    run: async (requirement) => {
      // It would wait for the node to catch up.
      if (requirement.maxWaitMs !== undefined) return null;
      await cli(['run', '-n', PROD, '--skip-restricted', '--no-state', '--', 'sh', '-c', 'env > environment'], requirement);
      const lines = readFileSync(join(workspace.cwd, 'environment'), 'utf8').split('\n');
      return allKeys(Object.fromEntries(lines.map((line) => line.split('=') as [string, string])));
    },
  };
}
