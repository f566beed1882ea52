'use client';

import { useQueryClient } from '@tanstack/react-query';
import { type ReactElement, useState } from 'react';
import { isRestrictedKey } from '../../../lib/contract/policy.ts';
import { isMarked, isSecretKey, suggestsSecret } from '../../../lib/contract/secrets.ts';
import { isProduction, leafOf } from '../../../lib/contract/stages.ts';
import { usePolicyOf } from '../../policies/environment.tsx';
import { addPattern } from '../../policies/policy-writes.ts';
import { useServiceWide } from '../../policies/use-service-wide.ts';
import { type Visibility, VISIBILITY_HINTS } from '../../policies/visibility.ts';
import type { ConsoleApi } from '../../shell/queries/console-api.ts';
import { useRoleCheck } from '../../shell/permissions.ts';
import { keys } from '../../shell/queries/keys.ts';
import { showAcknowledged } from '../../shell/writes/show-acknowledged.ts';
import { Notice } from '../../ui/notice.tsx';
import { isLiteralKey, requireNewKeys } from '../review/restrictions.ts';
import { SelectField, Options } from '../../ui/form-fields.tsx';

/** `Mixed` restricts the key in the environments that restrict other keys, and masks it elsewhere. */
type Choice = Visibility | 'Mixed';

const CHOICES: readonly Choice[] = ['Plain', 'Masked', 'Mixed', 'Restricted'];

function scrollIntoView(element: HTMLElement | null): void {
  element?.scrollIntoView({ block: 'nearest' });
}

interface NewVisibility {
  /** Whether the user has chosen to mask or restrict the key. */
  readonly isRaised: boolean;
  /** Whether the user has chosen to show a key that would be masked. */
  readonly isUnmasked: boolean;
  readonly isAdmin: boolean;
  readonly isChecking: boolean;
  /** The namespaces in which the key is or becomes restricted. */
  readonly restrictedIn: readonly string[];
  readonly control: ReactElement;
  /** Writes the choice to the policies. It has to precede the values. */
  readonly prepare: (report: (done: string) => void, api: ConsoleApi) => Promise<void>;
}

