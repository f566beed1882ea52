import { pendingNodesText } from '../../lib/contract/pending-nodes.ts';
import { toast } from '../ui/toast.ts';

/** Names the nodes at which withdrawn access may still work. */
export function warnOfPendingNodes(result: Parameters<typeof pendingNodesText>[0]): void {
  const text = pendingNodesText(result);
  if (text !== null) toast({ title: 'Access is not withdrawn everywhere', detail: `The change is ${text}.`, variant: 'bad' });
}
