import type { ReactElement } from 'react';
import { Button } from '../ui/button.tsx';
import { NativeSelect } from '../ui/field.tsx';
import { formatNumber } from '../ui/format.ts';
import { Switch } from '../ui/switch.tsx';
import { Table, Td, TableHead } from '../ui/table.tsx';
import type { Faults } from './use-faults.ts';
import { Options } from '../ui/form-fields.tsx';

const CLOCK_LABELS = {
  '0': 'right',
  '60000': '1 min ahead',
  '-60000': '1 min behind',
  '3600000': '1 h ahead',
  '-3600000': '1 h behind',
} as const;

/** Table of the faults that this page causes on the nodes: delayed entries, broken connections and wrong clocks. */
export function FaultTable({ faults }: { readonly faults: Faults }): ReactElement {
  const { nodes, isLoaded, busy } = faults;
  const hasFaults = nodes.some(
    ({ lab, isolated }) => isolated || (lab !== null && (lab.holdApply || lab.clockOffsetMs !== 0 || lab.dropPeers.length > 0)),
  );
  const pausedLeader = nodes.find(({ isLeader, lab }) => isLeader && lab?.holdApply === true);
  return (
    <>
      <Table label="Inject faults">
        <TableHead columns={['Node', 'Applying', 'Network', 'Clock']} />
        <tbody>
          {nodes.map((node) => (
            <tr key={node.id}>
              <Td className="font-mono font-medium whitespace-nowrap">
                {node.id}
                {node.isLeader ? (
                  <span className="ml-2 font-sans text-xs font-normal text-accent max-sm:ml-0 max-sm:block">leads</span>
                ) : null}
              </Td>
              <Td>
                {node.lab === null ? (
                  <span className="text-xs text-ink-faint">{isLoaded ? 'unreachable' : 'loading …'}</span>
                ) : (
                  <Switch
                    label={`Applying on ${node.id}`}
                    checked={!node.lab.holdApply}
                    disabled={busy}
                    onChange={(isRunning) => faults.setPaused(node.id, !isRunning)}
                    warns={node.lab.holdApply}
                    stateText={node.lab.holdApply ? 'paused' : 'running'}
                  />
                )}
              </Td>
              <Td>
                <Switch
                  label={`Network of ${node.id}`}
                  checked={!node.isolated}
                  disabled={busy || !isLoaded}
                  onChange={(connected) => faults.setIsolated(node.id, !connected)}
                  warns={node.isolated}
                  stateText={isLoaded ? (node.isolated ? 'cut off' : 'connected') : 'loading …'}
                />
              </Td>
              <Td>{node.lab === null ? null : <ClockChoice node={node.id} offsetMs={node.lab.clockOffsetMs} onClock={faults.clock} />}</Td>
            </tr>
          ))}
        </tbody>
      </Table>
      <div className="flex flex-wrap items-center justify-between gap-3 px-4 py-3">
        <p className="text-sm text-warn">
          {pausedLeader === undefined
            ? null
            : `${pausedLeader.id} is the leader: while applying is paused there, no write is confirmed until another node leads.`}
        </p>
        <Button size="sm" onClick={faults.reset} disabled={busy || !isLoaded || !hasFaults}>
          Remove all faults
        </Button>
      </div>
    </>
  );
}

function ClockChoice({
  node,
  offsetMs,
  onClock,
}: {
  readonly node: string;
  readonly offsetMs: number;
  readonly onClock: (node: string, offsetMs: number) => void;
}): ReactElement {
  const isPreset = Object.hasOwn(CLOCK_LABELS, String(offsetMs));
  return (
    <NativeSelect
      aria-label={`Clock of ${node}`}
      value={String(offsetMs)}
      onChange={({ target }) => onClock(node, Number(target.value))}
      className="min-w-32 max-sm:min-w-0"
    >
      <Options values={['0', '60000', '-60000', '3600000', '-3600000']} labels={CLOCK_LABELS} />
      {isPreset ? null : <option value={String(offsetMs)}>{formatNumber(Math.round(offsetMs / 1000))} s off</option>}
    </NativeSelect>
  );
}
