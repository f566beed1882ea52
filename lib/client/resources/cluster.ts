import { query } from '../transport/request.ts';
import type { Listing, PageOptions } from '../listing.ts';
import type {
  ApiKey,
  ApiKeyList,
  CreateKeyAnswer,
  CreateKeyRequest,
  RecoverKeyAnswer,
  RecoverKeyRequest,
  RevokeKeyAnswer,
} from '../../contract/schemas/access.ts';
import type {
  AddMemberAnswer,
  AddMemberRequest,
  MemberRole,
  ClusterStatus,
  FinalizedUpgrade,
  LabRequest,
  LabState,
  RemoveMemberAnswer,
  TransferLeaderAnswer,
} from '../../contract/schemas/cluster.ts';
import type { ReplicaJournal } from '../../contract/schemas/journal.ts';
import type { Answer, CallOptions, ReadOptions, WriteOptions } from '../types.ts';
import type { ActivateKeyRequest, EncryptionStatus, KeyActivated } from '../../contract/schemas/encryption.ts';
import type { Redaction, RedactionRequest } from '../../contract/schemas/redaction.ts';
import { Resource } from './resource.ts';

/** A redaction reads every message of the cluster, so it gets the longest wait that a node allows. */
const REDACTION_WAIT_MS = 30_000;

/** Methods of `/cluster`. */
export class Cluster extends Resource {
  /** Returns the status of the whole cluster as the responding node sees it. */
  async status(options: ReadOptions = {}): Promise<Answer<ClusterStatus>> {
    return this.read('/api/v1/cluster', { options, expects: 'nodes' });
  }

  /** Returns the keys of each node, and the progress of rewrites, purges and scrubs. */
  async encryption(options: ReadOptions = {}): Promise<Answer<EncryptionStatus>> {
    return this.read('/api/v1/cluster/encryption', { options, expects: 'nodes' });
  }

  /** Enables encryption, or rotates the key. Every member needs the key in its key file. */
  async activateKey(body: ActivateKeyRequest, options: WriteOptions = {}): Promise<Answer<KeyActivated>> {
    return this.write('PUT', '/api/v1/cluster/encryption', { body, options, expects: 'keyId', repeatable: 'key' });
  }

  /** Erases a text from all messages, change requests, descriptions and audit events. This cannot be undone. */
  async redact(body: RedactionRequest, options: WriteOptions = {}): Promise<Answer<Redaction>> {
    return this.#redact('confirm', body, options);
  }

  /** Returns what `redact` would erase. */
  async dryRunRedact(body: RedactionRequest, options: WriteOptions = {}): Promise<Answer<Redaction>> {
    return this.#redact('dryRun', body, options);
  }

  async #redact(flag: string, body: RedactionRequest, callOptions: WriteOptions): Promise<Answer<Redaction>> {
    const [path, options] = [`/api/v1/redactions?${flag}=true`, { ...callOptions, maxWaitMs: callOptions.maxWaitMs ?? REDACTION_WAIT_MS }];
    return this.write('POST', path, { body, options, expects: 'dryRun', repeatable: 'always' });
  }

  /**
   * Returns the recent events of one node's replica; the option `node` names the node. With `index`, returns when that log entry passed
   * each step.
   */
  async journal(group: string, options: ReadOptions & { readonly index?: number | undefined } = {}): Promise<Answer<ReplicaJournal>> {
    const { index, ...rest } = options;
    const path = `/api/v1/cluster/groups/${encodeURIComponent(group)}/journal${query({ index })}`;
    return this.read(path, { options: { session: false, ...rest }, expects: 'group' });
  }

  /** Transfers the leadership of a group to a voter. */
  async transferLeader(group: string, node: string, options: CallOptions = {}): Promise<Answer<TransferLeaderAnswer>> {
    return this.write('POST', `/api/v1/cluster/groups/${encodeURIComponent(group)}/leader`, {
      body: { node },
      options,
      expects: 'group',
      repeatable: 'always',
    });
  }

  /** Raises the command level once all members are upgraded. This cannot be undone: no node can return to an earlier release. */
  async finalizeUpgrade(options: WriteOptions = {}): Promise<Answer<FinalizedUpgrade>> {
    return this.write('POST', '/api/v1/cluster/finalize-upgrade', { options, expects: 'level', repeatable: 'key' });
  }

  /** Adds a node as a learner, which becomes a voter when it has caught up. The node itself is started with `--join`. */
  async addMember(body: AddMemberRequest, options: CallOptions = {}): Promise<Answer<AddMemberAnswer>> {
    return this.write('POST', '/api/v1/cluster/members', { body, options, expects: 'incarnation', repeatable: 'always' });
  }

  /** Demotes a member to a read replica, or lets a read replica become a voter as soon as it has caught up. */
  async setMemberRole(id: string, role: MemberRole['role'], options: CallOptions = {}): Promise<Answer<MemberRole>> {
    const path = `/api/v1/cluster/members/${encodeURIComponent(id)}/role`;
    return this.write('PUT', path, { body: { role }, options, expects: 'role', repeatable: 'always' });
  }

  /** Removes a member permanently. Its process stops by itself. */
  async removeMember(id: string, options: CallOptions = {}): Promise<Answer<RemoveMemberAnswer>> {
    return this.write('DELETE', `/api/v1/cluster/members/${encodeURIComponent(id)}`, {
      options,
      expects: 'incarnation',
      repeatable: 'never',
    });
  }
}

/** Methods of `/keys`, for administrators. */
export class Keys extends Resource {
  /** With `search` or `active`, keys are sorted by name. */
  list(
    options: ReadOptions & PageOptions & { readonly search?: string | undefined; readonly active?: boolean | undefined } = {},
  ): Listing<ApiKey, ApiKeyList> {
    const { limit, search, active } = options;
    return this.listing((cursor) => `/api/v1/keys${query({ search, active, limit, cursor })}`, { options });
  }

  /** Creates a key. Only this response contains the secret, which is null if the response is a replay. */
  async create(body: CreateKeyRequest, options: WriteOptions = {}): Promise<Answer<CreateKeyAnswer>> {
    return this.write('POST', '/api/v1/keys', { body, options, expects: 'role', repeatable: 'key' });
  }

  /** Creates an administrator's key without signing in. `proof` shows that the caller knows the cluster secret. */
  async recover(body: RecoverKeyRequest, options: WriteOptions = {}): Promise<Answer<RecoverKeyAnswer>> {
    return this.write('POST', '/api/v1/keys/recover', { body, options, expects: 'role', repeatable: 'key' });
  }

  async revoke(id: string, options: WriteOptions = {}): Promise<Answer<RevokeKeyAnswer>> {
    return this.write('DELETE', `/api/v1/keys/${encodeURIComponent(id)}`, { options, expects: 'version', repeatable: 'key' });
  }
}

/**
 * Methods of `/lab`: fault injection, if the nodes were started with it. They affect the node that responds, which the option `node` can
 * name.
 */
export class Lab extends Resource {
  async state(options: ReadOptions = {}): Promise<Answer<LabState>> {
    return this.read('/api/v1/lab', { options: { session: false, ...options }, expects: 'holdApply' });
  }

  async set(change: LabRequest, options: CallOptions = {}): Promise<Answer<LabState>> {
    return this.write('POST', '/api/v1/lab', { body: change, options, expects: 'holdApply', repeatable: 'always' });
  }
}
