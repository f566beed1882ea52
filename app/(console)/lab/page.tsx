import type { Metadata } from 'next';
import type { ReactElement } from 'react';
import { nodeHandle } from '@/app/_server/node-handle.ts';
import { LabPage } from '@/components/lab/lab-page.tsx';

export const metadata: Metadata = { title: 'Consistency lab' };

/**
 * Page of the consistency lab. It needs no data of its own, because the experiment runs in the browser, and the layout provides the
 * cluster's status.
 */
export default function Page(): ReactElement {
  const { nodeId, settings } = nodeHandle();
  return <LabPage lab={settings.lab} via={nodeId} />;
}
