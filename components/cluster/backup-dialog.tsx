'use client';

import { type ReactElement, useRef } from 'react';
import { bytesText } from './format-units.ts';
import { Button } from '../ui/button.tsx';
import { Dialog, DialogBody, DialogFooter } from '../ui/dialog.tsx';
import { keysAtRiskText } from '../../lib/contract/encryption-warnings.ts';
import { BackupContent } from '../encryption/encryption-panel.tsx';
import { Notice } from '../ui/notice.tsx';
import { type BackupControls, useBackup } from './use-backup.ts';

const NO_QUORUM = 'No majority of the nodes responds. You can back up what one node has, but it may lack the newest changes.';

/** Dialog that explains the content of a backup of the whole cluster, and downloads it. Closing the dialog cancels the download. */
export function BackupDialog({ onClose }: { readonly onClose: () => void }): ReactElement {
  const { state, start, cancel } = useBackup();
  const closeButton = useRef<HTMLButtonElement>(null);
  const running = state.kind === 'running';
  const close = (): void => {
    cancel();
    onClose();
  };
  return (
    <Dialog open onOpenChange={(open) => (open ? undefined : close())} title="Download a backup?" initialFocus={closeButton}>
      <DialogBody className="flex flex-col gap-3">
        <p className="text-ink-soft">
          The backup is a single file with the state of the whole cluster: values, history, audit log and API keys (as hashes). It is
          verified before you get it, and people can keep working in the meantime.
        </p>
        <p className="text-ink-soft">
          <BackupContent /> Store the backup where only people with full access can read it.
        </p>
        <State state={state} />
      </DialogBody>
      <DialogFooter>
        <Button ref={closeButton} variant="quiet" onClick={close}>
          {state.kind === 'done' ? 'Close' : 'Cancel'}
        </Button>
        {state.kind === 'done' ? null : (
          <Button
            variant="primary"
            aria-disabled={running}
            onClick={() => (running ? undefined : start(state.kind === 'no-quorum' ? 'eventual' : 'linearizable'))}
          >
            {running ? 'Backing up' : state.kind === 'no-quorum' ? 'Back up what one node has' : 'Back up'}
          </Button>
        )}
      </DialogFooter>
    </Dialog>
  );
}

function State({ state }: { readonly state: BackupControls['state'] }): ReactElement | null {
  switch (state.kind) {
    case 'idle':
      return null;
    case 'running':
      return (
        <div className="flex flex-col gap-1.5 text-sm">
          <progress
            aria-label="Backup progress"
            className="h-1.5 w-full accent-accent"
            {...(state.ofBytes === null ? {} : { value: state.bytes, max: state.ofBytes })}
          />
          <span className="tnum text-ink-soft">
            {state.bytes === 0
              ? 'Creating and verifying the backup'
              : `${bytesText(state.bytes)}${state.ofBytes === null ? '' : ` of ${bytesText(state.ofBytes)}`}`}
          </span>
        </div>
      );
    case 'failed':
    case 'no-quorum':
      return (
        <Notice variant="bad" live="assertive" title="The backup failed">
          {state.kind === 'failed' ? state.message : NO_QUORUM}
        </Notice>
      );
    case 'done':
      return (
        <>
          <Notice variant="ok" live="polite" title={state.version === null ? 'Downloaded' : `Downloaded, as of version ${state.version}`}>
            <span className="font-mono text-xs break-all">{state.name}</span>, {bytesText(state.bytes)}
          </Notice>
          {state.keysAtRisk.length === 0 ? null : (
            <Notice variant="warn" live="assertive" title="Its encryption key may be lost">
              {keysAtRiskText(state.keysAtRisk)}
            </Notice>
          )}
        </>
      );
  }
}
