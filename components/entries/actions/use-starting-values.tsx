'use client';

import { type ReactElement, useMemo, useState } from 'react';
import { type Content, type Edit, editId } from '../../../lib/changes/edit.ts';
import { importEdits } from '../../../lib/changes/import-edits.ts';
import type { ImportRow } from '../../../lib/changes/plan-import.ts';
import { matchesEntry } from '../../../lib/contract/coverage.ts';
import { type PolicyInForce, isRestrictedKey } from '../../../lib/contract/policy.ts';
import { matchesRestricted } from '../../../lib/contract/restricted.ts';
import { isSecretKey, masksAmong, suggestsSecret } from '../../../lib/contract/secrets.ts';
import { leafOf, serviceOf } from '../../../lib/contract/stages.ts';
import { suggestType } from '../../../lib/values/suggest-type.ts';
import { usePolicies, usePolicyOf } from '../../policies/environment.tsx';
import { NativeSelect } from '../../ui/field.tsx';
import { Options } from '../../ui/form-fields.tsx';
import type { KeyMark } from '../review/restrictions.ts';
import { type NewKeyRow, NewKeysTable } from './new-keys-table.tsx';
import { type NewRow, type NewValues, useNewValues } from './use-new-values.ts';

interface StartingValues {
  readonly edits: readonly Edit[];
  /** What has to be in the policies before the edits are written. */
  readonly marks: readonly KeyMark[];
  readonly table: ReactElement | null;
}

interface Input {
  /** The file's edits, for every environment. */
  readonly imported: readonly Edit[];
  readonly values: NewValues;
  readonly switches: ReadonlyMap<string, boolean>;
  readonly policyOf: (namespace: string) => PolicyInForce;
  readonly pathOf: (namespace: string) => string;
}

const rowOf = ({ key, after }: Edit): NewRow => ({ id: key, initial: after?.value });

interface Secrets {
  /** The keys whose switch is on. */
  readonly secrets: ReadonlySet<string>;
  /** Those of them that a policy or the pattern of another key restricts anyway. */
  readonly fixed: ReadonlySet<string>;
  /** The keys that are saved only where they are entered. A value that looks like a secret stays one when its switch is off. */
  readonly unshared: ReadonlySet<string>;
}

function secretsOf({ imported, values, switches, policyOf, pathOf }: Input): Secrets {
  const { environments, source } = values;
  const isSuggested = (edit: Edit): boolean => {
    const value = values.enteredIn(rowOf(edit), edit.namespace);
    if (edit.after?.isSecret === true && value === edit.after.value) return true;
    const secret = edit.secret === true && value === edit.after?.value;
    return value !== undefined && suggestsSecret(policyOf(edit.namespace), { key: edit.key, value, secret });
  };
  const chosen = [...new Set(imported.filter((edit) => switches.get(edit.key) ?? isSuggested(edit)).map(({ key }) => key))];
  const fixed = [...new Set(imported.map(({ key }) => key))].filter(
    (key) =>
      environments.every((name) => isRestrictedKey(policyOf(name), key)) ||
      chosen.some((other) => other !== key && matchesEntry(other, pathOf(source), source, key, matchesRestricted)),
  );
  const suggested = imported.filter((edit) => edit.namespace === source && isSuggested(edit)).map(({ key }) => key);
  return { secrets: new Set([...chosen, ...fixed]), fixed: new Set(fixed), unshared: new Set([...chosen, ...fixed, ...suggested]) };
}

/** A number or a boolean of the file becomes text if an entered value is something else. */
function contentOf(edit: Edit, file: Content, value: string, { environments, enteredIn }: NewValues): Content {
  const entered = environments.flatMap((one) => enteredIn(rowOf(edit), one) ?? []).filter((one) => one !== file.value);
  const isMixed = (file.type === 'number' || file.type === 'boolean') && entered.some((one) => suggestType(one) !== file.type);
  return { ...(value === file.value && file), value, type: isMixed ? 'text' : file.type };
}

function editsOf({ imported, values }: Input, { secrets, unshared }: Secrets): readonly Edit[] {
  const warnings = new Map(imported.flatMap(({ namespace, key, warning }) => (namespace === values.source ? [[key, warning]] : [])));
  return imported.flatMap((edit): Edit | [] => {
    const isSecret = secrets.has(edit.key);
    const value = values.valueIn(rowOf(edit), edit.namespace, unshared.has(edit.key));
    if (value === undefined || edit.after === null) return [];
    const isRepeated = edit.namespace !== values.source && edit.warning === warnings.get(edit.key);
    return {
      ...edit,
      after: contentOf(edit, edit.after, value, values),
      description: isSecret && edit.after.isCommented === true ? undefined : edit.description,
      warning: isRepeated ? undefined : edit.warning,
      secret: isSecret || edit.secret,
      ifRestricted: isSecret || undefined,
    };
  });
}

