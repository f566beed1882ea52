'use client';

import { useMutation, useQuery } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import { type ReactElement, useMemo } from 'react';
import { openReview } from '../review/proposal.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { ReadNotices } from '../../shell/reads/read-notices.tsx';
import { readState } from '../../shell/reads/read-state.ts';
import { useDraft, useHasDraft } from '../editor/use-draft.ts';
import { useHasRole } from '../../shell/permissions.ts';
import type { StoredContent } from '../../../lib/changes/edit.ts';
import { changedSinceText } from '../review/edit-messages.ts';
import { editsOfText, toText } from './text-mode.ts';
import { useEnvironment, usePolicies } from '../../policies/environment.tsx';
import { CodeEditor } from '../../ui/editor/code-editor.tsx';
import { isDirty } from '../editor/draft.ts';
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
import { metaOf, reachesVersion } from '../../shell/queries/newest.ts';
import { useInheritedIn } from '../../inheritance/inherited.tsx';
import { pluralize } from '../../ui/format.ts';
import { PathHeader } from '../path-header.tsx';
import { VersionLine } from '../version-line.tsx';
import { ReadOnlyLock } from '../table/read-only-lock.tsx';
import { useDeletion } from '../deleted-namespace.tsx';

const NO_ENTRIES: readonly Entry[] = [];

const draftNameOf = (clusterId: string, namespace: string): string => `confman_text_${clusterId}_${namespace}`;

/** Page that edits all entries of a namespace as one text. */
export function TextPage({ namespace }: { readonly namespace: string }): ReactElement {
  const { api, clusterId } = useConsole();
  const options = allEntriesQuery(api, namespace);
  const query = useQuery(options);
  const { isLoaded } = usePolicies([namespace]);
  const isDeleted = useDeletion(namespace) !== null;
  // A draft stays on the page, so that it can be copied or discarded.
  const hasDraft = useHasDraft(draftNameOf(clusterId, namespace));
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
  const { api, clusterId } = useConsole();
  const router = useRouter();
  const policy = useEnvironment(namespace);
  const masks = useMemo(() => masksAmong(policy, entries), [policy, entries]);
  const isEditor = useHasRole('editor', namespace);
  const canWrite = isEditor && read !== undefined;
  const ownKeys = new Set(entries.map(({ key }) => key));
  const inherited = [...useInheritedIn([namespace]).entries.values()].filter(({ key }) => !ownKeys.has(key));
  // The time of the newest entry serves as the version of the text: later entries are concurrent changes. Saves that were added to
  // the response do not count, because changes before them may be missing.
  const base = useMemo(
    (): StoredContent => ({
      type: 'yaml',
      value: toText(entries, ({ key, value }) => isSecretKey(masks, key, value)),
      version: entries
        .filter(({ version }) => metaOf(read)?.withOwnWrites !== true || reachesVersion(read, version))
        .reduce((newest, { updatedAt }) => (updatedAt > newest ? updatedAt : newest), ''),
    }),
    [read, entries, masks],
  );
  const { draft, dispatch } = useDraft(draftNameOf(clusterId, namespace), base, `Text of ${namespace}`);
  const discard = (): void => {
    dispatch({ type: 'rebased', onto: base });
    dispatch({ type: 'discarded' });
  };
  const review = useMutation({
    mutationFn: async () => {
      const start = draft.base ?? base;
      const { data: latest } = await allEntries(api, namespace, LATEST_LISTED);
      const warnings = new Map(
        latest.filter(({ updatedAt }) => updatedAt > start.version).map(({ key, updatedBy }) => [key, changedSinceText(updatedBy)]),
      );
      const edits = (await editsOfText(namespace, start.value, draft.value, latest, inherited)).map((edit) => ({
        ...edit,
        warning: warnings.get(edit.key) ?? edit.warning,
      }));
      if (edits.length === 0) toast({ title: 'No changes' });
      else
        openReview({
          edits,
          onDone: () => {
            discard();
            router.push(paths.namespace(namespace));
          },
        });
    },
  });
  return (
    <>
      <div className="flex min-h-13 flex-wrap items-center gap-2 border-b px-4 py-2">
        <p className="min-w-56 flex-1 text-sm text-ink-soft">
          Every key as YAML. Remove a line to delete its key. Masked secrets stay unchanged.
          {inherited.length === 0
            ? null
            : ` ${pluralize(inherited.length, 'inherited value is', 'inherited values are')} not listed: add a line to override one.`}
        </p>
        {isDirty(draft) ? (
          <Button
            onClick={() => {
              discard();
              review.reset();
            }}
          >
            Discard changes
          </Button>
        ) : null}
        {isEditor ? null : <ReadOnlyLock namespace={namespace} />}
        <Button variant="primary" disabled={!canWrite || !isDirty(draft)} onClick={() => review.mutate()} aria-keyshortcuts="Control+S">
          Review
          <Kbd>Ctrl S</Kbd>
        </Button>
      </div>
      {review.error === null ? null : <Notice variant="bad" live="assertive" className="m-3" title={review.error.message} />}
      <CodeEditor
        value={draft.value}
        type="yaml"
        readOnly={!canWrite}
        label="Keys as text"
        takesFocus
        onChange={(value) => dispatch({ type: 'typed', value })}
        onValidate={() => undefined}
        onSave={() => review.mutate()}
      />
    </>
  );
}
