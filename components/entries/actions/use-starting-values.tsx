'use client';

import { type ReactElement, useMemo, useState } from 'react';
import type { Edit } from '../../../lib/changes/edit.ts';
import { importEdits } from '../../../lib/changes/import-edits.ts';
import type { ImportRow } from '../../../lib/changes/plan-import.ts';
import { isSecretKey, suggestsSecret } from '../../../lib/contract/secrets.ts';
import { isProduction, leafOf } from '../../../lib/contract/stages.ts';
import { usePolicies, usePolicyOf } from '../../policies/environment.tsx';
import { VISIBILITY_HINTS } from '../../policies/visibility.ts';
import { NativeSelect } from '../../ui/field.tsx';
import { CheckField, Options } from '../../ui/form-fields.tsx';
import type { EntryName } from '../review/restrictions.ts';

interface StartingValues {
  readonly edits: readonly Edit[];
  /** The keys to add to each list of the policies. */
  readonly marks: Readonly<Record<'restricted' | 'secret', readonly EntryName[]>>;
  readonly secretFields: ReactElement | null;
  readonly secretsSummary: string | null;
}

type Ticks = ReadonlyMap<string, boolean>;

/** Gives a file's values to all environments, but its secrets to only one. By default, they are restricted there and in production. */
export function useStartingValues(
  environments: readonly string[],
  plan: readonly ImportRow[] | null,
  separator: Edit['separator'],
): StartingValues {
  const [chosenOwner, setOwner] = useState('');
  const [keyTicks, setKeyTicks] = useState<Ticks>(new Map());
  const [environmentTicks, setEnvironmentTicks] = useState<Ticks>(new Map());
  const [policies, policyOf] = [usePolicies(environments), usePolicyOf(environments)];
  const owner = environments.find((name) => leafOf(name) === chosenOwner) ?? environments[0] ?? '';
  const { edits, marks, keys, secrets, restricting } = useMemo(() => {
    const all = environments.flatMap((name) => importEdits(name, plan, { overwrite: false, separator, policies }));
    const suggested = new Set(
      all.flatMap(({ namespace, key, after, secret }) =>
        suggestsSecret(policyOf(namespace), { key, value: after?.value, secret }) ? key : [],
      ),
    );
    const listed = [...new Set([...suggested, ...all.map(({ key }) => key)])];
    const ticked = new Set(listed.filter((key) => keyTicks.get(key) ?? suggested.has(key)));
    const chosen = environments.filter((name) => environmentTicks.get(leafOf(name)) ?? (name === owner || isProduction(name)));
    const secretEdits = all.filter(({ key }) => ticked.has(key));
    return {
      keys: listed,
      secrets: ticked,
      restricting: chosen,
      edits: all.flatMap((edit) =>
        ticked.has(edit.key)
          ? edit.namespace === owner
            ? { ...edit, secret: true, ifRestricted: chosen.includes(owner) || undefined }
            : []
          : edit,
      ),
      marks: {
        restricted: secretEdits.filter(({ namespace }) => chosen.includes(namespace)),
        secret: secretEdits.filter(
          ({ namespace, key, after }) => !chosen.includes(namespace) && !isSecretKey(policyOf(namespace), key, after?.value),
        ),
      },
    };
  }, [environments, plan, separator, policies, policyOf, owner, keyTicks, environmentTicks]);
  const secretFields = (
    <div className="flex flex-col gap-2 rounded-md border p-3 text-sm">
      <fieldset className="min-w-0">
        <legend className="font-medium">Which keys are secrets?</legend>
        <div className="scroll-thin flex max-h-28 flex-wrap gap-x-4 overflow-auto">
          {keys.map((key) => (
            <CheckField key={key} checked={secrets.has(key)} onChange={(on) => setKeyTicks(new Map(keyTicks).set(key, on))}>
              <span className="font-mono text-xs wrap-anywhere">{key}</span>
            </CheckField>
          ))}
        </div>
      </fieldset>
      {secrets.size === 0 ? null : (
        <div className="flex flex-wrap gap-x-6 gap-y-2">
          <label className="flex flex-col gap-1">
            <span className="font-medium">Save them only in</span>
            <NativeSelect value={leafOf(owner)} onChange={({ target }) => setOwner(target.value)}>
              <Options values={environments.map(leafOf)} />
            </NativeSelect>
          </label>
          <fieldset className="min-w-48 flex-1">
            <legend className="font-medium">Restrict them in</legend>
            <div className="flex flex-wrap gap-x-4">
              {environments.map((name) => (
                <CheckField
                  key={name}
                  checked={restricting.includes(name)}
                  onChange={(on) => setEnvironmentTicks(new Map(environmentTicks).set(leafOf(name), on))}
                >
                  {leafOf(name)}
                </CheckField>
              ))}
            </div>
            <p className="text-xs text-ink-faint">{VISIBILITY_HINTS.Restricted}</p>
          </fieldset>
        </div>
      )}
    </div>
  );
  const protection = restricting.length === 0 ? 'only masked' : `restricted in ${restricting.map(leafOf).join(', ')}`;
  const secretsSummary = secrets.size === 0 ? null : `Secrets are saved only in ${leafOf(owner)}. Their keys are ${protection}.`;
  return { edits, marks, secretsSummary, secretFields: keys.length === 0 ? null : secretFields };
}
