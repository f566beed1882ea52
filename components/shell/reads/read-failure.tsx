import { RotateCw } from 'lucide-react';
import type { ReactElement } from 'react';
import { sessionEndedText } from '../../catalogue/session-ended.ts';
import { text } from '../../catalogue.ts';
import { paths } from '../paths.ts';
import { Button, buttonStyle } from '../../ui/button.tsx';
import { Notice } from '../../ui/notice.tsx';

export interface ReadFailureProps {
  readonly code: string;
  readonly message: string;
  readonly requestId: string | null;
  readonly onRetry: () => void;
}

/** Notice that a read has failed: what happened, the id to find it in the logs, and a button to try again. */
export function ReadFailure({ code, message, requestId, onRetry }: ReadFailureProps): ReactElement {
  if (code === 'unauthenticated') {
    return (
      <Notice
        look="warn"
        live="assertive"
        title={sessionEndedText.title}
        actions={
          <a href={paths.signIn(location.pathname + location.search)} className={buttonStyle({ size: 'sm' })}>
            {sessionEndedText.submit}
          </a>
        }
      >
        {sessionEndedText.lead}
      </Notice>
    );
  }
  if (code === 'forbidden') {
    // The same request would be refused again, so there is no button to repeat it.
    return (
      <Notice look="warn" live="assertive" title={text.failure.forbiddenTitle}>
        {text.failure.forbidden(message)}
      </Notice>
    );
  }
  if (code === 'history-expired')
    return (
      <Notice look="info" live="polite" title={text.failure.pastGoneTitle}>
        {message}
      </Notice>
    );
  if (code === 'encryption-key-missing') {
    const toCluster = (
      <a href={paths.cluster} className={buttonStyle({ size: 'sm' })}>
        {text.failure.toCluster}
      </a>
    );
    return (
      <Notice look="bad" live="assertive" title={text.failure.keyMissingTitle} actions={toCluster}>
        {message}
      </Notice>
    );
  }
  const unreachable = code === 'unreachable' || code === 'deadline';
  return (
    <Notice
      look="bad"
      live="assertive"
      title={unreachable ? text.failure.unreachableTitle : text.failure.otherTitle}
      actions={
        <Button size="sm" onClick={onRetry}>
          <RotateCw aria-hidden />
          {text.tryAgain}
        </Button>
      }
    >
      {unreachable ? text.failure.unreachableRead : message}
      {requestId === null || requestId === '' ? null : (
        <span className="mt-0.5 block font-mono text-xs">{text.failure.requestId(requestId)}</span>
      )}
    </Notice>
  );
}
