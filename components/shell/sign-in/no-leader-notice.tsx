'use client';

import { type ReactElement, useEffect, useState } from 'react';
import type { Readiness } from '../../../lib/contract/schemas/cluster.ts';
import { Notice } from '../../ui/notice.tsx';

const POLL_MS = 2_000;

/** Says before a sign-in that the node has no leader. Without a session there is no event stream, so it polls the readiness check. */
export function NoLeaderNotice(): ReactElement | null {
  const [node, setNode] = useState<string | null>(null);
  useEffect(() => {
    const check = async (): Promise<void> => {
      const response = await fetch('/health/ready', { signal: AbortSignal.timeout(POLL_MS) });
      const { failing, node: id } = (await response.json()) as Readiness;
      setNode(failing.includes('leader') || failing.includes('log') ? id : null);
    };
    // A proxy may hide the check. Signing in then reports the problem.
    const poll = (): void => void (document.hidden || check().catch(() => setNode(null)));
    poll();
    const timer = setInterval(poll, POLL_MS);
    return () => clearInterval(timer);
  }, []);
  return node === null ? null : (
    <Notice variant="warn" live="polite" title={`${node} has no leader`} className="mb-4">
      Until it has one, only API keys can sign in, and nothing can be saved.
    </Notice>
  );
}
