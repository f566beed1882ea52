'use client';

import { type ReactElement, useMemo, useState } from 'react';
import type { Edit } from '../../../lib/changes/edit.ts';
import { isRestrictedKey } from '../../../lib/contract/policy.ts';
import { type Masks, isMarked, suggestsSecret } from '../../../lib/contract/secrets.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import { usePolicyOf } from '../../policies/environment.tsx';
import { useServiceWide } from '../../policies/use-service-wide.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { hasRole } from '../../shell/permissions.ts';
import { CheckField } from '../../ui/form-fields.tsx';
import { Notice } from '../../ui/notice.tsx';
import { type KeyMark, isLiteralKey } from './restrictions.ts';

const NAMED_MAX = 5;

const nameOf = ({ namespace, key }: Edit): string => `${key} in ${namespace}`;

/** One tick, for the edits that one pattern covers. */
interface Offer {
  readonly key: string;
  readonly path: string;
  readonly edits: readonly Edit[];
}

interface NewSecrets {
  /** What is written to the policies before the save. */
  readonly marks: readonly KeyMark[];
  readonly isChecking: boolean;
  readonly notices: ReactElement;
}

function marksOf({ key, path, edits }: Offer, isTicked: boolean, policyOf: (namespace: string) => Masks): readonly KeyMark[] {
  // The copy of a restricted value stays masked, and so does a key that a policy marks.
  const staysMasked = ({ namespace, restrictedOrigin }: Edit): boolean =>
    restrictedOrigin !== undefined || isMarked(policyOf(namespace), key) === true;
  if (!isTicked && (!isLiteralKey(key) || edits.some(staysMasked))) return [];
  return edits.map(({ namespace }) => ({ namespace, key, path, visibility: isTicked ? 'Restricted' : 'Plain' }));
}

/** Offers to restrict new secrets in the namespaces that restrict other keys, and warns a user who may not. */
export function useNewSecrets(edits: readonly Edit[], enabled: boolean, locked: boolean): NewSecrets {
  const policyOf = usePolicyOf(edits.map(({ namespace }) => namespace));
  const { grants } = useConsole().session;
  const [declined, setDeclined] = useState<readonly string[]>([]);
  const { allowed, denied } = useMemo(() => {
    const secrets = (enabled ? edits : []).filter(({ namespace, key, before, after, secret, restores, ifRestricted }) => {
      const policy = policyOf(namespace);
      if (before !== null || after === null || restores !== undefined || policy.restricted === undefined) return false;
      return ifRestricted !== true && !isRestrictedKey(policy, key) && suggestsSecret(policy, { key, value: after.value, secret });
    });
    const mayRestrict = ({ namespace }: Edit): boolean => hasRole(grants, 'admin', namespace);
    return { allowed: secrets.filter(mayRestrict), denied: secrets.filter((edit) => !mayRestrict(edit)) };
  }, [edits, enabled, policyOf, grants]);
  const { pathOf, isChecking } = useServiceWide(allowed);
  const offers = useMemo(() => {
    const byId = new Map<string, Offer>();
    for (const edit of allowed) {
      const [key, path] = [edit.key, pathOf(edit)];
      const isCovered = (one: Edit): boolean => one.key === key && one.after !== null && pathOf(one) === path;
      byId.set(`${path} ${key}`, { key, path, edits: edits.filter(isCovered) });
    }
    return byId;
  }, [allowed, edits, pathOf]);
  const marks = useMemo(
    () => [...offers].flatMap(([id, offer]) => marksOf(offer, !declined.includes(id), policyOf)),
    [offers, declined, policyOf],
  );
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
      {offers.size === 0 || isChecking ? null : (
        <Notice
          variant="info"
          className="wrap-anywhere"
          title="New secrets. Services need the reveal permission for those that you restrict"
        >
          {Array.from(offers, ([id, { key, path, edits: covered }]) => (
            <CheckField
              key={id}
              checked={!declined.includes(id)}
              disabled={locked}
              onChange={(on) => setDeclined(on ? declined.filter((one) => one !== id) : [...declined, id])}
            >
              Restrict {key} in {covered[0]?.namespace === path ? path : `every environment of ${path}`}
            </CheckField>
          ))}
          {marks.some(({ visibility }) => visibility === 'Plain') ? <p>Unticked keys are shown to every reader, without a mask.</p> : null}
        </Notice>
      )}
    </>
  );
  return { marks, isChecking, notices };
}
