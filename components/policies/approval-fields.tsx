'use client';

import type { ReactElement } from 'react';
import { useState } from 'react';
import { isWithin } from '../../lib/contract/names.ts';
import type { Policy } from '../../lib/contract/schemas/policies.ts';
import { settingsText } from '../catalogue/settings.ts';
import { Field, fieldText, TextInput } from '../ui/field.tsx';
import { CheckField } from '../ui/form-fields.tsx';

const words = settingsText;

/** The part of a policy that these fields describe. */
export function approvalOf(form: FormData, before: Policy, path: string): Policy {
  const list = (name: string): string[] | undefined => {
    const names = fieldText(form, name)
      .split(',')
      .map((each) => each.trim())
      .filter(Boolean);
    return names.length === 0 ? undefined : names;
  };
  const paths = (field: string): string[] | undefined => list(field)?.map((name) => (isWithin(name, path) ? name : `${path}/${name}`));
  const except = paths('except');
  if (!form.has('approvals')) return { review: undefined, except };
  return {
    review: {
      ...before.review,
      approvals: Number(form.get('approvals')),
      approvers: list('approvers'),
      trustedProposers: list('trusted'),
      except: paths('unreviewed'),
    },
    emergency: form.has('emergency') ? undefined : false,
    except,
  };
}

interface ApprovalFieldsProps {
  readonly policy: Policy;
  /** Paths above whose policies require approval here. */
  readonly requiredBy: readonly string[];
}

export function ApprovalFields({ policy: { review, emergency, except }, requiredBy }: ApprovalFieldsProps): ReactElement {
  const [required, setRequired] = useState(review !== undefined);
  const listField = (name: 'approvers' | 'trusted' | 'unreviewed' | 'except', values: readonly string[] = []): ReactElement => (
    <Field label={words[name]} hint={words[`${name}Hint`]}>
      {(control) => <TextInput {...control} name={name} defaultValue={values.join(', ')} className="font-mono" />}
    </Field>
  );
  return (
    <div className="flex flex-col gap-3">
      <div>
        <CheckField checked={required} onChange={setRequired}>
          <span className="font-medium">{words.review}</span>
        </CheckField>
        <p className="text-xs text-ink-faint">{requiredBy.length === 0 ? words.reviewHint : words.requiredBy(requiredBy)}</p>
      </div>
      {required ? (
        <>
          <Field label={words.approvals}>
            {(control) => (
              <TextInput
                {...control}
                name="approvals"
                type="number"
                required
                min={1}
                max={10}
                defaultValue={review?.approvals ?? 1}
                className="w-20"
              />
            )}
          </Field>
          {listField('approvers', review?.approvers)}
          {listField('trusted', review?.trustedProposers)}
          {listField('unreviewed', review?.except)}
          <label className="flex cursor-pointer items-center gap-2 text-sm">
            <input type="checkbox" name="emergency" className="accent-accent" defaultChecked={emergency !== false} />
            {words.emergency}
          </label>
        </>
      ) : null}
      {listField('except', except)}
    </div>
  );
}
