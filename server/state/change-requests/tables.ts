/** Declarations of the tables of change requests. */
import type { TableDeclaration } from '../tables/declaration.ts';
import { changeRequests, requestChanges, requestSteps } from './schema.ts';

const MOVING = { since: 4, move: 'with-namespace' } as const;

export const REQUEST_TABLES: readonly TableDeclaration[] = [
  { ...MOVING, table: changeRequests, key: [changeRequests.namespace, changeRequests.number], retention: 'by age, in retention.ts' },
  {
    ...MOVING,
    table: requestChanges,
    added: [{ since: 5, column: requestChanges.envelope }],
    key: [requestChanges.namespace, requestChanges.number, requestChanges.key, requestChanges.iteration],
    retention: 'with their request',
  },
  {
    ...MOVING,
    table: requestSteps,
    key: [requestSteps.namespace, requestSteps.number, requestSteps.step],
    retention: 'with their request',
  },
];
