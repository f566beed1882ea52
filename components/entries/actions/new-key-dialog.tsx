'use client';

import { type ReactElement, useState } from 'react';
import { Review } from '../review/review.tsx';
import { type Edit, editId } from '../../../lib/changes/edit.ts';
import { useInheritedIn } from '../../inheritance/inherited.tsx';
import { EnvironmentBadge, usePolicies, usePolicyOf } from '../../policies/environment.tsx';
import { useNewVisibility } from './use-new-visibility.tsx';
import { suggestsSecret } from '../../../lib/contract/secrets.ts';
import { leafOf } from '../../../lib/contract/stages.ts';
import { CheckField, NameField, TextArea, TextField, SelectField, Options } from '../../ui/form-fields.tsx';
import { ENTRY_TYPES, type EntryType } from '../../../lib/contract/model.ts';
import { isKey, keyError } from '../../../lib/contract/names.ts';
import { suggestType } from '../../../lib/values/suggest-type.ts';
import { TYPE_LABELS } from '../labels.ts';
import { paths } from '../../shell/paths.ts';
import { cx } from '../../ui/cx.ts';
import { Link } from '../../ui/link.tsx';

interface NewKeyProps {
  readonly environments: readonly string[];
  readonly onClose: () => void;
}

/** Adds a key to one or more environments. One whose field is empty gets the value of the first, unless that is a secret. */
export function NewKey({ environments, onClose }: NewKeyProps): ReactElement {
  const [key, setKey] = useState('');
  const [description, setDescription] = useState('');
  const [chosenType, setType] = useState<EntryType | ''>('');
  const [values, setValues] = useState<ReadonlyMap<string, string>>(new Map());
  const [targets, setTargets] = useState(environments);
  const [firstTarget = ''] = targets;
  const policyOf = usePolicyOf(environments);
  const { entries } = useInheritedIn(environments);
  const inherited = targets.flatMap((namespace) => entries.get(editId({ namespace, key })) ?? []);
  const typedValues = targets.map((namespace) => values.get(namespace));
  const { isLoaded } = usePolicies(targets);
  const { isRaised, isUnmasked, isAdmin, restrictedIn, prepare, ...visibility } = useNewVisibility(targets, key, typedValues);
  const isChecking = !isLoaded || visibility.isChecking;
  const samples = typedValues.some(Boolean) ? typedValues.filter(Boolean) : [''];
  const isSecret =
    isRaised ||
    inherited.some(({ secret }) => secret) ||
    (!isUnmasked && targets.some((one) => samples.some((value) => suggestsSecret(policyOf(one), { key, value }))));
  const valueIn = (namespace: string): string => values.get(namespace) || (isSecret ? '' : (values.get(firstTarget) ?? ''));
  const filled = isSecret && targets.length > 1 ? targets.filter((namespace) => valueIn(namespace) !== '') : targets;
  const [suggestion = 'text', ...others] = new Set(filled.map((namespace) => suggestType(valueIn(namespace))));
  const suggestedType = inherited[0]?.type ?? (others.length === 0 ? suggestion : 'text');
  const emptyText = isSecret ? 'Not set' : `Same as ${leafOf(firstTarget)}`;
  const type = chosenType || suggestedType;
  const edits = isKey(key)
    ? filled.map((namespace): Edit => ({
        namespace,
        key,
        before: null,
        after: { value: valueIn(namespace), type },
        secret: isRaised || undefined,
        isPlain: isUnmasked || undefined,
        ifRestricted: restrictedIn.includes(namespace) || undefined,
        description: description.trim() || undefined,
      }))
    : [];
  return (
    <Review split title="New key" edits={edits} isChecking={isChecking} hasVisibility={isAdmin} prepare={prepare} onClose={onClose}>
      <NameField first label="Key" placeholder="db/pool-size" value={key} error={key === '' ? null : keyError(key)} onChange={setKey} />
      <div className={cx('grid gap-3', environments.length > 1 && 'sm:grid-cols-3')}>
        {environments.map((namespace) => (
          <div key={namespace} className="flex flex-col gap-1">
            <CheckField
              checked={targets.includes(namespace)}
              onChange={(on) => setTargets(environments.filter((each) => (each === namespace ? on : targets.includes(each))))}
            >
              <span className="font-medium">{leafOf(namespace)}</span>
              <EnvironmentBadge namespace={namespace} />
            </CheckField>
            <TextArea
              rows={1}
              aria-label={`Value in ${leafOf(namespace)}`}
              disabled={!targets.includes(namespace)}
              placeholder={namespace === firstTarget ? 'Value' : targets.includes(namespace) ? emptyText : ''}
              value={values.get(namespace) ?? ''}
              onChange={(event) => setValues(new Map(values).set(namespace, event.target.value))}
              spellCheck={false}
              autoCapitalize="none"
              className="field-sizing-content max-h-40 resize-none font-mono"
            />
          </div>
        ))}
      </div>
      {isSecret ? <p className="text-xs text-ink-soft">A secret is saved only where you enter it.</p> : null}
      {visibility.control}
      <div className="grid gap-3 sm:grid-cols-3">
        <SelectField label="Type" value={chosenType} onChange={(event) => setType(event.target.value as EntryType | '')}>
          <option value="">{TYPE_LABELS[suggestedType]} (suggested)</option>
          <Options values={ENTRY_TYPES} labels={TYPE_LABELS} />
        </SelectField>
        <TextField
          label="Description (optional)"
          layout="sm:col-span-2"
          value={description}
          maxLength={2000}
          onChange={(event) => setDescription(event.target.value)}
        />
      </div>
      {targets.length === 1 && !isRaised && valueIn(firstTarget) + description === '' ? (
        <Link
          href={paths.newEntry(firstTarget, key || undefined)}
          onNavigate={onClose}
          className="self-start text-xs text-ink-soft underline"
        >
          Write a long value in the full editor
        </Link>
      ) : null}
    </Review>
  );
}
