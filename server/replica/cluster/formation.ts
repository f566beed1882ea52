/**
 * Forms a cluster: all nodes of `--initial-cluster`, all with empty disks and equal lists.
 *
 * 1. Every empty node keeps asking all others in the list how far they have come.
 * 2. Once all have answered and none is formed, the lowest-named node generates the ids and makes the first configuration durable as a
 *    *draft*. Then all others do the same (`form-draft`).
 * 3. When all have the draft, the first node is formed and tells the others (`form-done`). A node with a draft that meets a formed node of
 *    the same cluster is formed as well, because no node is formed before all have the draft.
 *
 * A node without a draft that learns of a formed cluster never forms one. If that cluster knows its name, it is a `wiped-node` and has to
 * be replaced. It learns that from a listed node, or from any member that dials it. With a list of one it has nobody to ask, so it first
 * waits to be dialled. The disk records the verdict, because no member may be in reach after a restart.
 */
import type { LogFields } from '../../../lib/contract/log-line.ts';
import { createHash } from 'node:crypto';
import type { PeerTransport, RefusedDialler } from '../../peers/types.ts';
import type { MemberInfo } from '../../state/member-info.ts';
import { peerId } from '../../node/peer-name.ts';
import { packEnvelope, unpackEnvelope } from '../../node/envelope.ts';
import type { IdentityStore, NodeIdentity } from '../loop/identity.ts';
import type { Logger } from '../../node/runtime.ts';

export const METHOD_FORM_STATE = 'form-state';
export const METHOD_FORM_DRAFT = 'form-draft';
export const METHOD_FORM_DONE = 'form-done';

export interface InitialMember {
  readonly name: string;
  /** `host:port` of the peer port. */
  readonly peer: string;
}

/** Hash of a list of members. It does not depend on their order. */
export function initialClusterHash(members: readonly InitialMember[]): string {
  const text = members
    .map(({ name, peer }) => `${name}=${peer}`)
    .toSorted()
    .join(',');
  return createHash('sha256').update(text).digest('hex');
}

/** State of a node that is not formed yet, as it reports to others. */
export interface FormState {
  readonly stage: NodeIdentity['stage'];
  readonly listHash: string | null;
  readonly clusterId: string | null;
  readonly member: { readonly name: string; readonly peer: string; readonly url: string };
}

export interface Draft {
  readonly clusterId: string;
  readonly clusterName: string;
  readonly lineageId: string;
  readonly members: readonly MemberInfo[];
}

export type FormationOutcome =
  | { readonly kind: 'formed'; readonly identity: NodeIdentity }
  | { readonly kind: 'wiped-node' | 'foreign'; readonly detail: string }
  | { readonly kind: 'stopped' };

export interface FormationOptions {
  readonly self: FormState['member'];
  readonly clusterName: string;
  readonly list: readonly InitialMember[];
  /** Time for which a node whose list names only itself waits for the members of an existing cluster. */
  readonly formAloneAfterMs: number;
  readonly store: IdentityStore;
  readonly transport: PeerTransport;
  readonly logger: Logger;
  /** Returns 8 random lower-case hexadecimal digits. */
  readonly drawId: () => string;
  /** Resolves after `ms`, or when the node stops. */
  readonly pause: (ms: number) => Promise<void>;
  readonly signal: AbortSignal;
}

const MISSING_ADVICE =
  'If such a node runs, check its peer port, cluster secret and peer certificate. If the cluster has run before, start no further node without its data, because they would form a new, empty cluster.';
const ROUND_MS = 150;
const REQUEST_TIMEOUT_MS = 1000;

export class Formation {
  readonly #options: FormationOptions;
  readonly #listHash: string;
  #identity: NodeIdentity;
  #lastLogged = '';
  #obstacle = '';
  /** A member of another cluster that has dialled this node. */
  #dialler: RefusedDialler | null = null;

  constructor(options: FormationOptions) {
    this.#options = options;
    this.#listHash = initialClusterHash(options.list);
    this.#identity = options.store.load();
  }

