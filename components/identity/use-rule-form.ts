'use client';

import { useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { fullClient } from '../../lib/client/create-client.ts';
import { isConfmanError } from '../../lib/client/errors.ts';
import { conditionText, readConditions } from '../../lib/contract/conditions.ts';
import type { Role } from '../../lib/contract/model.ts';
import { ruleEffect, widenings } from '../../lib/contract/rule-changes.ts';
import type { AccessRule, AccessRuleDocument } from '../../lib/contract/schemas/people.ts';
import { LOCAL_ISSUER, ruleNameError } from '../../lib/contract/users.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { ROLE_LABELS } from '../shell/labels.ts';
import { LATEST } from '../shell/queries/console-api.ts';
import type { Draft, FieldSpecs, Stored } from '../shell/writes/form-draft.ts';
import { type FieldErrors, type Form, useForm } from '../shell/writes/use-form.ts';
import { toast } from '../ui/toast.ts';
import { GRANT_FIELDS, type GrantValues, NO_LIMITS, grantErrors, parseGrant } from './grant-form.ts';
import { showChangedRules } from './queries.ts';

interface Values extends GrantValues {
  readonly name: string;
  readonly issuer: string;
  readonly when: string;
  readonly role: Role;
  readonly manageRules: boolean;
  /** Every save clears it, so the form of such a rule always has a change to save. */
  readonly removedUser: string;
}

const FIELDS: FieldSpecs<Values> = {
  name: { label: 'Name', isName: true },
  issuer: { label: 'Issuer' },
  when: { label: 'Conditions' },
  role: { label: 'Role', text: (role) => ROLE_LABELS[role] },
  ...GRANT_FIELDS,
  manageRules: { label: 'May grant access' },
  removedUser: { label: 'Removed user' },
};

function newRule(issuer: string): Stored<Values> {
  return { values: { name: '', issuer, when: '', role: 'viewer', ...NO_LIMITS, manageRules: false, removedUser: '' }, version: null };
}

function storedOf({ name, rule, revision, removedUser = '' }: AccessRuleDocument): Stored<Values> {
  const { issuer, role, namespaces = [], reveal = false, revealSources = [], manageRules = false } = rule;
  const lists = {
    when: rule.when.map(conditionText).join('\n'),
    namespaces: namespaces.join('\n'),
    revealSources: revealSources.join(', '),
  };
  return { values: { name, issuer, role, reveal, manageRules, removedUser, ...lists }, version: revision };
}

/** Conditions that cannot be read are left out. */
function ruleOf(values: Values): AccessRule {
  const [issuer, parsed] = [values.issuer.trim(), readConditions(values.when)];
  const manageRules = (values.manageRules && issuer !== LOCAL_ISSUER) || undefined;
  return { issuer, when: 'fault' in parsed ? [] : [...parsed.conditions], role: values.role, ...parseGrant(values), manageRules };
}

function validate(values: Values): FieldErrors<Values> {
  const [name, parsed] = [values.name.trim(), readConditions(values.when)];
  return {
    name: name === '' ? 'Enter a name.' : ruleNameError(name),
    when: 'fault' in parsed ? `This line is not a condition: ${parsed.fault}` : null,
    ...grantErrors(values),
  };
}

export interface RuleForm extends Form<Values> {
  /** The ways in which saving would widen an existing rule. */
  readonly widens: readonly string[];
  /** Whether the change would lock out the user. Saving it again confirms that. */
  readonly needsConfirmation: boolean;
}

/**
 * The form of an access rule.
 *
 * @param stored null for a new rule. The form follows it until the first input
 */
export function useRuleForm(stored: AccessRuleDocument | null, onDone: () => void, defaultIssuer = ''): RuleForm {
  const { accessRules } = fullClient(useConsole().api.client);
  const queries = useQueryClient();
  const base = stored === null ? newRule(defaultIssuer) : storedOf(stored);
  const untouched: Draft<Values> = { base, edits: { removedUser: '' }, theirs: [], contested: [] };
  const [draft, setDraft] = useState<Draft<Values> | null>(null);
  const [latest, setLatest] = useState<AccessRuleDocument | null>(null);
  const [lockingRule, setLockingRule] = useState<string | null>(null);
  const locksOut = (rule: AccessRule): boolean => JSON.stringify(rule) === lockingRule;
  const form = useForm({
    fields: FIELDS,
    stored: base,
    draft: [draft ?? untouched, (update) => setDraft((current) => update(current ?? untouched))],
    validate,
    read: async () => {
      const { data } = await accessRules.get(base.values.name, LATEST);
      setLatest(data);
      return storedOf(data);
    },
    write: async ({ values, options }) => {
      const [name, rule] = [values.name.trim(), ruleOf(values)];
      const { data } = await accessRules.put(name, rule, { ...options, confirm: locksOut(rule) }).catch((error: unknown) => {
        if (isConfmanError(error, 'confirmation-needed')) setLockingRule(JSON.stringify(rule));
        throw error;
      });
      const pending = data.pending.length === 0 ? '' : `. Not in force yet in ${data.pending.join(', ')}`;
      toast({ title: `${name} grants ${ruleEffect(rule)}${pending}` });
      showChangedRules(queries);
    },
    onDone,
  });
  const [before, rule] = [latest ?? stored, ruleOf(form.values)];
  const needsConfirmation = locksOut(rule);
  const { error } = form.state;
  const isWarning = error !== null && isConfmanError(form.failure, 'confirmation-needed');
  return {
    ...form,
    state: { ...form.state, error: isWarning ? { ...error, title: 'The rule was not saved', variant: 'warn' } : error },
    widens: before === null || rule.when.length === 0 ? [] : widenings(before, rule),
    needsConfirmation,
  };
}
