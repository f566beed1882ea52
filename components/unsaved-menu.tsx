'use client';

import { useRouter } from 'next/navigation';
import type { ReactElement } from 'react';
import type { Edit } from '../lib/changes/edit.ts';
import { groupBy } from '../lib/kernel/group-by.ts';
import type { EntryDraft } from './entries/editor/use-draft.ts';
import { usePendingEdits } from './entries/table/pending-edits.ts';
import { paths } from './shell/paths.ts';
import { useStoredDrafts } from './shell/use-stored-draft.ts';
import { Button } from './ui/button.tsx';
import { pluralize } from './ui/format.ts';
import { Menu } from './ui/menu.tsx';
import { toast } from './ui/toast.ts';

function placesOf([subject, draft]: [string, unknown]): { label: string; href: string; count: number }[] {
  if (subject === 'edits')
    return [...groupBy(draft as Edit[], ({ namespace }) => namespace)].map(([namespace, { length }]) => ({
      label: `${pluralize(length, 'change', 'changes')} in ${namespace}`,
      href: paths.namespace(namespace),
      count: length,
    }));
  if (subject.startsWith('entry/')) {
    const { namespace, key, isNew } = draft as EntryDraft;
    const href = isNew ? paths.newEntry(namespace, key === '' ? undefined : key) : paths.entry(namespace, key);
    return [{ label: `${isNew ? 'New key' : key} in ${namespace}`, href, count: 1 }];
  }
  if (subject.startsWith('description/')) {
    const [namespace = '', ...words] = subject.slice('description/'.length).split(' ');
    const key = words.join(' ');
    return [{ label: `Description of ${key} in ${namespace}`, href: paths.entry(namespace, key), count: 1 }];
  }
  if (subject.startsWith('text/')) {
    const namespace = subject.slice('text/'.length);
    return [{ label: `Text of ${namespace}`, href: paths.text(namespace), count: 1 }];
  }
  if (!subject.startsWith('settings/')) return [{ label: `Comment “${String(draft).slice(0, 30)}”`, href: subject, count: 1 }];
  const path = subject.slice('settings/'.length);
  return [{ label: `Settings of ${path}`, href: paths.settings(path), count: 1 }];
}

/** Counts the input that closing the tab would lose, and leads to it. */
export function UnsavedMenu(): ReactElement {
  const router = useRouter();
  const [drafts, update] = useStoredDrafts();
  const places = Object.entries(drafts).flatMap(placesOf);
  const { edits, add } = usePendingEdits();
  const undo = (): void => {
    update((newer) => ({ ...drafts, ...newer }));
    add([...edits.values()]);
  };
  const discard = (): void => {
    update(() => ({}));
    toast({ title: 'Changes discarded', action: { label: 'Undo', run: undo } });
  };
  return (
    <Menu
      parts={[
        ...places.map(({ label, href }) => ({ kind: 'action' as const, label, onChoose: () => router.push(href) })),
        { kind: 'line' },
        { kind: 'action', label: 'Discard all', onChoose: discard },
      ]}
      trigger={
        <Button size="sm" variant="quiet" className="bg-accent-wash text-accent!">
          {places.reduce((sum, { count }) => sum + count, 0)} unsaved
        </Button>
      }
    />
  );
}