  /** Runs until this node is formed, refused for good, or stopped. */
  async run(): Promise<FormationOutcome> {
    if (this.#identity.knownTo !== undefined) return this.#wiped(this.#identity.knownTo);
    if (this.#otherMembers().length === 0 && this.#identity.stage === 'empty') await this.#listenForMembers();
    while (!this.#options.signal.aborted) {
      if (this.#identity.stage === 'formed') return { kind: 'formed', identity: this.#identity };
      const refusal = this.#refusal();
      if (refusal !== null) return refusal;
      await this.#round();
      if (this.#stage() === 'formed') continue;
      await this.#options.pause(ROUND_MS);
    }
    return { kind: 'stopped' };
  }

  async #listenForMembers(): Promise<void> {
    const { formAloneAfterMs, pause, signal } = this.#options;
    if (formAloneAfterMs === 0) return;
    this.#obstacle = `It listens for ${formAloneAfterMs / 1000} s for the members of one, and then forms a new cluster alone.`;
    this.#logIfChanged('forming-listens', { ms: formAloneAfterMs });
    for (let leftMs = formAloneAfterMs; leftMs > 0 && this.#dialler === null && !signal.aborted; leftMs -= ROUND_MS)
      await pause(Math.min(leftMs, ROUND_MS));
  }

  onRefusedDialler(dialler: RefusedDialler): void {
    if (dialler.hello.formed && dialler.hello.clusterId !== this.#identity.clusterId) this.#dialler = dialler;
  }

  /** What kept the last round from forming the cluster, in sentences that name the nodes; empty if nothing is known. */
  get obstacle(): string {
    return this.#obstacle;
  }

  #stage(): NodeIdentity['stage'] {
    return this.#identity.stage;
  }

  /** Answers the formation requests of other nodes; null for any other method. */
  handle(method: string, body: Uint8Array): Uint8Array | null {
    switch (method) {
      case METHOD_FORM_STATE:
        return packEnvelope(this.#formState());
      case METHOD_FORM_DRAFT:
        return packEnvelope({ accepted: this.#acceptDraft(unpackEnvelope(body).header as Draft) });
      case METHOD_FORM_DONE:
        this.#finish((unpackEnvelope(body).header as { clusterId: string }).clusterId);
        return packEnvelope({});
      default:
        return null;
    }
  }

  #formState(): FormState {
    return { stage: this.#identity.stage, listHash: this.#listHash, clusterId: this.#identity.clusterId, member: this.#options.self };
  }

  /**
   * Reason why this node may not form a cluster: its handshakes have shown one that this disk does not belong to. Null if there is none.
   */
  #refusal(): FormationOutcome | null {
    for (const { name } of this.#otherMembers()) {
      const state = this.#options.transport.state(name);
      const hello = state?.hello ?? null;
      if (hello?.formed === true && hello.clusterId !== null && hello.clusterId === this.#identity.clusterId) this.#finish(hello.clusterId);
      if (this.#identity.stage === 'formed') return null;
      if (state?.refused?.reason === 'wiped-node') return this.#wiped(name);
      // A formed node refuses an empty disk whose name it does not know, so its hello comes with the refusal.
      const peerHello = this.#identity.clusterId === null ? (state?.refused?.hello ?? hello) : hello;
      if (peerHello?.formed === true && peerHello.clusterId !== this.#identity.clusterId) {
        return {
          kind: 'foreign',
          detail: `${name} already belongs to cluster ${peerHello.clusterId ?? '?'}, which does not know ${this.#options.self.name}; this node never forms another one. Add it there with confman members add ${this.#options.self.name}, or check --initial-cluster.`,
        };
      }
    }
    if (this.#dialler === null) return null;
    const { hello, reason } = this.#dialler;
    // A Raft node dials only members, and refuses an empty one as wiped.
    if (reason !== 'wrong-cluster' || this.#identity.stage !== 'empty') return this.#wiped(hello.name);
    return {
      kind: 'foreign',
      detail: `${hello.name} runs cluster ${hello.clusterId ?? '?'} with an external log, which lists ${this.#options.self.name}; this node forms no cluster beside it. Give this node the same --log. To leave that log, see docs/operating/external-log-troubleshooting.md, "Migrate to embedded Raft".`,
    };
  }

  #wiped(member: string): FormationOutcome {
    if (this.#identity.stage === 'empty') this.#save({ ...this.#identity, knownTo: member });
    return {
      kind: 'wiped-node',
      detail: `${member} belongs to a cluster that knows ${this.#options.self.name} with another disk. This data directory is empty: it must not vote under the old identity. If the member was added or replaced for it, it joins now. If not, start it with its old disk; where that is lost, see docs/operating/cluster.md, "A wiped node".`,
    };
  }

  #otherMembers(): readonly InitialMember[] {
    return this.#options.list.filter(({ name }) => name !== this.#options.self.name);
  }

  async #round(): Promise<void> {
    const responses = await Promise.all(this.#otherMembers().map(async ({ name }) => ({ name, state: await this.#requestState(name) })));
    for (const { state } of responses) if (state?.stage === 'formed' && state.clusterId !== null) this.#finish(state.clusterId);
    const missing = responses.filter(({ state }) => state === null).map(({ name }) => name);
    const unequal = responses.filter(({ state }) => state !== null && state.listHash !== this.#listHash).map(({ name }) => name);
    this.#obstacle = [
      ...(missing.length === 0 ? [] : [`It waits for ${missing.map((name) => this.#missingText(name)).join(', ')}.`, MISSING_ADVICE]),
      ...(unequal.length === 0 ? [] : [`--initial-cluster differs at ${unequal.join(', ')}.`]),
    ].join(' ');
    if (this.#identity.stage === 'formed' || this.#dialler !== null || !this.#isCoordinator()) return;
    if (missing.length > 0) return this.#logIfChanged('forming-waits', { for: missing.join(',') });
    if (unequal.length > 0) return this.#logIfChanged('forming-refused', { reason: `--initial-cluster differs at ${unequal.join(',')}` });
    if (this.#identity.stage === 'empty') {
      const drafted = responses.filter(({ state }) => state?.stage !== 'empty').map(({ name }) => name);
      if (drafted.length > 0) {
        const reason = `${drafted.join(',')} hold a draft that this node has lost; empty their data directories to form the cluster again`;
        this.#obstacle = `${reason}.`;
        return this.#logIfChanged('forming-refused', { reason });
      }
      this.#createDraft(responses.flatMap(({ state }) => state?.member ?? []));
    }
    await this.#distributeDraft();
  }

  #missingText(name: string): string {
    const { list, transport } = this.#options;
    const refusal = transport.state(name)?.refused?.reason;
    const cause = refusal === undefined ? 'no response' : refusal === 'stranger' ? 'another cluster secret' : `refused: ${refusal}`;
    return `${name} at ${list.find((member) => member.name === name)?.peer} (${cause})`;
  }

  /** Logs an event unless it equals the last one. */
  #logIfChanged(event: string, fields: LogFields): void {
    const text = JSON.stringify([event, fields]);
    if (text === this.#lastLogged) return;
    this.#lastLogged = text;
    this.#options.logger('info', event, fields);
  }

  #isCoordinator(): boolean {
    return this.#otherMembers().every(({ name }) => this.#options.self.name < name);
  }

  #createDraft(others: readonly FormState['member'][]): void {
    const { drawId, self, clusterName } = this.#options;
    const members = [self, ...others].map(({ name, peer, url }): MemberInfo => {
      const incarnation = drawId() + drawId();
      return { id: peerId(name, incarnation), name, incarnation, peer, url };
    });
    this.#acceptDraft({
      clusterId: drawId(),
      clusterName,
      lineageId: drawId(),
      members: members.toSorted((a, b) => (a.id < b.id ? -1 : 1)),
    });
  }

  async #distributeDraft(): Promise<void> {
    const { clusterId, clusterName, lineageId, members } = this.#identity;
    const draft: Draft = { clusterId: clusterId ?? '', clusterName, lineageId: lineageId ?? '', members };
    const accepted = await Promise.all(
      this.#otherMembers().map(async ({ name }) => {
        const response = await this.#request(name, METHOD_FORM_DRAFT, packEnvelope(draft));
        return response !== null && (unpackEnvelope(response).header as { accepted: boolean }).accepted;
      }),
    );
    if (!accepted.every(Boolean)) return;
    this.#finish(draft.clusterId);
    for (const { name } of this.#otherMembers()) void this.#request(name, METHOD_FORM_DONE, packEnvelope({ clusterId: draft.clusterId }));
  }

  /** Makes the draft durable, unless this disk already belongs to another cluster. */
  #acceptDraft(draft: Draft): boolean {
    const ownMember = draft.members.find(({ name }) => name === this.#options.self.name);
    if (ownMember === undefined || this.#dialler !== null) return false;
    if (this.#identity.stage !== 'empty')
      return this.#identity.clusterId === draft.clusterId && this.#identity.incarnation === ownMember.incarnation;
    this.#save({
      nodeId: ownMember.name,
      stage: 'draft',
      clusterId: draft.clusterId,
      clusterName: draft.clusterName,
      lineageId: draft.lineageId,
      incarnation: ownMember.incarnation,
      began: false,
      members: draft.members,
      ...(draft.members.length === 1 && { isAlone: true }),
    });
    return true;
  }

  #finish(clusterId: string): void {
    if (this.#identity.stage !== 'draft' || this.#identity.clusterId !== clusterId) return;
    this.#save({ ...this.#identity, stage: 'formed' });
  }

  #save(identity: NodeIdentity): void {
    this.#options.store.save(identity);
    this.#identity = identity;
  }

  async #requestState(name: string): Promise<FormState | null> {
    const response = await this.#request(name, METHOD_FORM_STATE, packEnvelope({}));
    return response === null ? null : (unpackEnvelope(response).header as FormState);
  }

  async #request(name: string, method: string, body: Uint8Array): Promise<Uint8Array | null> {
    try {
      return await this.#options.transport.request(name, method, body, { timeoutMs: REQUEST_TIMEOUT_MS, signal: this.#options.signal });
    } catch {
      return null;
    }
  }
}
