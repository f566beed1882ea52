import type { ReactElement } from 'react';
import { Button } from '../../ui/button.tsx';
import { Notice } from '../../ui/notice.tsx';
import type { DroppedVersion } from '../console-provider.tsx';

/** Notice that versions which this browser has seen do not belong to the cluster, or no longer do. It is shown once. */
export function RestoredNotice({
  dropped,
  onDismiss,
}: {
  readonly dropped: readonly DroppedVersion[];
  readonly onDismiss: () => void;
}): ReactElement {
  const versions = dropped.map(({ version }) => version).join(', ');
  const isOtherCluster = dropped.every(({ code }) => code === 'version-of-another-cluster');
  return (
    <div className="px-3 pt-3 sm:px-4">
      <Notice
        variant="warn"
        live="assertive"
        title="This cluster was restored"
        actions={
          <Button size="sm" onClick={onDismiss}>
            Got it
          </Button>
        }
      >
        {isOtherCluster
          ? `This browser remembered version ${versions}, which belongs to another cluster. It has been forgotten.`
          : `Your change at version ${versions} may be lost. Check what you saved last, and save it again if it is missing.`}
      </Notice>
    </div>
  );
}
