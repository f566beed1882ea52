/** The commands by which an editor stops values that no write or rollback undoes, and lifts stops. */
import { STOPS_LEVEL } from '../levels.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import { endCarriers } from '../change-requests/rivals.ts';
import type { Commands } from '../commands/declaration.ts';
import { end, stopRequest, stopRevisions, stopperOf } from './record.ts';
import { LIFT_FIELDS, STOP_FIELDS } from './types.ts';

/** Part of the stored text of the audit event. */
const KEYS_NAMED_MAX = 5;

export const STOP_COMMANDS: Commands<'stop-values' | 'lift-stops'> = {
  'stop-values': {
    level: STOPS_LEVEL,
    scope: 'namespace',
    fields: STOP_FIELDS,
    apply: (context, { namespace, values, carriers, immediate }) => {
      const groups = groupBy(values, (value) => value.number);
      for (const [number, some] of groups) {
        const keys = [...new Set(some.map(({ key }) => key))];
        const message = `${number === 0 ? '' : `#${number}: `}pipelines may not repeat the undone ${joinTruncated(keys, KEYS_NAMED_MAX)}`;
        context.audit({ action: 'stop.recorded', namespace, count: keys.length, message, request: number || undefined });
        const head = context.statements.requests.head({ namespace, number });
        if (number === 0) for (const { key, revision } of some) stopRevisions(context, namespace, key, [revision]);
        else if (head !== null) stopRequest(context, head, stopperOf(context, 'undone'), new Set(keys));
      }
      return {
        kind: 'values-stopped',
        ended: endCarriers(context, namespace, carriers, { entryEvents: groups.size, isImmediate: immediate }),
      };
    },
  },
  'lift-stops': {
    level: STOPS_LEVEL,
    scope: 'namespace',
    fields: LIFT_FIELDS,
    apply: (context, { namespace, change, key }) => {
      const all = context.statements.stops.ofNamespace.all({ namespace });
      const lifted = all.filter((stop) => (change ?? stop.change) === stop.change && (key ?? stop.key) === stop.key);
      for (const stop of lifted) end(context, stop);
      const keys = [...new Set(lifted.map((stop) => stop.key))];
      const message = `pipelines may repeat the stopped ${joinTruncated(keys, KEYS_NAMED_MAX)}`;
      if (keys.length > 0) context.audit({ action: 'stop.lifted', namespace, count: keys.length, message });
      return { kind: 'stops-lifted', keys };
    },
  },
};
