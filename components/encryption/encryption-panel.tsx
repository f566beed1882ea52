import type { ReactElement, ReactNode } from 'react';
import { encryptionWarnings, missingText } from '../../lib/contract/encryption-warnings.ts';
import type { EncryptionStatus } from '../../lib/contract/schemas/encryption.ts';
import { encryptionText as words } from '../catalogue/encryption.ts';
import { Badge } from '../ui/badge.tsx';
import { Notice } from '../ui/notice.tsx';
import { Panel } from '../ui/page.tsx';
import { Table, Td, Th } from '../ui/table.tsx';

const { columns } = words;
const KEY_TONES = { active: 'ok', 'in-use': 'warn', unused: 'neutral' } as const;
const SCRUB_TONES = { done: 'ok', queued: 'neutral', copying: 'accent', 'cleaning-log': 'accent', blocked: 'bad' } as const;

export interface EncryptionPanelProps {
  readonly status: EncryptionStatus | undefined;
  /** Shown while there is no status. */
  readonly fallback: ReactNode;
}

/** Keys, and the progress of rewrites, purges and scrubs. An unencrypted cluster has the last two as well. */
export function EncryptionPanel({ status, fallback }: EncryptionPanelProps): ReactElement {
  if (status === undefined) return <Panel title={words.title}>{fallback}</Panel>;
  const { activeKeyId, phase, rowsLeft, keys, nodes, waitingFor } = status;
  const isOn = activeKeyId !== null;
  const hasAsideFiles = nodes.some(({ asideFiles }) => asideFiles.length > 0);
  const showsWork = isOn || phase !== 'idle' || hasAsideFiles;
  return (
    <Panel title={words.title} flush actions={<Badge tone={isOn ? 'ok' : 'neutral'}>{isOn ? words.on : words.off}</Badge>}>
      <div className="flex flex-col gap-2 px-4 py-3 text-sm text-ink-soft">
        {encryptionWarnings(status).map((warning) => (
          <Notice key={warning} look="warn" title={words.warning}>
            {warning}
          </Notice>
        ))}
        {isOn ? null : (
          <>
            <p>{words.isOff}</p>
            <ol className="list-inside list-decimal">
              {words.steps.map(([step, code]) => (
                <li key={code}>
                  {step} <code className="font-mono text-xs text-ink">{code}</code>
                </li>
              ))}
            </ol>
          </>
        )}
        {showsWork ? (
          <p className="tnum">
            <span className="font-medium text-ink">{words.phase(phase)}</span> {words.phases[phase]}{' '}
            {rowsLeft > 0 ? words.rowsLeft(rowsLeft) : null}
          </p>
        ) : null}
        {waitingFor.length === 0 ? null : (
          <Notice look="wait" title={words.waiting}>
            {[...new Set(waitingFor)].map((reason) => (
              <p key={reason}>{reason}</p>
            ))}
          </Notice>
        )}
        {keys.some(({ state }) => state === 'unused') && isOn ? <p>{words.unusedHint}</p> : null}
        {hasAsideFiles ? <p>{words.asideHint}</p> : null}
      </div>
      {keys.length === 0 ? null : <Keys keys={keys} />}
      {showsWork ? <Scrubs nodes={nodes} /> : null}
    </Panel>
  );
}

function Keys({ keys }: Pick<EncryptionStatus, 'keys'>): ReactElement {
  const rows = keys.map((key) => ({ ...key, missing: missingText(key) }));
  return (
    <Table label={words.keys} className="min-w-md table-fixed">
      <thead>
        <tr>
          <Th>{columns.key}</Th>
          <Th>{columns.state}</Th>
          <Th>{columns.missing}</Th>
        </tr>
      </thead>
      <tbody>
        {rows.map(({ id, state, missing }) => (
          <tr key={id}>
            <Td className="font-mono text-xs">{id}</Td>
            <Td>
              <Badge tone={KEY_TONES[state]}>{words.keyStates[state]}</Badge>
            </Td>
            <Td className={missing !== '' && state !== 'unused' ? 'font-medium text-bad' : 'text-ink-soft'}>{missing || '–'}</Td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}

function Scrubs({ nodes }: Pick<EncryptionStatus, 'nodes'>): ReactElement {
  return (
    <Table label={words.scrubs} className="min-w-md table-fixed">
      <thead>
        <tr>
          <Th>{columns.node}</Th>
          <Th>{columns.scrub}</Th>
          <Th>{columns.aside}</Th>
        </tr>
      </thead>
      <tbody>
        {nodes.map(({ id, reachable, scrub, asideFiles }) => (
          <tr key={id}>
            <Td>
              {id} {reachable ? null : <Badge tone="bad">{words.unreachable}</Badge>}
            </Td>
            <Td>
              <Badge tone={SCRUB_TONES[scrub]}>{words.scrubStates[scrub]}</Badge>
            </Td>
            <Td className="break-all whitespace-pre-line text-ink-soft">{asideFiles.join('\n') || '–'}</Td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}
