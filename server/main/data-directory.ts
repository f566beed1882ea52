import { join } from 'node:path';
import * as z from 'zod/mini';
import type { NodeSettings } from '../libraries/config/node-settings.ts';
import { ClockFile } from '../libraries/disk/clock-file.ts';
import { lockDataDir } from '../libraries/disk/data-dir-lock.ts';
import { DataDirError } from '../libraries/disk/errors.ts';
import { readIdentity, writeIdentity } from '../libraries/disk/identity-file.ts';
import type { ClockStore } from '../node/clock-reserve.ts';
import type { IdentityStore, NodeIdentity } from '../replica/loop/identity.ts';
import type { Completeness } from '../external-log/node-options.ts';
import { hasUnfinishedStaging } from './offline/staging.ts';

const Member = z.object({
  id: z.string(),
  name: z.string(),
  incarnation: z.string(),
  peer: z.string(),
  url: z.string(),
  claim: z.optional(z.nullable(z.string())),
  replaces: z.optional(z.string()),
  readReplica: z.optional(z.literal(true)),
});
export const Identity = z.object({
  nodeId: z.string(),
  stage: z.enum(['empty', 'draft', 'formed', 'removed']),
  clusterId: z.nullable(z.string()),
  clusterName: z.string(),
  lineageId: z.nullable(z.string()),
  incarnation: z.nullable(z.string()),
  began: z.boolean(),
  members: z.array(Member),
  claim: z.optional(z.string()),
  knownTo: z.optional(z.string()),
  isAlone: z.optional(z.literal(true)),
  claimedBy: z.optional(z.string()),
  memberSince: z.optional(z.int()),
  awaiting: z.optional(z.array(z.string())),
  begun: z.optional(z.array(z.string())),
  gone: z.optional(z.array(z.string())),
  removedBecause: z.optional(z.string()),
  sharedLog: z.optional(z.object({ complete: z.boolean() })),
  replacedLog: z.optional(z.string()),
});

export interface DataDirectory {
  readonly identities: IdentityStore;
  readonly clock: ClockStore;
  release(): void;
}

/**
 * Locks the data directory of a node and reads its identity.
 *
 * @throws DataDirError if another process has locked it, its identity is damaged or has a newer format, or it belongs to another node
 */
export function openDataDirectory(settings: NodeSettings): DataDirectory {
  const lock = lockDataDir(settings.data);
  const empty: NodeIdentity = {
    nodeId: settings.id,
    stage: 'empty',
    clusterId: null,
    clusterName: settings.clusterName,
    lineageId: null,
    incarnation: null,
    began: false,
    members: [],
  };
  const load = (): NodeIdentity => readIdentity(settings.data, (content) => Identity.parse(content)) ?? empty;
  if (hasUnfinishedStaging(settings.data)) {
    lock.release();
    throw new DataDirError(
      'unfinished',
      `a restore or a recovery into ${settings.data} is not finished: repeat it (confman recover continues where it was; restore-backup needs an empty directory)`,
    );
  }
  const { nodeId } = load();
  if (nodeId !== settings.id) {
    lock.release();
    throw new DataDirError(
      'other-node',
      `the data directory ${settings.data} belongs to node ${nodeId}; this node is called ${settings.id}. Give it its own --data, or start it as ${nodeId}.`,
    );
  }
  const mismatch = logModeMismatch(load(), settings);
  if (mismatch !== null) {
    lock.release();
    throw new DataDirError('other-log', mismatch);
  }
  const clock = ClockFile.open(join(settings.data, 'clock'));
  return {
    identities: { load, save: (identity) => writeIdentity(settings.data, identity) },
    clock,
    release: () => {
      clock.close();
      lock.release();
    },
  };
}

/** Returns why a data directory does not fit the setting `log`; null if it does. */
function logModeMismatch({ stage, sharedLog }: NodeIdentity, { data, log }: NodeSettings): string | null {
  if (stage === 'empty' || (sharedLog !== undefined) === log.length > 0) return null;
  return sharedLog === undefined
    ? `the data directory ${data} belongs to a cluster that keeps its log itself: start it without --log, or take an empty directory`
    : `the data directory ${data} belongs to a cluster whose log a store keeps: start it with --log, or take an empty directory`;
}

/** Tells whether the state in a data directory has ever caught up with its shared log. */
export function completenessOf({ identities }: DataDirectory): Completeness {
  const { sharedLog = { complete: false } } = identities.load();
  let { complete } = sharedLog;
  return {
    get reached() {
      return complete;
    },
    mark: (reached) => {
      identities.save({ ...identities.load(), stage: 'formed', sharedLog: { complete: reached } });
      complete = reached;
    },
  };
}
