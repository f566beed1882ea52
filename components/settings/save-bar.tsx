'use client';

import type { ReactElement, ReactNode } from 'react';
import { isConfmanError } from '../../lib/client/errors.ts';
import { errorText } from '../shell/field-errors.ts';
import { type Conflict, ConflictNotice, type TheirChange } from '../shell/writes/conflict-notice.tsx';
import { OutageNotice } from '../shell/writes/outage-notice.tsx';
import { Button } from '../ui/button.tsx';
import { Notice } from '../ui/notice.tsx';
import { FIELD_NAMES, FIELDS } from './policy-fields.ts';
import type { PolicyDrafts } from './use-policy-drafts.ts';
import type { PolicySave } from './use-policy-save.ts';
import { TypedName } from '../ui/typed-name.tsx';
import { Refusal } from './refusal.tsx';
import { pathText } from './rules.ts';
import { lacksLeader } from '../shell/writes/write-failure.ts';
import { TextField } from '../ui/form-fields.tsx';

const TEXT_CHARS_MAX = 200;

/** What somebody else has saved in the fields that the user has changed too. */
function conflictOf(drafts: PolicyDrafts): Conflict | null {
  const changes = drafts.edited.flatMap(({ path, stored, conflicts }) =>
    conflicts.map((name): TheirChange => {
      const theirs = drafts.storedText(path, name);
      return {
        label: `${FIELDS[name].label} in ${pathText(path)}`,
        text: (name === 'schemas' ? JSON.stringify(stored.schemas ?? []) : theirs).slice(0, TEXT_CHARS_MAX),
        choose: (side) => drafts.set(path, name, side === 'mine' ? drafts.textOf(path, name) : theirs, true),
      };
    }),
  );
  return changes.length === 0 ? null : { changes };
}

interface SaveBarProps {
  readonly drafts: PolicyDrafts;
  readonly saving: PolicySave;
  /** List items that say where the edits take effect. */
  readonly children: ReactNode;
}

/** The review of unsaved settings: lists them with their reach, conflicts, errors and effects, and saves them. */
export function SaveBar({ drafts, saving, children }: SaveBarProps): ReactElement {
  const { edited } = drafts;
  const { previews, findings, error, isOvertaken, isPending, isBlocked, emergency, confirmations, save } = saving;
  const messages = [
    ...edited.flatMap(({ path, errors }) =>
      FIELD_NAMES.flatMap((name) => (errors[name] === undefined ? [] : [`Correct “${FIELDS[name].label}” in ${pathText(path)} first.`])),
    ),
    ...(error === null ? [] : [errorText(error)]),
  ];
  return (
    <section aria-label="Unsaved settings" className="flex shrink-0 flex-col gap-2 border-t border-accent/30 bg-surface px-4 py-2">
      {/* oxlint-disable-next-line jsx-a11y/no-noninteractive-tabindex -- the list must scroll by keyboard too */}
      <div tabIndex={0} className="scroll-thin flex max-h-[30dvh] flex-col gap-2 overflow-auto empty:hidden">
        <OutageNotice />
        <ConflictNotice conflict={conflictOf(drafts) ?? (isOvertaken ? { changes: [] } : null)} />
        {previews.map(
          (one) =>
            one.error &&
            !lacksLeader(one.error) &&
            !isConfmanError(one.error, 'version-conflict') && <Refusal key={one.edited.path} edited={one.edited} error={one.error} />,
        )}
        {messages.length === 0 ? null : <Notice variant={error === null ? 'warn' : 'bad'} live="polite" title={messages.join(' ')} />}
        <ul aria-label="Reach of the edits" className="text-sm">
          {children}
        </ul>
        {findings.length === 0 ? null : (
          <Notice variant="warn" live="polite" title="Check this before saving">
            <ul className="list-inside list-disc break-words">
              {findings.map((finding, at) => (
                <li key={at}>{finding}</li>
              ))}
            </ul>
          </Notice>
        )}
      </div>
      {emergency === null ? null : (
        <TextField
          label="Reason for the emergency change"
          hint="It is audited. Without an emergency, first propose these values as overrides."
          maxLength={200}
          value={emergency.reason}
          onChange={({ target }) => emergency.set(target.value)}
        />
      )}
      {confirmations.map(({ path, why, typed, set }) => (
        <TypedName key={path} label={`${why}. Type its name to confirm`} value={typed} onChange={set} />
      ))}
      <div className="flex flex-wrap items-center gap-2">
        <Button variant="primary" aria-disabled={isBlocked} onClick={save}>
          {isPending ? 'Saving' : findings.length === 0 ? 'Save' : 'Confirm and save'}
        </Button>
        <Button variant="quiet" disabled={isPending} onClick={() => edited.map(({ path }) => drafts.discard(path))}>
          Discard
        </Button>
      </div>
    </section>
  );
}
