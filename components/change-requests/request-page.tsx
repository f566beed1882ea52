'use client';

import { useQuery } from '@tanstack/react-query';
import { type ReactElement, type ReactNode, useState } from 'react';
import { useConsole } from '../shell/console-provider.tsx';
import { ReadNotices } from '../shell/reads/read-notices.tsx';
import { readState } from '../shell/reads/read-state.ts';
import { paths } from '../shell/paths.ts';
import { RequestBadge } from './request-badge.tsx';
import { RequestTimeline } from './request-timeline.tsx';
import { Ago } from '../ui/time.tsx';
import { Button } from '../ui/button.tsx';
import { Link } from '../ui/link.tsx';
import { Page, Panel } from '../ui/page.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import type { RequestName } from '../../lib/client/resources/change-requests.ts';
import { COMMENT_CHARS_MAX } from '../../lib/contract/change-requests.ts';
import type { ChangeRequest } from '../../lib/contract/schemas/change-requests.ts';
import { requestQuery } from '../shell/queries/requests.ts';
import { VersionLine } from '../entries/version-line.tsx';
import { RequestActions } from './request-actions.tsx';
import { RequestChanges } from './request-changes.tsx';
import { RequestDetails } from './request-details.tsx';
import { RequestRollout } from './request-rollout.tsx';
import { EditDialog } from './edit-dialog.tsx';
import { EditedMeanwhile, StepError } from './step-dialog.tsx';
import { ChangesSinceReview, EarlierRollouts } from './earlier-iterations.tsx';
import { useCommentDraft } from './use-comment-draft.ts';
import { LinkedText } from '../ui/linked-text.tsx';
import { type RequestProps, type StepCall, useRequestStep } from './use-request-step.ts';
import { OutageNotice } from '../shell/writes/outage-notice.tsx';
import { useIdempotent } from '../shell/writes/use-idempotent.ts';
import { Effects } from '../entries/review/edit-list.tsx';
import { useRelated } from './use-related.tsx';
import { ReachNotice } from '../inheritance/reach.tsx';
import { TextArea } from '../ui/form-fields.tsx';

/** Page of one change request. */
export function RequestPage(name: RequestName): ReactElement {
  const options = requestQuery(useConsole().api, name);
  const query = useQuery(options);
  const notices = <ReadNotices state={readState(query, null)} queryKey={options.queryKey} />;
  if (query.data === undefined)
    return (
      <Page title={`${name.namespace} #${name.number}`}>
        {notices}
        {query.isError ? null : <SkeletonLines lines={6} />}
      </Page>
    );
  return (
    <>
      <LoadedRequest request={query.data.data} notices={notices} />
      <footer>
        <VersionLine read={query.data.meta} namespaces={[name.namespace]}>
          {false}
        </VersionLine>
      </footer>
    </>
  );
}

function LoadedRequest({ request, notices }: { readonly request: ChangeRequest; readonly notices: ReactNode }): ReactElement {
  const { session } = useConsole();
  const { namespace, title } = request;
  const [readIteration, setReadIteration] = useState(request.iteration);
  const [editing, setEditing] = useState(false);
  const { resolution, ...related } = useRelated(request);
  const editedByOthers =
    readIteration < request.iteration &&
    request.steps
      .filter(({ kind }) => kind === 'edit')
      .slice(readIteration - request.iteration)
      .some(({ actor }) => actor.id !== session.actor.id);
  const iteration = editedByOthers ? readIteration : request.iteration;
  const props = { request, iteration, onRead: () => setReadIteration(request.iteration) };
  return (
    <Page
      title={
        <>
          {title} <span className="font-normal text-ink-faint">#{request.number}</span>
        </>
      }
      beside={<RequestBadge request={request} />}
      lead={
        <>
          {request.author.name} · <Ago time={request.createdAt} /> ·{' '}
          <Link href={paths.namespace(namespace)} className="underline underline-offset-2">
            {namespace}
          </Link>
        </>
      }
      actions={
        request.allowed.includes('edit') ? (
          <Button aria-label="Edit title and description" onClick={() => setEditing(true)}>
            Edit
          </Button>
        ) : undefined
      }
    >
      <div className="flex flex-col gap-4">
        {notices}
        <OutageNotice namespaces={[namespace]} />
        <EditedMeanwhile {...props} />
        <RequestActions {...props} resolution={resolution} />
        <ChangesSinceReview request={request} />
        <RequestChanges {...props} resolution={resolution} />
        <Effects resolution={resolution} />
        {related.description === '' ? null : (
          <Panel>
            <p dir="auto" className="text-sm break-words whitespace-pre-wrap">
              <LinkedText text={related.description} />
            </p>
          </Panel>
        )}
        {related.notices}
        <RequestRollout request={request} />
        {request.state === 'open' || request.state === 'draft' ? (
          <ReachNotice namespace={namespace} changes={request.changes} outcomes={resolution.outcomes} />
        ) : null}
        <RequestDetails {...props} />
        <EarlierRollouts {...props} />
        <Panel title="Activity">
          <RequestTimeline request={request} />
          <CommentBox {...props} />
        </Panel>
      </div>
      {editing ? <EditDialog {...props} onClose={() => setEditing(false)} /> : null}
    </Page>
  );
}

function CommentBox(props: RequestProps): ReactElement {
  const { request, iteration } = props;
  const { actor } = useConsole().session;
  const { pending, error, run } = useRequestStep(props);
  const { typed, text, set, clear } = useCommentDraft(request);
  const idempotent = useIdempotent();
  const comment: StepCall = async (requests) =>
    idempotent(text, async (options) => requests.comment(request, { iteration, text }, options));
  const hasReviewed = request.state === 'open' && request.reviews.some(({ reviewer }) => reviewer.id === actor.id);
  return (
    <div className="mt-4 flex flex-col gap-2">
      <TextArea
        aria-label="Comment"
        placeholder="Comment"
        rows={2}
        maxLength={COMMENT_CHARS_MAX}
        value={typed}
        onChange={({ target }) => set(target.value)}
      />
      <StepError error={error} />
      <div className="flex flex-wrap items-center justify-end gap-2">
        {hasReviewed ? (
          <Button
            aria-disabled={pending}
            onClick={() => run(async (requests) => requests.review(request, { iteration, verdict: 'withdraw', text }), clear)}
          >
            Withdraw review
          </Button>
        ) : null}
        <Button disabled={text === ''} aria-disabled={pending} onClick={() => run(comment, clear)}>
          Comment
        </Button>
      </div>
    </div>
  );
}
