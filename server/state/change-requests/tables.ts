/** Declarations of the tables of change requests. */
import { KEY_STOPS_LEVEL } from '../levels.ts';
import type { TableDeclaration } from '../tables/declaration.ts';
import { changeRequests, passingBlocks, requestChanges, requestSteps } from './schema.ts';

const MOVING_TABLE = { since: 4, move: 'with-namespace' } as const;

export const REQUEST_TABLES: readonly TableDeclaration[] = [
  { ...MOVING_TABLE, table: changeRequests, key: [changeRequests.namespace, changeRequests.number], retention: 'by age, in retention.ts' },
  {
    ...MOVING_TABLE,
    table: requestChanges,
    added: [
      { since: 5, column: requestChanges.envelope },
      { since: 10, column: requestChanges.keepResolvedAt },
      { since: 10, column: requestChanges.typeOrigin },
      { since: 10, column: requestChanges.ifRestricted },
      { since: 10, column: requestChanges.ifChanged },
      { since: 12, column: requestChanges.undoes },
      { since: KEY_STOPS_LEVEL, column: requestChanges.baseDescription },
    ],
    key: [requestChanges.namespace, requestChanges.number, requestChanges.key, requestChanges.iteration],
    retention: 'with their request',
  },
  {
    ...MOVING_TABLE,
    table: requestSteps,
    added: [{ since: 10, column: requestSteps.cause }],
    key: [requestSteps.namespace, requestSteps.number, requestSteps.step],
    retention: 'with their request',
  },
];

export const PASSING_BLOCKS_TABLE: TableDeclaration = {
  ...MOVING_TABLE,
  table: passingBlocks,
  since: KEY_STOPS_LEVEL,
  key: [passingBlocks.namespace, passingBlocks.number, passingBlocks.key],
  retention: 'with their request',
};
