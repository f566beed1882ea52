/** What a view reports to the cluster about itself as an instance of rollouts. */
import { PROCESS_HEADER, SERVICE_HEADER, TRAITS_HEADER, type Trait } from '../../contract/instances.ts';
import { INSTANCE_HEADER } from '../../contract/rollouts.ts';
import type { Exchange } from '../transport/exchange.ts';

export interface IdentityOptions {
  /** Stages and limits count per service. All instances without one count as the service `unnamed`. */
  readonly service?: string | undefined;
  /** Whether this instance volunteers for the first stage. */
  readonly canary?: boolean | undefined;
  /** Whether the program checks its health itself, in place of `healthy`, and passes the results to `view.setFailing`. */
  readonly checked?: boolean | undefined;
  /** The `id` of the `client.permits()` with which the program paces itself. */
  readonly processId?: string | undefined;
}

/** The latest id of each client, and the namespaces for which it has been used. */
const latestIds = new WeakMap<Exchange['subscriptions'], { readonly id: string; readonly namespaces: Set<string> }>();

/**
 * Returns an id that the views of one client share, so that rollouts of different namespaces select the same processes first. No id is used
 * twice for a namespace: those views would report for each other.
 */
export function instanceId({ subscriptions, environment }: Exchange, namespace: string): string {
  const previous = latestIds.get(subscriptions);
  const identity = previous?.namespaces.has(namespace) === false ? previous : { id: environment.uniqueId(), namespaces: new Set<string>() };
  identity.namespaces.add(namespace);
  latestIds.set(subscriptions, identity);
  return identity.id;
}

/** The header of the traits is never left out, because the cluster judges a client with neither service nor traits by the gaps in its reports. */
export function instanceHeaders(id: string, { service, canary, checked, processId }: IdentityOptions): Readonly<Record<string, string>> {
  const traits: Trait[] = [];
  if (canary === true) traits.push('canary');
  if (checked === true) traits.push('health-check');
  return {
    [INSTANCE_HEADER]: id,
    [TRAITS_HEADER]: traits.join(',') || 'none',
    ...(processId === undefined ? {} : { [PROCESS_HEADER]: processId }),
    ...(service === undefined ? {} : { [SERVICE_HEADER]: service }),
  };
}
