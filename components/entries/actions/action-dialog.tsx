'use client';

import { useRouter } from 'next/navigation';
import { type ReactElement, useMemo, useState } from 'react';
import { pluralize } from '../../ui/format.ts';
import { Review } from '../review/review.tsx';
import { useSnapshot } from '../../shell/queries/use-snapshot.tsx';
import { DELETE_LEAD, deleteLabel, deleteTitle } from './action-messages.ts';
import { useDeleteNamespace } from './use-namespace-actions.ts';
import { useImport } from '../../import-export/use-import.ts';
import { type Edit, storedContentOf } from '../../../lib/changes/edit.ts';
import { DeleteNamespaceDialog } from './delete-namespace-dialog.tsx';
import { ExportDialog } from '../../import-export/export-dialog.tsx';
import { ImportPreview, ImportProblems } from '../../import-export/import-preview.tsx';
import { usePolicies } from '../../policies/environment.tsx';
import { ImportSourceFields } from '../../import-export/import-source.tsx';
import { paths } from '../../shell/paths.ts';
import { CheckField } from '../../ui/form-fields.tsx';
import { toast } from '../../ui/toast.ts';
import type { Entry, Namespace } from '../../../lib/contract/model.ts';
import { importEdits } from '../../../lib/changes/import-edits.ts';
import { currentEntries } from '../queries/change.ts';
import type { ListedEntry } from '../queries/entries.ts';
import { ConnectDialog } from '../../watch/connect-dialog.tsx';
import { CopyEntry } from './copy-entry-dialog.tsx';
import { CopyNamespace } from './copy-namespace-dialog.tsx';
import { NewKey } from './new-key-dialog.tsx';
import { NewService } from './new-service-dialog.tsx';
import { CreateNamespace } from './create-namespace.tsx';
import { EditNamespace } from './edit-namespace-dialog.tsx';

/** An action that opens a dialog, with the entries that it concerns. */
export type EntryAction =
  | { readonly kind: 'duplicate-namespace' | 'rename-namespace' | 'new-service' | 'new-environment' }
  /** `into` is by default the namespace of the page. */
  | { readonly kind: 'import'; readonly into?: string }
  | { readonly kind: 'new-key' | 'connect'; readonly environments: readonly string[] }
  /** `only` contains the keys to export; null for all entries. */
  | { readonly kind: 'export'; readonly only: ReadonlySet<string> | null; readonly count: number }
  | { readonly kind: 'delete'; readonly entries: readonly Entry[] }
  | { readonly kind: 'copy' | 'rename'; readonly key: string; readonly environments?: readonly string[] | undefined }
  | { readonly kind: 'edit-namespace' | 'delete-namespace'; readonly about: Namespace };

export interface ActionDialogProps {
  readonly namespace: string;
  readonly work: EntryAction;
  readonly onClose: () => void;
  /** Called when entries were deleted or renamed, so that the selection is outdated. */
  readonly onChanged: () => void;
}

/** Dialog for an action. It is loaded when the first one is opened. */
export function ActionDialog({ work, ...props }: ActionDialogProps): ReactElement {
  switch (work.kind) {
    case 'import':
      return <Import {...props} namespace={work.into ?? props.namespace} />;
    case 'new-service':
      return <NewService parent={props.namespace} onClose={props.onClose} />;
    case 'new-key':
      return <NewKey environments={work.environments} onClose={props.onClose} />;
    case 'connect':
      return <ConnectDialog environments={work.environments} onClose={props.onClose} />;
    case 'new-environment':
      return <CreateNamespace noun="environment" parent={props.namespace} onClose={props.onClose} onCreated={props.onClose} />;
    case 'export':
      return <ExportDialog namespace={props.namespace} only={work.only} count={work.count} onClose={props.onClose} />;
    case 'delete':
      return <BulkDelete {...props} entries={work.entries} />;
    case 'copy':
    case 'rename':
      return <CopyEntry {...props} rename={work.kind === 'rename'} entryKey={work.key} environments={work.environments} />;
    case 'duplicate-namespace':
    case 'rename-namespace':
      return <CopyNamespace {...props} rename={work.kind === 'rename-namespace'} />;
    case 'edit-namespace':
      return <EditNamespace about={work.about} onClose={props.onClose} />;
    case 'delete-namespace':
      return <DeleteNamespace {...props} about={work.about} />;
  }
}

type Props = Omit<ActionDialogProps, 'work'>;

function Import({ namespace, onClose }: Props): ReactElement {
  const { source, setSource, ...preview } = useImport(namespace);
  const [overwrite, setOverwrite] = useState(true);
  const policies = usePolicies([namespace]);
  const { separator } = preview;
  const edits = useMemo(
    () => importEdits(namespace, preview.plan, { overwrite, separator, policies }),
    [namespace, preview.plan, overwrite, separator, policies],
  );
  const changedCount = preview.plan?.filter(({ kind }) => kind === 'changed').length ?? 0;
  return (
    <Review
      edits={edits}
      title="Import keys"
      problems={<ImportProblems {...preview} />}
      split
      lead={`Into ${namespace}.`}
      submit={`Import ${pluralize(edits.length, 'key', 'keys')}`}
      onClose={onClose}
    >
      <ImportSourceFields source={source} onSource={setSource} />
      <ImportPreview {...preview} />
      {changedCount === 0 ? null : (
        <CheckField checked={overwrite} onChange={setOverwrite}>
          Overwrite {pluralize(changedCount, 'existing key', 'existing keys')}
        </CheckField>
      )}
    </Review>
  );
}

function BulkDelete({ namespace, entries, onClose, onChanged }: Props & { readonly entries: readonly ListedEntry[] }): ReactElement {
  // Undo needs whole values, and a list has only the start of long ones.
  const { data: edits = [], notice } = useSnapshot(async (api) => {
    const longEntries = await currentEntries(
      api,
      entries.filter(({ truncated }) => truncated),
    );
    return [...entries.filter(({ truncated }) => !truncated), ...longEntries].flatMap((entry): readonly Edit[] =>
      entry === null ? [] : [{ namespace, key: entry.key, before: storedContentOf(entry), after: null }],
    );
  });
  return (
    <Review
      edits={edits}
      title={deleteTitle(entries.map(({ key }) => key))}
      lead={DELETE_LEAD}
      submit={deleteLabel(entries.length)}
      done={`${pluralize(edits.length, 'key', 'keys')} deleted`}
      onDone={onChanged}
      onClose={onClose}
    >
      {notice ?? undefined}
    </Review>
  );
}

function DeleteNamespace({ namespace, onClose, about }: Props & { readonly about: Namespace }): ReactElement {
  const router = useRouter();
  const { pending, error, run } = useDeleteNamespace(namespace, () => {
    onClose();
    toast({ title: `${namespace} was deleted` });
    router.push(paths.home);
  });
  return <DeleteNamespaceDialog about={about} pending={pending} error={error} onSubmit={() => run()} onClose={onClose} />;
}
