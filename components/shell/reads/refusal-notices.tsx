import type { ReactElement } from 'react';
import type { Problem } from '../../../lib/contract/schemas/problem.ts';
import { buttonStyle } from '../../ui/button.tsx';
import { Notice } from '../../ui/notice.tsx';
import { useConsole } from '../console-provider.tsx';
import { SESSION_ENDED } from '../labels.ts';
import { paths } from '../paths.ts';
import { withoutHistories } from './format-freshness.ts';
import type { FirstFailure } from './read-state.ts';

/** Notice that a node lacks a version that this browser has seen, and the leader cannot or may not stand in. */
export function WaitingNotice({ problem }: { readonly problem: Problem }): ReactElement {
  const { node } = useConsole().choice;
  const report = problem.groups?.[0];
  return (
    <Notice variant="wait" live="polite" title={<span data-testid="waiting">{report?.node ?? node ?? 'This node'} is behind</span>}>
      {node === null ? 'No leader can serve this page instead.' : 'Your read settings ask for this node.'} What you have saved is safe, and
      the page updates by itself.
      {report && ` ${report.node} is at ${report.applied}, waiting for ${withoutHistories(report.required)}.`}
      {report?.reason === undefined ? null : ` The node says: ${report.reason}`}
    </Notice>
  );
}

/** The same request would be refused again, so there is no button to repeat it. */
export function RefusalNotice({ code, message }: Pick<FirstFailure, 'code' | 'message'>): ReactElement {
  if (code === 'unauthenticated') {
    return (
      <Notice
        variant="warn"
        live="assertive"
        title="Signed out"
        actions={
          <a href={paths.signIn(location.pathname + location.search)} className={buttonStyle({ size: 'sm' })}>
            Sign in
          </a>
        }
      >
        {SESSION_ENDED}
      </Notice>
    );
  }
  if (code === 'forbidden') {
    return (
      <Notice variant="warn" live="assertive" title="You do not have access to this">
        Ask an administrator, or sign in as somebody else. The node says: {message}
      </Notice>
    );
  }
  if (code === 'namespace-not-found')
    return (
      <Notice variant="info" live="polite" title="Namespace not found">
        The node says: {message}
      </Notice>
    );
  if (code === 'history-expired')
    return (
      <Notice variant="info" live="polite" title="These values have expired or were purged">
        {message}
      </Notice>
    );
  const clusterLink = (
    <a href={paths.cluster} className={buttonStyle({ size: 'sm' })}>
      Open the cluster page
    </a>
  );
  return (
    <Notice variant="bad" live="assertive" title="These values cannot be decrypted on this node" actions={clusterLink}>
      {message}
    </Notice>
  );
}
