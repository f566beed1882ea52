import type { ReactElement } from 'react';
import { paths } from '../shell/paths.ts';
import { LinkTabs } from '../ui/link-tabs.tsx';

export interface EntryTabsProps {
  readonly namespace: string;
  readonly entryKey: string;
  readonly current: 'value' | 'history';
}

/** Tabs for the pages of one entry. */
export function EntryTabs({ namespace, entryKey, current }: EntryTabsProps): ReactElement {
  return (
    <LinkTabs
      label="Key"
      className="-mb-3 border-b-0"
      tabs={[
        { href: paths.entry(namespace, entryKey), label: 'Value', current: current === 'value' },
        { href: paths.history(namespace, entryKey), label: 'History', current: current === 'history' },
      ]}
    />
  );
}
