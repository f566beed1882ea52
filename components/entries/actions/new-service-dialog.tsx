'use client';

import { useQueryClient } from '@tanstack/react-query';
import { useRouter } from 'next/navigation';
import { type ReactElement, useMemo, useState } from 'react';
import { parseList } from '../../../lib/kernel/parse-list.ts';
import { Review } from '../review/review.tsx';
import { useOwnWrite } from '../review/use-own-write.ts';
import { updatePolicy } from '../../policies/policy-writes.ts';
import { useImport } from '../../import-export/use-import.ts';
import { ImportPreview, ImportProblems } from '../../import-export/import-preview.tsx';
import { usePolicies } from '../../policies/environment.tsx';
import { markKeys } from '../review/restrictions.ts';
import { useExisting } from './use-existing.tsx';
import { useStartingValues } from './use-starting-values.tsx';
import { ImportSourceFields } from '../../import-export/import-source.tsx';
import { byStage, isProduction, leafOf } from '../../../lib/contract/stages.ts';
import { paths } from '../../shell/paths.ts';
import { CheckField, NameField } from '../../ui/form-fields.tsx';
import { namespaceError } from '../../../lib/contract/names.ts';
import { useRoleCheck } from '../../shell/permissions.ts';
import { keys } from '../../shell/queries/keys.ts';
import type { ConsoleApi } from '../../shell/queries/console-api.ts';
import { showAcknowledged } from '../../shell/writes/show-acknowledged.ts';
import { PoliciesNotice } from '../../policies/policies-notice.tsx';

const LISTED_MAX = 100;

/** Creates the environments of a service, optionally from a file, and continues to the Connect dialog. */
export function NewService({ parent, onClose }: { readonly parent: string; readonly onClose: () => void }): ReactElement {
  const router = useRouter();
  const queries = useQueryClient();
  const prefix = parent === '' ? '' : `${parent}/`;
  const [service, setService] = useState(prefix);
  const [namesText, setNamesText] = useState('dev, staging, prod');
  const [shouldProtect, setShouldProtect] = useState(true);
  const { source, setSource, ...preview } = useImport(null);
  const { data: existing, notice } = useExisting(service);
  const environments = useMemo(
    () =>
      parseList(namesText)
        .map((name) => `${service}/${name}`)
        .toSorted(byStage),
    [namesText, service],
  );
  const production = environments.filter(isProduction);
  const policies = usePolicies(environments);
  const may = useRoleCheck();
  // An attempt that has stopped halfway may have left empty environments.
  const conflict = existing?.find(
    ({ namespace, entries }) => (entries > 0 || policies.get(namespace)?.inherits !== undefined) && environments.includes(namespace),
  );
  const forbidden = environments.find((name) => !may('admin', name));
  const nameError =
    namespaceError(service) ??
    (conflict === undefined ? null : `${conflict.namespace} already exists`) ??
    (forbidden === undefined ? null : `You do not have permission to create ${forbidden}`);
  const listError = namesError(namesText) ?? (nameError === null ? (environments.map(namespaceError).find(Boolean) ?? null) : null);
  const valid = nameError === null && listError === null;
  const { data: within, notice: withinNotice } = useExisting(service, { within: service, count: LISTED_MAX });
  // A pattern of the service would also change who can read the namespaces that it has already, at any depth.
  const hasOthers = within?.some(({ namespace }) => !environments.includes(namespace)) === true;
  const { edits, marks, table } = useStartingValues(
    environments,
    valid ? preview.plan : null,
    preview.separator,
    may('admin', service) && !hasOthers,
  );
  const recordWrite = useOwnWrite();
  const prepare = async (report: (done: string) => void, api: ConsoleApi): Promise<void> => {
    // This comes first, because the node may refuse the keys as patterns.
    if (marks.length > 0) {
      await markKeys(api, marks);
      report(`Restricted the secrets in ${[...new Set(marks.map(({ path }) => path))].join(', ')}.`);
      await showAcknowledged(queries, keys.policies());
    }
    // Production is protected before it exists, in case a later step fails.
    for (const namespace of shouldProtect ? production : []) {
      await updatePolicy(api, namespace, (policy) => ({ ...policy, label: 'production', colour: 'red', protected: true }));
      report(`Protected ${namespace}.`);
      await showAcknowledged(queries, keys.policies());
    }
    for (const namespace of environments.filter((name) => !existing?.some((one) => one.namespace === name))) {
      const { data, meta } = await api.client.namespaces.put(namespace);
      recordWrite(meta, { namespace, revisions: [], record: data });
      report(`Created ${namespace}.`);
    }
    void queries.invalidateQueries({ queryKey: keys.namespaces() });
  };
  return (
    <Review
      split
      hasVisibility
      table={table}
      problems={<ImportProblems {...preview} />}
      title="New service"
      lead="Paste a file with its starting values, or start empty."
      edits={edits}
      message="Initial configuration"
      submit="Create service"
      done={`${service} created`}
      ready={valid && policies.isLoaded && !preview.comparing && preview.fault === null}
      isChecking={existing === undefined || within === undefined || !policies.isLoaded}
      undoable={false}
      prepare={prepare}
      onDone={() => router.push(`${paths.service(service)}?connect=1`)}
      onClose={onClose}
    >
      <div className="grid gap-3 sm:grid-cols-[2fr_3fr]">
        <NameField
          first
          label="Name"
          placeholder="payments"
          value={service}
          error={service === prefix ? null : nameError}
          onChange={setService}
        />
        <NameField label="Environments" hint="Separated by commas" value={namesText} error={listError} onChange={setNamesText} />
      </div>
      {production.length === 0 ? null : (
        <CheckField checked={shouldProtect} onChange={setShouldProtect}>
          Label {production.map(leafOf).join(', ')} as production, and protect it against deletions
        </CheckField>
      )}
      <ImportSourceFields source={source} onSource={setSource} />
      <ImportPreview {...preview} />
      {edits.length === 0 ? <PoliciesNotice policies={policies} /> : null}
      {notice ?? withinNotice}
    </Review>
  );
}

function namesError(text: string): string | null {
  if (parseList(text).length === 0) return 'Name at least one environment';
  return text.includes('/') ? 'The name of an environment has no slash' : null;
}
