import type { ReactElement } from 'react';
import type { AccessRuleDocument } from '../../lib/contract/schemas/people.ts';
import { grantOf } from '../../lib/contract/rule-changes.ts';
import { grantLines } from '../shell/grant-lines.ts';
import { Ago } from '../ui/time.tsx';
import { Badge } from '../ui/badge.tsx';
import { Button } from '../ui/button.tsx';
import { Table, Td, Th, TableHead, ActionsTh } from '../ui/table.tsx';
import { conditionText } from '../../lib/contract/conditions.ts';
import { CARDS_ON_PHONES } from './phone-table-style.ts';
import { tableStyle } from '../ui/table-style.ts';

export interface RulesTableProps {
  readonly rules: readonly AccessRuleDocument[];
  readonly onChange: (rule: AccessRuleDocument) => void;
}

/** Table of access rules: which claims give which role in which namespaces. */
export function RulesTable({ rules, onChange }: RulesTableProps): ReactElement {
  return (
    <Table label="Access rules" className={CARDS_ON_PHONES}>
      <TableHead columns={['Name', 'Who', 'Permissions']}>
        <Th className="max-lg:hidden">Changed</Th>
        <ActionsTh />
      </TableHead>
      <tbody>
        {rules.map((stored) => (
          <tr key={stored.name} className={tableStyle.row}>
            <Td className="font-medium">{stored.name}</Td>
            <Td>
              <ul className="font-mono text-[0.8125rem]">
                {stored.rule.when.map((condition) => (
                  <li key={conditionText(condition)} className="break-words">
                    {conditionText(condition)}
                  </li>
                ))}
              </ul>
              <p className="text-xs break-words text-ink-faint">{stored.rule.issuer}</p>
              {stored.removedUser === undefined ? null : <Badge tone="warn">names a removed user: grants nothing</Badge>}
            </Td>
            <Td>
              {grantLines([grantOf(stored.rule)])}
              {stored.rule.manageRules === true ? ', may grant access' : null}
            </Td>
            <Td className="text-ink-soft max-lg:hidden">
              <Ago time={stored.updatedAt} />, by {stored.updatedBy}
            </Td>
            <Td className="text-right">
              <Button size="sm" onClick={() => onChange(stored)} aria-label={`Edit ${stored.name}`}>
                Edit
              </Button>
            </Td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}
