import { Link } from '../../ui/link.tsx';
import type { ReactElement, ReactNode } from 'react';
import type { Revision } from '../../../lib/contract/model.ts';
import { TypeTag } from '../type-tag.tsx';
import { paths } from '../../shell/paths.ts';
import { Ago } from '../../ui/time.tsx';
import { Button } from '../../ui/button.tsx';
import { cx } from '../../ui/cx.ts';
import { Table, tableStyle, Td, Th } from '../../ui/table.tsx';

export interface DeletedTableProps {
  readonly namespace: string;
  readonly deletions: readonly Revision[];
  /** Renders the last value of a deleted key. */
  readonly renderValue: (deletion: Revision) => ReactNode;
  /** Restores a key; null if the reader may not do this. */
  readonly onRestore: ((deletion: Revision) => void) | null;
}

/** Table of deleted keys with their last values, and links to their histories. */
export function DeletedTable({ namespace, deletions, renderValue, onRestore }: DeletedTableProps): ReactElement {
  return (
    <Table label={`Deleted keys of ${namespace}`} className="table-fixed">
      <thead>
        <tr>
          <Th>Key</Th>
          <Th className="max-sm:hidden">Last value</Th>
          <Th className="w-24 max-sm:hidden">Type</Th>
          <Th className="w-28">Deleted</Th>
          <Th className="w-36 max-md:hidden">By</Th>
          <Th className="max-xl:hidden">Message</Th>
          <Th className="w-24">
            <span className="sr-only">Restore</span>
          </Th>
        </tr>
      </thead>
      <tbody>
        {deletions.map((deletion) => (
          <tr key={deletion.key} className={cx('relative focus-within:bg-ink/5', tableStyle.row)}>
            <Td className="truncate">
              <Link
                href={paths.history(namespace, deletion.key, deletion.revision > 1 ? { to: deletion.revision - 1 } : undefined)}
                title={deletion.key}
                className="font-mono text-[0.8125rem] after:absolute after:inset-0 focus-visible:outline-none focus-visible:after:rounded-sm focus-visible:after:outline-2 focus-visible:after:-outline-offset-2 focus-visible:after:outline-accent"
              >
                {deletion.key}
              </Link>
            </Td>
            <Td className="max-sm:hidden">{renderValue(deletion)}</Td>
            <Td className="max-sm:hidden">
              <TypeTag type={deletion.type} />
            </Td>
            <Td className="tnum text-ink-soft">
              <Ago time={deletion.time} />
            </Td>
            <Td className="truncate text-ink-soft max-md:hidden" title={deletion.author}>
              {deletion.author}
            </Td>
            <Td className="truncate text-ink-soft max-xl:hidden" title={deletion.message}>
              {deletion.message}
            </Td>
            <Td className="text-right">
              {onRestore === null || deletion.revision < 2 ? null : (
                <Button size="sm" className="relative z-1" aria-label={`Restore ${deletion.key}`} onClick={() => onRestore(deletion)}>
                  Restore
                </Button>
              )}
            </Td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}
