import { type ReactElement, useId } from 'react';
import { ROLES, type Role } from '../../lib/contract/model.ts';
import { ROLE_LABELS } from '../shell/strings.ts';

interface RoleChoiceProps {
  readonly value: Role | '';
  /** Label of a further choice, for no role. */
  readonly none?: string | undefined;
  readonly onChange: (role: Role | '') => void;
}

export function RoleChoice({ value, none, onChange }: RoleChoiceProps): ReactElement {
  const name = useId();
  const choices = none === undefined ? ROLES : ([...ROLES, ''] as const);
  return (
    <fieldset className="flex flex-wrap gap-2">
      <legend className="mb-1 text-sm font-medium">Role</legend>
      {choices.map((role) => (
        <label key={role} className="flex h-8 cursor-pointer items-center gap-1.5 rounded-md border px-2 text-sm has-checked:border-accent">
          <input type="radio" name={name} checked={role === value} onChange={() => onChange(role)} className="accent-accent" />
          {role === '' ? none : ROLE_LABELS[role]}
        </label>
      ))}
    </fieldset>
  );
}
