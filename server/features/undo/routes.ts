/** The route that plans an undo. */
import { withheldOf } from '../../../lib/contract/restricted.ts';
import { UndoPlan, UndoTarget } from '../../../lib/contract/schemas/undo.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import { readResponse } from '../../http/response.ts';
import { route } from '../../http/route.ts';
import type { Value } from './past.ts';
import { planUndo } from './plan-undo.ts';
import type { WaitingCheck } from './planner.ts';

function contentOf(row: Value | null): UndoPlan['edits'][number]['after'] {
  const value = row?.restricted === true ? '' : (row?.value ?? '');
  return row && { value, type: row.type, version: formatVersion(row.group, row.position), ...withheldOf(row) };
}

export const undoRoute = (waitingCheck: WaitingCheck) =>
  route<Record<string, never>, UndoTarget>({
    id: 'planUndo',
    method: 'POST',
    path: '/api/v1/undo-plan',
    right: 'read',
    kind: 'read',
    summary: 'Plan an undo',
    description:
      'The edits that revert a change, or restore an earlier state of a namespace, and the entries that stay. Always linearizable. It writes nothing.',
    body: UndoTarget,
    bodyBytesMax: () => 4 * 1024 * 1024,
    responses: { 200: { description: 'The plan', schema: UndoPlan } },
    handle: async ({ api, call, body }) => {
      const read = await planUndo(api.services, call, body, waitingCheck);
      const { steps, ...rest } = read.data;
      const edits = steps
        .filter(({ state }) => state === 'ready')
        .map(
          ({
            namespace,
            key,
            before,
            after,
            warning,
            description,
            keepResolvedAt,
            revertsTo,
            skipsBake,
            returnsSecret,
            wasRestricted,
          }) => ({
            namespace,
            key,
            before: contentOf(before),
            after: contentOf(after),
            warning,
            description,
            keepResolvedAt,
            revertsTo,
            skipsBake,
            returnsSecret,
            wasRestricted,
          }),
        );
      return readResponse({ ...read, data: { edits, ...rest } satisfies UndoPlan });
    },
  });
