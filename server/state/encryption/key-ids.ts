/** Finds the keys that a state needs, without having any of them. */
import { KEY_ID_END, keyIdOf } from '../../libraries/encryption/envelope.ts';
import type { Connection } from '../database.ts';
import { prepareWebhookRevisions, webhookKeyId } from '../webhooks/read.ts';
import { prepareEncryptionRow } from './schema.ts';
import { VALUE_TABLES } from './types.ts';
import { prepareValueTables } from './value-tables.ts';

export interface KeyUse {
  /** Epoch of the last activation that the group has applied; 0 for none. */
  readonly epoch: number;
  /** Ids of the active key, and of those that were active since the last completed scrub. */
  readonly recorded: readonly string[];
  /** Ids of the keys of all envelopes. */
  readonly stored: readonly string[];
}

/** Scans all tables with values. */
export function readKeyUse({ sqlite, db }: Connection): KeyUse {
  const { epoch, keyId, previousKeyIds } = prepareEncryptionRow(db).read();
  const ids = new Set<string | null>();
  for (const table of VALUE_TABLES.filter((name) => name !== 'idempotency')) {
    const heads = sqlite.prepare<[], Buffer>(`SELECT DISTINCT substr(envelope, 1, ${KEY_ID_END}) FROM ${table} WHERE envelope IS NOT NULL`);
    for (const head of heads.pluck().iterate()) ids.add(keyIdOf(head));
  }
  // These envelopes are stored as text.
  for (const { stored } of prepareValueTables(sqlite).idempotency.rowsAfter(0)) ids.add(keyIdOf(stored ?? ''));
  for (const { content } of prepareWebhookRevisions(sqlite)()) ids.add(webhookKeyId(content));
  return { epoch, recorded: keyId === null ? [] : [keyId, ...previousKeyIds], stored: [...ids].filter((id) => id !== null) };
}
