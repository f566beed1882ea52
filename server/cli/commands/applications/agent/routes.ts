/** The paths that the agent serves. `e2e/scenarios/agent-routes.ts` needs a row for each. */
import { CATALOG } from '../../../../features/consul/catalog.ts';

export const AGENT_ROUTES = {
  entry: /^\/api\/v1\/namespaces\/([^/]+)\/config\/([^/]+)$/,
  list: /^\/api\/v1\/namespaces\/([^/]+)\/config$/,
  resolved: /^\/api\/v1\/namespaces\/([^/]+)\/resolved$/,
  kv: /^\/v1\/kv(?:\/|$)/,
  leader: /^\/v1\/status\/leader$/,
  peers: /^\/v1\/status\/peers$/,
  self: /^\/v1\/agent\/self$/,
  catalog: new RegExp(`^/v1/(?:${Object.keys(CATALOG).join('|')})$`),
  health: /^\/health$/,
  ready: /^\/health\/ready$/,
  metrics: /^\/metrics$/,
  reject: /^\/agent\/reject$/,
} as const;

export type AgentRoute = keyof typeof AGENT_ROUTES;

const NAMES = Object.keys(AGENT_ROUTES) as readonly AgentRoute[];

export function routeOf(path: string): AgentRoute | null {
  return NAMES.find((name) => AGENT_ROUTES[name].test(path)) ?? null;
}
