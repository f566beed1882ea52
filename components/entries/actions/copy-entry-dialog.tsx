'use client';

import { useQueryClient } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import { type ReactElement, useState } from 'react';
import { Review } from '../review/review.tsx';
import { type Copy, lostRules } from '../review/lost-rules.ts';
import { requireNewKeys } from '../review/restrictions.ts';
import { useSnapshot } from '../../shell/queries/use-snapshot.tsx';
import { updatePolicy, withPattern } from '../../policies/policy-writes.ts';
import { useRoleCheck } from '../../shell/permissions.ts';
import { useNamesAt, useSuggestedNames } from '../../shell/queries/use-namespace-names.ts';
import { type Edit, editId, storedContentOf } from '../../../lib/changes/edit.ts';
import { usePolicies, usePolicyOf } from '../../policies/environment.tsx';
import { useInheritedIn } from '../../inheritance/inherited.tsx';
import { nearNames } from '../near-names.ts';
import { paths } from '../../shell/paths.ts';
import { NameField, type NameFieldProps } from '../../ui/form-fields.tsx';
import { isKey, isNamespace, keyError, namespaceError } from '../../../lib/contract/names.ts';
import { type PatternField, type PolicyOf, isOwnKey, isRestrictedKey } from '../../../lib/contract/policy.ts';
import type { Policy } from '../../../lib/contract/schemas/policies.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import { isSecretKey } from '../../../lib/contract/secrets.ts';
import { keys } from '../../shell/queries/keys.ts';
import { type ConsoleApi, LATEST_LISTED } from '../../shell/queries/console-api.ts';
import { showAcknowledged } from '../../shell/writes/show-acknowledged.ts';
import { currentEntries } from '../queries/change.ts';
import { RenamedList } from './renamed-list.tsx';

const HAS_MARK = { restricted: isRestrictedKey, secret: isSecretKey, own: isOwnKey } as const;
const MARK_NAMES = { restricted: 'restricted', secret: 'secret', own: 'environment-specific' } as const;

/** Returns the lists of patterns that need the new key. A restriction also masks. */
function lostMarks(copy: Copy, policyOf: PolicyOf): readonly PatternField[] {
  const lost = lostRules({ copies: [copy] }, policyOf).get(copy.to.namespace) ?? new Set();
  const visibility = lost.has('restriction') ? (['restricted'] as const) : lost.has('masking') ? (['secret'] as const) : [];
  return lost.has('environment-specific key') ? [...visibility, 'own'] : visibility;
}

export interface CopyEntryProps {
  readonly rename: boolean;
  readonly namespace: string;
  /** If `namespace` is a service: its environments. */
  readonly environments?: readonly string[] | undefined;
  readonly entryKey: string;
  readonly onChanged: () => void;
  readonly onClose: () => void;
}

