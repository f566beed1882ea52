import { AUDIT_ACTIONS } from '../../../../lib/contract/audit-actions.ts';
import { accountText, reachesExpired } from '../../../../lib/contract/audit-text.ts';
import { flagOption, keyArgument, namespaceArgument, textOption } from '../../arguments.ts';
import { UsageError } from '../../exit.ts';
import { printList } from '../../print-list.ts';
import { preview } from '../../text-table.ts';
import type { AuditAction, AuditEvent } from '../../../../lib/contract/model.ts';
import type { Run } from '../../declaration.ts';

export async function audit(run: Run, [namespaceText, keyText]: readonly string[]): Promise<undefined> {
  const namespace = namespaceText === undefined ? undefined : namespaceArgument(namespaceText);
  const key = keyText === undefined ? undefined : keyArgument(keyText);
  const action = auditAction(textOption(run, 'action'));
  const { client, read, output } = await run.connect();
  const filters = {
    namespace,
    subtree: flagOption(run, 'subtree'),
    key,
    action,
    actor: textOption(run, 'actor'),
    actorId: textOption(run, 'actorId'),
    change: textOption(run, 'change'),
    from: textOption(run, 'from'),
    to: textOption(run, 'to'),
    search: textOption(run, 'search'),
  };
  const notes: string[] = [];
  async function* events(limit: number): AsyncGenerator<AuditEvent> {
    let oldestKept: string | null = null;
    for await (const { data } of client.audit({ ...read, ...filters, limit }).pages()) {
      oldestKept ??= data.oldestKept;
      yield* data.items;
    }
    if (reachesExpired(filters.from, oldestKept)) notes.push(`events before ${oldestKept} are no longer kept`);
  }
  await printList(run, output, {
    open: events,
    onTerminal: 100,
    header: ['TIME', 'ACTOR', 'ACCOUNT', 'ACTION', 'NAMESPACE', 'KEY', 'REVISION', 'VERSION', 'MESSAGE'],
    row: (event) => [
      event.time,
      event.actor,
      accountText(event) || '-',
      event.action,
      event.namespace ?? '-',
      event.key ?? '-',
      event.newRevision === null ? '-' : String(event.newRevision),
      event.version,
      preview(event.message, 60),
    ],
  });
  for (const note of notes) await run.io.stderr.write(`confman: ${note}\n`);
}

function auditAction(text: string | undefined): AuditAction | undefined {
  if (text === undefined) return undefined;
  const found = AUDIT_ACTIONS.find((action) => action === text);
  if (found === undefined) throw new UsageError(`--action is one of ${AUDIT_ACTIONS.join(', ')}`);
  return found;
}
