'use client';

import { type ReactElement, useId, useState } from 'react';
import { type Role, ROLES } from '../../lib/contract/model.ts';
import { widenings } from '../../lib/contract/rule-changes.ts';
import { scopeError } from '../../lib/contract/names.ts';
import type { AccessRuleDocument, PutAccessRuleRequest } from '../../lib/contract/schemas/people.ts';
import { Button } from '../ui/button.tsx';
import { type FormError, FormDialog } from '../shell/writes/form-dialog.tsx';
import { Notice } from '../ui/notice.tsx';
import { conditionText, readConditions } from '../../lib/contract/conditions.ts';
import { parseNames } from './key-state.ts';
import { LOCAL_ISSUER, ruleNameError } from '../../lib/contract/users.ts';
import { RevealField } from '../restricted/reveal-field.tsx';
import { ScopeField } from './scope-field.tsx';
import { RoleChoice } from './role-choice.tsx';
import { fieldText, TextField, TextAreaField, Options } from '../ui/form-fields.tsx';

export interface RuleDialogProps {
  /** Saved version of the rule; null for a new rule. */
  readonly stored: AccessRuleDocument | null;
  /** Configured issuers. The first is filled in for a new rule. */
  readonly issuers: readonly string[];
  readonly pending: boolean;
  readonly error: FormError | null;
  /** Whether the change would lock out the person who makes it, and so has to be confirmed. */
  readonly needsConfirmation: boolean;
  readonly onSubmit: (name: string, rule: PutAccessRuleRequest, confirmed: boolean) => void;
  readonly onRemove: () => void;
  readonly onClose: () => void;
}

interface FieldErrors {
  readonly name?: string;
  readonly when?: string;
  readonly scope?: string;
}

/** The rule in the form. Conditions that cannot be read are left out. */
function ruleOf(form: FormData): PutAccessRuleRequest {
  const [parsed, scope] = [readConditions(fieldText(form, 'when')), parseNames(fieldText(form, 'scope'))];
  return {
    issuer: fieldText(form, 'issuer'),
    when: 'fault' in parsed ? [] : [...parsed.conditions],
    role: fieldText(form, 'role') as Role,
    namespaces: scope.length === 0 ? undefined : [...scope],
    reveal: form.has('reveal') || undefined,
    manageRules: form.has('manageRules') || undefined,
  };
}

/** Dialog for one access rule: the issuer, the conditions, and the access that they give. */
export function RuleDialog({
  stored,
  issuers,
  pending,
  error,
  needsConfirmation,
  onSubmit,
  onRemove,
  onClose,
}: RuleDialogProps): ReactElement {
  const [fieldErrors, setFieldErrors] = useState<FieldErrors>({});
  const [draft, setDraft] = useState(stored?.rule);
  const addedAccess = stored === null || draft === undefined || draft.when.length === 0 ? [] : widenings(stored, draft);
  const submit = (form: FormData): void => {
    const name = stored?.name ?? fieldText(form, 'name');
    const parsed = readConditions(fieldText(form, 'when'));
    const scope = parseNames(fieldText(form, 'scope'));
    const invalidScope = scope.map((namespace) => scopeError(namespace)).find((message) => message !== null);
    const nameError = name === '' ? 'Enter a name.' : ruleNameError(name);
    const errors = {
      ...(nameError === null ? {} : { name: nameError }),
      ...('fault' in parsed ? { when: `This line is not a condition: ${parsed.fault}` } : {}),
      ...(invalidScope === undefined || invalidScope === null ? {} : { scope: invalidScope }),
    };
    setFieldErrors(errors);
    if (Object.keys(errors).length > 0 || 'fault' in parsed) return;
    onSubmit(name, ruleOf(form), needsConfirmation);
  };
  return (
    <FormDialog
      title={stored === null ? 'New access rule' : `Access rule ${stored.name}`}
      notices={
        addedAccess.length === 0 ? null : (
          <Notice variant="warn" live="polite" title="This change widens access">
            <ul>
              {addedAccess.map((one) => (
                <li key={one} className="break-words first-letter:uppercase">
                  {one}
                </li>
              ))}
            </ul>
          </Notice>
        )
      }
      actions={
        stored === null ? null : (
          <Button variant="danger" disabled={pending} onClick={onRemove}>
            Delete rule
          </Button>
        )
      }
      submit={needsConfirmation ? 'Save anyway' : addedAccess.length > 0 ? 'Widen access' : 'Save rule'}
      submitting="Saving"
      pending={pending}
      error={error && needsConfirmation ? { ...error, title: 'The rule was not saved', variant: 'warn' } : error}
      onChange={(form) => setDraft(ruleOf(form))}
      onSubmit={submit}
      onClose={onClose}
    >
      <RuleFields stored={stored} issuers={issuers} fieldErrors={fieldErrors} />
    </FormDialog>
  );
}

interface RuleFieldsProps extends Pick<RuleDialogProps, 'stored' | 'issuers'> {
  readonly fieldErrors: FieldErrors;
}

function RuleFields({ stored, issuers, fieldErrors }: RuleFieldsProps): ReactElement {
  const rule = stored?.rule;
  const [issuer, setIssuer] = useState(rule?.issuer ?? issuers[0] ?? '');
  const [role, setRole] = useState(rule?.role ?? 'viewer');
  const listId = useId();
  return (
    <>
      {stored === null ? (
        <TextField label="Name" error={fieldErrors.name} name="name" maxLength={63} spellCheck={false} autoCapitalize="none" />
      ) : null}
      <datalist id={listId}>
        <Options values={issuers} />
      </datalist>
      <TextField
        label="Issuer"
        hint={
          issuer === '' || issuers.includes(issuer.trim())
            ? 'Pick a configured issuer, or enter the iss claim of its tokens'
            : 'This node is not configured for this issuer. The rule matches nobody until it is.'
        }
        name="issuer"
        list={listId}
        value={issuer}
        onChange={(event) => setIssuer(event.target.value)}
        spellCheck={false}
        className="font-mono"
      />
      <TextAreaField
        label="Conditions"
        hint="One per line, and all must match: groups = platform-team, repository_owner_id = 65, or sub starts with system:serviceaccount:shop:"
        error={fieldErrors.when}
        name="when"
        rows={3}
        className="font-mono"
        spellCheck={false}
        defaultValue={rule?.when.map(conditionText).join('\n')}
      />
      <RoleChoice roles={ROLES} value={role} onChange={setRole} />
      <ScopeField initial={rule?.namespaces} error={fieldErrors.scope} />
      <RevealField granted={rule?.reveal} />
      {issuer === LOCAL_ISSUER ? null : (
        <label className="flex min-h-6 cursor-pointer items-center gap-2 text-sm">
          <input type="checkbox" name="manageRules" className="accent-accent" defaultChecked={rule?.manageRules} />
          Workloads may create and widen access rules, although their tokens expire
        </label>
      )}
    </>
  );
}
