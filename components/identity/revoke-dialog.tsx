'use client';

import type { ReactElement } from 'react';
import { useRef } from 'react';
import type { ApiKey } from '../../lib/contract/model.ts';
import { Ago } from '../ui/time.tsx';
import { Button } from '../ui/button.tsx';
import { Dialog, DialogBody, DialogFooter } from '../ui/dialog.tsx';
import { Notice } from '../ui/notice.tsx';

export interface RevokeDialogProps {
  readonly apiKey: ApiKey;
  readonly own: boolean;
  /** Whether nobody could manage the cluster without this key. */
  readonly lastAdmin: boolean;
  readonly pending: boolean;
  readonly error: string | null;
  readonly onRevoke: () => void;
  readonly onClose: () => void;
}

/** Asks for confirmation before a key is revoked, or explains why it cannot be. */
export function RevokeDialog({ apiKey, own, lastAdmin, pending, error, onRevoke, onClose }: RevokeDialogProps): ReactElement {
  const keep = useRef<HTMLButtonElement>(null);
  const { name, lastUsedAt } = apiKey;
  return (
    <Dialog
      open
      onOpenChange={(open) => {
        if (!open) onClose();
      }}
      initialFocus={keep}
      title={`Revoke ${name}?`}
      description={lastAdmin ? undefined : 'Everything that uses this key loses access immediately. This cannot be undone.'}
    >
      <DialogBody className="flex flex-col gap-3">
        {error === null ? null : (
          <Notice look="bad" live="assertive" title="The key was not revoked">
            {error}
          </Notice>
        )}
        {lastAdmin ? (
          <Notice
            look="warn"
            title="This is the last active admin key. Create another one first, or nobody will be able to manage this cluster."
          />
        ) : (
          <>
            <p className="text-sm">
              {lastUsedAt === null ? (
                'It has never been used.'
              ) : (
                <>
                  It was last used <Ago time={lastUsedAt} />.
                </>
              )}
            </p>
            {own ? <Notice look="warn" title="You are signed in with this key, so you will be signed out." /> : null}
          </>
        )}
      </DialogBody>
      <DialogFooter>
        <Button ref={keep} onClick={onClose}>
          {lastAdmin ? 'Close' : 'Cancel'}
        </Button>
        {lastAdmin ? null : (
          <Button look="danger" disabled={pending} onClick={onRevoke}>
            {pending ? 'Revoking' : `Revoke ${name}`}
          </Button>
        )}
      </DialogFooter>
    </Dialog>
  );
}