/** Duplicates or renames an entry. It never overwrites another one, and keeps its marks if the user may change the policy. */
export function CopyEntry({ rename, namespace, environments, entryKey, onChanged, onClose }: CopyEntryProps): ReactElement {
  const router = useRouter();
  const queries = useQueryClient();
  const [key, setKey] = useState(entryKey);
  const [target, setTarget] = useState(namespace);
  const origins = environments ?? [namespace];
  const involved = [namespace, target, ...origins];
  const [{ isLoaded, get }, policyOf] = [usePolicies(involved), usePolicyOf(involved)];
  const may = useRoleCheck();
  const { data: found = [], notice } = useSnapshot(async (api) => {
    if (environments === undefined) return [(await api.client.config.get(namespace, entryKey, LATEST_LISTED)).data];
    const names = environments.map((one) => ({ namespace: one, key: entryKey }));
    return (await currentEntries(api, names)).filter((entry) => entry !== null);
  });
  const readOnly = found.flatMap((entry) => (rename && !may('editor', entry.namespace) ? entry.namespace : []));
  const entries = found.filter((entry) => !readOnly.includes(entry.namespace));
  const isNamed = isKey(key) && isNamespace(target) && (key !== entryKey || target !== namespace);
  // An environment has rules for the old key even if it has no value yet.
  const copies = (isNamed && isLoaded ? origins.filter((one) => !readOnly.includes(one)) : []).map((one) => ({
    from: { namespace: one, key: entryKey },
    to: { namespace: rename ? one : target, key },
    value: entries.find((entry) => entry.namespace === one)?.value,
  }));
  const marks = copies
    .filter(({ to }) => may('admin', to.namespace))
    .flatMap((copy) => lostMarks(copy, get).map((list) => ({ into: copy.to.namespace, list })));
  const toRestrict = marks.flatMap(({ into, list }) => (list === 'restricted' ? into : []));
  const edits = (isNamed ? entries : []).flatMap((entry): readonly Edit[] => {
    const policy = policyOf(entry.namespace);
    const into = rename ? entry.namespace : target;
    const copy: Edit = {
      namespace: into,
      key,
      before: null,
      after: storedContentOf(entry),
      description: entry.description,
      secret: isSecretKey(policy, entryKey, entry.value),
      ifRestricted: toRestrict.includes(into) || undefined,
      restrictedOrigin: isRestrictedKey(policy, entryKey) ? entry : undefined,
    };
    return rename ? [copy, { namespace: into, key: entryKey, before: storedContentOf(entry), after: null }] : [copy];
  });
  // A service's mark also covers later environments.
  const byPath = groupBy(marks, ({ into, list }) =>
    rename && may('admin', namespace) && HAS_MARK[list](policyOf(namespace), entryKey) ? namespace : into,
  );
  const updates = new Map(
    Array.from(byPath, ([path, group]) => [
      path,
      (policy: Policy) => group.reduce((next, { list }) => withPattern(next, list, key), policy),
    ]),
  );
  const keepMarks = async (report: (done: string) => void, api: ConsoleApi): Promise<void> => {
    if (marks.length === 0) return;
    await requireNewKeys(
      api,
      toRestrict.map((into) => ({ namespace: into, key })),
    );
    for (const [path, update] of updates) {
      await updatePolicy(api, path, update);
      for (const { list } of byPath.get(path) ?? []) report(`Marked ${key} as ${MARK_NAMES[list]}.`);
    }
    await showAcknowledged(queries, keys.policies());
  };
  return (
    <Review
      {...(rename ? renameTexts(entryKey, key) : duplicateTexts(namespace, entryKey, key))}
      edits={edits}
      table={
        isNamed && entries.length > 1 ? (
          <RenamedList namespaces={entries.map((one) => one.namespace)} from={entryKey} to={key} />
        ) : undefined
      }
      relocation={{ copies, updates }}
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
      {rename ? <InheritedKeys environments={origins} entryKey={entryKey} renamed={entries.map((one) => one.namespace)} /> : null}
      {toRestrict.length === 0 ? null : (
        <p className="text-sm text-ink-soft">
          The new key is restricted too in {toRestrict.join(', ')}. Services there need the reveal permission.
        </p>
      )}
      {notice}
    </Review>
  );
}

interface InheritedKeysProps {
  readonly environments: readonly string[];
  readonly entryKey: string;
  /** Namespaces in which the key is renamed. */
  readonly renamed: readonly string[];
}

/** Says what a rename means for the environments that inherit the key. */
function InheritedKeys({ environments, entryKey, renamed }: InheritedKeysProps): ReactElement[] {
  const { entries } = useInheritedIn(environments);
  return environments.flatMap((namespace) => {
    const source = entries.get(editId({ namespace, key: entryKey }))?.namespace;
    if (source === undefined) return [];
    if (!renamed.includes(source))
      return (
        <p key={namespace} className="text-sm text-warn">
          {namespace} {renamed.includes(namespace) ? 'will inherit' : 'still inherits'} the old key from {source}, where it is not renamed.
        </p>
      );
    return renamed.includes(namespace) ? (
      []
    ) : (
      <p key={namespace} className="text-sm text-ink-soft">
        {namespace} inherits the key from {source}, so it is renamed there too.
      </p>
    );
  });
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
