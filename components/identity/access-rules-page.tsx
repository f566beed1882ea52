'use client';

import { useMutation, useQuery } from '@tanstack/react-query';
import { Plus } from 'lucide-react';
import { type ReactElement, Suspense, useState } from 'react';
import { RulesTable, type RulesTableProps } from './rules-table.tsx';
import { Button } from '../ui/button.tsx';
import { lazyPart } from '../ui/lazy-part.ts';
import { Panel } from '../ui/page.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import type { AccessRuleDocument, TryAccessRequest } from '../../lib/contract/schemas/people.ts';
import { keys } from '../shell/queries/keys.ts';
import { useConsole } from '../shell/console-provider.tsx';
import { errorText } from '../shell/field-errors.ts';
import { ReadNotices } from '../shell/reads/read-notices.tsx';
import { readState } from '../shell/reads/read-state.ts';
import { ConsolePage } from '../shell/console-page.tsx';
import { fullClient } from '../../lib/client/create-client.ts';
import { MatchingRows, useListFilter } from '../ui/list-filter.tsx';
import { bySegment } from '../../lib/contract/name-order.ts';
import { conditionText } from '../../lib/contract/conditions.ts';
import { accessRulesQuery } from './queries.ts';

const RuleDialog = lazyPart(async () => (await import('./rule-dialog.tsx')).RuleDialog);
const TestAccessDialog = lazyPart(async () => (await import('./test-access-dialog.tsx')).TestAccessDialog);
const DeleteRuleDialog = lazyPart(async () => (await import('./delete-rule-dialog.tsx')).DeleteRuleDialog);

/** Page with the access rules, which give access to accounts and tokens of other systems. */
export function AccessRulesPage(): ReactElement {
  const { api } = useConsole();
  const list = useQuery(accessRulesQuery(api));
  const [editedRule, setEditedRule] = useState<AccessRuleDocument | 'new' | null>(null);
  const [ruleToDelete, setRuleToDelete] = useState<AccessRuleDocument | null>(null);
  const [isTesting, setTesting] = useState(false);
  const ruleTest = useMutation({ mutationFn: async (body: TryAccessRequest) => fullClient(api.client).accessRules.try(body) });
  const rules = list.data?.data.items;
  return (
    <ConsolePage
      title="Access rules"
      lead="Roles for users and workload identities."
      read={list.data?.meta}
      actions={
        <>
          <Button onClick={() => (ruleTest.reset(), setTesting(true))}>Test rules</Button>
          <Button variant="primary" disabled={rules === undefined} onClick={() => setEditedRule('new')}>
            <Plus aria-hidden />
            New access rule
          </Button>
        </>
      }
    >
      <ReadNotices state={readState(list, null)} queryKey={keys.accessRules()} />
      {rules === undefined ? (
        list.error === null ? (
          <Panel>
            <SkeletonLines lines={4} />
          </Panel>
        ) : null
      ) : rules.length === 0 ? (
        <p className="text-ink-soft">No access rules yet: everybody uses an API key.</p>
      ) : (
        <FilteredRules rules={rules} onChange={setEditedRule} />
      )}
      <Suspense>
        {editedRule === null ? null : (
          <RuleDialog
            stored={editedRule === 'new' ? null : editedRule}
            issuers={list.data?.data.issuers ?? []}
            onRemove={() => {
              setRuleToDelete(editedRule === 'new' ? null : editedRule);
              setEditedRule(null);
            }}
            onClose={() => setEditedRule(null)}
          />
        )}
        {ruleToDelete === null ? null : <DeleteRuleDialog stored={ruleToDelete} onClose={() => setRuleToDelete(null)} />}
        {isTesting ? (
          <TestAccessDialog
            pending={ruleTest.isPending}
            error={ruleTest.error && errorText(ruleTest.error)}
            result={ruleTest.data?.data ?? null}
            onSubmit={(body) => ruleTest.mutate(body)}
            onClose={() => setTesting(false)}
          />
        ) : null}
      </Suspense>
    </ConsolePage>
  );
}

function FilteredRules({ rules, onChange }: RulesTableProps): ReactElement {
  const { search, renderField } = useListFilter('Filter rules');
  return (
    <>
      {renderField(rules.length)}
      <Panel flush>
        <MatchingRows rows={rules.toSorted((a, b) => bySegment(a.name, b.name))} search={search} textsOf={textsOf}>
          {(shown) => <RulesTable rules={shown} onChange={onChange} />}
        </MatchingRows>
      </Panel>
    </>
  );
}

function textsOf({ name, rule }: AccessRuleDocument): readonly string[] {
  return [name, rule.issuer, rule.role, ...(rule.namespaces ?? []), ...rule.when.map((condition) => conditionText(condition))];
}
