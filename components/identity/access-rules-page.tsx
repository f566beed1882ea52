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
import { ReadNotices } from '../shell/reads/read-notices.tsx';
import { readState } from '../shell/reads/read-state.ts';
import { useChangeRule } from './use-change-rule.ts';
import { ConsolePage } from '../shell/console-page.tsx';
import { fullClient } from '../../lib/client/create-client.ts';
import { MatchingRows, useListFilter } from '../ui/list-filter.tsx';
import { bySegment } from '../../lib/contract/name-order.ts';
import { conditionText } from '../../lib/contract/conditions.ts';
import { accessRulesQuery } from './queries.ts';

const RuleDialog = lazyPart(async () => (await import('./rule-dialog.tsx')).RuleDialog);
const TestAccessDialog = lazyPart(async () => (await import('./test-access-dialog.tsx')).TestAccessDialog);
const ConfirmDialog = lazyPart(async () => (await import('../shell/writes/confirm-dialog.tsx')).ConfirmDialog);

/** Revision of a rule that somebody else has deleted while it was being changed. */
const DELETED_REVISION = 0;

/** Page with the access rules, which give access to accounts and tokens of other systems. */
export function AccessRulesPage(): ReactElement {
  const { api } = useConsole();
  const list = useQuery(accessRulesQuery(api));
  const [editedRule, setEditedRule] = useState<AccessRuleDocument | 'new' | null>(null);
  const [ruleToDelete, setRuleToDelete] = useState<AccessRuleDocument | null>(null);
  const [isTesting, setTesting] = useState(false);
  const change = useChangeRule(
    () => {
      setEditedRule(null);
      setRuleToDelete(null);
    },
    (current) => {
      // The open dialog keeps what was typed. Another attempt replaces the version that the user was warned about, or creates the rule
      // anew.
      setEditedRule((open) => (open === null || open === 'new' ? open : (current ?? { ...open, revision: DELETED_REVISION })));
      setRuleToDelete((open) => (open === null ? null : current));
    },
  );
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
          <Button variant="primary" disabled={rules === undefined} onClick={() => (change.reset(), setEditedRule('new'))}>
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
        <FilteredRules rules={rules} onChange={(rule) => (change.reset(), setEditedRule(rule))} />
      )}
      <Suspense>
        {editedRule === null ? null : (
          <RuleDialog
            stored={editedRule === 'new' ? null : editedRule}
            issuers={list.data?.data.issuers ?? []}
            pending={change.pending}
            error={change.error}
            needsConfirmation={change.needsConfirmation}
            onSubmit={(name, rule, confirm) =>
              change.submit({
                name,
                rule,
                confirm,
                revision: editedRule === 'new' || editedRule.revision === DELETED_REVISION ? null : editedRule.revision,
              })
            }
            onRemove={() => {
              change.reset();
              setRuleToDelete(editedRule === 'new' ? null : editedRule);
              setEditedRule(null);
            }}
            onClose={() => setEditedRule(null)}
          />
        )}
        {ruleToDelete === null ? null : (
          <ConfirmDialog
            title={`Delete the access rule ${ruleToDelete.name}?`}
            submit={change.needsConfirmation ? 'Delete anyway' : 'Delete rule'}
            submitting="Deleting"
            danger
            pending={change.pending}
            error={change.error}
            onSubmit={() =>
              change.submit({ name: ruleToDelete.name, rule: null, revision: ruleToDelete.revision, confirm: change.needsConfirmation })
            }
            onClose={() => setRuleToDelete(null)}
          >
            <p>Whoever has access only through this rule loses it immediately.</p>
          </ConfirmDialog>
        )}
        {isTesting ? (
          <TestAccessDialog
            pending={ruleTest.isPending}
            error={ruleTest.error?.message ?? null}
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
