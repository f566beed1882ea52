import type { ReactElement } from 'react';
import type { ShardRoute } from '../../lib/contract/schemas/shards.ts';
import { Button } from '../ui/button.tsx';
import { Table, Td, Th } from '../ui/table.tsx';
import { GroupName } from './group-mark.tsx';
import type { Mark } from './marks.ts';

export interface RouteActions {
  readonly onMove: (route: ShardRoute) => void;
  readonly onRemove: (route: ShardRoute) => void;
  /** Whether another change has to end first. */
  readonly disabled: boolean;
}

export interface RoutesTableProps {
  readonly routes: readonly ShardRoute[];
  readonly marks: ReadonlyMap<string, Mark>;
  /** Actions on a route; null if the reader may not take them. */
  readonly actions: RouteActions | null;
}

/** Table of prefixes that belong to a group regardless of their partition. */
export function RoutesTable({ routes, marks, actions }: RoutesTableProps): ReactElement {
  return (
    <Table label="Prefix routes" className="[&_tbody>tr:last-child>td]:border-b-0">
      <thead>
        <tr>
          <Th>Prefix</Th>
          <Th>Group</Th>
          {actions === null ? null : <Th className="w-36">Actions</Th>}
        </tr>
      </thead>
      <tbody>
        {routes
          .toSorted((a, b) => (a.prefix < b.prefix ? -1 : 1))
          .map((route) => (
            <tr key={route.prefix}>
              <Td className="font-mono text-xs break-all">{route.prefix}</Td>
              <Td>
                <GroupName id={route.group} marks={marks} />
              </Td>
              {actions === null ? null : (
                <Td className="py-0.5">
                  <div className="flex gap-1.5">
                    <Button size="sm" aria-label={`Move ${route.prefix}`} disabled={actions.disabled} onClick={() => actions.onMove(route)}>
                      Move
                    </Button>
                    <Button
                      size="sm"
                      look="danger"
                      aria-label={`Remove the route of ${route.prefix}`}
                      disabled={actions.disabled}
                      onClick={() => actions.onRemove(route)}
                    >
                      Remove
                    </Button>
                  </div>
                </Td>
              )}
            </tr>
          ))}
      </tbody>
    </Table>
  );
}