/** The visibility of a new key in some namespaces. An administrator can change what detection gives, but not go below a policy's pattern. */
export function useNewVisibility(namespaces: readonly string[], key: string, values: readonly (string | undefined)[]): NewVisibility {
  const queries = useQueryClient();
  const policyOf = usePolicyOf(namespaces);
  const may = useRoleCheck();
  const [chosen, setChosen] = useState<Choice | null>(null);
  const isAdmin = namespaces.every((one) => may('admin', one));
  const covered = namespaces.filter((one) => isRestrictedKey(policyOf(one), key));
  const restricting = namespaces.filter((one) => covered.includes(one) || policyOf(one).restricted !== undefined);
  const widest = namespaces.filter(
    (one, at) => Boolean(values[at]) || namespaces.length === 1 || restricting.includes(one) || isProduction(one),
  );
  const isPlain = namespaces.length === 0 || namespaces.some((one) => !isSecretKey(policyOf(one), key, ...values));
  const given = isPlain ? 'Plain' : covered.length < namespaces.length ? 'Masked' : 'Restricted';
  const isMixed = restricting.length > 0 && restricting.length < namespaces.length;
  const lowest = isLiteralKey(key) && namespaces.every((one) => isMarked(policyOf(one), key) !== true) ? 'Plain' : given;
  const offered = CHOICES.slice(CHOICES.indexOf(lowest)).filter((one) => one !== 'Mixed' || isMixed);
  const typed = values.some(Boolean) ? values.filter(Boolean) : [''];
  const isSuggested = restricting.some((one) => typed.some((value) => suggestsSecret(policyOf(one), { key, value })));
  const wanted = isAdmin ? (chosen ?? (isSuggested ? 'Mixed' : 'Plain')) : 'Plain';
  const choice = wanted === 'Mixed' && !isMixed ? 'Restricted' : wanted;
  const shown = offered.includes(choice) && (choice !== 'Plain' || chosen !== null) ? choice : given;
  const isUnmasked = chosen === 'Plain' && shown === 'Plain' && given !== 'Plain';
  const names = namespaces.map((namespace) => ({ namespace, key }));
  const { pathOf, isChecking } = useServiceWide(isUnmasked || (choice === 'Restricted' && given !== 'Restricted') ? names : []);
  const service = names.map(pathOf).find((path) => !namespaces.includes(path));
  const restrictedIn = { Plain: covered, Masked: covered, Mixed: restricting, Restricted: service === undefined ? widest : namespaces }[
    choice
  ];
  const toRestrict = restrictedIn.filter((one) => !covered.includes(one));
  const needsMask = (one: string): boolean =>
    choice === 'Masked'
      ? isMarked(policyOf(one), key) !== true
      : isMarked(policyOf(one), key) === null && !isSecretKey(policyOf(one), key, ...values);
  const toMask = namespaces.filter((one) => choice !== 'Plain' && !restrictedIn.includes(one) && needsMask(one));

  const prepare: NewVisibility['prepare'] = async (report, api) => {
    const exempt = toMask.find((one) => isMarked(policyOf(one), key) === false);
    if (exempt !== undefined) throw new Error(`A pattern unmasks ${key} in ${exempt}. Remove it in Settings first.`);
    const patterns = [
      ...toRestrict.map((namespace) => ({ namespace, list: 'restricted', pattern: key, done: 'Restricted' }) as const),
      ...toMask.map((namespace) => ({ namespace, list: 'secret', pattern: key, done: 'Masked' }) as const),
      ...(isUnmasked ? namespaces : []).map((namespace) => ({ namespace, list: 'secret', pattern: `!${key}`, done: 'Unmasked' }) as const),
    ];
    await requireNewKeys(
      api,
      patterns.map(({ namespace }) => ({ namespace, key })),
    );
    for (const { namespace, list, pattern, done } of service === undefined ? patterns : patterns.slice(0, 1)) {
      const path = service ?? namespace;
      await addPattern(api, path, list, pattern);
      report(`${done} ${key} in ${path}.`);
      await showAcknowledged(queries, keys.policies());
    }
  };
  const control = (
    <>
      <SelectField
        label="Visibility"
        hint={`${hintOf(
          shown,
          namespaces.filter((one) => !restrictedIn.includes(one)),
          service,
        )}${isAdmin ? '' : ' An administrator can change it.'}`}
        value={shown}
        disabled={!isAdmin}
        onChange={({ target }) => setChosen(target.value as Choice)}
      >
        <Options
          values={offered}
          labels={{
            Plain: 'Plain',
            Masked: 'Masked',
            Mixed: `Restricted in ${restricting.map(leafOf).join(', ')}`,
            Restricted: 'Restricted',
          }}
        />
      </SelectField>
      {toRestrict.some(
        (one) =>
          !restricting.includes(one) || (service !== undefined && policyOf(one).restricted?.some(({ from }) => from !== one) !== true),
      ) ? (
        <div ref={scrollIntoView}>
          <Notice variant="warn" live="polite" title="Grant the reveal permission to your services first">
            Without it, they get no more updates from these environments, and cannot start.
          </Notice>
        </div>
      ) : null}
    </>
  );
  return { isRaised: chosen !== null && choice !== 'Plain', isUnmasked, isAdmin, isChecking, restrictedIn, control, prepare };
}

function hintOf(choice: Choice, unrestricted: readonly string[], service: string | undefined): string {
  if (choice === 'Plain' || choice === 'Masked') return VISIBILITY_HINTS[choice];
  if (service !== undefined) return `${VISIBILITY_HINTS.Restricted} Services need it too, in every environment of ${service}.`;
  const rest = unrestricted.length === 0 ? '' : ` Not restricted in ${unrestricted.map(leafOf).join(', ')}.`;
  return `${VISIBILITY_HINTS.Restricted} Services need it too.${rest}`;
}
