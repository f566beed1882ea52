'use client';

import { useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { keyPrefixBelow, policyPaths } from '../../lib/contract/coverage.ts';
import { findingLine } from '../../lib/contract/policy-findings.ts';
import { isShallow } from '../../lib/contract/shallow-patterns.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { dependsOn, isPolicyChange } from '../shell/queries/depends-on.ts';
import { keys } from '../shell/queries/keys.ts';
import { Notice } from '../ui/notice.tsx';
import type { PolicyDrafts } from './use-policy-drafts.ts';

interface MissedKeysProps {
  readonly page: string;
  readonly columns: readonly string[];
  readonly drafts: PolicyDrafts;
}

/** Warns administrators of the stored restrictions that miss nested keys. */
export function MissedKeys({ page, columns, drafts }: MissedKeysProps): ReactElement | null {
  const { policies } = useConsole().api.client;
  const paths = [...new Set(columns.flatMap((column) => policyPaths(column)))].filter(
    (path) => drafts.mayEdit(path) && drafts.storedOf(path)?.restricted?.some(isShallow) === true,
  );
  const { data: findings = [] } = useQuery({
    queryKey: [...keys.policies(), { missedBy: paths }],
    queryFn: async ({ signal }) => {
      const { data } = await policies.list({ namespaces: [page], check: true, signal });
      return data.findings?.filter(({ path = '' }) => paths.includes(path)) ?? [];
    },
    enabled: paths.length > 0,
    meta: dependsOn(
      (change) =>
        (isPolicyChange(change) || ['config.created', 'config.deleted', 'namespace.deleted'].includes(change.action)) &&
        paths.some((path) => keyPrefixBelow(path, change.namespace) !== null || keyPrefixBelow(change.namespace, path) !== null),
    ),
  });
  return findings.length === 0 ? null : (
    <Notice variant="warn" title="Check the restricted keys">
      <ul className="list-inside list-disc break-words">
        {findings.map((one) => (
          <li key={`${one.path} ${one.pattern}`}>{findingLine(one)}</li>
        ))}
      </ul>
    </Notice>
  );
}
