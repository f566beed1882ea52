'use client';

import { useMutation, useQuery } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import { type ReactElement, useMemo } from 'react';
import { openReview } from '../review/proposal.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { ReadNotices } from '../../shell/reads/read-notices.tsx';
import { readState } from '../../shell/reads/read-state.ts';
import { useHasRole } from '../../shell/permissions.ts';
import { changedSinceText, DELETED_SINCE } from '../review/edit-messages.ts';
import { DraftNotice } from './draft-notice.tsx';
import { editsOfText, toBlocks } from './text-mode.ts';
import { useEditedText, useStoredText } from './use-text-draft.ts';
import { useMasks } from '../../policies/secret-masking.tsx';
import { CodeEditor } from '../../ui/editor/code-editor.tsx';
import { pendingFor } from '../../rollouts/rivals.ts';
import { useOpenRequests } from '../../shell/queries/use-open-requests.ts';
import { paths } from '../../shell/paths.ts';
import { Button } from '../../ui/button.tsx';
import { Kbd } from '../../ui/kbd.tsx';
import { Notice } from '../../ui/notice.tsx';
import { SkeletonLines } from '../../ui/skeleton.tsx';
import { toast } from '../../ui/toast.ts';
import type { Answer } from '../../../lib/client/types.ts';
import type { Entry } from '../../../lib/contract/model.ts';
import { isSecretKey, masksAmong } from '../../../lib/contract/secrets.ts';
import { LATEST_LISTED } from '../../shell/queries/console-api.ts';
import { allEntries, allEntriesQuery } from '../queries/compare.ts';
import { useInheritedIn } from '../../inheritance/inherited.tsx';
import { pluralize } from '../../ui/format.ts';
import { PathHeader } from '../path-header.tsx';
import { VersionLine } from '../version-line.tsx';
import { ReadOnlyLock } from '../table/read-only-lock.tsx';
import { useDeletion } from '../deleted-namespace.tsx';

const NO_ENTRIES: readonly Entry[] = [];

/** Page that edits all entries of a namespace as one text. */
export function TextPage({ namespace }: { readonly namespace: string }): ReactElement {
  const { api } = useConsole();
  const options = allEntriesQuery(api, namespace);
  const query = useQuery(options);
  const { isLoaded } = useMasks(namespace);
  const isDeleted = useDeletion(namespace) !== null;
  // A draft stays on the page, so that it can be copied or discarded.
  const hasDraft = useStoredText(namespace)[0] !== null;
  const hasText = query.data !== undefined || (isDeleted && hasDraft);
  return (
    <>
      <PathHeader path={namespace} current="Edit as text" />
      {isDeleted ? null : <ReadNotices state={readState(query, null)} queryKey={options.queryKey} className="px-4 py-3" />}
      {!hasText || !isLoaded ? (
        query.isError ? null : (
          <SkeletonLines lines={8} className="p-4" />
        )
      ) : (
        <TextEditor namespace={namespace} read={query.data} />
      )}
      <VersionLine read={query.data?.meta} namespaces={[namespace]} />
    </>
  );
}

/** @param read undefined if the namespace was deleted */
function TextEditor({
  namespace,
  read,
}: {
  readonly namespace: string;
  readonly read: Answer<readonly Entry[]> | undefined;
}): ReactElement {
  const entries = read?.data ?? NO_ENTRIES;
  const { api } = useConsole();
  const router = useRouter();
  const stored = useMasks(namespace);
  const masks = useMemo(() => masksAmong(stored, entries), [stored, entries]);
  const isEditor = useHasRole('editor', namespace);
  const canWrite = isEditor && read !== undefined;
  const ownKeys = new Set(entries.map(({ key }) => key));
  const inherited = [...useInheritedIn([namespace]).entries.values()].filter(({ key }) => !ownKeys.has(key));
  const blocks = useMemo(() => toBlocks(entries, ({ key, value }) => isSecretKey(masks, key, value)), [entries, masks]);
  const [draft, store] = useStoredText(namespace);
  const { current, text, onChange } = useEditedText(namespace, blocks);
  const openRequests = useOpenRequests();
  const review = useMutation({
    mutationFn: async () => {
      const { data: latest } = await allEntries(api, namespace, LATEST_LISTED);
      const seenVersions = new Map([...entries.map(({ key, version }) => [key, version] as const), ...(draft?.bases ?? [])]);
      const authors = new Map(latest.map(({ key, updatedBy }) => [key, updatedBy]));
      const edits = (await editsOfText(namespace, current, text, latest, inherited)).map((edit) => {
        if ((edit.before?.version ?? null) === (seenVersions.get(edit.key) ?? null)) return edit;
        return { ...edit, warning: edit.before === null ? DELETED_SINCE : changedSinceText(authors.get(edit.key) ?? '') };
      });
      const pending = pendingFor(openRequests, [{ namespace, edits: latest }]).map(({ number }) => `#${number}`);
      const detail = pending.length === 0 ? undefined : `Unless you end ${pending.join(', ')}, some of these values are going to change.`;
      if (edits.length === 0) toast({ title: 'No changes', detail });
      else
        openReview({
          edits,
          onDone: () => {
            store(() => null);
            router.push(paths.namespace(namespace));
          },
        });
    },
  });
  const discard = (): void => {
    store(() => null);
    review.reset();
    toast({ title: 'Changes discarded', action: { label: 'Undo', run: () => store((newer) => newer ?? draft) } });
  };
  return (
    <>
      <div className="flex min-h-13 flex-wrap items-center gap-2 border-b px-4 py-2">
        <p className="min-w-56 flex-1 text-sm text-ink-soft">
          Every key as YAML. Remove a line to delete its key. Masked secrets stay unchanged.
          {inherited.length === 0
            ? null
            : ` ${pluralize(inherited.length, 'inherited value is', 'inherited values are')} not listed: add a line to override one.`}
        </p>
        {isEditor ? null : <ReadOnlyLock namespace={namespace} />}
        <Button variant="primary" disabled={!canWrite || draft === null} onClick={() => review.mutate()} aria-keyshortcuts="Control+S">
          Review
          <Kbd>Ctrl S</Kbd>
        </Button>
      </div>
      {review.error === null ? null : <Notice variant="bad" live="assertive" className="m-3" title={review.error.message} />}
      <CodeEditor
        value={text}
        type="yaml"
        readOnly={!canWrite}
        label="Keys as text"
        takesFocus
        isShared
        onChange={onChange}
        onValidate={() => undefined}
        onSave={() => review.mutate()}
      />
      {draft === null ? null : <DraftNotice draft={draft} entries={entries} blocks={blocks} onDiscard={discard} />}
    </>
  );
}
