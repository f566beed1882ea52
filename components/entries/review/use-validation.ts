'use client';

import { useEffect, useMemo, useState } from 'react';
import { type Edit, editId } from '../../../lib/changes/edit.ts';
import { byNamespace } from '../../../lib/changes/edit-batches.ts';
import { usePolicies } from '../../policies/environment.tsx';
import { validateOperations } from '../../../lib/changes/validate-batches.ts';
import { requiredBy } from '../../../lib/contract/required.ts';
import type { ResolvedEdits } from '../../inheritance/resolve-edits.ts';
import { useConsole } from '../../shell/console-provider.tsx';

/** Pause in typing before edits are validated. */
const DEBOUNCE_MS = 300;
const NONE: ReadonlyMap<string, string> = new Map();

/**
 * Validates the values of edits with dry runs, and deletions against the required keys, so that a policy of production objects before dev is
 * saved. Returns the reasons by `editId`. Other problems are reported by the save itself.
 */
export function useValidation(edits: readonly Edit[], enabled: boolean, { outcomes }: ResolvedEdits): ReadonlyMap<string, string> {
  const { client } = useConsole().api;
  const [result, setResult] = useState({ edits, refusals: NONE });
  useEffect(() => {
    if (!enabled) return;
    const abort = new AbortController();
    const validate = async (): Promise<void> => {
      const refusals = new Map<string, string>();
      for (const group of byNamespace(edits)) {
        const { namespace } = group;
        const puts = group.edits.flatMap(({ key, after }) =>
          after === null || after.restricted === true ? [] : [{ op: 'put' as const, key, value: after.value, type: after.type }],
        );
        for (const [key, { status, message }] of await validateOperations(client, namespace, puts, { retry: false, signal: abort.signal }))
          if (status === 422 || status === 413) refusals.set(editId({ namespace, key }), message);
      }
      setResult({ edits, refusals });
    };
    const timer = setTimeout(() => void validate().catch(() => undefined), DEBOUNCE_MS);
    return () => {
      clearTimeout(timer);
      abort.abort();
    };
  }, [client, edits, enabled]);
  const policies = usePolicies();
  return useMemo(() => {
    const required = edits.flatMap((edit) => {
      const isInherited = policies.get(edit.namespace)?.inherits !== undefined && outcomes.get(edit.namespace)?.at(edit.key).after !== null;
      const isLost = edit.after === null && !isInherited;
      const path = isLost ? requiredBy(edit.namespace, (from) => policies.get(from), edit.key) : null;
      return path === null
        ? []
        : [[editId(edit), `The settings of ${path || 'the cluster'} require this key, so it cannot be deleted or renamed.`] as const];
    });
    return new Map([...(result.edits === edits ? result.refusals : NONE), ...required]);
  }, [edits, result, policies, outcomes]);
}
