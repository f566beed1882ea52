'use client';

import { useQueryClient } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import { type ReactElement, useState } from 'react';
import { Review } from '../review/review.tsx';
import { requireNewKeys } from '../review/restrictions.ts';
import { useSnapshot } from '../../shell/queries/use-snapshot.tsx';
import { addPattern } from '../../policies/policy-writes.ts';
import { useRoleCheck } from '../../shell/permissions.ts';
import { useNamesAt, useSuggestedNames } from '../../shell/queries/use-namespace-names.ts';
import { type Edit, storedContentOf } from '../../../lib/changes/edit.ts';
import { usePolicies, usePolicyOf } from '../../policies/environment.tsx';
import { nearNames } from '../near-names.ts';
import { paths } from '../../shell/paths.ts';
import { NameField, type NameFieldProps } from '../../ui/form-fields.tsx';
import { isKey, isNamespace, keyError, namespaceError } from '../../../lib/contract/names.ts';
import { isOwnKey, isRestrictedKey } from '../../../lib/contract/policy.ts';
import { isSecretKey } from '../../../lib/contract/secrets.ts';
import { keys } from '../../shell/queries/keys.ts';
import { UNMASKED_WARNING } from './action-messages.ts';
import { type ConsoleApi, LATEST_LISTED } from '../../shell/queries/console-api.ts';
import { showAcknowledged } from '../../shell/writes/show-acknowledged.ts';
import { currentEntries } from '../queries/change.ts';

const HAS_MARK = { restricted: isRestrictedKey, secret: isSecretKey, own: isOwnKey } as const;
type Mark = keyof typeof HAS_MARK;

export interface CopyEntryProps {
  readonly rename: boolean;
  readonly namespace: string;
  /** If `namespace` is a service: its environments. */
  readonly environments?: readonly string[] | undefined;
  readonly entryKey: string;
  readonly onChanged: () => void;
  readonly onClose: () => void;
}

/** Duplicates or renames an entry. It never overwrites another one, and keeps the visibility if the user may change the policy. */
export function CopyEntry({ rename, namespace, environments, entryKey, onChanged, onClose }: CopyEntryProps): ReactElement {
  const router = useRouter();
  const queries = useQueryClient();
  const [key, setKey] = useState(entryKey);
  const [target, setTarget] = useState(namespace);
  const origins = environments ?? [namespace];
  const involved = [namespace, target, ...origins];
  const [{ isLoaded }, policyOf] = [usePolicies(involved), usePolicyOf(involved)];
  const may = useRoleCheck();
  const { data: found = [], notice } = useSnapshot(async (api) => {
    if (environments === undefined) return [(await api.client.config.get(namespace, entryKey, LATEST_LISTED)).data];
    const names = environments.map((one) => ({ namespace: one, key: entryKey }));
    return (await currentEntries(api, names)).filter((entry) => entry !== null);
  });
  const readOnly = found.flatMap((entry) => (rename && !may('editor', entry.namespace) ? entry.namespace : []));
  const entries = found.filter((entry) => !readOnly.includes(entry.namespace));
  const edits: Edit[] = [];
  const isNamed = isKey(key) && isNamespace(target) && (key !== entryKey || target !== namespace);
  // An environment that restricts the old key restricts the new one too, even if it has no value yet.
  const losing = (isNamed ? origins : [])
    .filter((one) => isRestrictedKey(policyOf(one), entryKey))
    .map((one) => (rename ? one : target))
    .filter((into) => isLoaded && !isRestrictedKey(policyOf(into), key));
  const toRestrict = losing.filter((into) => may('admin', into));
  const marks = toRestrict.map((into): readonly [string, Mark] => [into, 'restricted']);
  for (const entry of isNamed ? entries : []) {
    const policy = policyOf(entry.namespace);
    const into = rename ? entry.namespace : target;
    const isAdmin = may('admin', into);
    const secret = isSecretKey(policy, entryKey, entry.value);
    const losesMask = secret && !toRestrict.includes(into) && !isSecretKey(policyOf(into), key, entry.value);
    const losesOwnMark = rename && isOwnKey(policy, entryKey) && !isOwnKey(policyOf(into), key);
    if (isAdmin && losesMask) marks.push([into, 'secret']);
    if (isAdmin && losesOwnMark) marks.push([into, 'own']);
    edits.push({
      namespace: into,
      key,
      before: null,
      after: storedContentOf(entry),
      description: entry.description,
      secret,
      ifRestricted: toRestrict.includes(into) || undefined,
      restrictedOrigin: isRestrictedKey(policy, entryKey) ? entry : undefined,
      warning: isAdmin ? undefined : lostMarkWarning(losesMask, losesOwnMark),
    });
    if (rename) edits.push({ namespace: into, key: entryKey, before: storedContentOf(entry), after: null });
  }
  // A service's mark also covers the environments that have no value yet.
  const pathOf = (into: string, list: Mark): string =>
    rename && may('admin', namespace) && HAS_MARK[list](policyOf(namespace), entryKey) ? namespace : into;
  const keepMarks = async (report: (done: string) => void, api: ConsoleApi): Promise<void> => {
    if (marks.length === 0) return;
    await requireNewKeys(
      api,
      toRestrict.map((into) => ({ namespace: into, key })),
    );
    for (const list of ['restricted', 'secret', 'own'] as const)
      for (const path of new Set(marks.flatMap(([into, kind]) => (kind === list ? pathOf(into, list) : [])))) {
        await addPattern(api, path, list, key);
        report(`Marked ${key} as ${list === 'own' ? 'environment-specific' : list}.`);
      }
    await showAcknowledged(queries, keys.policies());
  };
  return (
    <Review
      {...(rename ? renameTexts(entryKey, key) : duplicateTexts(namespace, entryKey, key))}
      edits={edits}
      isChecking={!isLoaded}
      indivisible
      hasVisibility={rename}
      prepare={keepMarks}
      onClose={onClose}
      onDone={() => {
        onChanged();
        if (environments === undefined) router.push(paths.entry(target, key));
      }}
    >
      <NameField first label="New key" value={key} error={keyError(key)} onChange={setKey} />
      {rename ? null : <TargetField value={target} onChange={setTarget} />}
      {readOnly.length === 0 ? null : <p className="text-sm text-warn">The old key stays where you cannot write: {readOnly.join(', ')}</p>}
      <RestrictionNote kept={toRestrict} lost={losing.filter((into) => !toRestrict.includes(into))} />
      {notice}
    </Review>
  );
}

