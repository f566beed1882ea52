'use client';

import type { ReactElement } from 'react';
import { useQuery, type UseQueryOptions } from '@tanstack/react-query';
import { encryptionWarnings, missingText } from '../../lib/contract/encryption-warnings.ts';
import type { EncryptionStatus } from '../../lib/contract/schemas/encryption.ts';
import { Badge } from '../ui/badge.tsx';
import { pluralize } from '../ui/format.ts';
import { Notice } from '../ui/notice.tsx';
import { Panel } from '../ui/page.tsx';
import { Table, Td, TableHead } from '../ui/table.tsx';
import { SkeletonLines } from '../ui/skeleton.tsx';
import { useConsole } from '../shell/console-provider.tsx';
import { keys as queryKeys } from '../shell/queries/keys.ts';
import type { ConsoleApi } from '../shell/queries/console-api.ts';
import { fullClient } from '../../lib/client/create-client.ts';
import { polled } from '../shell/queries/depends-on.ts';

const ENCRYPTION_POLL_MS = 3000;

/** Query for the encryption status. It waits for no version, so that it works on a node that is behind. */
function encryptionQuery(api: ConsoleApi): UseQueryOptions<EncryptionStatus> {
  return {
    queryKey: queryKeys.encryption(),
    ...polled(ENCRYPTION_POLL_MS),
    staleTime: 0,
    queryFn: async ({ signal }) => (await fullClient(api.client).cluster.encryption({ consistency: 'eventual', signal })).data,
  };
}

/** What a backup that is made now protects, and what its restore needs. */
export function BackupContent(): ReactElement {
  const { data } = useQuery(encryptionQuery(useConsole().api));
  if (data === undefined) return <>If encryption is on, a restore needs the key file. Otherwise, the file has all values in plain text.</>;
  if (data.activeKeyId === null) return <>The file contains all values in plain text.</>;
  const needed = data.keys.filter(({ state }) => state !== 'unused').map(({ id }) => id);
  return (
    <>
      {data.phase === 'rewriting' ? 'Some values may not be encrypted yet.' : 'Its values are encrypted, but not names and descriptions.'} A
      restore needs the key file with {needed.join(' and ')}, which the backup does not contain.
    </>
  );
}

const SETUP_STEPS = [
  ['Create a key with', 'confman encryption keygen FILE'],
  ['Restart each node with', '--encryption-key-file FILE'],
  ['Activate the key with', 'confman encryption activate ID'],
] as const;

const PHASE_TEXTS = {
  idle: 'No rewrite, purge or scrub is in progress.',
  rewriting: 'Stored values are being encrypted with the active key.',
  purging: 'A purge has yet to reach some group.',
  scrubbing: 'One node at a time removes old data from its files.',
} as const;

const KEY_STATE_LABELS = { active: 'active', 'in-use': 'still in use', unused: 'unused' } as const;

const SCRUB_STATE_LABELS = {
  done: 'done',
  queued: 'queued',
  copying: 'copying the state',
  'cleaning-log': 'cleaning the log',
  blocked: 'blocked',
} as const;

const KEY_TONES = { active: 'ok', 'in-use': 'warn', unused: 'neutral' } as const;
const SCRUB_TONES = { done: 'ok', queued: 'neutral', copying: 'accent', 'cleaning-log': 'accent', blocked: 'bad' } as const;

/** Keys, and the progress of rewrites, purges and scrubs. An unencrypted cluster has purges and scrubs as well. */
export function EncryptionPanel(): ReactElement {
  const { data: status, error } = useQuery(encryptionQuery(useConsole().api));
  if (status === undefined || error !== null)
    return (
      <Panel title="Encryption at rest">
        {error === null ? <SkeletonLines lines={3} /> : <p className="text-sm text-ink-soft">{error.message}</p>}
      </Panel>
    );
  const { activeKeyId, phase, rowsLeft, keys, nodes, waitingFor } = status;
  const isOn = activeKeyId !== null;
  const hasAsideFiles = nodes.some(({ asideFiles }) => asideFiles.length > 0);
  const showsWork = isOn || phase !== 'idle' || hasAsideFiles;
  return (
    <Panel title="Encryption at rest" flush actions={<Badge tone={isOn ? 'ok' : 'neutral'}>{isOn ? 'On' : 'Off'}</Badge>}>
      <div className="flex flex-col gap-2 px-4 py-3 text-sm text-ink-soft">
        {encryptionWarnings(status).map((warning) => (
          <Notice key={warning} variant="warn" title="Warning">
            {warning}
          </Notice>
        ))}
        {isOn ? null : (
          <details>
            <summary className="cursor-pointer">Values are stored unencrypted</summary>
            <p className="mt-2">To enable encryption, follow docs/guides/encryption.md:</p>
            <ol className="list-inside list-decimal">
              {SETUP_STEPS.map(([step, code]) => (
                <li key={code}>
                  {step} <code className="font-mono text-xs text-ink">{code}</code>
                </li>
              ))}
            </ol>
          </details>
        )}
        {showsWork ? (
          <p className="tnum">
            <span className="font-medium text-ink">Phase: {phase}.</span> {PHASE_TEXTS[phase]}{' '}
            {rowsLeft > 0 ? `At most ${pluralize(rowsLeft, 'row', 'rows')} left.` : null}
          </p>
        ) : null}
        {waitingFor.length === 0 ? null : (
          <Notice variant="wait" title="Waiting">
            {[...new Set(waitingFor)].map((reason) => (
              <p key={reason}>{reason}</p>
            ))}
          </Notice>
        )}
        {keys.some(({ state }) => state === 'unused') && isOn ? <p>Older backups may still need an unused key.</p> : null}
        {hasAsideFiles ? <p>No scrub touches files that a recovery has set aside. Delete them when you no longer need them.</p> : null}
      </div>
      {keys.length === 0 ? null : <Keys keys={keys} />}
      {showsWork ? <Scrubs nodes={nodes} /> : null}
    </Panel>
  );
}

function Keys({ keys }: Pick<EncryptionStatus, 'keys'>): ReactElement {
  const rows = keys.map((key) => ({ ...key, missing: missingText(key) }));
  return (
    <Table label="Encryption keys" className="sm:table-fixed">
      <TableHead columns={['Key', 'State', 'Missing on']} />
      <tbody>
        {rows.map(({ id, state, missing }) => (
          <tr key={id}>
            <Td className="font-mono text-xs">{id}</Td>
            <Td>
              <Badge tone={KEY_TONES[state]}>{KEY_STATE_LABELS[state]}</Badge>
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
    <Table label="Scrubs" className="sm:table-fixed">
      <TableHead columns={['Node', 'Scrub', 'Files set aside']} />
      <tbody>
        {nodes.map(({ id, reachable, scrub, asideFiles }) => (
          <tr key={id}>
            <Td>
              {id} {reachable ? null : <Badge tone="bad">unreachable</Badge>}
            </Td>
            <Td>
              <Badge tone={SCRUB_TONES[scrub]}>{SCRUB_STATE_LABELS[scrub]}</Badge>
            </Td>
            <Td className="break-all whitespace-pre-line text-ink-soft">{asideFiles.join('\n') || '–'}</Td>
          </tr>
        ))}
      </tbody>
    </Table>
  );
}
