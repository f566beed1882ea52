'use client';

import { type ReactElement, useMemo, useState } from 'react';
import { type Edit, editId } from '../../../lib/changes/edit.ts';
import { isRestrictedKey } from '../../../lib/contract/policy.ts';
import { suggestsSecret } from '../../../lib/contract/secrets.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import { usePolicyOf } from '../../policies/environment.tsx';
import { useConsole } from '../../shell/console-provider.tsx';
import { hasRole } from '../../shell/permissions.ts';
import { CheckField } from '../../ui/form-fields.tsx';
import { Notice } from '../../ui/notice.tsx';

const NAMED_MAX = 5;

const nameOf = ({ namespace, key }: Edit): string => `${key} in ${namespace}`;

interface NewSecrets {
  /** The edits whose keys are restricted before the save. */
  readonly toRestrict: readonly Edit[];
  readonly notices: ReactElement;
}

/** Offers to restrict new secrets in the namespaces that restrict other keys, and warns a user who may not. */
export function useNewSecrets(edits: readonly Edit[], enabled: boolean, locked: boolean): NewSecrets {
  const policyOf = usePolicyOf(edits.map(({ namespace }) => namespace));
  const { grants } = useConsole().session;
  const [declined, setDeclined] = useState<readonly string[]>([]);
  const { offered, denied, toRestrict } = useMemo(() => {
    const secrets = (enabled ? edits : []).filter(({ namespace, key, before, after, secret, restores, ifRestricted }) => {
      const policy = policyOf(namespace);
      if (before !== null || after === null || restores !== undefined || policy.restricted === undefined) return false;
      return ifRestricted !== true && !isRestrictedKey(policy, key) && suggestsSecret(policy, { key, value: after.value, secret });
    });
    const allowed = secrets.filter(({ namespace }) => hasRole(grants, 'admin', namespace));
    return {
      offered: allowed,
      denied: secrets.filter((edit) => !allowed.includes(edit)),
      toRestrict: allowed.filter((edit) => !declined.includes(editId(edit))),
    };
  }, [edits, enabled, policyOf, grants, declined]);
  const notices = (
    <>
      {denied.length === 0 ? null : (
        <Notice
          variant="warn"
          live="polite"
          className="wrap-anywhere"
          title={`Not restricted: ${joinTruncated(denied.map(nameOf), NAMED_MAX)}`}
        >
          Other secrets there are restricted, but every reader could show this one. Ask an administrator to restrict the key first.
        </Notice>
      )}
      {offered.length === 0 ? null : (
        <Notice
          variant="info"
          className="wrap-anywhere"
          title="New secrets. Services need the reveal permission for those that you restrict"
        >
          {offered.map((edit) => (
            <CheckField
              key={editId(edit)}
              checked={toRestrict.includes(edit)}
              disabled={locked}
              onChange={(on) => setDeclined(on ? declined.filter((id) => id !== editId(edit)) : [...declined, editId(edit)])}
            >
              Restrict {nameOf(edit)}
            </CheckField>
          ))}
        </Notice>
      )}
    </>
  );
  return { toRestrict, notices };
}
