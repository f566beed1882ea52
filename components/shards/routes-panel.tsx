import type { ReactElement } from 'react';
import { Plus } from 'lucide-react';
import { Button } from '../ui/button.tsx';
import { Table, Td, Th, TableHead } from '../ui/table.tsx';
import { GroupName } from './group-mark.tsx';
import { Panel } from '../ui/page.tsx';
import type { RegistryViewProps } from './shard-dialog.tsx';

export interface RoutesPanelProps extends RegistryViewProps {
  /** Whether another change has to end first. */
  readonly moving: boolean;
}

/** Prefixes that belong to a group regardless of their partition. */
export function RoutesPanel({ registry: { routes }, marks, moving, onAction }: RoutesPanelProps): ReactElement {
  return (
    <Panel
      title="Prefix routes"
      flush
      actions={
        onAction === null ? undefined : (
          <Button size="sm" disabled={moving} onClick={() => onAction({ kind: 'route', route: null })}>
            <Plus aria-hidden />
            Add route
          </Button>
        )
      }
    >
      {routes.length === 0 ? (
        <p className="px-4 pt-3 text-sm">No prefix routes. All namespaces are placed by partition.</p>
      ) : (
        <Table label="Prefix routes" className="[&_tbody>tr:last-child>td]:border-b-0">
          <TableHead columns={['Prefix', 'Group']}>{onAction === null ? null : <Th className="w-36">Actions</Th>}</TableHead>
          <tbody>
            {routes
              .toSorted((a, b) => (a.prefix < b.prefix ? -1 : 1))
              .map((route) => (
                <tr key={route.prefix}>
                  <Td className="font-mono text-xs break-all">{route.prefix}</Td>
                  <Td>
                    <GroupName id={route.group} marks={marks} />
                  </Td>
                  {onAction === null ? null : (
                    <Td className="py-0.5">
                      <div className="flex gap-1.5">
                        <Button
                          size="sm"
                          aria-label={`Move ${route.prefix}`}
                          disabled={moving}
                          onClick={() => onAction({ kind: 'route', route })}
                        >
                          Move
                        </Button>
                        <Button
                          size="sm"
                          variant="danger"
                          aria-label={`Remove the route of ${route.prefix}`}
                          disabled={moving}
                          onClick={() => onAction({ kind: 'unroute', route })}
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
      )}
      <p className="px-4 py-2.5 text-xs text-ink-faint">
        The longest matching prefix wins. teams/payments matches itself and everything below it, but not teams/payments-eu.
      </p>
    </Panel>
  );
}
