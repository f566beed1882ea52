'use client';

import { type ReactElement, useMemo, useState } from 'react';
import { type Edit, editId } from '../../../lib/changes/edit.ts';
import { CheckField } from '../../ui/form-fields.tsx';
import { Notice } from '../../ui/notice.tsx';
import type { Proposal } from './proposal.ts';

/** A consent covers one version of the target, so a conflict asks again. */
const consentId = (edit: Edit): string => `${edit.before?.version} ${editId(edit)}`;

/** Asks for a confirmation of each promoted document whose secret fields would change. */
export function useSecretFields(
  edits: readonly Edit[],
  changesSecrets: Proposal['changesSecrets'],
  locked: boolean,
): { readonly isConfirmed: boolean; readonly notice: ReactElement | null } {
  const documents = useMemo(() => (changesSecrets === undefined ? [] : edits.filter(changesSecrets)), [edits, changesSecrets]);
  const [confirmed, setConfirmed] = useState<ReadonlySet<string>>(new Set());
  const confirm = (id: string, on: boolean): void =>
    setConfirmed(new Set(on ? [...confirmed, id] : [...confirmed].filter((one) => one !== id)));
  const notice =
    documents.length === 0 ? null : (
      <Notice variant="warn" live="polite" className="wrap-anywhere" title="A document is promoted with its secret fields">
        <p>They replace those of the target, such as its password. Confirm each document to go on.</p>
        {documents.map((edit) => (
          <CheckField
            key={editId(edit)}
            checked={confirmed.has(consentId(edit))}
            disabled={locked}
            onChange={(on) => confirm(consentId(edit), on)}
          >
            Copy the secret fields of {edit.key} to {edit.namespace}
          </CheckField>
        ))}
      </Notice>
    );
  return { isConfirmed: documents.every((edit) => confirmed.has(consentId(edit))), notice };
}
