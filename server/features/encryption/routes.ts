/** Routes of encryption at rest, purges and redactions. */
import * as z from 'zod';
import * as schemas from '../../../lib/contract/schemas/encryption.ts';
import { BatchQuery, RedactionQuery } from '../../../lib/contract/schemas/queries.ts';
import { Redaction, RedactionRequest } from '../../../lib/contract/schemas/redaction.ts';
import { activateKey } from './activate.ts';
import { encryptionStatus } from './status.ts';
import { dryRunPurge, purge } from './purge.ts';
import { dryRunRedaction, redact } from './redact.ts';
import { readResponse, writeResponse } from '../../http/response.ts';
import { route } from '../../http/route.ts';

export const encryptionRoutes = [
  route({
    id: 'encryptionStatus',
    method: 'GET',
    path: '/api/v1/cluster/encryption',
    right: 'read',
    kind: 'read',
    summary: 'Get the encryption status',
    description: 'The keys of each node, and the progress of rewrites, purges and scrubs.',
    responses: { 200: { description: 'The status', schema: schemas.EncryptionStatus } },
    handle: async ({ api, call }) => readResponse(await encryptionStatus(api.services, call)),
  }),
  route<Record<string, never>, schemas.ActivateKeyRequest>({
    id: 'activateEncryptionKey',
    method: 'PUT',
    path: '/api/v1/cluster/encryption',
    right: 'admin',
    kind: 'write',
    summary: 'Activate an encryption key',
    description:
      'Turns encryption on for good, or rotates the key. Every member must have the key. Stored values are rewritten in the background.',
    body: schemas.ActivateKeyRequest,
    responses: { 200: { description: 'New values are encrypted with the key', schema: schemas.KeyActivated } },
    handle: async ({ api, writeCall, body }) => writeResponse(await activateKey(api.services, writeCall(), body.keyId)),
  }),
  route<BatchQuery, schemas.PurgeRequest>({
    id: 'purgeRevisions',
    method: 'POST',
    path: '/api/v1/namespaces/:namespace/config/:key/purge',
    right: 'admin',
    kind: 'write',
    summary: 'Purge old values',
    description:
      'Erases the values of old revisions, and all values of the key in closed and published change requests; with `discardDrafts` also in drafts. Needs `confirm` with the name of the namespace, or `dryRun=true`.',
    query: BatchQuery,
    body: schemas.PurgeRequest,
    responses: { 200: { description: 'Purged; with `dryRun`, what would be', schema: z.union([schemas.Purged, schemas.PurgeDryRun]) } },
    handle: async ({ api, call, writeCall, params: { namespace, key }, query, body: { revisions, discardDrafts = false, message = '' } }) =>
      query.dryRun
        ? readResponse(await dryRunPurge(api.services, call, { namespace, key, revisions, discardDrafts }))
        : writeResponse(await purge(api.services, writeCall(), { namespace, key, revisions, discardDrafts }, message)),
  }),
  route<RedactionQuery, RedactionRequest>({
    id: 'redactText',
    method: 'POST',
    path: '/api/v1/redactions',
    right: 'admin',
    kind: 'write',
    summary: 'Erase a text from messages',
    description:
      'Masks a text in all messages, change requests, descriptions and audit events of the cluster, but not in values. Needs `confirm=true` or `dryRun=true`. After a failure, repeat it.',
    query: RedactionQuery,
    body: RedactionRequest,
    responses: { 200: { description: 'What was redacted; with `dryRun`, what would be', schema: Redaction } },
    handle: async ({ api, call, query, body }) =>
      query.dryRun
        ? readResponse(await dryRunRedaction(api.services, call, body.text))
        : writeResponse(await redact(api.services, call, body, query.confirm)),
  }),
];