/** Returns who will see each value. A restricted one is not recognized inside others. */
function visibilitiesOf({ values, policyOf }: Input, edits: readonly Edit[]): (namespace: string, key: string) => 'Masked' | 'Plain' {
  const readable = edits.filter(({ ifRestricted }) => ifRestricted !== true).map((edit) => ({ ...edit, value: edit.after?.value }));
  const masks = new Map(
    values.environments.map((name) => [
      name,
      masksAmong(
        policyOf(name),
        readable.flatMap(({ namespace, key, value }) => (namespace === name ? { key, value } : [])),
      ),
    ]),
  );
  const byId = new Map(readable.map((one) => [editId(one), one.value]));
  return (namespace, key) => (isSecretKey(masks.get(namespace) ?? {}, key, byId.get(editId({ namespace, key }))) ? 'Masked' : 'Plain');
}

/**
 * The table of a file's keys in the environments of a new service. Keys whose switch is on are restricted.
 *
 * @param isServiceWide whether that goes into the policy of the service, which also covers later environments
 */
export function useStartingValues(
  environments: readonly string[],
  plan: readonly ImportRow[] | null,
  separator: Edit['separator'],
  isServiceWide: boolean,
): StartingValues {
  const [chosenSource, setSource] = useState('');
  const [switches, setSwitches] = useState<ReadonlyMap<string, boolean>>(new Map());
  const [policies, policyOf] = [usePolicies(environments), usePolicyOf(environments)];
  const values = useNewValues(
    environments,
    environments.find((name) => leafOf(name) === chosenSource),
  );
  const imported = useMemo(
    () => (policies.isLoaded ? environments : []).flatMap((name) => importEdits(name, plan, { overwrite: false, separator, policies })),
    [environments, plan, separator, policies],
  );
  const { edits, marks, rows } = useMemo(() => {
    const pathOf = (namespace: string): string => (isServiceWide ? serviceOf(namespace) : namespace);
    const input = { imported, values, switches, policyOf, pathOf };
    const found = secretsOf(input);
    const { secrets, fixed, unshared } = found;
    const all = editsOf(input, found);
    const visibilityOf = visibilitiesOf(input, all);
    const toRow = (edit: Edit): NewKeyRow => {
      const { key } = edit;
      const isOn = secrets.has(key);
      return {
        ...rowOf(edit),
        head: <span className="block py-1.5 font-mono text-[0.8125rem] font-medium wrap-anywhere">{key}</span>,
        name: key,
        isSecret: unshared.has(key),
        isOn,
        onSwitch: fixed.has(key) ? undefined : (next) => setSwitches(new Map(switches).set(key, next)),
        visibilityIn: (namespace) => (isOn || isRestrictedKey(policyOf(namespace), key) ? 'Restricted' : visibilityOf(namespace, key)),
      };
    };
    return {
      edits: all,
      marks: imported.flatMap(({ namespace, key }) => (secrets.has(key) ? { namespace, key, path: pathOf(namespace) } : [])),
      rows: imported.filter(({ namespace }) => namespace === values.source).map(toRow),
    };
  }, [imported, values, switches, policyOf, isServiceWide]);
  const where = isServiceWide ? 'every environment, also in later ones' : `${environments.map(leafOf).join(', ')} only`;
  const table = (
    <div className="flex flex-col gap-3">
      {environments.length === 1 ? null : (
        <label className="flex items-center gap-2 text-sm">
          <span className="text-ink-soft">The file has the values of</span>
          <NativeSelect className="w-auto" value={leafOf(values.source)} onChange={({ target }) => setSource(target.value)}>
            <Options values={environments.map(leafOf)} />
          </NativeSelect>
        </label>
      )}
      <NewKeysTable rows={rows} values={values} columnsMax={3}>
        {marks.length === 0 ? null : <p>The keys of secrets are restricted in {where}.</p>}
      </NewKeysTable>
    </div>
  );
  return { edits, marks, table: rows.length === 0 ? null : table };
}
