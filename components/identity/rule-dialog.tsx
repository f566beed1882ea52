'use client';

import { type ReactElement, useId } from 'react';
import { ROLES } from '../../lib/contract/model.ts';
import type { AccessRuleDocument } from '../../lib/contract/schemas/people.ts';
import { LOCAL_ISSUER } from '../../lib/contract/users.ts';
import { FormDialog } from '../shell/writes/form-dialog.tsx';
import { Button } from '../ui/button.tsx';
import { CheckField, FieldError, TextField, TextAreaField, Options } from '../ui/form-fields.tsx';
import { Notice } from '../ui/notice.tsx';
import { RevealFields } from './reveal-fields.tsx';
import { RoleChoice } from './role-choice.tsx';
import { ScopeField } from './scope-field.tsx';
import { type RuleForm, useRuleForm } from './use-rule-form.ts';

export interface RuleDialogProps {
  /** Saved version of the rule; null for a new rule. */
  readonly stored: AccessRuleDocument | null;
  /** Configured issuers. The first is filled in for a new rule. */
  readonly issuers: readonly string[];
  readonly onRemove: () => void;
  /** Also called after a save. */
  readonly onClose: () => void;
}

/** Dialog for one access rule: the issuer, the conditions, and the access that they give. */
export function RuleDialog({ stored, issuers, onRemove, onClose }: RuleDialogProps): ReactElement {
  const form = useRuleForm(stored, onClose, issuers[0]);
  const { widens, needsConfirmation } = form;
  return (
    <FormDialog
      title={stored === null ? 'New access rule' : `Access rule ${stored.name}`}
      notices={
        widens.length === 0 ? null : (
          <Notice variant="warn" live="polite" title="This change widens access">
            <ul>
              {widens.map((one) => (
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
          <Button variant="danger" disabled={form.state.pending} onClick={onRemove}>
            Delete rule
          </Button>
        )
      }
      submit={needsConfirmation ? 'Save anyway' : widens.length > 0 ? 'Widen access' : 'Save rule'}
      submitting="Saving"
      {...form.state}
      onClose={onClose}
    >
      {stored === null ? <TextField {...form.field('name')} maxLength={63} spellCheck={false} autoCapitalize="none" /> : null}
      <RuleFields form={form} issuers={issuers} />
    </FormDialog>
  );
}

function RuleFields({ form, issuers }: Pick<RuleDialogProps, 'issuers'> & { readonly form: RuleForm }): ReactElement {
  const { issuer, role, reveal, manageRules } = form.values;
  const listId = useId();
  return (
    <>
      <datalist id={listId}>
        <Options values={issuers} />
      </datalist>
      <TextField
        {...form.field('issuer')}
        hint={
          issuer === '' || issuers.includes(issuer.trim())
            ? 'Pick a configured issuer, or enter the iss claim of its tokens'
            : 'This node is not configured for this issuer. The rule matches nobody until it is.'
        }
        list={listId}
        spellCheck={false}
        className="font-mono"
      />
      <TextAreaField
        {...form.field('when')}
        hint="One per line, and all must match: groups = platform-team, repository_owner_id = 65, or sub starts with system:serviceaccount:shop:"
        rows={3}
        className="font-mono"
        spellCheck={false}
      />
      <RoleChoice roles={ROLES} value={role} onChange={(next) => form.set('role', next)} />
      <ScopeField {...form.field('namespaces')} />
      <RevealFields reveal={reveal} onChange={(next) => form.set('reveal', next)} sources={form.field('revealSources')} />
      {issuer === LOCAL_ISSUER ? null : (
        <div>
          <CheckField checked={manageRules} onChange={(next) => form.set('manageRules', next)}>
            Workloads may create and widen access rules, although their tokens expire
          </CheckField>
          <FieldError error={form.errorOf('manageRules')} />
        </div>
      )}
    </>
  );
}
