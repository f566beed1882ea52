'use client';

import { Check, Copy } from 'lucide-react';
import { type ReactElement, useRef, useState } from 'react';
import { Button } from '../ui/button.tsx';
import { writeClipboard } from '../ui/copy-text.ts';
import { toast } from '../ui/toast.ts';
import { Dialog, DialogBody, DialogFooter } from '../ui/dialog.tsx';
import { Notice } from '../ui/notice.tsx';
import { TextField } from '../ui/form-fields.tsx';

export interface SecretDialogProps {
  readonly name: string;
  /** Secret of the key; null if the response to the request that created the key was lost. */
  readonly secret: string | null;
  /** Whether the secret is an invitation link. */
  readonly isInvitation?: boolean | undefined;
  /** Title for a secret that is not an API key. */
  readonly title?: string | undefined;
  readonly onDone: () => void;
}

/** Shows the secret of a new key once. Closing asks first, until the secret is copied or stored. */
export function SecretDialog({ name, secret, isInvitation = false, title, onDone }: SecretDialogProps): ReactElement {
  const field = useRef<HTMLInputElement>(null);
  const doneButton = useRef<HTMLButtonElement>(null);
  const [isStored, setIsStored] = useState(secret === null);
  const [copyState, setCopyState] = useState<'no' | 'copied' | 'failed'>('no');

  const copy = async (): Promise<void> => {
    field.current?.select();
    const isCopied = await writeClipboard(secret ?? '');
    setCopyState(isCopied ? 'copied' : 'failed');
    if (!isCopied) return;
    setIsStored(true);
    // A lost link can be replaced, which the secret of a key cannot.
    if (!isInvitation) return;
    toast({ title: `The invitation link for ${name} is on the clipboard` });
    onDone();
  };

  return (
    <Dialog
      open
      onOpenChange={onDone}
      losesSecret={!isStored}
      initialFocus={secret === null ? doneButton : field}
      title={title ?? (isInvitation ? `Invitation for ${name}` : `The key ${name} ${secret === null ? 'cannot be used' : 'is ready'}`)}
      description={
        secret === null
          ? undefined
          : isInvitation
            ? 'Send this link to the user. It works once, for 24 hours, and is not shown again.'
            : 'Copy the secret now. It will never be shown again, and nobody can look it up.'
      }
    >
      <DialogBody className="flex flex-col gap-4">
        {secret === null ? (
          <Notice
            variant="warn"
            title={
              isInvitation
                ? `The link for ${name} was lost with an earlier response. The user exists: choose Reset password to get a new link.`
                : 'An earlier attempt created this key, but its response was lost, and the secret with it. Revoke this key and create another one.'
            }
          />
        ) : (
          <>
            <div className="flex items-end gap-2">
              <TextField
                label={isInvitation ? 'Invitation link' : 'Secret'}
                layout="min-w-0 flex-1"
                ref={field}
                readOnly
                value={secret}
                className="font-mono"
                onFocus={(event) => event.currentTarget.select()}
              />
              <Button onClick={() => void copy()} variant="primary">
                {copyState === 'copied' ? <Check aria-hidden /> : <Copy aria-hidden />}
                {isInvitation ? 'Copy link and close' : 'Copy secret'}
              </Button>
            </div>
            <output className={copyState === 'no' ? 'sr-only' : 'text-sm text-ink-soft'}>
              {copyState === 'copied'
                ? 'Copied to the clipboard'
                : copyState === 'failed'
                  ? 'Your browser did not allow copying. Select the secret and copy it.'
                  : null}
            </output>
            <label className="flex items-center gap-2 text-sm">
              <input
                type="checkbox"
                checked={isStored}
                onChange={(event) => setIsStored(event.target.checked)}
                className="size-4 accent-accent"
              />
              {isInvitation ? 'I have copied the link' : 'I have stored the secret in a safe place'}
            </label>
          </>
        )}
      </DialogBody>
      <DialogFooter>
        <Button ref={doneButton} variant={isStored ? 'primary' : 'plain'} disabled={!isStored} onClick={onDone}>
          Done
        </Button>
      </DialogFooter>
    </Dialog>
  );
}
