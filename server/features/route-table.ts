/** The table of all routes. The router, authorisation, OpenAPI and the tests use it. */
import type { AnyRoute } from '../http/route.ts';
import { accessRuleRoutes } from './identity/access-rule-routes.ts';
import { keyRoutes } from './identity/key-routes.ts';
import { auditRoutes } from './audit/routes.ts';
import { backupRoutes } from './cluster/backup-routes.ts';
import { changeRequestRoutes } from './change-requests/routes.ts';
import { clusterRoutes, labRoutes, probeRoutes } from './cluster/routes.ts';
import { compareRoutes } from './entries/compare-routes.ts';
import { entryRoutes } from './entries/routes.ts';
import { memberRoutes } from './cluster/member-routes.ts';
import { namespaceRoutes } from './entries/namespace-routes.ts';
import { peopleRoutes } from './identity/people-routes.ts';
import { policyRoutes } from './policies/routes.ts';
import { readerRoutes } from './watch/reader-routes.ts';
import { shardRoutes } from './shards/routes.ts';
import { streamRoutes } from './watch/routes.ts';
import { userRoutes } from './identity/user-routes.ts';
import { webhookRoutes } from './webhooks/routes.ts';
import { encryptionRoutes } from './encryption/routes.ts';

/** @param lab whether the node is a laboratory; otherwise the routes of fault injection do not exist */
export function routeTable(lab: boolean): readonly AnyRoute[] {
  return [
    ...namespaceRoutes,
    ...entryRoutes,
    ...compareRoutes,
    ...policyRoutes,
    ...changeRequestRoutes,
    ...auditRoutes,
    ...streamRoutes,
    ...readerRoutes,
    ...webhookRoutes,
    ...clusterRoutes,
    ...backupRoutes,
    ...encryptionRoutes,
    ...memberRoutes,
    ...shardRoutes,
    ...keyRoutes,
    ...accessRuleRoutes,
    ...peopleRoutes,
    ...userRoutes,
    ...probeRoutes,
    ...(lab ? labRoutes : []),
  ];
}
