/** The table of all routes. The router, authorisation, OpenAPI and the tests use it. */
import type { AnyRoute } from '../route.ts';
import { accessRuleRoutes } from './access-rules.ts';
import { accessRoutes } from './access.ts';
import { auditRoutes } from './audit.ts';
import { backupRoutes } from './backup.ts';
import { changeRequestRoutes } from './change-requests.ts';
import { clusterRoutes, labRoutes, probeRoutes } from './cluster.ts';
import { compareRoutes } from './compare.ts';
import { entryRoutes } from './entries.ts';
import { memberRoutes } from './members.ts';
import { namespaceRoutes } from './namespaces.ts';
import { peopleRoutes } from './people.ts';
import { policyRoutes } from './policies.ts';
import { readerRoutes } from './readers.ts';
import { shardRoutes } from './shards.ts';
import { streamRoutes } from './streams.ts';
import { userRoutes } from './users.ts';
import { webhookRoutes } from './webhooks.ts';
import { encryptionRoutes } from './encryption.ts';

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
    ...accessRoutes,
    ...accessRuleRoutes,
    ...peopleRoutes,
    ...userRoutes,
    ...probeRoutes,
    ...(lab ? labRoutes : []),
  ];
}
