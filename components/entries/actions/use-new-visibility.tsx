'use client';

import { useQueryClient } from '@tanstack/react-query';
import { type ReactElement, useState } from 'react';
import { isRestrictedKey } from '../../../lib/contract/policy.ts';
import { isMarked, isSecretKey, suggestsSecret } from '../../../lib/contract/secrets.ts';
import { isProduction, leafOf } from '../../../lib/contract/stages.ts';
import { usePolicyOf } from '../../policies/environment.tsx';
import { addPattern } from '../../policies/policy-writes.ts';
import { useMasksOf } from '../../policies/secret-masking.tsx';
import { useServiceWide } from '../../policies/use-service-wide.ts';
import type { Visibility } from '../../policies/visibility.ts';
import type { ConsoleApi } from '../../shell/queries/console-api.ts';
import { useRoleCheck } from '../../shell/permissions.ts';
import { keys } from '../../shell/queries/keys.ts';
import { showAcknowledged } from '../../shell/writes/show-acknowledged.ts';
import { Notice } from '../../ui/notice.tsx';
import { requireNewKeys } from '../review/restrictions.ts';
import { CheckField } from '../../ui/form-fields.tsx';
import type { NewKeyRow } from './new-keys-table.tsx';

function scrollIntoView(element: HTMLElement | null): void {
  element?.scrollIntoView({ block: 'nearest' });
}

function ServiceNote({ service, isMasked }: Readonly<{ service: string | undefined; isMasked: boolean }>): ReactElement | null {
  if (service === undefined) return null;
  return (
    <p>
      The key is {isMasked ? 'masked' : 'restricted'} in every environment of {service}, also in later ones.
    </p>
  );
}

interface NewVisibility extends Pick<NewKeyRow, 'isOn' | 'onSwitch' | 'isSecret'> {
  readonly visibilityIn: (namespace: string, value: string | undefined) => Visibility;
  /** Whether the user has chosen to mask the key instead. */
  readonly isMasked: boolean;
  readonly isAdmin: boolean;
  readonly isChecking: boolean;
  readonly notes: ReactElement;
  /** Writes the choice to the policies. It has to precede the values. */
  readonly prepare: (report: (done: string) => void, api: ConsoleApi) => Promise<void>;
}

/**
 * The secret switch of a new key, which only an administrator can set. If some namespaces restrict other keys, it restricts the key there,
 * and masks it elsewhere. Otherwise it starts off, because running services may lack the reveal permission. While it is off,
 * a checkbox masks a key that would be plain.
 *
 * @param values what is entered for each namespace
 */
export function useNewVisibility(namespaces: readonly string[], key: string, values: readonly (string | undefined)[]): NewVisibility {
  const queries = useQueryClient();
  const policyOf = usePolicyOf(namespaces);
  const masksIn = useMasksOf(namespaces);
  const may = useRoleCheck();
  const [chosen, setChosen] = useState<boolean | null>(null);
  const [isEverywhere, setEverywhere] = useState(false);
  const [wantsMask, setWantsMask] = useState(false);
  const isAdmin = namespaces.every((one) => may('admin', one));
  const covered = namespaces.filter((one) => isRestrictedKey(policyOf(one), key));
  const restricting = namespaces.filter((one) => covered.includes(one) || policyOf(one).restricted !== undefined);
  const others = namespaces.filter((one) => !restricting.includes(one));
  const filled = namespaces.filter((_, at) => values[at] !== undefined);
  const samples = values.some(Boolean) ? values.filter(Boolean) : [''];
  const isSuggestedIn = (one: string): boolean => samples.some((value) => suggestsSecret(policyOf(one), { key, value }));
  const canSwitch = isAdmin && covered.length < namespaces.length;
  const isRaised = canSwitch && (chosen ?? restricting.some(isSuggestedIn));
  const isMixed = isRaised && restricting.length > 0 && others.length > 0;
  const isWide = isRaised && (!isMixed || isEverywhere);
  const names = namespaces.map((namespace) => ({ namespace, key }));
  const maskable = filled.filter(
    (one) => isMarked(policyOf(one), key) === null && !isSecretKey(masksIn(one), key, values[namespaces.indexOf(one)]),
  );
  const canMask = canSwitch && !isRaised && maskable.length > 0;
  const isMasked = canMask && wantsMask;
  const { pathOf, isChecking } = useServiceWide(isWide || isMasked ? names : []);
  const service = names.map(pathOf).find((path) => !namespaces.includes(path));
  const restrictedIn = namespaces.filter(
    (one) =>
      (isRaised ? restricting : covered).includes(one) || (isWide && (service !== undefined || filled.includes(one) || isProduction(one))),
  );
  const toRestrict = restrictedIn.filter((one) => !covered.includes(one));
  const toMask = isRaised || isMasked ? maskable.filter((one) => !restrictedIn.includes(one)) : [];
  const needsPermission = toRestrict.some(
    (one) => others.includes(one) || (service !== undefined && policyOf(one).restricted?.some(({ from }) => from !== one) !== true),
  );

  const prepare: NewVisibility['prepare'] = async (report, api) => {
    const patterns = [
      ...toRestrict.map((namespace) => ({ namespace, list: 'restricted', done: 'Restricted' }) as const),
      ...toMask.map((namespace) => ({ namespace, list: 'secret', done: 'Masked' }) as const),
    ];
    await requireNewKeys(
      api,
      patterns.map(({ namespace }) => ({ namespace, key })),
    );
    for (const { namespace, list, done } of service === undefined ? patterns : patterns.slice(0, 1)) {
      const path = service ?? namespace;
      await addPattern(api, path, list, key);
      report(`${done} ${key} in ${path}.`);
      await showAcknowledged(queries, keys.policies());
    }
  };
  const notes = (
    <>
      {isAdmin || covered.length === namespaces.length ? null : <p>Only an administrator can restrict a key.</p>}
      {canMask ? (
        <CheckField checked={wantsMask} onChange={setWantsMask}>
          Mask it, without restricting it
        </CheckField>
      ) : null}
      <ServiceNote service={service} isMasked={isMasked} />
      {isMixed ? (
        <CheckField checked={isEverywhere} onChange={setEverywhere}>
          Restrict it in {others.map(leafOf).join(', ')} too
        </CheckField>
      ) : null}
      {needsPermission ? (
        <div ref={scrollIntoView} className="mt-1.5">
          <Notice variant="warn" live="polite" title="Grant the reveal permission to your services first">
            Without it, they get no more updates from these environments, and cannot start.
          </Notice>
        </div>
      ) : null}
    </>
  );
  return {
    isOn: isRaised || covered.length === namespaces.length,
    onSwitch: canSwitch ? setChosen : undefined,
    isMasked,
    isSecret: isRaised || isMasked || namespaces.some(isSuggestedIn),
    visibilityIn: (one, value) => {
      if (restrictedIn.includes(one)) return 'Restricted';
      return toMask.includes(one) || isSecretKey(masksIn(one), key, value) ? 'Masked' : 'Plain';
    },
    isAdmin,
    isChecking,
    notes,
    prepare,
  };
}
