import type { ReadOptions } from '../../lib/client/types.ts';
import type { AuditAction, AuditEvent } from '../../lib/contract/model.ts';
import type { ConsoleApi } from '../shell/queries/console-api.ts';
import { fullClient } from '../../lib/client/create-client.ts';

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
  let pages = 0;
  for await (const { data } of fullClient(api.client).audit(options).pages()) {
    events.push(...data.items);
    if (events.length >= options.limit) break;
    if (++pages >= pagesMax && data.nextCursor !== null) throw new Error('the audit log has more pages');
  }
  return events.slice(0, options.limit);
}
