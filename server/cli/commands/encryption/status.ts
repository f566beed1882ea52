/** `encryption status`. */
import { setTimeout as delay } from 'node:timers/promises';
import { isConfmanError } from '../../../../lib/client/errors.ts';
import { encryptionWarnings, missingText } from '../../../../lib/contract/encryption-warnings.ts';
import type { EncryptionStatus } from '../../../../lib/contract/schemas/encryption.ts';
import { nodeText } from '../../hints.ts';
import { flagOption } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import type { Io } from '../../io.ts';
import type { Run } from '../../declaration.ts';
import { textTable } from '../../text-table.ts';

const POLL_MS = 500;

function progressText({ phase, rowsLeft, waitingFor, commands, nodes }: EncryptionStatus): string {
  const behind = phase === 'scrubbing' ? nodes.filter(({ scrub }) => scrub !== 'done') : [];
  const lines = [
    `Phase: ${phase}${rowsLeft > 0 ? `, at most ${rowsLeft} rows left` : ''}${behind.map(({ id, scrub }) => `, ${id} ${scrub}`).join('')}`,
    ...waitingFor.map((what) => `Waiting: ${nodeText(what, commands)}`),
  ];
  return `${lines.join('\n')}\n`;
}

function textOf(state: EncryptionStatus): string {
  const listText = (ids: readonly string[]): string => ids.join(', ') || '-';
  const keys = state.keys.map((key) => [key.id, key.state, missingText(key) || '-']);
  const nodes = state.nodes.map((node) => [
    node.id,
    node.reachable ? 'yes' : 'no',
    node.scrub,
    node.reachable ? listText(node.keyIds) : 'unknown',
  ]);
  const unscrubbedFileRows = state.nodes.flatMap(({ id, asideFiles }) => asideFiles.map((file) => [id, file]));
  return [
    `Encryption: ${state.activeKeyId === null ? 'off' : `on, with the key ${state.activeKeyId}`}\n${progressText(state)}`,
    ...(keys.length === 0 ? [] : [textTable(['KEY', 'STATE', 'MISSING ON'], keys)]),
    textTable(['NODE', 'REACHABLE', 'SCRUB', 'KEYS'], nodes),
    ...encryptionWarnings(state).map((warning) => `Warning: ${warning}\n`),
    ...(unscrubbedFileRows.length === 0 ? [] : [textTable(['NODE', 'SET ASIDE BY A RECOVERY, NOT SCRUBBED'], unscrubbedFileRows)]),
  ].join('\n');
}

/** Reports progress on standard error until the phase is `idle`. After the first response, it waits through outages. */
export async function waitUntilIdle(io: Io, { client, read }: Connection): Promise<EncryptionStatus> {
  for (let lastProgress = ''; ; await delay(POLL_MS, undefined, { signal: io.interrupted })) {
    let progress;
    try {
      // A lagging node would report `idle` for work that it has not received yet.
      const { data } = await client.cluster.encryption({ ...read, consistency: 'linearizable' });
      if (data.phase === 'idle') return data;
      progress = progressText(data);
    } catch (error) {
      if (lastProgress === '' || !(isConfmanError(error) && error.retryable)) throw error;
      progress = 'Waiting: the cluster is unavailable\n';
    }
    if (progress !== lastProgress) await io.stderr.write(progress);
    lastProgress = progress;
  }
}

export async function status(run: Run): Promise<undefined> {
  const connection = await run.connect();
  const { client, read, print } = connection;
  const state = flagOption(run, 'wait') ? await waitUntilIdle(run.io, connection) : (await client.cluster.encryption(read)).data;
  await print(state, () => textOf(state));
}
