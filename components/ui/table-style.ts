/** Classes of all tables, also of those that render their own rows. */
export const tableStyle = {
  table: 'w-full border-separate border-spacing-0 text-sm',
  head: 'border-b bg-sunken px-2 text-xs font-medium text-ink-soft first:pl-4 last:pr-4',
  cell: 'border-b border-line/60 px-2 first:pl-4 last:pr-4',
  row: 'hover:bg-ink/4',
} as const;
