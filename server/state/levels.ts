/**
 * The history of the command levels, which replay needs. The meaning of a level never changes:
 *
 *     1  the first release
 *     2  groups: changes of the registry, steps of moves, preconditions on versions of another group
 *     3  people: documents, sign-ins, the rules epoch that authorized a change; numbers of changes, which moves bring with the rows
 *     4  descriptions of entries, change requests, local users; tables that move with their namespace
 *     5  encrypted values, rewrites, purges and scrubs
 *     6  removals of users, required keys, superseded and ordered requests, redactions, encrypted webhooks
 *     7  services, limits and causes in rollouts; paced writes
 *     8  read replicas, inherited values
 *     9  keys and revisions in holds
 *    10  ids of changes, fields in place of text, large batches
 *    11  waiting rollouts, pauses that end with their cause, untested consumers
 *    12  stopped values, undos, final emergencies
 *    13  stopped keys, blocks that pass to the next request, shortcuts of undos; sources in API keys
 *    14  namespaces that `apply` manages; undos that take the turn; undos and first values that need no working instance
 */
import { BATCH_OPERATIONS_MAX, BATCH_OPERATIONS_MAX_V06 } from '../../lib/contract/batch-limits.ts';

// Each constant below is the lowest level at which its comment holds.

/** The idempotency record of a request has the namespace that it was about. */
export const SUBJECTS_LEVEL = 2;

/** A cluster has people and documents, and numbers its changes. Commands and events have the ids of actors and the epoch of the rules. */
export const PEOPLE_LEVEL = 3;

/**
 * A cluster has descriptions of entries, change requests and local users. Every withdrawal of a user's access begins a new epoch, which
 * guards the commands for the whole cluster.
 */
export const REVIEW_LEVEL = 4;

/** Values can be encrypted and purged. */
export const ENCRYPTION_LEVEL = 5;

/** Removals of users and the issuers of credentials are stored, and local users can be changed. */
export const IDENTITY_LEVEL = 6;
/** Webhooks have batches and the topic `secrets`, and are encrypted. */
export const WEBHOOKS_LEVEL = 6;

/** Rollouts count per service and store their causes, and every node paces restarts. */
export const SERVICES_LEVEL = 7;

/** A hold is stored with the keys and revisions that have failed. */
export const HELD_KEYS_LEVEL = 9;
/** Replaced descriptions are kept, and every node enforces `keepResolvedAt`. */
export const UNDO_LEVEL = 9;

/** Changes have ids, their facts are stored as fields, and batches have their full size. */
export const CHANGES_LEVEL = 10;

/** Every node starts rollouts in the order of their queue. Waits, pauses that end by themselves and untested consumers are stored. */
export const QUEUE_LEVEL = 11;

/** Stops and undos are stored. An emergency ends the requests for its keys, and a key is queued with one value at a time. */
export const STOPS_LEVEL = 12;

/**
 * Emergencies stop their keys, direct writes can heed stops, and files that agree end them. A reviewer's block passes to a superseding
 * request, and an undo has its shortcuts in a rollout.
 */
export const KEY_STOPS_LEVEL = 13;
/** API keys and access rules can name sources whose restricted values they reveal through a link. */
export const REVEAL_SOURCES_LEVEL = 13;
/** A node that replaces another one takes its place in the groups on selected nodes. */
export const SUCCESSION_LEVEL = 13;
/** The event of a change of routes names them. */
export const ROUTE_SUBJECT_LEVEL = 13;

/** Maximum number of operations of a batch in a group at this level. */
export function batchOperationsMaxAt(level: number): number {
  return level < CHANGES_LEVEL ? BATCH_OPERATIONS_MAX_V06 : BATCH_OPERATIONS_MAX;
}
