'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import { useState } from 'react';
import { toast } from '../ui/toast.ts';
import { isConfmanError } from '../../lib/client/errors.ts';
import { ruleEffect } from '../../lib/contract/rule-changes.ts';
import type { AccessRuleDocument, PutAccessRuleRequest } from '../../lib/contract/schemas/people.ts';
import { keys } from '../shell/queries/keys.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { showAcknowledged } from '../shell/writes/show-acknowledged.ts';
import { useIdempotent } from '../shell/writes/use-idempotent.ts';
import { writeFailure } from '../shell/writes/write-failure.ts';
import type { FormError } from '../shell/writes/form-dialog.tsx';
import { fullClient } from '../../lib/client/create-client.ts';

/** A change of a rule. `rule` is null if the rule is deleted. */
export interface RuleChange {
  readonly name: string;
  readonly rule: PutAccessRuleRequest | null;
  /** Revision of the changed rule; null if there is to be none of this name. */
  readonly revision: number | null;
  readonly confirm: boolean;
}

export interface RuleMutation {
  readonly pending: boolean;
  /** Why the last change was refused; null if it was not. */
  readonly error: FormError | null;
  /** Whether the change would lock out the user, and so has to be confirmed. */
  readonly needsConfirmation: boolean;
  readonly submit: (change: RuleChange) => void;
  readonly reset: () => void;
}

/**
 * Changes an access rule, unless somebody else has changed it in the meantime.
 *
 * @param onConflict called in that case with the rule as it is now, or null if it has been deleted
 */
export function useChangeRule(onDone: () => void, onConflict: (current: AccessRuleDocument | null) => void): RuleMutation {
  const { api } = useConsole();
  const queries = useQueryClient();
  const idempotent = useIdempotent();
  const [isDeleted, setIsDeleted] = useState(false);
  const { isPending, error, variables, mutate, reset } = useMutation({
    mutationFn: async ({ name, rule, revision, confirm }: RuleChange) => {
      const options = { confirm, ...(revision === null ? { ifNoneMatch: '*' as const } : { ifMatch: String(revision) }) };
      if (rule !== null)
        return idempotent([name, rule, options], async (key) => fullClient(api.client).accessRules.put(name, rule, { ...options, ...key }));
      return fullClient(api.client)
        .accessRules.delete(name, options)
        .catch((failure: unknown) => {
          // Somebody else has deleted it first, which is what the user wants.
          if (!isConfmanError(failure, 'document-not-found')) throw failure;
        });
    },
    onSuccess: (response, { name, rule }) => {
      const groups = response?.data.pending ?? [];
      if (rule !== null)
        toast({ title: `${name} grants ${ruleEffect(rule)}${groups.length === 0 ? '' : `. Not in force yet in ${groups.join(', ')}`}` });
      onDone();
      for (const queryKey of [keys.accessRules(), keys.people()]) void showAcknowledged(queries, queryKey);
    },
    onError: async (failure, { name }) => {
      if (!isConfmanError(failure, 'version-conflict')) return;
      await queries.invalidateQueries({ queryKey: keys.accessRules() });
      const cached = queries.getQueryData<{ readonly data: { readonly items: readonly AccessRuleDocument[] } }>(keys.accessRules());
      const current = cached?.data.items.find((rule) => rule.name === name) ?? null;
      setIsDeleted(current === null);
      onConflict(current);
    },
  });
  const conflict = isDeleted
    ? 'Somebody else has just deleted it. Cancel to leave it so, or try again to create it anew.'
    : variables?.revision === null
      ? 'A rule with this name already exists.'
      : 'Somebody else has just changed it. Cancel to see their version, or try again to replace it.';
  return {
    pending: isPending,
    error: isConfmanError(error, 'version-conflict') ? { title: 'The rule was not saved', body: conflict } : writeFailure(error),
    needsConfirmation: isConfmanError(error, 'confirmation-needed'),
    submit: mutate,
    reset,
  };
}
