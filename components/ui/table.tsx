import type { ComponentProps, ReactElement, ReactNode } from 'react';
import { cx } from './cx.ts';
import { tableStyle } from './table-style.ts';

/** A simple table, which scrolls by itself if it is too wide. Its caption is only for screen readers. */
export function Table({ label, className, children, ...rest }: ComponentProps<'table'> & { readonly label: string }): ReactElement {
  return (
    // oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- a wide table must scroll by keyboard too
    <section aria-label={label} tabIndex={0} className="scroll-thin relative overflow-x-auto -outline-offset-2">
      <table aria-label={label} className={cx(tableStyle.table, className)} {...rest}>
        {children}
      </table>
    </section>
  );
}

/** The row of headers: first the plain `columns`, then the cells in `children`. */
export function TableHead({ columns = [], children }: Readonly<{ columns?: readonly string[]; children?: ReactNode }>): ReactElement {
  return (
    <thead>
      <tr>
        {columns.map((name) => (
          <Th key={name}>{name}</Th>
        ))}
        {children}
      </tr>
    </thead>
  );
}

export function Th({ className, scope = 'col', ...rest }: ComponentProps<'th'>): ReactElement {
  return <th scope={scope} className={cx('h-8 text-left whitespace-nowrap', tableStyle.head, className)} {...rest} />;
}

export function ActionsTh(props: ComponentProps<'th'>): ReactElement {
  return (
    <Th {...props}>
      <span className="sr-only">Actions</span>
    </Th>
  );
}

export function Td({ className, ...rest }: ComponentProps<'td'>): ReactElement {
  return <td className={cx('h-9 py-1.5', tableStyle.cell, className)} {...rest} />;
}
