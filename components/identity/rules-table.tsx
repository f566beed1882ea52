import type { ReactElement } from 'react';
import type { AccessRuleDocument } from '../../lib/contract/schemas/people.ts';
import { accessText } from '../catalogue/access.ts';
import { Ago } from '../ui/time.tsx';
import { Badge } from '../ui/badge.tsx';
import { Button } from '../ui/button.tsx';
import { Table, tableStyle, Td, Th } from '../ui/table.tsx';
import { conditionText } from '../../lib/contract/conditions.ts';
import { CARDS_ON_PHONES } from './phone-table-style.ts';
import { restrictedText } from '../catalogue/restricted.ts';

const { columns, change, edit, managesRules, removedUser } = accessText.rules;

export interface RulesTableProps {
  readonly rules: readonly AccessRuleDocument[];
  readonly onChange: (rule: AccessRuleDocument) => void;
}

/** Table of access rules: which claims give which role in which namespaces. */
export function RulesTable({ rules, onChange }: RulesTableProps): ReactElement {
  return (
    <Table label={accessText.tabs.rules} className={CARDS_ON_PHONES}>
      <thead>
        <tr>
          <Th>{columns.name}</Th>
          <Th>{columns.when}</Th>
          <Th>{columns.grants}</Th>
          <Th className="max-lg:hidden">{columns.changed}</Th>
          <Th>
            <span className="sr-only">{columns.actions}</span>
          </Th>
        </tr>
      </thead>
      <tbody>
        {rules.map((kept) => (
          <tr key={kept.name} className={tableStyle.row}>
            <Td className="font-medium">{kept.name}</Td>
            <Td>
              <ul className="font-mono text-[0.8125rem]">
                {kept.rule.when.map((condition) => (
                  <li key={conditionText(condition)} className="break-words">
                    {conditionText(condition)}
                  </li>
                ))}
              </ul>
              <p className="text-xs break-words text-ink-faint">{kept.rule.issuer}</p>
              {kept.removedUser === undefined ? null : <Badge tone="warn">{removedUser}</Badge>}
            </Td>
            <Td>
              {accessText.grants([{ role: kept.rule.role, scope: kept.rule.namespaces ?? null }])}
              {kept.rule.reveal === true ? `, ${restrictedText.mayReveal}` : null}
              {kept.rule.manageRules === true ? `, ${managesRules}` : null}
            </Td>
            <Td className="text-ink-soft max-lg:hidden">
              <Ago time={kept.updatedAt} />, {accessText.createdBy(kept.updatedBy)}
            </Td>
            <Td className="text-right">
              <Button size="sm" onClick={() => onChange(kept)} aria-label={change(kept.name)}>
                {edit}
              </Button>
            </Td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}
