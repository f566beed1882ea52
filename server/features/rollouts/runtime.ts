/** The objects that rollouts add to the services and to the runtime. */
import type { Instances } from './instances.ts';
import type { OfferWatch } from './offer-watch.ts';
import type { OutageWatch } from './outage-watch.ts';
import type { RestartNode } from './permits/node.ts';
import type { Selections } from './selections.ts';
import type { Services } from '../../services/context.ts';
import type { ApiRuntime } from '../../http/runtime.ts';
import { routeWith } from '../../http/route.ts';

export interface RolloutServices extends Services {
  readonly instances: Instances;
  readonly selections: Selections;
  readonly restarts: RestartNode;
  readonly offerWatch: OfferWatch;
  readonly outages: OutageWatch;
}

export interface RolloutRuntime extends ApiRuntime {
  readonly services: RolloutServices;
}

export const rolloutRoute = routeWith<RolloutRuntime>();
