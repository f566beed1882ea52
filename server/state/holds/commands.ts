/** Replays the commands that began and ended holds. No node proposes them, and their effect must not change. */
import { SERVICES_LEVEL } from '../levels.ts';
import { failureText } from '../../../lib/contract/instances.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import type { ApplyContext } from '../apply/context.ts';
import type { Commands } from '../commands/declaration.ts';
import { HOLD_FIELDS, type Hold, type HoldCommandBody, RELEASE_FIELDS } from './types.ts';

const CAUSES = { failed: 'failed', silent: 'stopped reporting', timeout: 'did not become healthy in time' };
const KINDS = { write: 'the new values', rollback: 'the published values' };

function holdText({ service, name, kind, cause, failure, keys = [] }: Hold): string {
  const names = keys.map(({ key }) => key);
  const values = KINDS[kind] + (names.length === 0 ? '' : ` of ${joinTruncated(names, 5)}`);
  return `${service} is held back: ${name} ${CAUSES[cause]} with ${values}${failure === null ? '' : ` (${failureText(failure)})`}`;
}

function matchingHoldIds(
  { statements }: ApplyContext,
  { namespace, service, values }: Extract<HoldCommandBody, { type: 'release-restarts' }>['holds'],
): readonly number[] {
  return statements.holds.of.all({ namespace }).flatMap((row) => {
    const hold = JSON.parse(row.content) as Hold;
    return (service ?? hold.service) === hold.service && (values ?? hold.values) === hold.values ? row.id : [];
  });
}

export const HOLD_COMMANDS: Commands<HoldCommandBody['type']> = {
  'hold-restarts': {
    level: SERVICES_LEVEL,
    scope: 'group',
    fields: HOLD_FIELDS,
    apply: (context, { hold }) => {
      const { namespace } = hold;
      if (matchingHoldIds(context, hold).length > 0) return { kind: 'done' };
      const content = JSON.stringify({ ...hold, sinceMs: context.timeMs });
      context.statements.holds.add.run({ id: context.position.index, namespace, content });
      context.audit({ action: 'restart.held', namespace, message: holdText(hold) });
      return { kind: 'done' };
    },
  },
  'release-restarts': {
    level: SERVICES_LEVEL,
    scope: 'group',
    fields: RELEASE_FIELDS,
    apply: (context, { holds, reason }) => {
      const ids = matchingHoldIds(context, holds);
      for (const id of ids) context.statements.holds.remove.run({ id });
      const message = `${holds.service ?? 'all services'} may restart again: ${reason}`;
      // A service that has also failed with other values is still held back.
      const isFree = ids.length > 0 && matchingHoldIds(context, { ...holds, values: null }).length === 0;
      if (isFree) context.audit({ action: 'restart.released', namespace: holds.namespace, count: ids.length, message });
      return { kind: 'holds-released', count: ids.length };
    },
  },
};
