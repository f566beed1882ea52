/**
 * All errors that the API returns (RFC 9457). `retryable` means that the same request may succeed a little later. A write may be repeated
 * only with its idempotency key.
 */

import { PROBLEM_PREFIX } from './problem-types.ts';

interface ProblemKind {
  readonly status: number;
  readonly title: string;
  readonly retryable: boolean;
}

function kind(status: number, title: string, retryable = false): ProblemKind {
  return { status, title, retryable };
}

export const PROBLEMS = {
  // Invalid requests.
  'invalid-version-token': kind(400, 'The version token cannot be read'),
  'invalid-parameter': kind(400, 'A header or query parameter is not valid'),
  'invalid-name': kind(400, 'A name is not valid'),
  'invalid-body': kind(400, 'The body does not have the expected form'),
  'malformed-json': kind(400, 'The body is not JSON'),
  'duplicate-key': kind(400, 'A key occurs more than once in the batch'),
  'invalid-cursor': kind(400, 'The cursor does not belong to this request'),
  'bad-request': kind(400, 'The request is not valid HTTP'),

  // Identity and rights.
  unauthenticated: kind(401, 'No valid API key or session was given'),
  forbidden: kind(403, 'The caller lacks the permission'),
  'reveal-required': kind(403, 'The value is restricted'),
  'no-access': kind(403, 'No access rule matches the caller'),
  'sign-in-refused': kind(403, 'The identity provider refused the sign-in'),
  'wrong-cluster-secret': kind(403, 'The proof of the cluster secret is wrong'),
  'origin-mismatch': kind(403, 'The request does not come from a page of this cluster'),
  'rate-limited': kind(429, 'Too many attempts', true),

  // Missing resources.
  'not-found': kind(404, 'There is no such resource'),
  'namespace-not-found': kind(404, 'There is no such namespace'),
  'entry-not-found': kind(404, 'There is no such entry'),
  'revision-not-found': kind(404, 'There is no such revision'),
  'key-not-found': kind(404, 'There is no such API key'),
  'group-not-found': kind(404, 'There is no such group'),
  'route-not-found': kind(404, 'There is no such route'),
  'move-not-found': kind(404, 'No such move is under way'),
  'member-not-found': kind(404, 'There is no such member'),
  'person-not-found': kind(404, 'There is no such user'),
  'document-not-found': kind(404, 'There is no such rule'),
  'cursor-expired': kind(410, 'The cursor can no longer be honoured'),
  'revision-purged': kind(410, 'The value of the revision was purged'),
  'history-expired': kind(410, 'The history no longer reaches back so far'),

  // Location of namespaces.
  moved: kind(421, 'The group that was asked does not keep the namespace', true),

  // HTTP method, size and media type.
  'method-not-allowed': kind(405, 'This resource does not support that method'),
  'not-acceptable': kind(406, 'No representation matches the Accept header'),
  'request-timeout': kind(408, 'The request did not arrive in time', true),
  'body-too-large': kind(413, 'The body is too large'),
  'value-too-large': kind(413, 'The value is too large'),
  'uri-too-long': kind(414, 'The URL is too long'),
  'unsupported-media-type': kind(415, 'The body must be application/json'),
  'headers-too-large': kind(431, 'The headers are too large'),

  // Versions that this cluster does not recognise.
  'version-of-another-cluster': kind(409, 'The version belongs to another cluster'),
  'version-of-another-lineage': kind(409, 'The version belongs to an unknown lineage of this cluster'),
  'version-lost-in-restore': kind(409, 'The version was lost when this cluster was restored'),
  'version-of-another-history': kind(409, 'The version belongs to another history'),
  'version-from-the-future': kind(409, 'The version is beyond what this cluster has committed'),
  'version-of-unknown-group': kind(409, 'The version belongs to a group that this cluster does not have'),

  // State that prevents a change.
  'version-conflict': kind(412, 'The entry is not at the expected version'),
  'key-exists': kind(409, 'An API key with this name already exists'),
  'last-admin-key': kind(409, 'The last admin key cannot be revoked'),
  'not-a-voter': kind(409, 'That node cannot lead this group'),
  'member-exists': kind(409, 'A member with that name or address already exists'),
  'member-alive': kind(409, 'The member that is to get a new disk is still running'),
  'member-change-pending': kind(409, 'Another change of members is under way', true),
  'last-voter': kind(409, 'The last voter cannot be removed'),
  'too-many-voters': kind(409, 'The cluster has the maximum number of voters'),
  'engine-unsupported': kind(501, 'This is not possible with an external log'),
  'quorum-at-risk': kind(409, 'The change would leave too few live voters'),
  'move-in-progress': kind(409, 'A move between groups is under way'),
  'rewrite-in-progress': kind(409, 'Values are being re-encrypted or purged'),
  'key-not-distributed': kind(409, 'Not every member has the encryption key'),
  'revision-current': kind(409, 'The revision is the current value'),
  'group-exists': kind(409, 'A group with this name exists, or has existed'),
  'group-in-use': kind(409, 'The group is still in use'),
  'too-many-people': kind(409, 'The limit of users is reached'),
  'user-exists': kind(409, 'The user already exists'),
  'rules-changed': kind(409, 'The rules have changed in the meantime', true),
  'confirmation-needed': kind(409, 'The change has to be confirmed'),
  'review-required': kind(403, 'The namespace changes only through change requests'),
  'request-not-found': kind(404, 'There is no such change request'),
  'request-state': kind(409, 'The state of the change request does not allow this'),
  'rollout-required': kind(403, 'The namespace changes only through a staged rollout'),
  'rollout-in-progress': kind(409, 'The namespace already has a rollout in progress'),
  'rollout-ended': kind(409, 'The rollout has ended'),
  'key-queued': kind(409, 'Another value of the key is rolling out, or waits to'),
  'value-stopped': kind(409, 'The change of a pipeline meets a stop'),
  'health-check-required': kind(409, 'An instance lacks the health check that the rollout plan requires'),
  'no-instances': kind(409, 'No connected instance takes part in rollouts'),
  'link-conflict': kind(409, 'A rule of inherited values forbids the change'),
  'not-linked': kind(403, 'The namespace does not inherit from that source'),
  'emergency-required': kind(403, 'The change of links alters values without review'),
  'not-selected': kind(409, 'The instance is not selected by a rollout in progress'),
  unhealthy: kind(409, 'The health URL of the rollout fails'),
  'request-limit': kind(409, 'A limit of change requests is reached'),
  'iteration-changed': kind(409, 'The change request was edited in the meantime'),
  'not-approved': kind(409, 'The change request is not approved'),
  'out-of-date': kind(409, 'Entries have changed since the change was proposed'),
  'in-use': kind(409, 'A policy names the access rule'),
  'too-many-groups': kind(409, 'The cluster already has as many groups as it can'),
  'nothing-to-change': kind(409, 'There is nothing to change'),
  'registry-changed': kind(409, 'The registry has changed in the meantime', true),
  'upgrade-incomplete': kind(409, 'Not every member is upgraded and connected'),
  'level-too-low': kind(409, 'The cluster does not know this command yet'),
  'invalid-routing': kind(422, 'The change would make the registry invalid'),
  'claims-too-large': kind(422, 'The claims of the user are too large'),
  'invalid-value': kind(422, 'The value is not valid for its type'),
  'invalid-schema': kind(422, 'The JSON Schema is not valid or not supported'),
  'not-restricted': kind(422, 'No policy restricts the key'),
  'required-key': kind(422, 'A policy requires the key'),
  'schema-mismatch': kind(422, 'The value does not match its schema'),
  'schema-too-slow': kind(422, 'Schema validation exceeded its time or memory limit'),
  'idempotency-key-reused': kind(422, 'The idempotency key was already used for another request'),

  // Present condition of the cluster.
  'version-not-reached': kind(503, 'This node has not applied the version in time', true),
  'rules-not-reached': kind(503, 'This node has not applied the latest policies in time', true),
  'encryption-key-missing': kind(503, 'This node lacks an encryption key', true),
  'audit-unavailable': kind(503, 'The read of a restricted value could not be audited', true),
  'read-index-timeout': kind(503, 'The read was not confirmed in time', true),
  'too-many-waiters': kind(503, 'Too many reads are waiting on this node', true),
  'too-many-streams': kind(503, 'Too many event streams are open on this node', true),
  'backup-running': kind(503, 'This node is already making a backup', true),
  'node-unreachable': kind(503, 'The node that should respond cannot be reached', true),
  'group-unreachable': kind(503, 'No replica of the group can be reached', true),
  'provider-unavailable': kind(503, 'The identity provider is not responding', true),
  'no-leader': kind(503, 'The group has no leader', true),
  'write-outcome-unknown': kind(503, 'It is not known whether the write took place', true),
  'transfer-timeout': kind(503, 'The leadership transfer timed out', true),
  'node-not-ready': kind(503, 'This node cannot serve requests now', true),
  'node-stopping': kind(503, 'This node is stopping', true),
  'too-busy': kind(503, 'The cluster accepts no more writes for now', true),
  'storage-full': kind(507, 'Storage is nearly full'),
  'decryption-failed': kind(500, 'A stored value cannot be decrypted'),
  'internal-error': kind(500, 'Something went wrong on our side'),
} as const satisfies Record<string, ProblemKind>;

export type ProblemCode = keyof typeof PROBLEMS;

export const PROBLEM_CODES = Object.keys(PROBLEMS) as readonly ProblemCode[];

/** Returns the `type` of a problem, a stable URI that ends in its code. */
export function problemType(code: ProblemCode): string {
  return `${PROBLEM_PREFIX}${code}`;
}
