'use client';

import type { ReactElement } from 'react';
import { useState } from 'react';
import { isWithin } from '../../lib/contract/names.ts';
import type { Policy } from '../../lib/contract/schemas/policies.ts';
import { Field, fieldText, TextInput } from '../ui/field.tsx';
import { CheckField } from '../ui/form-fields.tsx';

const LIST_FIELDS = {
  approvers: { label: 'Approvers', hint: 'Access rules, separated by commas. By default, all editors and administrators.' },
  trusted: { label: 'Trusted proposers', hint: 'API keys and workload rules whose requests need no extra approval.' },
  unreviewed: { label: 'Paths without approval', hint: 'For example dev, staging. Schemas and all other rules still apply there.' },
  except: {
    label: 'Exempt paths',
    hint: 'Paths without approval, schemas, required keys, required rollouts and deletion protection. Restricted keys stay restricted.',
  },
} as const;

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
  const listField = (name: keyof typeof LIST_FIELDS, values: readonly string[] = []): ReactElement => (
    <Field {...LIST_FIELDS[name]}>
      {(control) => <TextInput {...control} name={name} defaultValue={values.join(', ')} className="font-mono" />}
    </Field>
  );
  return (
    <div className="flex flex-col gap-3">
      <div>
        <CheckField checked={required} onChange={setRequired}>
          <span className="font-medium">Require approval</span>
        </CheckField>
        <p className="text-xs text-ink-faint">
          {requiredBy.length === 0
            ? 'Entries then change only through change requests.'
            : `Already required by ${requiredBy.map((path) => path || 'the cluster').join(' and ')}. A rule here adds to that.`}
        </p>
      </div>
      {required ? (
        <>
          <Field label="Approvals">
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
            Administrators may publish in an emergency
          </label>
        </>
      ) : null}
      {listField('except', except)}
    </div>
  );
}