function lostMarkWarning(losesMask: boolean, losesOwnMark: boolean): string | undefined {
  if (losesMask) return UNMASKED_WARNING;
  return losesOwnMark ? 'The new key is not marked as environment-specific. An administrator can mark it.' : undefined;
}

function RestrictionNote({ kept, lost }: Readonly<Record<'kept' | 'lost', readonly string[]>>): ReactElement {
  return (
    <>
      {kept.length === 0 ? null : (
        <p className="text-sm text-ink-soft">
          The new key is restricted too in {kept.join(', ')}. Services there need the reveal permission.
        </p>
      )}
      {lost.length === 0 ? null : (
        <p className="text-sm text-warn">The new key is not restricted in {lost.join(', ')}. Ask an administrator to restrict it first.</p>
      )}
    </>
  );
}

function TargetField({ value, onChange }: Pick<NameFieldProps, 'value' | 'onChange'>): ReactElement {
  const names = useNamesAt(value || null);
  const suggestions = useSuggestedNames(value);
  const hint = names === undefined || names.includes(value) ? undefined : newNamespaceHint(nearNames(value, suggestions)[0] ?? null);
  return (
    <NameField label="To namespace" value={value} suggestions={suggestions} hint={hint} error={namespaceError(value)} onChange={onChange} />
  );
}

function renameTexts(from: string, to: string): Record<'title' | 'lead' | 'message' | 'submit' | 'done', string> {
  return {
    title: `Rename ${from}`,
    lead: 'Clients that read the old key will no longer find it. Its history stays with the old key.',
    message: `Renamed ${from} to ${to}`,
    submit: 'Rename',
    done: `Renamed to ${to}`,
  };
}

function duplicateTexts(namespace: string, from: string, to: string): Record<'title' | 'message' | 'submit' | 'done', string> {
  return {
    title: `Duplicate ${from}`,
    message: `Duplicated from ${namespace} ${from}`,
    submit: 'Duplicate',
    done: `Duplicated as ${to}`,
  };
}

function newNamespaceHint(similarName: string | null): string {
  return similarName === null
    ? 'This namespace is new, and will be created.'
    : `This namespace is new, and will be created. Did you mean ${similarName}?`;
}
