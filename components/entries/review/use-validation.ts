'use client';

import { useEffect, useMemo, useState } from 'react';
import type { BatchLimits } from '../../../lib/changes/batches.ts';
import { type Edit, editId } from '../../../lib/changes/edit.ts';
import { byNamespace } from '../../../lib/changes/edit-batches.ts';
import { validateOperations } from '../../../lib/changes/validate-batches.ts';
import type { CoreClient } from '../../../lib/client/core-client.ts';
import type { ConfmanError } from '../../../lib/client/errors.ts';
import type { BatchOperation } from '../../../lib/contract/schemas/entries.ts';
import type { ResolvedEdits } from '../../inheritance/resolve-edits.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { errorText } from '../../shell/field-errors.ts';
import { useCapabilities } from './use-capabilities.ts';

/** Pause in typing before edits are validated. */
const DEBOUNCE_MS = 300;

type Findings = readonly (Pick<Edit, 'namespace' | 'key'> & { readonly error: ConfmanError })[];

interface Validation {
  /** The reasons by `editId`. */
  readonly refusals: ReadonlyMap<string, string>;
  /** Whether none of these edits is known to be refused. A save can start before the dry runs have. */
  readonly isValid: (edits: readonly Edit[]) => Promise<boolean>;
}

async function dryRun(client: CoreClient, limits: BatchLimits, all: readonly Edit[], signal?: AbortSignal): Promise<Findings> {
  const findings: Findings[] = [];
  for (const { namespace, edits } of byNamespace(all)) {
    const operations = edits.flatMap(({ key, after }): BatchOperation | [] =>
      after === null ? { op: 'delete', key } : after.restricted === true ? [] : { op: 'put', key, value: after.value, type: after.type },
    );
    // The dialog asks for the confirmation itself.
    const options = { retry: false, signal, confirm: namespace };
    for (const { error, keys } of await validateOperations(client, namespace, operations, async () => limits, options))
      if (error.status === 422 || error.status === 413 || error.code === 'required-key')
        findings.push(keys.map((key) => ({ namespace, key, error })));
  }
  return findings.flat();
}

/** A dry run sees one namespace, and so not that the same save puts a required key into a source. */
function reasonsOf(findings: Findings, outcomes: ResolvedEdits['outcomes']): ReadonlyMap<string, string> {
  return new Map(
    findings
      .filter(({ namespace, key, error }) => error.code !== 'required-key' || (outcomes.get(namespace)?.at(key).after ?? null) === null)
      .map((finding) => [editId(finding), errorText(finding.error)]),
  );
}

/**
 * Finds invalid values and deleted required keys with dry runs, so that a policy of production objects before dev is saved. Other problems
 * are reported by the save itself.
 */
export function useValidation(edits: readonly Edit[], enabled: boolean, { outcomes }: ResolvedEdits): Validation {
  const { client } = useConsole().api;
  const capabilities = useCapabilities();
  const [result, setResult] = useState<{ readonly edits: readonly Edit[]; readonly findings: Findings } | null>(null);
  useEffect(() => {
    if (!enabled) return;
    const abort = new AbortController();
    const validate = async (): Promise<void> => setResult({ edits, findings: await dryRun(client, capabilities, edits, abort.signal) });
    const timer = setTimeout(() => void validate().catch(() => undefined), DEBOUNCE_MS);
    return () => {
      clearTimeout(timer);
      abort.abort();
    };
  }, [client, capabilities, edits, enabled]);
  const known = result?.edits === edits ? result.findings : null;
  const refusals = useMemo(() => reasonsOf(known ?? [], outcomes), [known, outcomes]);
  const isValid: Validation['isValid'] = async (unsaved) => {
    const findings = known ?? (await dryRun(client, capabilities, edits).catch(() => null));
    if (findings === null) return true;
    setResult({ edits, findings });
    const reasons = reasonsOf(findings, outcomes);
    return !unsaved.some((edit) => reasons.has(editId(edit)));
  };
  return { refusals, isValid };
}
