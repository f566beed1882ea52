import { Ban } from 'lucide-react';
import type { ReactElement } from 'react';
import type { ApiKey } from '../../lib/contract/model.ts';
import { grantLines, revealText } from '../shell/grant-lines.ts';
import { ROLE_LABELS } from '../shell/labels.ts';
import { Ago, Moment } from '../ui/time.tsx';
import { Badge } from '../ui/badge.tsx';
import { Button } from '../ui/button.tsx';
import { cx } from '../ui/cx.ts';
import { Table, Td, Th, TableHead, ActionsTh } from '../ui/table.tsx';
import { type KeyState, USE_DELAY_HINT, keyState } from './key-state.ts';
import { tableStyle } from '../ui/table-style.ts';
import { isInForce } from '../../lib/contract/api-key-search.ts';

const KEY_STATE_LABELS = { active: 'active', expired: 'expired', revoked: 'revoked', soon: 'expires soon' } as const;

export interface KeysTableProps {
  readonly keys: readonly ApiKey[];
  /** Id of the key with which the user is signed in. */
  readonly ownKeyId: string;
  readonly nowMs: number;
  readonly onRevoke: (key: ApiKey) => void;
}

/** Table of API keys, with their roles, namespaces and expiry. */
export function KeysTable({ keys, ownKeyId, nowMs, onRevoke }: KeysTableProps): ReactElement {
  return (
    <Table label="API keys" className="table-fixed [&_tbody>tr:last-child>td]:border-b-0">
      <TableHead>
        <Th>Name</Th>
        <Th className="w-20 md:w-36">Role</Th>
        <Th className="max-md:hidden">Namespaces</Th>
        <Th className="w-28 max-md:hidden" title={USE_DELAY_HINT}>
          Last used
        </Th>
        <Th className="w-44 max-lg:hidden">Expires</Th>
        <Th className="w-44 max-lg:hidden">Created</Th>
        <ActionsTh className="w-24" />
      </TableHead>
      <tbody>
        {keys.map((key) => (
          <Row
            key={key.id}
            apiKey={key}
            isOwn={key.id === ownKeyId}
            state={keyState(key, nowMs)}
            inForce={isInForce(key, nowMs)}
            onRevoke={onRevoke}
          />
        ))}
      </tbody>
    </Table>
  );
}

interface RowProps {
  readonly apiKey: ApiKey;
  readonly isOwn: boolean;
  readonly state: KeyState;
  readonly inForce: boolean;
  readonly onRevoke: (key: ApiKey) => void;
}

function Row({ apiKey, isOwn, state, inForce, onRevoke }: RowProps): ReactElement {
  const { name, role, scope, lastUsedAt, expiresAt, createdAt, createdBy, revokedAt, owner, grants, backupOnly } = apiKey;
  const grantsText = grants === undefined || grants.length === 1 ? null : grantLines(grants).join('; ');
  return (
    <tr className={cx(tableStyle.row, !inForce && 'text-ink-faint')}>
      <Td>
        <div className="flex min-w-0 flex-wrap items-center gap-x-2 gap-y-1">
          <span className={cx('min-w-0 truncate', inForce && 'font-medium')} title={name}>
            {name}
          </span>
          {isOwn ? (
            <span title="You are signed in with this key">
              <Badge tone="accent">you</Badge>
            </span>
          ) : null}
          {scope === null ? null : (
            <span className="w-full truncate font-mono text-2xs text-ink-soft md:hidden" title={scope.join('\n')}>
              {grantsText ?? scope.join(', ')}
            </span>
          )}
          {state === 'active' ? null : <Badge tone={state === 'soon' ? 'warn' : 'neutral'}>{KEY_STATE_LABELS[state]}</Badge>}
        </div>
        {owner === undefined ? null : <p className="truncate text-xs text-ink-faint">Personal access token of {owner.name}</p>}
      </Td>
      <Td className="break-words">
        {backupOnly === true ? 'Backup' : grantsText === null ? ROLE_LABELS[role] : '–'}
        {grantsText === null ? revealText(apiKey) : null}
      </Td>
      <Td className="truncate text-ink-soft max-md:hidden" title={grantsText ?? scope?.join('\n')}>
        {grantsText ??
          (scope === null || backupOnly === true ? 'all' : <span className="font-mono text-[0.8125rem]">{scope.join(', ')}</span>)}
      </Td>
      <Td className="tnum text-ink-soft max-md:hidden">{lastUsedAt === null ? 'not recorded' : <Ago time={lastUsedAt} />}</Td>
      <Td className="tnum truncate text-ink-soft max-lg:hidden">
        {revokedAt !== null ? (
          <>
            revoked <Ago time={revokedAt} />
          </>
        ) : expiresAt === null ? (
          'never'
        ) : (
          <Moment time={expiresAt} />
        )}
      </Td>
      <Td className="truncate text-ink-soft max-lg:hidden">
        <Ago time={createdAt} />, by {createdBy}
      </Td>
      <Td className="text-right">
        {inForce ? (
          <Button size="sm" variant="quiet" onClick={() => onRevoke(apiKey)} aria-label={`Revoke ${name}`}>
            <Ban aria-hidden />
            Revoke
          </Button>
        ) : null}
      </Td>
    </tr>
  );
}
