import type { LabState } from '../engine/types.ts';
import type { NodeGroups } from './node-groups.ts';
import type { PeerTransport } from '../peers/types.ts';

/** Fault injection for demonstrations and tests (CONFMAN_LAB=1). */
export class Lab {
  #state: LabState = { holdApply: false, dropPeers: [], clockOffsetMs: 0 };

  get state(): LabState {
    return this.#state;
  }

  /** Changes the faults that `change` names. Others stay as they are. */
  set(change: Partial<LabState>, groups: Pick<NodeGroups, 'groups' | 'applying' | 'wake'>, transport: PeerTransport): LabState {
    this.#state = { ...this.#state, ...change };
    for (const group of groups.groups()) groups.applying(group)?.setPaused('lab', this.#state.holdApply);
    groups.wake();
    transport.dropPeers(this.#state.dropPeers);
    return this.#state;
  }
}
