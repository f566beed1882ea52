/** Reads and sets the faults that are injected on this node. */
import type { LabRequest, LabState } from '../../../lib/contract/schemas/cluster.ts';
import type { Engine } from '../../engine/types.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireCluster } from '../../services/guards.ts';

/** The faults that are injected on this node. Only a node that was started as a laboratory can inject any. */
export async function labState({ engine }: Services, call: Call): Promise<LabState> {
  return toLabState(await requireLab(engine, call).state());
}

export async function setLab({ engine }: Services, call: Call, body: LabRequest): Promise<LabState> {
  const lab = requireLab(engine, call);
  const change = {
    ...(body.holdApply === undefined ? {} : { holdApply: body.holdApply }),
    ...(body.dropPeers === undefined ? {} : { dropPeers: body.dropPeers }),
    ...(body.clockOffsetMs === undefined ? {} : { clockOffsetMs: body.clockOffsetMs }),
  };
  return toLabState(await lab.set(change));
}

function requireLab(engine: Engine, call: Call): NonNullable<Engine['lab']> {
  if (engine.lab === null) throw new ServiceError('not-found', 'there is no such resource');
  requireCluster(call.principal);
  return engine.lab;
}

function toLabState(state: Awaited<ReturnType<NonNullable<Engine['lab']>['state']>>): LabState {
  return { holdApply: state.holdApply, dropPeers: [...state.dropPeers], clockOffsetMs: state.clockOffsetMs };
}
