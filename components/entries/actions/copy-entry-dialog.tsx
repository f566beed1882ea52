'use client';

import { useQueryClient } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import type { ReactElement } from 'react';
import { useState } from 'react';
import { Review } from '../review/review.tsx';
import { useSnapshot } from '../../shell/queries/use-snapshot.tsx';
import { useConsole } from '../../shell/console-provider.tsx';
import { addPattern } from '../../policies/policy-writes.ts';
import { useMay } from '../../shell/permissions.ts';
import { useNamespaceNames } from '../../shell/queries/use-namespace-names.ts';
import { workText } from '../../catalogue/config-work.ts';
import { restrictedText } from '../../catalogue/restricted.ts';
import type { Edit } from '../../../lib/changes/edit.ts';
import { usePolicyOf } from '../../policies/environment.tsx';
import { nearNames } from '../near-names.ts';
import { paths } from '../../shell/paths.ts';
import type { NameFieldProps } from '../../ui/form-fields.tsx';
import { NameField } from '../../ui/form-fields.tsx';
import { isKey, isNamespace, keyFault, namespaceFault } from '../../../lib/contract/names.ts';
import { isOwnKey, isRestrictedKey } from '../../../lib/contract/policy.ts';
import { isSecretKey } from '../../../lib/contract/secrets.ts';
import { LATEST } from '../queries/change.ts';
import { keys } from '../../shell/queries/keys.ts';

const words = workText.copyEntry;

export interface CopyEntryProps {
  readonly rename: boolean;
  readonly namespace: string;
  readonly entryKey: string;
  readonly onChanged: () => void;
  readonly onClose: () => void;
}

/** Duplicates or renames an entry. It never overwrites another one, and a masked value stays masked if the user may change the policy. */
export function CopyEntry({ rename, namespace, entryKey, onChanged, onClose }: CopyEntryProps): ReactElement {
  const { reader } = useConsole();
  const router = useRouter();
  const queries = useQueryClient();
  const policyOf = usePolicyOf();
  const [key, setKey] = useState(entryKey);
  const [target, setTarget] = useState(namespace);
  const administers = useMay('admin', target);
  const { data: entry, notice } = useSnapshot(async ({ client }) => (await client.config.get(namespace, entryKey, LATEST)).data);
  const secret = isSecretKey(policyOf(namespace), entryKey, entry?.value);
  const unmasked = secret && !isSecretKey(policyOf(target), key, entry?.value);
  const unpinned = rename && isOwnKey(policyOf(namespace), entryKey) && !isOwnKey(policyOf(target), key);
  const exposed = isRestrictedKey(policyOf(namespace), entryKey) && !isRestrictedKey(policyOf(target), key);
  const edits: Edit[] = [];
  if (entry !== undefined && isKey(key) && isNamespace(target) && (key !== entryKey || target !== namespace)) {
    edits.push({
      namespace: target,
      key,
      before: null,
      after: entry,
      description: entry.description,
      secret,
      warning: exposed
        ? restrictedText.exposed
        : administers
          ? undefined
          : unmasked
            ? words.unmasked
            : unpinned
              ? words.unpinned
              : undefined,
    });
    if (rename) edits.push({ namespace, key: entryKey, before: entry, after: null });
  }
  const keepMarks = async (): Promise<void> => {
    if (!administers || !(unmasked || unpinned)) return;
    if (unmasked) await addPattern(reader, target, 'secret', key);
    if (unpinned) await addPattern(reader, target, 'own', key);
    await queries.invalidateQueries({ queryKey: keys.policies() });
  };
  return (
    <Review
      {...(rename ? words.rename(entryKey, key) : words.duplicate(namespace, entryKey, key))}
      edits={edits}
      indivisible
      prepare={keepMarks}
      onClose={onClose}
      onDone={() => {
        onChanged();
        router.push(paths.entry(target, key));
      }}
    >
      <NameField first label={words.to} value={key} error={keyFault(key)} onChange={setKey} />
      {rename ? null : <TargetField value={target} onChange={setTarget} />}
      {notice}
    </Review>
  );
}

function TargetField({ value, onChange }: Pick<NameFieldProps, 'value' | 'onChange'>): ReactElement {
  const names = useNamespaceNames();
  const hint =
    names === undefined || names.includes(value) ? undefined : workText.unknownNamespace.hint(nearNames(value, names)[0] ?? null);
  return (
    <NameField label={words.namespace} value={value} suggestions={names} hint={hint} error={namespaceFault(value)} onChange={onChange} />
  );
}
