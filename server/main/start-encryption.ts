/** Starts the scrubber and the reloading of keys on the consensus thread. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { Keyring } from '../libraries/encryption/keyring.ts';
import { Scrubber, type ScrubberOptions } from '../node/snapshots/scrubber.ts';
import type { EncryptionReporter } from '../node/node-encryption.ts';
import type { ReplicaView } from '../node/node-services.ts';
import type { EngineHost } from '../node/threads/engine-host.ts';
import { type NodeFiles, fatal, logger, runtime } from './engine-thread.ts';
import type { ConsensusThreadData } from './thread-messages.ts';
import { keyReloader } from './key-reload.ts';
import { encryptionOffText } from '../../lib/contract/encryption-warnings.ts';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';

const RELOAD_MS = 1_000;
/** Number of polls in a row after which unused keys are logged. A new cluster activates its key before that. */
const UNUSED_POLLS = 3;

/** Old states and logs that recoveries have kept for analysis. */
function asideFiles(data: string): string[] {
  try {
    const states = readdirSync(join(data, 'state')).filter((name) => /^aside-.*\.db/.test(name));
    return [...readdirSync(data).filter((name) => name.startsWith('before-')), ...states.map((name) => `state/${name}`)];
  } catch {
    // The status must not fail when the process is out of file descriptors.
    return [];
  }
}

/** A state that waits for its snapshot or lags says nothing about the cluster. */
function isCurrent({ condition, leader, commitIndex, appliedIndex }: ReplicaView): boolean {
  return condition === 'ok' && leader !== null && appliedIndex >= commitIndex;
}

export function startEncryption(
  { settings, keys, inheritedKeyIds }: Pick<ConsensusThreadData, 'settings' | 'keys' | 'inheritedKeyIds'>,
  { storage, disk, closing }: NodeFiles,
  engine: () => EngineHost,
  node: Pick<ScrubberOptions, 'node' | 'status'>,
): EncryptionReporter {
  const keyring = new Keyring(keys);
  const scrubber = new Scrubber({
    ...node,
    self: settings.id,
    storage,
    freeBytes: () => disk.state.freeBytes,
    reserveBytes: settings.diskReserveBytes,
    switched: (group, state) => {
      engine().publishOpened(group, state);
      engine().publish(group);
    },
    fatal,
    runtime,
    logger,
    signal: closing,
  });
  const reload = keyReloader(settings, keyring, inheritedKeyIds, logger);
  let onlyInMemory: readonly string[] | null = null;
  let unusedPolls = 0;
  const poll = (): void => {
    if (closing.aborted) return;
    const groups = node.node()?.groups;
    const state = groups?.groups().includes(DEFAULT_GROUP) === true ? groups.machine(DEFAULT_GROUP)?.encryption() : undefined;
    onlyInMemory = reload(state);
    const isOff = state?.keyId === null && keyring.ids().length > 0 && groups !== undefined && isCurrent(groups.view(DEFAULT_GROUP));
    unusedPolls = isOff ? unusedPolls + 1 : 0;
    if (unusedPolls === UNUSED_POLLS) logger('warn', 'encryption-off', { detail: encryptionOffText([settings.id]), keyIds: keyring.ids() });
    runtime.after(RELOAD_MS, poll);
  };
  runtime.after(RELOAD_MS, poll);
  return () => {
    const [keyIds, report] = [[...keyring.ids()], scrubber.report()];
    const isUnused = keyIds.length === 0 && report.scrub === 'done' && Object.values(report.scrubbed).every((index) => index === 0);
    if (isUnused) return undefined;
    const reloadStatus = onlyInMemory === null ? { reloadFailed: false } : { reloadFailed: true, onlyInMemory: [...onlyInMemory] };
    return { keyIds, ...reloadStatus, backupSince: engine().backupSince, ...report, asideFiles: asideFiles(settings.data) };
  };
}
