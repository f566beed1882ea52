'use client';

import { type ReactElement, useMemo, useState } from 'react';
import { type Edit, editId } from '../../../lib/changes/edit.ts';
import { type PolicyInForce, isRestrictedKey } from '../../../lib/contract/policy.ts';
import { isMarked, suggestsSecret } from '../../../lib/contract/secrets.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import { usePolicies, usePolicyOf } from '../../policies/environment.tsx';
import { useServiceWide } from '../../policies/use-service-wide.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { hasRole } from '../../shell/permissions.ts';
import { CheckField } from '../../ui/form-fields.tsx';
import { Notice } from '../../ui/notice.tsx';
import type { KeyMark } from './restrictions.ts';

const NAMED_MAX = 5;
const NO_EDITS: readonly Edit[] = [];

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

/**
 * Returns how an edit stores a new secret without a restriction; null if it does not. Under an exempt key, every new value counts, because
 * the exemption was made for an earlier one.
 */
function exposureOf(edit: Edit, policy: PolicyInForce): 'exempt' | 'restrictable' | 'readable' | null {
  const { key, before, after, secret, restores, ifRestricted } = edit;
  if (after === null || ifRestricted === true || isRestrictedKey(policy, key) || before?.value === after.value) return null;
  if (after.isSecret === true) return before === null ? 'restrictable' : null;
  if (isMarked(policy, key) === false) return after.value !== '' && suggestsSecret({}, { key, value: after.value }) ? 'exempt' : null;
  if (!suggestsSecret(policy, { key, value: after.value, secret })) return null;
  if (before === null && restores === undefined && policy.restricted !== undefined) return 'restrictable';
  const wasSecret = before !== null && before.value !== '' && suggestsSecret(policy, { key, value: before.value });
  return wasSecret || after.value === '' ? null : 'readable';
}

function Warning({ title, edits, children }: Readonly<{ title: string; edits: readonly Edit[]; children: string }>): ReactElement | null {
  return edits.length === 0 ? null : (
    <Notice variant="warn" live="polite" className="wrap-anywhere" title={`${title}: ${joinTruncated(edits.map(nameOf), NAMED_MAX)}`}>
      {children}
    </Notice>
  );
}

/**
 * Warns whenever a value becomes a secret that is not restricted. For a new key in a namespace that restricts other keys, or one that its
 * source calls a secret, an administrator is offered the restriction instead.
 *
 * @param enabled false if the dialog itself has decided who sees its keys. Only exemptions are then warned of
 */
export function useNewSecrets(edits: readonly Edit[], enabled: boolean, locked: boolean): NewSecrets {
  const namespaces = edits.map(({ namespace }) => namespace);
  const [{ isLoaded }, policyOf] = [usePolicies(namespaces), usePolicyOf(namespaces)];
  const { grants } = useConsole().session;
  const [declined, setDeclined] = useState<readonly string[]>([]);
  const {
    offered: allowed = NO_EDITS,
    readable = NO_EDITS,
    exempt = NO_EDITS,
  } = useMemo(() => {
    const kindOf = (edit: Edit): string => {
      const exposure = exposureOf(edit, policyOf(edit.namespace));
      if (exposure === null || (!enabled && exposure !== 'exempt')) return 'none';
      if (exposure !== 'restrictable') return exposure;
      // A value that its source calls a secret is a hazard instead.
      return hasRole(grants, 'admin', edit.namespace) ? 'offered' : edit.after?.isSecret === true ? 'none' : 'readable';
    };
    return Object.fromEntries(groupBy(isLoaded ? edits : [], kindOf));
  }, [edits, enabled, isLoaded, policyOf, grants]);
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
    () =>
      [...offers].flatMap(([id, { key, path, edits: covered }]) =>
        declined.includes(id) ? [] : covered.map(({ namespace }) => ({ namespace, key, path })),
      ),
    [offers, declined],
  );
  // A pattern of the service also restricts the key in the other environments.
  const marked = new Set(marks.map(editId));
  const unmarked = (some: readonly Edit[]): readonly Edit[] => some.filter((edit) => !marked.has(editId(edit)));
  const mayRestrict = readable.every(({ namespace }) => hasRole(grants, 'admin', namespace));
  const notices = (
    <>
      <Warning title="Not masked" edits={unmarked(exempt)}>
        This looks like a secret, but a policy exempts its key. Every reader sees it, and Select all includes it in a promotion.
      </Warning>
      <Warning title="Not restricted" edits={unmarked(readable)}>
        {`Every reader can show this secret. ${mayRestrict ? 'To prevent that,' : 'Ask an administrator to'} restrict the key first.`}
      </Warning>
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
          {declined.some((id) => offers.has(id)) ? <p>Every reader can show the value of an unticked key.</p> : null}
        </Notice>
      )}
    </>
  );
  return { marks, isChecking, notices };
}
