'use client';

import { type ReactElement, useMemo, useState } from 'react';
import type { Edit } from '../../../lib/changes/edit.ts';
import { importEdits } from '../../../lib/changes/import-edits.ts';
import type { ImportRow } from '../../../lib/changes/plan-import.ts';
import { matchesEntry } from '../../../lib/contract/coverage.ts';
import { isRestrictedKey } from '../../../lib/contract/policy.ts';
import { matchesRestricted } from '../../../lib/contract/restricted.ts';
import { isSecretKey, masksAmong, suggestsSecret } from '../../../lib/contract/secrets.ts';
import { leafOf, serviceOf } from '../../../lib/contract/stages.ts';
import { usePolicies, usePolicyOf } from '../../policies/environment.tsx';
import { VISIBILITY_HINTS } from '../../policies/visibility.ts';
import { NativeSelect } from '../../ui/field.tsx';
import { CheckField, Options } from '../../ui/form-fields.tsx';
import { type KeyMark, isLiteralKey } from '../review/restrictions.ts';

interface StartingValues {
  readonly edits: readonly Edit[];
  /** What has to be in the policies before the edits are written. */
  readonly marks: readonly KeyMark[];
  readonly secretFields: ReactElement | null;
  readonly secretsSummary: string | null;
}

/**
 * Gives a file's values to all environments, but its secrets to only one. Ticked keys are restricted, and the others are plain.
 *
 * @param isServiceWide whether that goes into the policy of the service, which also covers later environments
 */
export function useStartingValues(
  environments: readonly string[],
  plan: readonly ImportRow[] | null,
  separator: Edit['separator'],
  isServiceWide: boolean,
): StartingValues {
  const [chosenOwner, setOwner] = useState('');
  const [ticks, setTicks] = useState<ReadonlyMap<string, boolean>>(new Map());
  const [policies, policyOf] = [usePolicies(environments), usePolicyOf(environments)];
  const owner = environments.find((name) => leafOf(name) === chosenOwner) ?? environments[0] ?? '';
  const { edits, marks, keys, secrets, fixed } = useMemo(() => {
    const pathOf = (namespace: string): string => (isServiceWide ? serviceOf(namespace) : namespace);
    const all = environments.flatMap((name) => importEdits(name, plan, { overwrite: false, separator, policies }));
    const suggested = new Set(
      all.flatMap(({ namespace, key, after, secret }) =>
        suggestsSecret(policyOf(namespace), { key, value: after?.value, secret }) ? key : [],
      ),
    );
    const listed = [...new Set([...suggested, ...all.map(({ key }) => key)])];
    const chosen = listed.filter((key) => ticks.get(key) ?? suggested.has(key));
    // No tick lifts the restriction by a policy, or by the pattern of another key.
    const covered = listed.filter(
      (key) =>
        environments.every((name) => isRestrictedKey(policyOf(name), key)) ||
        chosen.some((other) => other !== key && matchesEntry(other, pathOf(owner), owner, key, matchesRestricted)),
    );
    const ticked = new Set([...chosen, ...covered]);
    const values = (plan ?? []).map(({ desired }) => desired);
    const masks = new Map(environments.map((name) => [name, masksAmong(policyOf(name), values)]));
    const isUnmasked = ({ namespace, key, after, secret }: Edit): boolean =>
      !ticked.has(key) &&
      isLiteralKey(key) &&
      !isRestrictedKey(policyOf(namespace), key) &&
      (secret === true || isSecretKey(masks.get(namespace) ?? {}, key, after?.value));
    return {
      keys: listed,
      secrets: ticked,
      fixed: new Set(covered.filter((key) => !chosen.includes(key) || isRestrictedKey(policyOf(owner), key))),
      edits: all.flatMap((edit): Edit | [] => {
        if (ticked.has(edit.key)) return edit.namespace === owner ? { ...edit, secret: true, ifRestricted: true } : [];
        return isUnmasked(edit) ? { ...edit, secret: false, isPlain: true } : edit;
      }),
      marks: all.flatMap((edit): KeyMark | [] => {
        const { namespace, key } = edit;
        const mark = { namespace, key, path: pathOf(namespace) };
        return ticked.has(key) ? { ...mark, visibility: 'Restricted' } : isUnmasked(edit) ? { ...mark, visibility: 'Plain' } : [];
      }),
    };
  }, [environments, plan, separator, policies, policyOf, owner, ticks, isServiceWide]);
  const secretFields = (
    <div className="flex flex-col gap-2 rounded-md border p-3 text-sm">
      <fieldset className="min-w-0">
        <legend className="font-medium">Which keys are secrets?</legend>
        <div className="scroll-thin flex max-h-28 flex-wrap gap-x-4 overflow-auto">
          {keys.map((key) => (
            <CheckField
              key={key}
              checked={secrets.has(key)}
              disabled={fixed.has(key)}
              onChange={(on) => setTicks(new Map(ticks).set(key, on))}
            >
              <span className="font-mono text-xs wrap-anywhere">{key}</span>
            </CheckField>
          ))}
        </div>
        <p className="text-xs text-ink-faint">
          Ticked keys are restricted. {VISIBILITY_HINTS.Restricted} The others are shown to every reader.
        </p>
      </fieldset>
      {secrets.size === 0 ? null : (
        <label className="flex flex-col gap-1 self-start">
          <span className="font-medium">Save them only in</span>
          <NativeSelect value={leafOf(owner)} onChange={({ target }) => setOwner(target.value)}>
            <Options values={environments.map(leafOf)} />
          </NativeSelect>
        </label>
      )}
    </div>
  );
  const where = isServiceWide ? 'every environment, also in later ones' : `${environments.map(leafOf).join(', ')} only`;
  const secretsSummary = secrets.size === 0 ? null : `Secrets are saved only in ${leafOf(owner)}. Their keys are restricted in ${where}.`;
  return { edits, marks, secretsSummary, secretFields: keys.length === 0 ? null : secretFields };
}
