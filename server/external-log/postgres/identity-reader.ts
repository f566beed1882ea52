/** Reads the system identifier and the timeline of a primary, as far as the role may. */
import type { ServerIdentity } from '../server-identity.ts';
import * as SQL from './schema.ts';
import { optionalRows, type StatementResult } from './session.ts';

/** Time until a hidden fact is asked for again. Each refusal adds a line to the server's log. */
const RETRY_MS = 60_000;

export class IdentityReader {
  /** The identity of a primary changes only with a restart. */
  #last: { readonly instance: string; readonly identity: ServerIdentity; readonly untilMs: number } | null = null;

  /** @throws Error if a pooler has changed the server meanwhile */
  async read(query: (text: string) => Promise<StatementResult>, instance: string): Promise<ServerIdentity> {
    if (this.#last?.instance === instance && performance.now() < this.#last.untilMs) return this.#last.identity;
    const fact = async (text: string): Promise<string | undefined> => {
      const [row] = await optionalRows(query(text));
      if (row !== undefined && row['instance'] !== instance) throw new Error('the primary has changed');
      return typeof row?.['fact'] === 'string' ? row['fact'] : undefined;
    };
    const [system, segment] = [await fact(SQL.SYSTEM), await fact(SQL.WAL_SEGMENT)];
    const identity = { system, timeline: segment === undefined ? undefined : Number.parseInt(segment.slice(0, 8), 16) };
    this.#last = { instance, identity, untilMs: system === undefined || segment === undefined ? performance.now() + RETRY_MS : Infinity };
    return identity;
  }
}
