/** The commands that stop keys without a write or a rollback, and that end stops. */
import { KEY_STOPS_LEVEL, STOPS_LEVEL } from '../levels.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import { endCarriers } from '../change-requests/rivals.ts';
import type { Commands } from '../commands/declaration.ts';
import { liveRevision } from '../entries/apply/entries.ts';
import { mark } from './marks.ts';
import { end, isAtKeyStopsLevel, stopRequest, stopRevisions, stopperOf } from './record.ts';
import { AGREE_FIELDS, LIFT_FIELDS, STOP_FIELDS } from './types.ts';

/** Part of the stored text of the audit event. */
const KEYS_NAMED_MAX = 5;

export const STOP_COMMANDS: Commands<'stop-values' | 'lift-stops' | 'agree-stops'> = {
  'stop-values': {
    level: STOPS_LEVEL,
    scope: 'namespace',
    fields: STOP_FIELDS,
    apply: (context, { namespace, values, carriers, immediate }) => {
      const groups = groupBy(values, (value) => value.number);
      for (const [number, some] of groups) {
        const keys = [...new Set(some.map(({ key }) => key))];
        const effect = isAtKeyStopsLevel(context) ? 'pipelines may not change' : 'pipelines may not repeat the undone';
        const message = `${number === 0 ? '' : `#${number}: `}${effect} ${joinTruncated(keys, KEYS_NAMED_MAX)}`;
        context.audit({ action: 'stop.recorded', namespace, count: keys.length, message, request: number || undefined });
        const head = context.statements.requests.head({ namespace, number });
        if (number === 0) for (const { key, revision } of some) stopRevisions(context, namespace, key, [revision], false);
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
      const { ofNamespace, ofKey } = context.statements.stops;
      const all = key === null ? ofNamespace.all({ namespace }) : ofKey.all({ namespace, key });
      const lifted = all.filter((stop) => (change ?? stop.change) === stop.change);
      for (const stop of lifted) end(context, stop);
      const keys = [...new Set(lifted.map((stop) => stop.key))];
      const effect = isAtKeyStopsLevel(context) ? 'pipelines may change' : 'pipelines may repeat the stopped';
      const message = `${effect} ${joinTruncated(keys, KEYS_NAMED_MAX)}`;
      if (keys.length > 0) context.audit({ action: 'stop.lifted', namespace, count: keys.length, message });
      return { kind: 'stops-lifted', keys };
    },
  },
  'agree-stops': {
    level: KEY_STOPS_LEVEL,
    scope: 'namespace',
    fields: AGREE_FIELDS,
    apply: (context, { namespace, stops, manages, overwrites }) => {
      if (manages === true) mark(context, namespace);
      const agreed = stops.flatMap(({ key, id, revision }) =>
        liveRevision(context, namespace, key) === revision
          ? context.statements.stops.ofKey.all({ namespace, key }).filter((stop) => stop.id === id)
          : [],
      );
      for (const stop of agreed) end(context, stop);
      const keys = [...new Set(agreed.map((stop) => stop.key))];
      const message = `the files ${overwrites === true ? 'overwrite' : 'agree with'} ${joinTruncated(keys, KEYS_NAMED_MAX)}`;
      if (keys.length > 0) context.audit({ action: 'stop.lifted', namespace, count: keys.length, message });
      return { kind: 'stops-lifted', keys };
    },
  },
};
