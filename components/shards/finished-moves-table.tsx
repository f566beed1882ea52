import type { ReactElement } from 'react';
import type { Registry } from '../../lib/contract/schemas/shards.ts';
import { formatNumber } from '../ui/format.ts';
import type { MoveTimes } from './queries.ts';
import { Moment } from '../ui/time.tsx';
import { Table, Td, Th, TableHead } from '../ui/table.tsx';
import { FromTo } from './group-mark.tsx';
import type { Mark } from './marks.ts';
import { RangeText } from './range-text.tsx';
import { latencyText } from '../../lib/kernel/duration-text.ts';

/** Maximum number of moves that are shown. Older ones are in the audit. */
const SHOWN_MAX = 20;

export interface FinishedMovesTableProps {
  readonly ledger: Registry['ledger'];
  readonly marks: ReadonlyMap<string, Mark>;
  readonly times: Readonly<Record<string, MoveTimes>>;
}

/** Table of finished moves, the newest first: when each has ended, and how long writes had to wait. */
export function FinishedMovesTable({ ledger, marks, times }: FinishedMovesTableProps): ReactElement {
  const shown = ledger.toReversed().slice(0, SHOWN_MAX);
  return (
    <>
      <Table label="Completed moves">
        <TableHead columns={['Move', 'From, to', 'What', 'When']}>
          <Th className="text-right">Write pause</Th>
        </TableHead>
        <tbody>
          {shown.map(({ move, from, to, range }) => {
            const timing = times[move];
            return (
              <tr key={move}>
                <Td className="font-mono text-xs whitespace-nowrap">{move}</Td>
                <Td>
                  <FromTo from={from} to={to} marks={marks} />
                </Td>
                <Td className="max-w-80 min-w-40 text-xs">
                  <RangeText range={range} />
                </Td>
                <Td className="text-xs whitespace-nowrap">
                  {timing === undefined ? '–' : <Moment time={new Date(timing.doneAtMs).toISOString()} />}
                </Td>
                <Td className="tnum text-right font-mono text-xs whitespace-nowrap">
                  {timing?.fenceMs === undefined || timing.fenceMs === null ? '–' : latencyText(timing.fenceMs)}
                </Td>
              </tr>
            );
          })}
        </tbody>
      </Table>
      <p className="px-4 py-2.5 text-xs text-ink-faint">
        The longest time that writes had to wait while the data switched from one group to the other.{' '}
        {ledger.length > SHOWN_MAX ? `${formatNumber(ledger.length - SHOWN_MAX)} earlier moves are not shown.` : null}
      </p>
    </>
  );
}
