'use client';

import { type ReactElement, useState } from 'react';
import { REVOCATIONS } from '../../lib/client/revoke-leftover.ts';
import type { Leftover, Leftovers } from '../../lib/contract/schemas/users.ts';
import { Badge } from '../ui/badge.tsx';
import { Button } from '../ui/button.tsx';
import { Notice } from '../ui/notice.tsx';
import { InfoDialog } from '../ui/info-dialog.tsx';

export interface LeftoversDialogProps {
  /** Name of the removed user. */
  readonly name: string;
  readonly leftovers: Leftovers;
  readonly onRevoke: (item: Leftover) => Promise<void>;
  readonly onClose: () => void;
}

/** Lists what a removed user has left behind, with a button to revoke each. */
export function LeftoversDialog({ name, leftovers, onRevoke, onClose }: LeftoversDialogProps): ReactElement {
  const [outcomes, setOutcomes] = useState<ReadonlyMap<Leftover, 'pending' | 'done' | Error>>(new Map());
  const canRevoke = (item: Leftover): boolean => item.revocable && typeof outcomes.get(item) !== 'string';
  const revoke = async (items: readonly Leftover[]): Promise<void> => {
    setOutcomes((before) => new Map([...before, ...items.map((item) => [item, 'pending'] as const)]));
    for (const item of items) {
      const outcome = await onRevoke(item).then(
        () => 'done' as const,
        (error: unknown) => (error instanceof Error ? error : new Error('Something went wrong')),
      );
      setOutcomes((before) => new Map([...before, [item, outcome]]));
    }
  };
  return (
    <InfoDialog
      onClose={onClose}
      actions={
        <Button variant="danger" disabled={!leftovers.items.some(canRevoke)} onClick={() => void revoke(leftovers.items.filter(canRevoke))}>
          Revoke all
        </Button>
      }
      title={`${name} is removed, but left these behind`}
      description="They stay in effect until you revoke them. Services that use a revoked key lose access at once."
    >
      {leftovers.complete ? null : (
        <Notice variant="warn" title="This list may be incomplete. Run confman users leftovers to check again." />
      )}
      <ul className="flex flex-col gap-3 text-sm" aria-live="polite">
        {leftovers.items.map((item) => {
          const outcome = outcomes.get(item);
          const { verb, done } = REVOCATIONS[item.kind];
          return (
            <li key={item.text} className="flex items-start justify-between gap-3">
              <div className="min-w-0 break-words">
                <p className="first-letter:uppercase">{item.text}</p>
                {outcome instanceof Error ? <p className="text-bad">{outcome.message}</p> : null}
              </div>
              {outcome === 'done' ? (
                <Badge tone="ok">{done}</Badge>
              ) : item.revocable ? (
                <Button size="sm" disabled={!canRevoke(item)} aria-label={`${verb} ${item.text}`} onClick={() => void revoke([item])}>
                  {verb}
                </Button>
              ) : null}
            </li>
          );
        })}
      </ul>
    </InfoDialog>
  );
}
