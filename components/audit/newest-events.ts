import type { ReadOptions } from '../../lib/client/types.ts';
import type { AuditAction, AuditEvent } from '../../lib/contract/model.ts';
import type { ConsoleApi } from '../shell/queries/console-api.ts';

/**
 * Reads the newest `limit` events of an action. A node without a current search index can return short or empty pages before the end.
 *
 * @throws if that takes more than `pagesMax` pages
 */
export async function newestEvents(
  api: ConsoleApi,
  options: ReadOptions & { readonly action: AuditAction; readonly limit: number },
  pagesMax: number,
): Promise<readonly AuditEvent[]> {
  const events: AuditEvent[] = [];
  let cursor: string | undefined;
  for (let page = 0; page < pagesMax; page += 1) {
    const { data } = await api.client.audit({ ...options, cursor }).page();
    events.push(...data.items);
    if (events.length >= options.limit || data.nextCursor === null) return events.slice(0, options.limit);
    cursor = data.nextCursor;
  }
  throw new Error('the audit log has more pages');
}
