/**
 * Levels of commands, which say what a program can apply. This is their whole history, and the meaning of a level never changes:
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
 *
 * The cluster has one level, which its state contains. It begins at the lowest, and a `raise-level` entry raises it once every member runs
 * a program that knows the next one, or later if the finalization is deferred (`upgrades.ts`). Until then nobody proposes at that level or
 * stores what it adds, so that members of two versions understand each other, and all can return to the older one.
 */

/** Lowest level that this program still supports. */
export const COMMAND_LEVEL_MIN = 1;
/** Lowest level at which a node serves: that of the previous release. */
export const COMMAND_LEVEL_FLOOR = 12;
/** Highest level that this program can apply. */
export const COMMAND_LEVEL_MAX = 12;
/** Level at which a new cluster begins. */
export const FIRST_LEVEL = 1;

/** Replaced descriptions that are kept of a key. Part of `UNDO_LEVEL`. */
export const REPLACED_MAX = 20;

// Each constant below is the lowest level at which its comment holds.

/** A cluster can have several groups. */
export const SHARDS_LEVEL = 2;
/** The heartbeats of all groups share one frame. Below it, each group sends its own. */
export const BEATS_LEVEL = 2;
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
/** Every node puts the lineage into its session cookies. */
export const BOUND_SESSIONS_LEVEL = 6;
/** Change requests have an origin and parts, and can be superseded. */
export const PIPELINE_LEVEL = 6;
/** Every node applies policies to paths, and knows `review.except`. */
export const PATHS_LEVEL = 6;
/** Every node enforces required keys. */
export const REQUIRED_LEVEL = 6;
/** Texts can be redacted, and refused reveals are audited. */
export const SECRETS_LEVEL = 6;
/** Webhooks have batches and the topic `secrets`, and are encrypted. */
export const WEBHOOKS_LEVEL = 6;

/** Rollouts count per service and store their causes, and every node paces restarts. */
export const SERVICES_LEVEL = 7;

/** No leader promotes a read replica. */
export const READ_REPLICAS_LEVEL = 8;
/** Every node resolves inherited values, and enforces the rules of links. */
export const INHERITANCE_LEVEL = 8;

/** A hold is stored with the keys and revisions that have failed. */
export const HELD_KEYS_LEVEL = 9;
/** Replaced descriptions are kept, and every node enforces `keepResolvedAt`. */
export const UNDO_LEVEL = 9;
/** Every node enforces the metrics of a rollout plan. */
export const METRICS_LEVEL = 9;

/** Changes have ids, their facts are stored as fields, and batches have their full size. */
export const CHANGES_LEVEL = 10;

/** Every node starts rollouts in the order of their queue. Waits, pauses that end by themselves and untested consumers are stored. */
export const QUEUE_LEVEL = 11;

/** Stops and undos are stored. An emergency ends the requests for its keys, and a key is queued with one value at a time. */
export const STOPS_LEVEL = 12;
